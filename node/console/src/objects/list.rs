//! The list of one kind of object. Filter, order and page are in its address.

use serde_json::Value;

use super::{Kind, NEW, state, text};
use crate::api::Call;
use crate::prelude::*;
use crate::{csv, limits, protect};

#[derive(Template)]
#[template(path = "objects/list.html")]
struct List {
    path: &'static str,
    query: Values,
    columns: Vec<Text>,
    table: Table,
    count: usize,
    page: usize,
}

impl List {
    fn address(&self, name: &str, value: impl ToString) -> String {
        self.query.with(name, value).at(self.path)
    }

    fn is_sorted_by(&self, column: &usize) -> bool {
        self.query.get("sort").parse() == Ok(*column)
    }
}

/// An object with its cells as the reader sees them.
struct Row<'a>(&'a Value, Vec<String>);

pub(super) async fn show(kind: &Kind, visit: Visit) -> Outcome {
    let objects = Call::<Value, quorate_api::Page<Value>>::new(&visit, kind.endpoints.list)
        .all()
        .await?;
    let own = kind.columns.iter().map(|column| column.0.clone());
    let columns: Vec<Text> = [t("Name")].into_iter().chain(own).chain([t("State")]).collect();
    let rows = matching(kind, &visit, &objects);
    if visit.query.has("csv") {
        let mut file = csv::BEGIN.to_owned();
        csv::line(&mut file, columns.iter().map(|column| column.read_by(&visit.reader)));
        rows.iter().for_each(|row| csv::line(&mut file, &row.1));
        return Ok(protect::download(
            &format!("{}.csv", &kind.path[1..]),
            csv::MEDIA_TYPE,
            file,
        ));
    }
    let last_page = rows.len().div_ceil(limits::OBJECTS_PER_PAGE).max(1);
    let page = visit.query.get("page").parse().unwrap_or(1).clamp(1, last_page);
    let shown = rows.chunks(limits::OBJECTS_PER_PAGE).nth(page - 1).unwrap_or_default();
    let table = Table::new(columns.clone(), shown.iter().map(|row| cells(kind, row)));
    let list = match objects.is_empty() {
        true => table.html(),
        false => Html::of(List {
            path: kind.path,
            query: visit.query.clone(),
            columns,
            table: table.or(t("Nothing matches this filter.")),
            count: rows.len(),
            page,
        }),
    };
    let add = visit
        .may(kind.permission)
        .then(|| Link::new(&kind.add, kind.address(NEW)).class("button primary"));
    visit.show(
        Page::new(&kind.title)
            .lead(&kind.lead)
            .action(Html::all(add))
            .part(list),
    )
}

fn matching<'a>(kind: &Kind, visit: &Visit, objects: &'a [Value]) -> Vec<Row<'a>> {
    let row = |object: &'a Value| {
        let own = kind.columns.iter().map(|column| column.1(visit, object));
        let cells = [text(&object["name"]).text()]
            .into_iter()
            .chain(own)
            .chain([state(object).1]);
        Row(object, cells.map(|cell| cell.read_by(&visit.reader)).collect())
    };
    let wanted = visit.query.get("filter").trim().to_lowercase();
    let is_wanted = |row: &Row| row.1.iter().any(|cell| cell.to_lowercase().contains(&wanted));
    let mut rows: Vec<Row> = objects.iter().map(row).filter(is_wanted).collect();
    if let Ok(column) = visit.query.get("sort").parse::<usize>() {
        rows.sort_by_cached_key(|row| row.1.get(column).map(|cell| natural_order(cell)));
    }
    rows
}

/// A key by which `switch-9` comes before `switch-10`.
fn natural_order(cell: &str) -> Vec<(usize, Vec<u8>)> {
    let runs = cell
        .as_bytes()
        .chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit());
    runs.map(|run| {
        (
            if run[0].is_ascii_digit() { run.len() } else { 0 },
            run.to_ascii_lowercase(),
        )
    })
    .collect()
}

fn cells(kind: &Kind, Row(object, cells): &Row) -> Vec<Html> {
    let (tone, state) = state(object);
    let name = Link::new(&cells[0], kind.address(text(&object["id"]))).html();
    let own = cells[1..=kind.columns.len()].iter().map(IntoHtml::html);
    [name]
        .into_iter()
        .chain(own)
        .chain([Badge(tone, state).html()])
        .collect()
}

//! The list of one kind of object. Filter, order and page are in its address.

use super::{AnyKind, Kind, NEW, address, state};
use crate::prelude::*;
use crate::{csv, limits};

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

/// An object as the reader sees it.
struct Row {
    address: String,
    is_enabled: bool,
    /// The name, the kind's own columns, and the state.
    cells: Vec<String>,
}

impl Row {
    fn of<K: ConfiguredObject>(kind: &Kind<K>, visit: &Visit, object: &K) -> Self {
        let own = kind.columns.iter().map(|column| column.1(visit, object));
        let (name, state) = (object.name().text(), state(object.is_enabled()).1);
        let cells = [name].into_iter().chain(own).chain([state]);
        Self {
            address: address::<K>(object.id()),
            is_enabled: object.is_enabled(),
            cells: cells.map(|cell| cell.read_by(&visit.reader)).collect(),
        }
    }

    fn html(&self) -> Vec<Html> {
        let name = Link::new(&self.cells[0], &self.address).html();
        let own = self.cells[1..self.cells.len() - 1].iter().map(IntoHtml::html);
        let state = state(self.is_enabled).html();
        [name].into_iter().chain(own).chain([state]).collect()
    }
}

pub(super) async fn show<K: ConfiguredObject>(kind: &Kind<K>, visit: Visit) -> Outcome {
    let objects = visit.api(K::LIST).all().await?;
    let own = kind.columns.iter().map(|column| column.0.clone());
    let columns = [t("Name")].into_iter().chain(own).chain([t("Status")]).collect();
    let rows = objects.iter().map(|object| Row::of(kind, &visit, object)).collect();
    respond(kind, &visit, columns, rows)
}

fn respond(kind: &dyn AnyKind, visit: &Visit, columns: Vec<Text>, all: Vec<Row>) -> Outcome {
    let (path, titles, is_empty) = (kind.path(), kind.titles(), all.is_empty());
    let rows = matching(visit, all);
    if visit.query.has("csv") {
        let mut file = csv::begin(&columns, &visit.reader);
        rows.iter().for_each(|row| csv::line(&mut file, &row.cells));
        return Ok(csv::download(&path[1..], file));
    }
    let last_page = rows.len().div_ceil(limits::OBJECTS_PER_PAGE).max(1);
    let page = visit.query.get("page").parse().unwrap_or(1).clamp(1, last_page);
    let shown = rows.chunks(limits::OBJECTS_PER_PAGE).nth(page - 1).unwrap_or_default();
    let table = Table::new(columns.clone(), shown.iter().map(Row::html));
    let list = match is_empty {
        true => table.html(),
        false => Html::of(List {
            path,
            query: visit.query.clone(),
            columns,
            table: table.or(t("No results match this filter.")),
            count: rows.len(),
            page,
        }),
    };
    let add = Link::new(&titles.add, format!("{path}/{NEW}")).class("button primary");
    let add = add.only_if(visit.may(kind.stored().permission()));
    visit.show(Page::new(&titles.list).lead(&titles.lead).action(add).part(list))
}

fn matching(visit: &Visit, mut rows: Vec<Row>) -> Vec<Row> {
    let wanted = visit.query.get("filter").trim().to_lowercase();
    rows.retain(|row| row.cells.iter().any(|cell| cell.to_lowercase().contains(&wanted)));
    if let Ok(column) = visit.query.get("sort").parse::<usize>() {
        rows.sort_by_cached_key(|row| row.cells.get(column).map(|cell| natural_order(cell)));
    }
    rows
}

/// A key by which `switch-9` comes before `switch-10`.
fn natural_order(cell: &str) -> Vec<(usize, Vec<u8>)> {
    let digits = |run: &[u8]| if run[0].is_ascii_digit() { run.len() } else { 0 };
    let is_same_run = |a: &u8, b: &u8| a.is_ascii_digit() == b.is_ascii_digit();
    let runs = cell.as_bytes().chunk_by(is_same_run);
    runs.map(|run| (digits(run), run.to_ascii_lowercase())).collect()
}

//! The list of one kind of object. Filter, order and page are in its address.

use std::collections::BTreeSet;

use quorate_api::limits::CLIENT_BATCH_MAX;

use super::condition::{self, Condition};
use super::{AnyKind, BulkActions, Kind, address};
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
    /// The labels of all objects.
    labels: BTreeSet<String>,
    actions: BulkActions,
    /// The IDs of the matches on all pages.
    matching_ids: String,
}

#[derive(Template)]
#[template(path = "objects/select.html")]
struct CheckBox {
    id: String,
    label: Text,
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
    id: String,
    labels: Vec<String>,
    address: String,
    /// The name, the kind's own columns, the last use if the kind has one, and the status.
    cells: Vec<Text>,
    tone: Tone,
}

impl Row {
    fn of<K: ConfiguredObject>(kind: &Kind<K>, visit: &Visit, object: &K, condition: Condition) -> Self {
        let Badge(tone, status) = condition.status;
        let mut cells = vec![object.name().text()];
        cells.extend(kind.columns.iter().map(|column| column.1(visit, object)));
        cells.extend(condition::tracks_use(kind.stored).then(|| condition.used_ms.map_or("–".text(), Text::Ago)));
        cells.push(status);
        let address = address::<K>(object.id());
        let labels = kind.hooks.bulk.as_ref().map(|bulk| (bulk.labels)(object).to_vec());
        Self {
            id: object.id().to_owned(),
            labels: labels.unwrap_or_default(),
            address,
            cells,
            tone,
        }
    }

    fn html(&self, can_be_selected: bool) -> Vec<Html> {
        let last = self.cells.len() - 1;
        let mut name = Link::new(&self.cells[0], &self.address).html();
        if !self.labels.is_empty() {
            name = name.and(Text::list(&self.labels).within("muted small")).within("row");
        }
        if can_be_selected {
            let (id, label) = (self.id.clone(), t("Select {name}").with("name", &self.cells[0]));
            name = Html::of(CheckBox { id, label }).and(name);
        }
        let own = self.cells[1..last].iter().map(IntoHtml::html);
        let status = Badge(self.tone, self.cells[last].clone()).html();
        [name].into_iter().chain(own).chain([status]).collect()
    }

    /// The cells as plain text, with times in a form that can be sorted.
    fn plain(&self, visit: &Visit) -> impl Iterator<Item = String> {
        self.cells.iter().map(|cell| match cell {
            Text::Ago(at_ms) => visit.reader.format(*at_ms, "%Y-%m-%d %H:%M:%S"),
            _ => cell.read_by(&visit.reader),
        })
    }
}

pub(super) async fn show<K: ConfiguredObject>(kind: &Kind<K>, visit: Visit) -> Outcome {
    let objects = visit.api(K::LIST).all().await?;
    let reports = kind.reports(&visit).await?;
    let conditions = condition::of(&visit, kind.stored, &objects, reports.as_deref()).await?;
    let mut columns = vec![t("Name")];
    columns.extend(kind.columns.iter().map(|column| column.0.clone()));
    columns.extend(condition::tracks_use(kind.stored).then(|| t("Last used")));
    columns.push(t("Status"));
    let row = |(object, condition)| Row::of(kind, &visit, object, condition);
    let actions = kind.hooks.bulk.as_ref().map(|bulk| bulk.actions);
    respond(
        kind,
        &visit,
        columns,
        objects.iter().zip(conditions).map(row).collect(),
        actions,
    )
}

fn respond(kind: &dyn AnyKind, visit: &Visit, columns: Vec<Text>, all: Vec<Row>, bulk: Option<BulkActions>) -> Outcome {
    let (path, titles, is_empty) = (kind.path(), kind.titles(), all.is_empty());
    let labels = BTreeSet::from_iter(all.iter().flat_map(|row| row.labels.iter().cloned()));
    let rows = matching(visit, all);
    if visit.is_export() {
        // Labels come last, so that the other columns keep their places.
        let mut file = csv::begin(columns.into_iter().chain(bulk.map(|_| t("Labels"))), &visit.reader);
        for row in &rows {
            csv::line(&mut file, row.plain(visit).chain(bulk.map(|_| row.labels.join(", "))));
        }
        return Ok(csv::download(&path[1..], file));
    }
    let last_page = rows.len().div_ceil(limits::OBJECTS_PER_PAGE).max(1);
    let page = visit.query.get("page").parse().unwrap_or(1).clamp(1, last_page);
    let shown = rows.chunks(limits::OBJECTS_PER_PAGE).nth(page - 1).unwrap_or_default();
    let may_add = visit.may(kind.stored().permission());
    let actions = bulk.filter(|_| may_add);
    let table = Table::new(columns.clone(), shown.iter().map(|row| row.html(actions.is_some())));
    // One too many is enough for the action to be refused.
    let ids = Vec::from_iter(rows.iter().take(CLIENT_BATCH_MAX + 1).map(|row| row.id.as_str()));
    let advice = match may_add {
        true => t("This list is empty. To get started, select “{button}”.").with("button", &titles.add),
        false => t("This list is empty. Ask an administrator if you need an entry here."),
    };
    let list = match is_empty {
        true => table.or(advice).html(),
        false => Html::of(List {
            path,
            query: visit.query.clone(),
            columns,
            table: table.or(t("No results match this filter.")),
            count: rows.len(),
            page,
            labels,
            actions: actions.unwrap_or_default(),
            matching_ids: ids.join(" "),
        }),
    };
    let add = Link::new(&titles.add, kind.start_of_adding()).class("button primary");
    let import = Link::new(t("Import from a file"), format!("{path}/import")).class("button");
    let add = import.only_if(actions.is_some()).and(add.only_if(may_add));
    visit.show(
        Page::new(&titles.list)
            .without_table_exports()
            .lead(&titles.lead)
            .action(add)
            .part(list),
    )
}

fn matching(visit: &Visit, mut rows: Vec<Row>) -> Vec<Row> {
    let wanted = visit.query.get("filter").trim().to_lowercase();
    rows.retain(|row| row.plain(visit).any(|cell| cell.to_lowercase().contains(&wanted)));
    if let Some(label) = visit.query.filled("label") {
        rows.retain(|row| row.labels.iter().any(|own| own == label));
    }
    if let Ok(column) = visit.query.get("sort").parse::<usize>() {
        rows.sort_by_cached_key(|row| row.plain(visit).nth(column).map(|cell| natural_order(&cell)));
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

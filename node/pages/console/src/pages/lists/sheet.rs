//! The rows of a list, for a page and for a file alike.

use quorate_app::lists::Listed;
use quorate_core::{State, UserId};

use super::Query;
use crate::prelude::*;

#[derive(Clone, Copy, Default)]
pub(crate) enum Extent {
    /// The page that the query names, of so many rows.
    Page(usize),
    #[default]
    Whole,
}

pub(crate) struct Sheet {
    pub(crate) total: usize,
    /// What the reader must know about these rows.
    pub(crate) notice: Option<Notice>,
    pub(super) query: Query,
    pub(super) page: usize,
    /// Made one by one: a whole list is too long for memory, and for a thread that serves requests.
    pub(super) rows: Box<dyn Iterator<Item = Row> + Send>,
}

pub(super) struct Column {
    pub(super) label: Text,
    /// The value of `sort`; empty if the list cannot be sorted by it.
    pub(super) key: &'static str,
    /// The value of `aria-sort`.
    pub(super) sorted: Option<&'static str>,
}

pub(super) struct Row {
    pub(super) id: u64,
    /// Tells its checkbox from the others.
    pub(super) name: Text,
    /// Whom it names, for the audit of an export.
    pub(super) person: Option<UserId>,
    pub(super) cells: Vec<Cell>,
}

pub(super) enum Cell {
    Plain(Text),
    Link(Text, String),
    Badge(Badge),
}

impl Sheet {
    /// A filter that is not understood matches nothing: ignoring it would widen a bulk action.
    pub(super) fn new<T: Send + 'static>(query: Query, mut listed: Listed<T>, row: fn(&State, &T, u64) -> Row) -> Self {
        let sentence = t("This link filters by “{value}”, which was not found. Choose other filters.");
        let warning = |value| Notice::warning(sentence.with("value", value));
        let notice = query.unknown.as_ref().map(warning);
        if notice.is_some() {
            (listed.rows, listed.total) = (Vec::new(), 0);
        }
        let row = move |one: T| row(&listed.state, &one, listed.now_ms);
        Self {
            total: listed.total,
            notice,
            query,
            page: listed.page,
            rows: Box::new(listed.rows.into_iter().map(row)),
        }
    }

    pub(crate) async fn ids(self) -> Result<Vec<u64>, Refused> {
        let ids = tokio::task::spawn_blocking(move || self.rows.map(|row| row.id).collect());
        ids.await.map_err(Refused::internal)
    }

    /// The rows without anything to sort or select by.
    pub(crate) fn table(self) -> Table {
        let columns = Vec::from_iter(self.query.columns.into_iter().map(|column| column.label));
        let rows = self.rows.map(|row| Vec::from_iter(row.cells.iter().map(Cell::shown)));
        Table::new(columns, rows)
    }
}

impl Cell {
    pub(super) fn text(&self) -> &Text {
        match self {
            Cell::Plain(text) | Cell::Link(text, _) | Cell::Badge(Badge(_, text)) => text,
        }
    }

    pub(super) fn shown(&self) -> Html {
        match self {
            Cell::Plain(Text::Plain(text)) if text.is_empty() => Html::default(),
            Cell::Plain(text) => text.html(),
            Cell::Link(text, address) => Link::new(text, address).html(),
            Cell::Badge(badge) => badge.clone().html(),
        }
    }
}

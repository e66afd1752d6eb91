//! The lists of people and of tokens.
//!
//! Filters, order and page are the query of the address, so a list is a link. The page, its export and a bulk action on
//! all matches get their rows from the same [`Sheet`], so they cannot differ.

pub(super) mod offers;
mod people;
mod query;
mod sheet;
mod tokens;
mod views;

use std::collections::BTreeSet;

use quorate_app::BulkAction;
use quorate_core::UserId;
use strum::IntoEnumIterator;

use self::query::Query;
use self::sheet::{Cell, Column, Row};
pub(super) use self::sheet::{Extent, Sheet};
use crate::groups;
use crate::prelude::*;
use crate::{csv, limits};

pub(super) fn routes(routes: Routes) -> Routes {
    List::iter().fold(routes, |routes, list| {
        let (export, set_view) = (move |visit| export(visit, list), move |visit| views::set(visit, list));
        routes
            .page(list.path(), Permission::ReadUsers, move |visit| show(visit, list))
            .ask(&list.below("export"), Permission::ReadUsers, export)
            .change(&list.below("views"), Permission::ReadUsers, set_view)
    })
}

#[derive(Clone, Copy, PartialEq, strum::EnumIter)]
pub(super) enum List {
    People,
    Tokens,
}

impl List {
    pub(super) fn of(action: BulkAction) -> Self {
        match action {
            BulkAction::People(_) => List::People,
            BulkAction::Tokens(_) => List::Tokens,
        }
    }

    pub(super) fn path(self) -> &'static str {
        match self {
            List::People => "/people",
            List::Tokens => "/tokens",
        }
    }

    pub(super) fn below(self, segment: &str) -> String {
        format!("{}/{segment}", self.path())
    }

    fn name(self) -> &'static str {
        &self.path()[1..]
    }

    pub(super) fn title(self) -> Text {
        match self {
            List::People => t("Users"),
            List::Tokens => t("Tokens"),
        }
    }

    /// What adding a row and the bulk actions need.
    pub(super) fn permission(self) -> Permission {
        match self {
            List::People => Permission::ManageUsers,
            List::Tokens => Permission::ManageTokens,
        }
    }

    pub(super) fn count(self, rows: usize) -> Text {
        match self {
            List::People => t("{n} user|{n} users").with("n", rows),
            List::Tokens => t("{n} token|{n} tokens").with("n", rows),
        }
    }

    /// The rows that a query means.
    pub(super) async fn sheet(self, visit: &Visit, query: &Values, extent: Extent) -> Result<Sheet, Refused> {
        let query = Query::new(query, extent);
        match self {
            List::People => people::sheet(visit, query).await,
            List::Tokens => tokens::sheet(visit, query).await,
        }
    }
}

#[derive(Template)]
#[template(path = "pages/lists/list.html")]
struct Shape {
    list: List,
    query: Query,
    rows: Vec<Row>,
    total: usize,
    page: usize,
    /// The bulk actions that the visitor may take.
    actions: Vec<(&'static str, Text)>,
    known_groups: Vec<String>,
    /// The rows that were selected in a form that was not carried out.
    selected: Vec<u64>,
}

impl Shape {
    fn pages(&self) -> usize {
        self.total.div_ceil(limits::LIST_ROWS)
    }

    fn is_selected(&self, row: &Row) -> bool {
        self.selected.contains(&row.id)
    }

    fn count(&self) -> Text {
        self.list.count(self.total)
    }

    fn address(&self, segment: &str) -> String {
        self.query.understood.at(&self.list.below(segment))
    }

    /// The neighbouring pages and those at the ends, as far as there are any.
    fn turns(&self) -> Vec<Link> {
        let (own, last) = (self.page + 1, self.pages());
        let turns = [
            (own > 2, t("First page"), 1),
            (own > 1, t("Previous page"), own - 1),
            (own < last, t("Next page"), own + 1),
            (own + 1 < last, t("Last page"), last),
        ];
        let link = |(_, label, page)| {
            Link::new(label, self.query.understood.with("page", page).at(self.list.path())).class("button small")
        };
        turns.into_iter().filter(|turn| turn.0).map(link).collect()
    }

    /// The same list sorted by this column, or the other way round if it is already.
    fn sorted_by(&self, column: &Column) -> String {
        let sign = if column.sorted == Some("ascending") { "-" } else { "" };
        let sorted = self.query.understood.with("sort", format!("{sign}{}", column.key));
        sorted.at(self.list.path())
    }
}

async fn show(visit: Visit, list: List) -> Outcome {
    show_with(&visit, list, None).await
}

/// The list, with what was wrong with a form on it.
pub(super) async fn show_with(visit: &Visit, list: List, notice: Option<Notice>) -> Outcome {
    let (known_groups, unknown_group) = match list {
        List::People => {
            let group = visit.query.filled("group").map(str::to_owned);
            (
                groups::known(visit).await,
                groups::warnings(visit, group.as_slice()).await.pop(),
            )
        }
        List::Tokens => (Vec::new(), None),
    };
    let notice = notice.or(unknown_group.map(|(_, text)| Notice::warning(text)));
    let sheet = list.sheet(visit, &visit.query, Extent::Page(limits::LIST_ROWS)).await?;
    let add = match list {
        List::People => t("Add a user"),
        List::Tokens => t("Add a token"),
    };
    let mut page = Page::new(list.title());
    if visit.may(list.permission()) {
        let invite = people::invitation(&sheet.query.understood).filter(|_| list == List::People && sheet.total > 0);
        let can_add = list != List::People || crate::scopes::allow_new_users(visit);
        page = page
            .action(Html::all(invite))
            .action(Link::new(t("Import"), "/imports").class("button"))
            .action(
                Link::new(add, list.below("new"))
                    .class("button primary")
                    .only_if(can_add),
            );
    }
    let page = page
        .part(Html::all(notice.into_iter().chain(sheet.notice)))
        .part(views::of(visit, list, &sheet.query.understood));
    let actions = offers::offered(list).filter(|action| visit.may(action.permission()));
    visit.show(page.part(Html::of(Shape {
        list,
        query: sheet.query,
        rows: sheet.rows.collect(),
        total: sheet.total,
        page: sheet.page,
        actions: actions.map(offers::name).collect(),
        known_groups,
        selected: selected(visit),
    })))
}

/// The rows that the visitor has selected, each once.
pub(super) fn selected(visit: &Visit) -> Vec<u64> {
    let (mut seen, ids) = (BTreeSet::new(), visit.form.all("row").filter_map(|id| id.parse().ok()));
    ids.filter(|id| seen.insert(*id)).collect()
}

async fn export(visit: Visit, list: List) -> Outcome {
    let sheet = list.sheet(&visit, &visit.query, Extent::Whole).await?;
    let columns = sheet.query.columns.into_iter().map(|column| column.label).collect();
    let texts = |row: Row| (row.cells.iter().map(Cell::text).cloned().collect(), row.person);
    download(&visit, list.name(), columns, sheet.rows.map(texts)).await
}

/// Sends rows as a file. For an admin, the audit log records which users a piece names before that piece is sent.
pub(super) async fn download(
    visit: &Visit,
    name: &str,
    columns: Vec<Text>,
    mut rows: impl Iterator<Item = FileRow> + Send + 'static,
) -> Outcome {
    // If the audit cannot be written at all, a page says why.
    let first = csv::begin(columns, &visit.reader) + &next_piece(visit, &mut rows).await?;
    let visit = visit.clone();
    Ok(csv::in_pieces(name, async move |to| {
        let mut piece = first;
        while !piece.is_empty() {
            to.send(piece).await?;
            piece = next_piece(&visit, &mut rows).await?;
        }
        Ok(())
    }))
}

/// The cells of a row, and the user whom it names.
type FileRow = (Vec<Text>, Option<UserId>);

/// Empty after the last.
async fn next_piece(visit: &Visit, rows: &mut (impl Iterator<Item = FileRow> + Send)) -> Result<String, Refused> {
    let (mut piece, mut users) = (String::new(), BTreeSet::new());
    for (cells, user) in rows.take(csv::PIECE_ROWS) {
        csv::translated_line(&mut piece, cells, &visit.reader);
        users.extend(user);
    }
    let listings = &visit.services.administrator.listings;
    listings.export_list(visit.actor(), users).await?;
    Ok(piece)
}

//! The list of groups, and the search for groups that `pickers.js` uses.

use axum::{Json, response::IntoResponse};
use quorate_app::GroupSearch;
use quorate_app::lists::{GroupFilter, Listed, ListedGroup};
use serde_json::json;

use crate::groups::{self, PATH};
use crate::prelude::*;
use crate::{limits, objects};

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .page(PATH, Permission::ReadUsers, show)
        .page(&format!("{PATH}/options"), Permission::ReadUsers, options)
        .page(&format!("{PATH}/warning"), Permission::ReadUsers, warning)
}

#[derive(Template)]
#[template(path = "pages/groups/list.html")]
struct List {
    query: Values,
    offers_directories: bool,
    table: Table,
    total: usize,
    /// From 1.
    page: usize,
}

impl List {
    fn pages(&self) -> usize {
        self.total.div_ceil(limits::LIST_ROWS)
    }

    fn address(&self, page: usize) -> String {
        self.query.with("page", page).at(PATH)
    }
}

/// Directories are asked only on request, so that the page does not wait for one that is down.
async fn show(visit: Visit) -> Outcome {
    let has_directory = visit.state().directories().any(|directory| directory.enabled);
    let offers_directories = has_directory && groups::may_ask_directories(&visit);
    let found = match offers_directories && visit.query.has("directories") {
        true => groups::search(&visit, typed(&visit)).await,
        false => GroupSearch::default(),
    };
    let warnings = Html::all(caveats(&found).into_iter().map(Notice::warning));
    let filter = GroupFilter {
        text: typed(&visit).to_owned(),
        further: found.names,
        after: None,
    };
    let page = visit.query.get("page").parse().unwrap_or(1_usize).saturating_sub(1);
    let listings = &visit.services.administrator.listings;
    let listed = listings
        .list_groups(visit.actor(), filter, page, visit.rows(limits::LIST_ROWS))
        .await?;
    let advice = match typed(&visit) {
        "" => t("No groups yet. Add a group to a user’s account, or connect a directory."),
        _ => t("No matches. Enter another part of the group’s name."),
    };
    let list = List {
        query: visit.query.clone(),
        offers_directories,
        table: table(&visit, &listed).or(advice),
        total: listed.total,
        page: listed.page + 1,
    };
    let lead = t("Users get their groups from a directory, or when you edit their account.");
    visit.show(Page::new(t("Groups")).lead(lead).part(warnings).part(Html::of(list)))
}

pub(super) fn table(visit: &Visit, listed: &Listed<ListedGroup>) -> Table {
    let mut columns = vec![t("Group"), t("Members"), t("Without a factor"), t("Source")];
    // A table leaves out the cells that have no column.
    columns.extend(visit.may(Permission::ReadConfiguration).then_some(t("Used by")));
    let rows = listed.rows.iter().map(|group| {
        let users = Values::default().with("group", &group.name);
        let members = Link::new(t("{n} user|{n} users").with("n", group.members), users.at("/people"));
        let lacking = Link::new(group.without_factor, users.with("factor", "none").at("/people"));
        let sources = group.sources.iter().map(|source| match source {
            Some(id) => listed.state.directory(*id).map(|it| it.name.text()).text(),
            None => t("Local"),
        });
        let sources = (!group.sources.is_empty()).then(|| Text::list(sources));
        cells![group.name.text(), members, lacking, sources, uses(visit, group)]
    });
    Table::new(columns, rows)
}

#[derive(Template)]
#[template(path = "pages/groups/uses.html")]
struct Uses {
    /// The title of each kind of object, with links to the objects.
    kinds: Vec<(Text, Vec<Link>)>,
}

fn uses(visit: &Visit, group: &ListedGroup) -> Html {
    let links = Vec::from_iter(group.uses.iter().filter_map(|object| objects::link(visit, *object)));
    let kinds = links.chunk_by(|one, next| one.0 == next.0);
    let kinds = kinds.map(|kind| (kind[0].0.clone(), kind.iter().map(|it| it.1.clone()).collect()));
    match links.is_empty() {
        true => "–".text().html(),
        false => Html::of(Uses { kinds: kinds.collect() }),
    }
}

async fn options(visit: Visit) -> Outcome {
    let found = groups::search(&visit, typed(&visit)).await;
    let note = Text::Joined(caveats(&found), " ").read_by(&visit.reader);
    Ok(Json(json!({"options": found.names, "note": note})).into_response())
}

async fn warning(visit: Visit) -> Outcome {
    let name = visit.query.filled("q").map(str::to_owned);
    let warning = groups::warnings(&visit, name.as_slice()).await.pop();
    Ok(Json(warning.map(|(_, text)| text.read_by(&visit.reader))).into_response())
}

fn typed(visit: &Visit) -> &str {
    visit.query.get("q").trim()
}

/// Why the list may be incomplete.
fn caveats(found: &GroupSearch) -> Vec<Text> {
    let unavailable = |name| t("The directory {name} is unavailable, so groups may be missing.").with("name", name);
    let cut = found
        .is_cut
        .then_some(t("There are more groups. Type more of the name."));
    found.unavailable.iter().map(unavailable).chain(cut).collect()
}

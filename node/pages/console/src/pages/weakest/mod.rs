//! The weakest ways into each client.

use std::collections::BTreeSet;

use quorate_api::{WayIn, WaysIn};
use quorate_core::Role;
use strum::IntoEnumIterator;

use crate::limits;
use crate::prelude::*;
use crate::ways_in::{PATH, chain, left_out, rest, single_factor, unexamined, users, words};

pub(super) fn routes(routes: Routes) -> Routes {
    routes.page(PATH, Permission::ReadConfiguration, show)
}

#[derive(Template)]
#[template(path = "pages/weakest/filters.html")]
struct Filters {
    query: Values,
    clients: Vec<String>,
    names_users: bool,
}

async fn show(visit: Visit) -> Outcome {
    if visit.is_export() {
        return export(&visit).await;
    }
    let offset: u64 = visit.query.get("offset").parse().unwrap_or(0);
    let lead = t("The minimum that an attacker needs to log in to each client, and the settings that prevent it.");
    let filters = Html::of(Filters {
        query: visit.query.clone(),
        clients: visit.state().clients().map(|client| client.name.to_string()).collect(),
        names_users: visit.may(Permission::ReadUsers),
    });
    let page = Page::new(t("Weakest ways in")).lead(lead).part(filters);
    let found = match find(&visit, offset, limits::WAYS_PER_PAGE).await {
        Err(refused) if refused.kind == ProblemKind::NotFound => {
            return visit.show(page.part(Notice::warning(t("No client or user has this name."))));
        }
        found => found?,
    };
    let page = page.part(summary(&found)).part(unexamined(&found));
    let page = page.without_table_exports().action(visit.export_button());
    let cards = cards(&visit, &found.ways);
    visit.show(page.part(cards).part(pager(&visit, &found, offset)))
}

async fn find(visit: &Visit, offset: u64, limit: u64) -> Result<WaysIn, Refused> {
    let mut call = visit.api(LIST_WEAKEST_WAYS).query("limit", limit);
    for name in ["client", "role", "user", "extended"] {
        call = call.query(name, visit.query.get(name));
    }
    call.query("offset", offset).call().await
}

async fn export(visit: &Visit) -> Outcome {
    let mut rows = Vec::new();
    loop {
        let found = find(visit, rows.len() as u64, quorate_api::limits::PAGE_MAX.into()).await?;
        for way in &found.ways {
            rows.push(cells![
                &way.client,
                chain(way),
                words::role(way),
                users(visit, way),
                fixes(way)
            ]);
        }
        if found.ways.is_empty() || rows.len() as u64 >= found.total {
            let unchecked = found.unexamined_users;
            rows.extend((unchecked > 0).then(|| cells!["", left_out(unchecked), "", "", ""]));
            let table = Table::new(
                [t("Client"), t("Way in"), t("Role"), t("Users"), t("How to fix it")],
                rows,
            );
            return Ok(table.download("weakest", &visit.reader));
        }
    }
}

fn summary(found: &WaysIn) -> Html {
    match (found.total, found.single_factor) {
        (_, 0) if found.unexamined_users > 0 => Html::default(),
        (0, _) => t("No way in was found.").within("empty"),
        (_, 0) => Notice::good(t("Every way in that was found requires two credentials or a passkey.")).html(),
        (_, count) => Notice::warning(single_factor(count)).html(),
    }
}

/// One card for each client, in the order of their weakest ways.
fn cards(visit: &Visit, ways: &[WayIn]) -> Html {
    let mut seen = BTreeSet::new();
    let firsts = ways.iter().filter(|way| seen.insert(&way.client_id));
    Html::all(firsts.map(|first| {
        let rows = ways.iter().filter(|way| way.client_id == first.client_id);
        let rows = rows.map(|way| [chain(way), words::role(way).html(), users(visit, way), fixes(way)]);
        let table = Table::new([t("Way in"), t("Role"), t("Users"), t("How to fix it")], rows);
        let badge = Badge(Tone::Warning, t("Single credential")).only_if(first.single_factor);
        let table = table.within("weakest-ways");
        Card::new(&first.client).action(badge).part(table)
    }))
}

/// A link to each setting that breaks the chain.
fn fixes(way: &WayIn) -> Html {
    let mut fixes = Vec::from_iter(way.steps.iter().filter_map(|step| step.fix.as_ref()));
    fixes.dedup();
    match fixes.is_empty() {
        true if way.single_factor => t("No fix was found. Review the settings of each step.").within("muted"),
        true => None::<Text>.html(),
        false => Html::all(fixes.into_iter().map(words::fix)).within("weakest-fixes"),
    }
}

fn pager(visit: &Visit, found: &WaysIn, offset: u64) -> Html {
    let link = |label, offset: u64| Link::new(label, visit.query.with("offset", offset).at(PATH)).class("button small");
    let listed = offset + found.ways.len() as u64;
    let previous = (offset > 0).then(|| link(t("Previous"), offset.saturating_sub(limits::WAYS_PER_PAGE)));
    let next = (listed < found.total).then(|| link(t("Next"), listed));
    let links = Html::all(previous.into_iter().chain(next));
    links.and(rest(found.total.saturating_sub(listed))).within("row small")
}

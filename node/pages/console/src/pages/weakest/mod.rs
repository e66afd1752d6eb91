//! The weakest ways into each client.

use quorate_api::{WayIn, WaysIn};
use quorate_core::Role;
use strum::IntoEnumIterator;

use crate::prelude::*;
use crate::ways_in::{PATH, chain, left_out, single_factor, unexamined, users_of, with_instances, words};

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
    let lead = t("The minimum that an attacker needs to log in to each client, and the settings that prevent it.");
    let filters = Html::of(Filters {
        query: visit.query.clone(),
        clients: visit.state().clients().map(|client| client.name.to_string()).collect(),
        names_users: visit.may(Permission::ReadUsers),
    });
    let page = Page::new(t("Weakest ways in")).lead(lead).part(filters);
    let found = match find(&visit, 0, 1).await {
        Err(refused) if refused.kind == ProblemKind::NotFound => {
            return visit.show(page.part(Notice::warning(t("No client or user has this name."))));
        }
        found => found?,
    };
    let page = page.part(summary(&found)).part(unexamined(&found));
    let page = page.without_table_exports().action(visit.export_button());
    let cards = [
        (t("One credential is enough"), true),
        (t("Several credentials are needed"), false),
    ];
    let cards = cards.map(|(title, is_single)| card(&visit, title, &found, is_single));
    visit.show(page.part(Html::all(cards)))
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
                users_of(visit, way.users, way),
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
        _ => Html::all(
            found
                .causes
                .first()
                .map(|it| Notice::warning(single_factor(it.users, &it.widest.client))),
        ),
    }
}

/// One row for each cause.
fn card(visit: &Visit, title: Text, found: &WaysIn, is_single: bool) -> Html {
    let causes = Vec::from_iter(found.causes.iter().filter(|it| it.widest.single_factor == is_single));
    let rows = causes.iter().map(|it| {
        [
            with_instances(it),
            users_of(visit, it.users, &it.widest),
            fixes(&it.widest),
        ]
    });
    let table = Table::new([t("Way in"), t("Users"), t("How to fix it")], rows);
    Card::new(title)
        .part(table.within("weakest-ways"))
        .only_if(!causes.is_empty())
}

/// A link to each setting that breaks the chain.
fn fixes(way: &WayIn) -> Html {
    let mut fixes = Vec::from_iter(way.steps.iter().filter_map(|step| step.fix.as_ref()));
    fixes.dedup();
    match fixes.is_empty() {
        true if way.steps.iter().any(|step| step.chooses_password()) => {
            t("This ends when the invited user has chosen a password.").within("muted")
        }
        true if way.single_factor => t("No fix was found. Review the settings of each step.").within("muted"),
        true => None::<Text>.html(),
        false => Html::all(fixes.into_iter().map(words::fix)).within("weakest-fixes"),
    }
}

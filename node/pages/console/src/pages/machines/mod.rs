//! Enrolled Windows machines and AD FS farms.

mod tokens;

use quorate_api::Machine;

pub(super) use self::tokens::enrol_link;
use crate::limits;
use crate::machines::{PATH, address};
use crate::prelude::*;

#[derive(Template)]
#[template(path = "pages/machines/list.html")]
struct List {
    query: Values,
    clients: Vec<String>,
    table: Table,
    next: Option<Link>,
}

pub(super) fn routes(routes: Routes) -> Routes {
    tokens::routes(routes)
        .page(PATH, Permission::ReadConfiguration, list)
        .dangerous("/machines/revoke", Permission::ManageClients, revoke)
        .dangerous("/machines/delete", Permission::ManageClients, delete)
}

async fn list(visit: Visit) -> Outcome {
    let query = &visit.query;
    let mut call = visit.api(LIST_MACHINES).query("limit", limits::OBJECTS_PER_PAGE);
    for name in ["client", "contains", "enforced", "after"] {
        call = call.query(name, query.get(name));
    }
    let found = call.page().await?;
    let mut columns = vec![t("Name"), t("Client"), t("Version"), t("Last contact"), t("Status")];
    columns.extend(visit.may(Permission::ManageClients).then_some(t("Actions")));
    let link = |after| Link::new(t("Next"), query.with("after", after).at(PATH)).class("button small");
    let list = List {
        query: query.clone(),
        clients: client_names(&visit),
        table: Table::new(columns, found.items.iter().map(row))
            .or(t("No machines found. Change the filter, or enrol a machine.")),
        next: found.next.map(link),
    };
    let page = Page::new(t("Machines"))
        .lead(t(
            "The Windows machines and AD FS farms that ask Quorate for a second factor.",
        ))
        .action(enrol_link(&visit, query.get("client")));
    visit.show(page.part(Html::of(list)).part(tokens::card(&visit).await?))
}

fn client_names(visit: &Visit) -> Vec<String> {
    let state = visit.state();
    let clients = state.clients().filter(|it| it.machines.is_some());
    let mut names = Vec::from_iter(clients.map(|client| client.name.to_string()));
    names.sort();
    names
}

fn row(machine: &Machine) -> [Html; 6] {
    let status = match (machine.revoked, machine.enforced) {
        (true, _) => Badge(Tone::Neutral, t("Revoked")),
        (false, true) => Badge(Tone::Good, t("MFA enforced")),
        (false, false) => Badge(Tone::Warning, t("MFA not enforced")),
    };
    let question = t("Revoke {name}? Its logons will be rejected until it enrols again.").with("name", &machine.name);
    let action = match machine.revoked {
        true => Action::new(t("Delete"), "/machines/delete")
            .confirmed(t("Delete {name}? This cannot be undone.").with("name", &machine.name)),
        false => Action::new(t("Revoke"), "/machines/revoke").confirmed(question),
    };
    cells![
        (&machine.name).html().and((&machine.id).within("muted small")),
        &machine.client,
        &machine.version,
        Text::Ago(machine.last_contact_ms),
        status,
        action.with("id", &machine.id).class("small")
    ]
}

async fn revoke(visit: Visit) -> Outcome {
    let id = visit.form.get("id");
    visit.api(REVOKE_MACHINE).at(id).call().await?;
    visit.done(&address(id), t("Machine revoked"))
}

async fn delete(visit: Visit) -> Outcome {
    visit.api(DELETE_MACHINE).at(visit.form.get("id")).call().await?;
    visit.done(PATH, t("Machine deleted"))
}

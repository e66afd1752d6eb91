//! Users, email and the first RADIUS client. The work is done on the console's usual pages, with their test buttons.

use quorate_core::{Client, ClientKind, State};

use super::Step;
use super::steps::choice;
use crate::prelude::*;

pub(super) fn people() -> Page {
    let directory = Link::new(t("Connect a directory"), "/directories/new");
    let file = Link::new(t("Import a file"), "/imports");
    let user = Link::new(t("Add one user"), "/people/new");
    let choices = [
        choice(
            "book",
            directory,
            t("Active Directory or LDAP. Passwords stay in the directory."),
        ),
        choice(
            "archive",
            file,
            t("Users and tokens from a spreadsheet or another product."),
        ),
        choice("person", user, t("Enough for the first test login.")),
    ];
    offer(Step::People, t("Who will log in?"), choices)
}

pub(super) fn mail() -> Page {
    let server = Link::new(t("Connect an email server"), "/gateways/new");
    let server = choice("mail", server, t("For invitations, codes and alerts."));
    offer(Step::Mail, t("Should Quorate send email?"), [server]).lead(t(
        "Without an email server, you give users their invitation links yourself.",
    ))
}

pub(super) fn client() -> Page {
    let add = Link::new(t("Add a RADIUS client"), "/clients/new");
    let device = choice("server", add, t("A VPN gateway, firewall or switch."));
    let page = offer(Step::Client, t("First RADIUS client"), [device]);
    page.lead(t(
        "You will get the settings for the device, with the addresses of all nodes.",
    ))
}

/// The page of a step that can be skipped.
fn offer(step: Step, title: Text, choices: impl IntoIterator<Item = Html>) -> Page {
    let choices = Html::all(choices).within("setup-choices");
    step.page(title).part(choices).part(step.skip())
}

/// The clients other than Quorate's own pages.
pub(super) fn clients(state: &State) -> impl Iterator<Item = &Client> {
    let own = [ClientKind::Console, ClientKind::Portal, ClientKind::Reset];
    let clients = state.clients().map(AsRef::as_ref);
    clients.filter(move |client: &&Client| client.enabled && !own.contains(&state.kind_of(client)))
}

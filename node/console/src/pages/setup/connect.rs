//! People, mail and the first RADIUS client. The work is done on the console's usual pages, with their test buttons.

use quorate_api::{Application, ApplicationSettings, Way};
use quorate_core::{ApplicationId, Client, ClientKind, State};
use quorate_ui::protect::redirect;

use super::steps::choice;
use super::{Step, machine};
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
    offer(Step::Mail, t("Should Quorate send email?"), [server])
}

pub(super) fn client(visit: &Visit) -> Page {
    let device = match radius_clients(&visit.state()).next() {
        None => {
            let add = Action::new(t("Add a RADIUS client"), "/setup/client");
            choice("server", add, t("A VPN gateway, firewall or switch."))
        }
        Some(client) => {
            let label = t("Test {name}").with("name", &client.name);
            let about = t("No login has been accepted yet. Check the requests from the device.");
            choice("server", Link::new(label, format!("/clients/{}", client.id)), about)
        }
    };
    let token = Link::new(t("Give a user a token"), "/people");
    let token = choice("phone", token, t("The test needs a user with a password and a code."));
    let page = offer(Step::Client, t("First RADIUS client"), [device, token]);
    page.lead(t("This step is complete when a real login is accepted."))
}

/// The page of a step that can be skipped.
fn offer(step: Step, title: Text, choices: impl IntoIterator<Item = Html>) -> Page {
    let choices = Html::all(choices).within("setup-choices");
    step.page(title).part(choices).part(step.skip())
}

/// A client needs an application. The first one asks for a password and a code.
pub(super) async fn begin_client(visit: Visit) -> Outcome {
    machine(&visit.console)?;
    if visit.state().applications().all(|it| it.id == ApplicationId::CONSOLE) {
        let settings = ApplicationSettings {
            name: Some("vpn".to_owned()),
            factors: Some(vec![vec![Way::Password], vec![Way::Code]]),
            ..ApplicationSettings::default()
        };
        visit.api(Application::CREATE).send(&settings).await?;
    }
    Ok(redirect("/clients/new"))
}

/// An accepted login through a RADIUS client, if the audit has one.
pub(super) async fn first_login(visit: &Visit) -> Result<Option<Notice>, Refused> {
    let names = Vec::from_iter(radius_clients(&visit.state()).map(|client| client.name.clone()));
    for name in names {
        let accepted = visit.api(LIST_AUDIT).query("client", &name).query("result", "accepted");
        if let Some(login) = accepted.query("last", 1).call().await?.items.first() {
            let sentence = t("Logins work: {user} was accepted at {client}.").with("user", &login.user);
            return Ok(Some(Notice::good(sentence.with("client", name))));
        }
    }
    Ok(None)
}

fn radius_clients(state: &State) -> impl Iterator<Item = &Client> {
    let clients = state.clients().map(AsRef::as_ref);
    clients.filter(|client: &&Client| state.kind_of(client) == ClientKind::Radius)
}

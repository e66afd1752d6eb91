//! The checklist on Home. It follows from the cluster's state, so skipping a step of the setup ticks nothing off.

use quorate_app::expiry::ExpiryKind;
use quorate_app::nodes::Survey;
use quorate_ui::protect::{redirect, set_cookie};

use super::{MAY, Step, organisation};
use crate::prelude::*;

pub(super) const HIDE: &str = "/setup/checklist";

/// The cookie of a browser that no longer wants the list. Some sites will never have an email server or three nodes.
const HIDDEN: &str = "checklist";
const HIDDEN_S: u32 = 365 * 86_400;

#[derive(Template)]
#[template(path = "pages/setup/tasks.html")]
pub(super) struct Tasks(pub(super) Vec<Task>);

pub(super) struct Task {
    is_done: bool,
    title: Html,
    about: Text,
}

impl Task {
    pub(super) fn new(is_done: bool, title: impl IntoHtml, about: Text) -> Self {
        Self {
            is_done,
            title: title.html(),
            about,
        }
    }
}

/// What is left to do, if anything.
pub(crate) fn checklist(visit: &Visit, survey: &Survey) -> Html {
    if !visit.may(MAY) || visit.cookie(HIDDEN).is_some() {
        return Html::default();
    }
    let (done, left): (Vec<_>, Vec<_>) = tasks(visit, survey).into_iter().partition(|task| task.is_done);
    if left.is_empty() {
        return Html::default();
    }
    let progress = t("{count} of {all} tasks done").with("count", done.len());
    Card::new(t("Setup checklist"))
        .lead(progress.with("all", done.len() + left.len()))
        .action(Action::new(t("Hide in this browser"), HIDE).class("small quiet"))
        .part(Html::of(Tasks(left)))
        .html()
}

fn tasks(visit: &Visit, survey: &Survey) -> Vec<Task> {
    let task = |step: Step, label: Text, address: &str, about| {
        Task::new(step.is_done(visit), Link::new(label, address), about)
    };
    // Nodes report an HTTPS certificate only if it is not from the cluster's CA.
    let mut certificates = survey.reports().flat_map(|(_, report)| &report.certificates);
    let has_certificate = certificates.any(|(purpose, _)| matches!(purpose, ExpiryKind::Https));
    let certificate = Link::new(t("Install a certificate"), "/https");
    let client = Link::new(t("Add a RADIUS client"), "/clients/new");
    vec![
        task(
            Step::Name,
            t("Set the console’s host name"),
            "/access/console",
            t("Passkeys are bound to this name."),
        ),
        Task::new(
            has_certificate,
            certificate,
            t("Browsers do not trust the cluster’s own CA by default."),
        ),
        task(
            Step::Organisation,
            t("Add contact details"),
            organisation::PATH,
            t("Your organisation, its helpdesk, and your address for alerts."),
        ),
        task(
            Step::People,
            t("Connect a directory"),
            "/directories/new",
            t("You can also import users, or add them one by one."),
        ),
        task(
            Step::Mail,
            t("Connect an email server"),
            "/gateways/new",
            t("For invitations, codes and alerts."),
        ),
        task(
            Step::Portal,
            t("Add a portal"),
            "/portals/new",
            t("Invited users enrol there."),
        ),
        task(
            Step::Nodes,
            t("Add more nodes"),
            "/cluster",
            t("With three nodes, logins continue if one fails."),
        ),
        Task::new(
            Step::Client.is_done(visit),
            client,
            t("A VPN gateway, firewall or switch."),
        ),
        task(
            Step::Invitation,
            t("Invite the first user"),
            "/people?factor=none",
            t("No user has enrolled yet."),
        ),
    ]
}

pub(super) async fn hide(_: Visit) -> Outcome {
    let mut response = redirect("/");
    set_cookie(&mut response, HIDDEN, "hidden", Some(HIDDEN_S));
    Ok(response)
}

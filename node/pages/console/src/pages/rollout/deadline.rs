//! The form that gives a group, or everyone else, a deadline in an application.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use quorate_api::{Application, ApplicationSettings};
use quorate_core::{RuleAction, State};

use super::PATH;
use crate::groups;
use crate::objects::review;
use crate::prelude::*;

pub(super) fn form(visit: &Visit) -> Form {
    let (offered, is_obvious) = applications(&visit.state());
    let application = Field::choice("application", t("Application"), offered);
    let application = if is_obvious {
        application
    } else {
        application.or_none("–".text())
    };
    let fields = vec![
        application.required().hint(t(
            "If it asks only for a password, it will also ask for a code. Users who have a token need it at once.",
        )),
        groups::one("group", t("Group")).hint(t("Leave empty to set the deadline of everyone else.")),
        Field::moment("until_ms", t("Enrolment deadline")).required(),
        Field::switch("rollout_emails", t("Email invitations and reminders"))
            .initially(true)
            .hint(t(
                "Users are invited now, and reminded a week and a day before their deadline.",
            )),
    ];
    Form::new(visit, PATH, t("Set the deadline"), fields)
}

/// Those with a password, except the ones that only portals, resets or the console use. A running roll-out comes first,
/// then one that asks only for a password. Also returns whether the first is one of these: in any other application, a
/// deadline waives the code.
fn applications(state: &State) -> (Vec<(String, Text)>, bool) {
    let clients = state.clients().filter(|it| !state.kind_of(it).controls_accounts());
    let of_clients = BTreeSet::from_iter(clients.map(|it| it.application));
    let is_used = |id| of_clients.contains(&id) || state.rules().any(|it| it.then == RuleAction::Application(id));
    let offered = state
        .applications()
        .filter(|it| it.enabled && it.asks_for_password() && is_used(it.id));
    let mut offered = Vec::from_iter(offered);
    offered.sort_by_key(|it| (Reverse(it.last_deadline()), it.factors.len() > 1));
    let is_obvious = offered
        .first()
        .is_some_and(|it| it.has_grace_period() || it.factors.len() == 1);
    (
        offered.iter().map(|it| (it.id.to_string(), it.name.text())).collect(),
        is_obvious,
    )
}

/// Asks before a deadline is set for a group that cannot be found.
pub(super) async fn question(visit: &Visit) -> Option<Html> {
    if review::is_overruled(visit) {
        return None;
    }
    let group = visit.form.filled("group")?;
    let warnings = groups::warnings(visit, &[group.trim().to_owned()]).await;
    review::question(warnings.into_iter().map(|(_, text)| Notice::warning(text)).collect())
}

pub(super) async fn set(visit: &Visit) -> Result<(), Refused> {
    let typed = form(visit).read()?;
    let until_ms = typed["until_ms"].as_u64().unwrap_or_default();
    change(visit, |current| ApplicationSettings {
        rollout_emails: typed["rollout_emails"].as_bool(),
        ..current.with_deadline(typed["group"].as_str(), until_ms)
    })
    .await
}

pub(super) async fn remove(visit: Visit) -> Outcome {
    change(&visit, |current| current.without_deadline(visit.form.filled("group"))).await?;
    visit.done(PATH, t("Saved."))
}

async fn change(visit: &Visit, request: impl FnOnce(&Application) -> ApplicationSettings) -> Result<(), Refused> {
    let id = visit.form.get("application");
    let current = visit.api(Application::SHOW).at(id).call().await?;
    let terms = visit.form.with("revision", current.revision);
    let call = visit.api(Application::CHANGE.without_preview()).at(id);
    call.on_terms_of(&terms).send(&request(&current)).await.map(drop)
}

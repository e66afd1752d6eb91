//! The form that gives a group, or everyone else, a deadline in an application.

use std::cmp::Reverse;
use std::collections::BTreeSet;

use quorate_api::{Application, ApplicationSettings, Wave, Way};
use quorate_core::{RuleAction, State};
use serde_json::Value;

use super::PATH;
use crate::groups;
use crate::prelude::*;

pub(super) fn form(visit: &Visit) -> Form {
    let fields =
        vec![
        Field::choice("application", t("Application"), applications(&visit.state())).required().hint(t(
            "If it asks only for a password, it will also ask for a code. Users who have a token need it at once.",
        )),
        groups::one("group", t("Group")).hint(t("Leave empty to set the deadline of everyone else.")),
        Field::moment("until_ms", t("Enrolment deadline")).required(),
        Field::switch("rollout_emails", t("Email invitations and reminders"))
            .initially(true)
            .hint(t("Users are invited now, and reminded a week and a day before their deadline.")),
    ];
    Form::new(visit, PATH, t("Set the deadline"), fields)
}

/// Those with a password, except the ones that only portals, resets or the console use. A running roll-out comes first,
/// so that the next group's date does not waive the code in another application by mistake.
fn applications(state: &State) -> Vec<(String, Text)> {
    let clients = state.clients().filter(|it| !state.kind_of(it).controls_accounts());
    let of_clients = BTreeSet::from_iter(clients.map(|it| it.application));
    let is_used = |id| of_clients.contains(&id) || state.rules().any(|it| it.then == RuleAction::Application(id));
    let offered = state
        .applications()
        .filter(|it| it.enabled && it.asks_for_password() && is_used(it.id));
    let mut offered = Vec::from_iter(offered);
    offered.sort_by_key(|it| Reverse(it.last_deadline()));
    offered.iter().map(|it| (it.id.to_string(), it.name.text())).collect()
}

pub(super) async fn set(visit: &Visit) -> Result<(), Refused> {
    let typed = form(visit).read()?;
    let id = visit.form.get("application");
    let current = visit.api(Application::SHOW).at(id).call().await?;
    let terms = visit.form.with("revision", current.revision);
    let call = visit.api(Application::CHANGE.without_preview()).at(id);
    call.on_terms_of(&terms).send(&request(current, &typed)).await?;
    Ok(())
}

/// Users without a date keep what they have: the password alone is enough for them only if it was before.
fn request(current: Application, typed: &Value) -> ApplicationSettings {
    let until_ms = typed["until_ms"].as_u64().unwrap_or_default();
    let is_password_only = current.factors == [[Way::Password]];
    let mut request = ApplicationSettings {
        factors: is_password_only.then(|| vec![vec![Way::Password], vec![Way::Code]]),
        rollout_emails: typed["rollout_emails"].as_bool(),
        ..ApplicationSettings::default()
    };
    match typed["group"].as_str().map(str::to_owned) {
        Some(group) => {
            let mut waves = current.waves;
            waves.retain(|wave| wave.group.to_lowercase() != group.to_lowercase());
            waves.push(Wave { group, until_ms });
            (request.waves, request.others_wait) = (Some(waves), is_password_only.then_some(true));
        }
        None => (request.passthru_until_ms, request.others_wait) = (Some(until_ms), Some(false)),
    }
    request
}

//! The choice of a client's application. A new client starts with one that asks for two factors, and that is created
//! with the client if there is none.

use quorate_api::Client;
use quorate_core::{ApplicationSettings, ClientId, State};
use quorate_web::{Usage, api_factor, offered_applications};
use serde_json::{Value, json};

use super::protocols;
use crate::objects::{change, duplicate, names};
use crate::pages::applications::steps::in_one_line;
use crate::prelude::*;

/// The option that creates the application.
const NEW: &str = "new";

pub(super) fn field(visit: &Visit, client: Option<&Client>) -> Field {
    let state = visit.state();
    let stored = stored(visit, &state, client);
    let usage = usage(visit, &state, stored);
    let suitable = usage.suitable(&state);
    let mut offered = offered_applications(&state);
    let current = stored.and_then(|it| state.application(it.application));
    if let Some(current) = current.filter(|current| offered.iter().all(|it| it.id != current.id)) {
        offered.push(current);
    }
    offered.sort_by_key(|it| (Some(it.id) != suitable, it.factors.len() < 2));
    let existing = offered.iter().map(|it| (it.id.to_string(), option(it.name.text(), it)));
    let is_own = stored.is_some_and(|it| state.kind_of(it).controls_accounts());
    let new = (suitable.is_none() && !is_own).then(|| {
        let new = new_application(usage, visit, &state);
        (NEW.to_owned(), option(t("{name} (new)").with("name", &*new.name), &new))
    });
    let hint = t("In Quorate, an application is the list of factors that users must prove. Clients can share one.");
    Field::choice("application", t("Application"), new.into_iter().chain(existing))
        .without_default()
        .hint(hint)
        .class("wide")
}

/// The choice for many devices, which creates no application. None is preselected unless one asks for two factors.
pub(super) fn existing(visit: &Visit) -> Field {
    let state = visit.state();
    let options = offered_applications(&state)
        .into_iter()
        .map(|it| (it.id, option(it.name.text(), it)));
    let suitable = Usage::Device.suitable(&state).map(|id| id.to_string());
    let field = Field::choice("application", t("Application"), options);
    field.or_none("–".text()).initially(suitable).class("wide")
}

/// Replaces the option [`NEW`] with the settings of the application.
pub(super) fn complete(visit: &Visit, request: &mut Value) {
    if request["application"] != NEW {
        return;
    }
    let state = visit.state();
    let id = visit.segment(0).parse().ok().or_else(|| original(visit));
    let usage = usage(visit, &state, id.and_then(|id| state.client(id)).map(AsRef::as_ref));
    // Another form may have created it since this one was shown.
    if let Some(suitable) = usage.suitable(&state) {
        request["application"] = suitable.to_string().into();
        return;
    }
    let new = new_application(usage, visit, &state);
    let factors = Vec::from_iter(new.factors.iter().map(api_factor));
    change::take(request, "application");
    request["new_application"] = json!({"name": &*new.name, "factors": factors});
}

/// The client that is being changed or duplicated.
fn stored<'a>(visit: &Visit, state: &'a State, client: Option<&Client>) -> Option<&'a quorate_core::Client> {
    let id = client.and_then(|it| it.id.parse().ok()).or_else(|| original(visit))?;
    state.client(id).map(AsRef::as_ref)
}

fn original(visit: &Visit) -> Option<ClientId> {
    duplicate::original(visit)?.parse().ok()
}

fn option(name: Text, application: &ApplicationSettings) -> Text {
    let steps = Vec::from_iter(application.factors.iter().map(api_factor));
    Text::Joined(vec![name, in_one_line(&steps, application.approval.is_some())], ": ")
}

fn usage(visit: &Visit, state: &State, stored: Option<&quorate_core::Client>) -> Usage {
    let is_web = match stored {
        Some(client) => state.kind_of(client).has_pages(),
        None => matches!(
            protocols::of(visit, None),
            Some(("login" | "oidc" | "saml" | "entra" | "duo", _))
        ),
    };
    if is_web { Usage::Web } else { Usage::Device }
}

fn new_application(usage: Usage, visit: &Visit, state: &State) -> ApplicationSettings {
    let name = match usage {
        Usage::Web => t("Web sign-in"),
        Usage::Device => t("Password and code"),
    };
    let name = names::free(&name.read_by(&visit.reader), |it| {
        state.application_by_name(it).is_some()
    });
    ApplicationSettings {
        name: name.into(),
        factors: usage.factors().into(),
        ..ApplicationSettings::default()
    }
}

//! The choice of a client's application. A new client starts with one that asks for two factors, and that is created
//! with the client if there is none.

use std::collections::BTreeMap;

use quorate_api::Client;
use quorate_core::{
    Application, ApplicationId, ApplicationSettings, ClientId, CodeKind, CodeKinds, Enrolment, Factor, State, Strength,
};
use quorate_web::api_factor;
use serde_json::{Value, json};

use super::protocols;
use crate::objects::{change, duplicate, names};
use crate::pages::applications::steps::in_one_line;
use crate::prelude::*;

/// The option that creates the application.
const NEW: &str = "new";

/// The check box that answers [`question`].
const CONFIRMED: &str = "single_factor";

#[derive(Template)]
#[template(path = "pages/clients/single_factor.html")]
struct Question(Notice);

/// Where a client's users log in.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Usage {
    /// On the login page, which can ask for a passkey.
    Web,
    /// At a device or in a program, which cannot.
    Device,
}

pub(super) fn field(visit: &Visit, client: Option<&Client>) -> Field {
    let state = visit.state();
    let stored = stored(visit, &state, client);
    let usage = Usage::of(visit, &state, stored);
    let suitable = usage.suitable(&state);
    let mut offered = offered(&state);
    let current = stored.and_then(|it| state.application(it.application));
    if let Some(current) = current.filter(|current| offered.iter().all(|it| it.id != current.id)) {
        offered.push(current);
    }
    offered.sort_by_key(|it| (Some(it.id) != suitable, it.factors.len() < 2));
    let existing = offered.iter().map(|it| (it.id.to_string(), option(it.name.text(), it)));
    let is_own = stored.is_some_and(|it| state.kind_of(it).controls_accounts());
    let new = (suitable.is_none() && !is_own).then(|| {
        let new = usage.new_application(visit, &state);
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
    let options = offered(&state)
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
    let usage = Usage::of(visit, &state, id.and_then(|id| state.client(id)).map(AsRef::as_ref));
    // Another form may have created it since this one was shown.
    if let Some(suitable) = usage.suitable(&state) {
        request["application"] = suitable.to_string().into();
        return;
    }
    let new = usage.new_application(visit, &state);
    let factors = Vec::from_iter(new.factors.iter().map(api_factor));
    change::take(request, "application");
    request["new_application"] = json!({"name": &*new.name, "factors": factors});
}

/// Asks before a client starts to accept a single factor.
pub(super) fn question(visit: &Visit, client: Option<&Client>, request: &Value) -> Option<Html> {
    if visit.form.has(CONFIRMED) {
        return None;
    }
    let state = visit.state();
    let application = state.application(request["application"].as_str()?.parse().ok()?)?;
    let checks_password = request["modes"]["passcode_only"] == true
        || request["second_factor_only"] == true
        || client.is_some_and(Client::is_second_factor_only)
        || matches!(protocols::of(visit, client), Some(("machines" | "entra" | "duo", _)));
    let is_unchanged = client
        .is_some_and(|it| request["application"] == it.application && (checks_password || !it.modes.passcode_only));
    let is_own = client.and_then(|it| state.client_kind(it.id.parse().ok()?));
    let is_own = is_own.is_some_and(|kind| kind.controls_accounts());
    let is_mfa = Strength::highest_of(&application.factors, checks_password) > Strength::SingleFactor;
    if is_unchanged || is_own || is_mfa {
        return None;
    }
    let sentence = t("With the application {name}, users can log in with a single factor. Nothing was saved yet.");
    let notice = Notice::warning(sentence.with("name", &*application.name)).part(t(
        "Choose an application with two factors, or confirm that one is enough.",
    ));
    Some(Html::of(Question(notice)))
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

/// All applications but those of the console, the portals and the reset. Those pages ask for more than their
/// applications say, so the same application would be weaker at another client.
fn offered(state: &State) -> Vec<&Application> {
    let portals = Vec::from_iter(state.portals().filter_map(|it| state.client(it.client)));
    let is_own = |application: &Application| {
        let (id, name) = (application.id, &application.name);
        // A portal's application has the number of its client, or the name if it comes from a configuration file.
        let mut portals = portals.iter();
        [ApplicationId::CONSOLE, ApplicationId::RESET].contains(&id)
            || portals.any(|client| client.id.0 == id.0 || (client.application == id && client.name == *name))
    };
    let mut all: Vec<&Application> = state.applications().map(AsRef::as_ref).collect();
    all.retain(|it| !is_own(it));
    all
}

impl Usage {
    fn of(visit: &Visit, state: &State, stored: Option<&quorate_core::Client>) -> Self {
        let is_web = match stored {
            Some(client) => state.kind_of(client).has_pages(),
            None => matches!(
                protocols::of(visit, None),
                Some(("login" | "oidc" | "saml" | "entra" | "duo", _))
            ),
        };
        if is_web { Self::Web } else { Self::Device }
    }

    /// Of the applications that fit, the one that most clients use.
    fn suitable(self, state: &State) -> Option<ApplicationId> {
        let mut uses = BTreeMap::<ApplicationId, usize>::new();
        for client in state.clients() {
            *uses.entry(client.application).or_default() += 1;
        }
        let fitting = offered(state).into_iter().rev().filter(|it| self.fits(it));
        fitting.map(|it| it.id).max_by_key(|id| uses.get(id).copied())
    }

    /// Whether it always asks for two factors, and takes what the portal recommends to users.
    fn fits(self, application: &Application) -> bool {
        let [Factor::Password, code] = *application.factors else {
            return false;
        };
        let has_exceptions = application.has_grace_period() || application.enrolment == Enrolment::ByPassword;
        application.enabled
            && !has_exceptions
            && application.approval.is_none()
            && code.takes(CodeKind::Totp)
            && code.takes(CodeKind::Passkey) == (self == Self::Web)
    }

    fn new_application(self, visit: &Visit, state: &State) -> ApplicationSettings {
        let (name, code) = match self {
            Self::Web => (t("Web sign-in"), Factor::Code(CodeKinds::CARRIED_OR_PASSKEY)),
            Self::Device => (t("Password and code"), Factor::ANY_CODE),
        };
        let name = names::free(&name.read_by(&visit.reader), |it| {
            state.application_by_name(it).is_some()
        });
        ApplicationSettings {
            name: name.into(),
            factors: [Factor::Password, code].into(),
            ..ApplicationSettings::default()
        }
    }
}

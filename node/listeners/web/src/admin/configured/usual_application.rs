//! The application that a new client starts with: one that asks for two factors.

use std::collections::BTreeMap;

use quorate_core::{Application, ApplicationId, CodeKind, CodeKinds, Enrolment, Factor, State};

/// Where a client's users log in.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Usage {
    /// On the login page, which can ask for a passkey.
    Web,
    /// At a device or in a program, which cannot.
    Device,
}

impl Usage {
    /// Of the applications that fit, the one that most clients use.
    #[must_use]
    pub fn suitable(self, state: &State) -> Option<ApplicationId> {
        let mut uses = BTreeMap::<ApplicationId, usize>::new();
        for client in state.clients() {
            *uses.entry(client.application).or_default() += 1;
        }
        let fitting = offered_applications(state).into_iter().rev().filter(|it| self.fits(it));
        fitting.map(|it| it.id).max_by_key(|id| uses.get(id).copied())
    }

    /// Those of the application to create if none is suitable.
    #[must_use]
    pub fn factors(self) -> [Factor; 2] {
        match self {
            Self::Web => [Factor::Password, Factor::Code(CodeKinds::CARRIED_OR_PASSKEY)],
            Self::Device => [Factor::Password, Factor::ANY_CODE],
        }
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
}

/// All applications but those of the console, the portals and the reset. Those pages ask for more than their
/// applications say, so the same application would be weaker at another client.
#[must_use]
pub fn offered_applications(state: &State) -> Vec<&Application> {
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

/// Gives the request for a new client an application, unless it has one.
pub(super) fn complete(state: &State, asked: &mut quorate_api::ClientSettings) {
    if asked.application.is_some() || asked.new_application.is_some() {
        return;
    }
    let is_federated = asked.oidc.is_some() || asked.saml.is_some() || asked.entra.is_some() || asked.duo.is_some();
    let (usage, stem) = match is_federated || asked.return_urls.is_some() {
        true => (Usage::Web, "web-sign-in"),
        false => (Usage::Device, "password-and-code"),
    };
    if let Some(suitable) = usage.suitable(state) {
        asked.application = Some(suitable.to_string());
        return;
    }
    let mut names = std::iter::once(stem.to_owned()).chain((2_u32..).map(|number| format!("{stem}-{number}")));
    asked.new_application = Some(Box::new(quorate_api::ApplicationSettings {
        name: names.find(|name| state.application_by_name(name).is_none()),
        factors: Some(usage.factors().iter().map(super::applications::api_factor).collect()),
        ..Default::default()
    }));
}

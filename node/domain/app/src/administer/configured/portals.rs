//! Portals. Each is created and deleted together with its client.

use std::cmp::Reverse;

use quorate_core::{
    Application, ApplicationId, ApplicationSettings, Change, ClientId, ClientSettings, CodeKind, CodeKinds, Configured,
    Enrolment, Factor, PasskeyPolicy, Portal, PortalId, PortalSettings, State,
};
use quorate_message::msg;

use super::{ConfiguredObjects, Edit};
use crate::clients::fields::Draft;

impl ConfiguredObjects {
    /// Checks the address of a portal, and sets its registration application if one is given. A new portal without one
    /// gets a new application that is no weaker than those of the existing portals. Users who have a factor are asked
    /// for it in any case.
    pub fn complete_portal(&self, edit: &mut Edit<PortalId>, application: Option<ApplicationId>) {
        self.check_portal(&mut edit.draft, application);
        let state = self.submitter.state();
        if edit.is_new() {
            edit.draft.settings.client = ClientId(edit.id.0);
            // A configuration file can declare the client itself.
            if state.client(edit.draft.settings.client).is_none() {
                edit.before = created_with(&state, &edit.draft.settings, application);
            }
        } else if let Some((client, application)) = state.client(edit.draft.settings.client).zip(application)
            && client.application != application
        {
            let settings = ClientSettings {
                application,
                ..client.settings.clone()
            };
            edit.after = vec![client.id.configure(Some(client.revision), settings)];
        }
    }

    fn check_portal(&self, Draft { settings, errors }: &mut Draft<PortalSettings>, application: Option<ApplicationId>) {
        settings.url = quorate_address::url::origin(&settings.url).into();
        if application.is_some_and(|id| self.submitter.state().application(id).is_none()) {
            errors.add("application", msg::does_not_exist(), msg::use_application_id_or_name());
        }
        // A portal at the host name of a node would hide the console and the API there.
        let members = self.submitter.replica.status().members;
        let of_nodes = members.iter().filter_map(|it| Some(it.https.rsplit_once(':')?.0));
        let mut taken = of_nodes.chain(["localhost"]);
        if taken.any(|host| host.eq_ignore_ascii_case(settings.host())) {
            errors.add("url", msg::host_name_in_use(), msg::use_own_host_name());
        }
    }
}

/// Creates the client of a new portal, and an application for it unless one was chosen. Both share the portal's number.
fn created_with(state: &State, portal: &PortalSettings, application: Option<ApplicationId>) -> Vec<Change> {
    let (own, mut changes) = (ApplicationId(portal.client.0), Vec::new());
    if application.is_none() {
        changes.push(own.create(ApplicationSettings {
            name: free_name(&portal.name, |name| state.application_by_name(name).is_none()).into(),
            ..default_application(state)
        }));
    }
    let name = free_name(&portal.name, |name| state.client_by_name(name).is_none());
    let client = ClientSettings::of_pages(&name, "portal", application.unwrap_or(own));
    changes.push(portal.client.create(client));
    changes
}

/// Deletes what was created with a portal, unless something else uses it.
pub(super) fn deleted_with(state: &State, id: PortalId) -> Vec<Change> {
    let Some(client) = state.portal(id).map(|portal| portal.client) else {
        return Vec::new();
    };
    let own = ApplicationId(id.0);
    let changes = [
        Some(client.delete(None)),
        state.application(own).map(|_| own.delete(None)),
    ];
    let going = [id.object(), client.object()];
    let is_unused = |change: &Change| change.referrers(state).all(|object| going.contains(&object));
    changes.into_iter().flatten().take_while(is_unused).collect()
}

/// The code that goes with an invitation. It lists no code that is sent: a portal would accept such a code in place of
/// a user's token, which a portal that asks only for the password does not.
const HELD_CODE: Factor = Factor::Code(CodeKinds::of(&[
    CodeKind::Totp,
    CodeKind::Hotp,
    CodeKind::Yubikey,
    CodeKind::Push,
]));

/// The application of a new portal, without its name. It must not open a way around the existing portals, unless the
/// policy allows enrolment by password.
fn default_application(state: &State) -> ApplicationSettings {
    let applications = || {
        let portals = state.portals();
        portals.filter_map(|portal| state.application(state.client(portal.client)?.application))
    };
    let password_only = ApplicationSettings {
        factors: [Factor::Password].into(),
        passkeys: applications()
            .filter_map(|it| it.passkeys.as_ref())
            .fold(None, stricter_passkeys),
        refuses_spare_codes: applications().any(|it| it.refuses_spare_codes),
        ..ApplicationSettings::default()
    };
    let strictest = applications().max_by_key(|application| strictness(application));
    let Some(strictest) = strictest.filter(|_| state.policy().password_enrolment != Some(true)) else {
        return password_only;
    };
    let (factors, enrolment) = if !strictest.enrols_by_password() {
        (strictest.factors.clone(), strictest.enrolment)
    } else if strictest.approval.is_some() || state.portals().any(|portal| is_restricted(state, portal)) {
        ([Factor::Password, HELD_CODE].into(), Enrolment::ByRegistrationCode)
    } else {
        return password_only;
    };
    ApplicationSettings {
        factors,
        enrolment,
        approval: strictest.approval.clone(),
        refuses_trust: strictest.refuses_trust,
        ..password_only
    }
}

/// Accepts only the passkeys that both accept. If they have no model in common, the earlier models stay, because an
/// application cannot have an empty list.
fn stricter_passkeys(earlier: Option<PasskeyPolicy>, next: &PasskeyPolicy) -> Option<PasskeyPolicy> {
    let mut both = PasskeyPolicy::both(earlier.as_ref(), Some(next))?;
    if both.models.as_ref().is_some_and(|models| models.is_empty()) {
        both.models = earlier.and_then(|it| it.models);
    }
    Some(both)
}

/// Orders applications by what they ask of a newcomer, then by how few kinds of code they accept.
fn strictness(application: &Application) -> impl Ord + use<> {
    let kinds = application.codes().into_iter().flat_map(CodeKinds::iter);
    (
        !application.enrols_by_password(),
        application.approval.is_some(),
        application.factors.len(),
        application.enrolment == Enrolment::Off,
        Reverse(kinds.count()),
    )
}

/// Whether something other than its application limits who can sign in at a portal.
fn is_restricted(state: &State, portal: &Portal) -> bool {
    let is_client_restricted = state.client(portal.client).is_some_and(|client| {
        let entrance = &client.entrance;
        let limits_users = !entrance.required_groups.is_empty() || entrance.allowed_domains.is_some();
        !client.networks.is_empty() || !entrance.blocked.is_empty() || limits_users
    });
    portal.geo_profile.is_some()
        || is_client_restricted
        || state.rules().any(|rule| rule.when.client == Some(portal.client))
}

/// The name, with a number if something else has it.
pub(super) fn free_name(name: &str, is_free: impl Fn(&str) -> bool) -> String {
    let numbered = (2..u32::MAX).map(|number| format!("{name}-{number}"));
    let mut names = std::iter::once(name.to_owned()).chain(numbered);
    names.find(|name| is_free(name)).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use quorate_core::Aaguid;

    use super::*;

    fn policy(device_bound: bool, models: &[u8]) -> PasskeyPolicy {
        let models = Some(models.iter().map(|model| Aaguid([*model; 16])).collect());
        PasskeyPolicy { device_bound, models }
    }

    #[test]
    fn device_bound_is_kept_with_or_without_a_common_model() {
        for (earlier, next, expected) in [
            (policy(false, &[1, 2]), policy(true, &[2, 3]), policy(true, &[2])),
            (policy(false, &[1]), policy(true, &[2]), policy(true, &[1])),
            (policy(true, &[1]), policy(false, &[2]), policy(true, &[1])),
        ] {
            assert_eq!(stricter_passkeys(Some(earlier), &next), Some(expected));
        }
    }
}

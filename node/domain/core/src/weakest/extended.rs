//! The ways in that no setting of a client closes: the admin role, and a remembered login that was stolen. Also
//! those that remain for a while at an isolated node after they were closed.

use std::collections::BTreeSet;

use strum::IntoEnumIterator;

use crate::{
    configured::Client,
    gate::RememberedKind,
    ids::UserId,
    records::Role,
    state::State,
    weakest::{Action, Capabilities, Capability, Fix, Step, Way},
};

/// The further ways in as a user who has these ordinary ones.
pub(super) fn ways(state: &State, user: UserId, ordinary: &[Way]) -> Vec<Way> {
    let mut clients = BTreeSet::new();
    let mut ways = Vec::new();
    // Only a user who can log in leaves something behind.
    let direct = ordinary.iter().filter(|way| way.steps.len() == 1);
    for way in direct.filter(|way| clients.insert(way.client)) {
        let Some(client) = state.client(way.client) else {
            continue;
        };
        let thefts = RememberedKind::iter().filter_map(|kind| Capabilities::of_theft(state, client, kind));
        ways.extend(BTreeSet::from_iter(thefts).into_iter().map(|things| Way {
            things,
            steps: vec![step(Action::LogIn(client.id), None)],
            ..way.clone()
        }));
        let isolation = client.isolation.as_deref().zip(state.user(user));
        ways.extend(isolation.filter(|(it, user)| it.admits(user)).map(|_| Way {
            things: Capabilities::from_iter([Capability::RevokedCredentials]),
            steps: vec![step(Action::LogIn(client.id), Some(Fix::Isolation(client.id)))],
            ..way.clone()
        }));
    }
    clients.clear();
    let is_open_to_admins = |way: &&Way| {
        way.role < Role::SuperAdmin || state.client_kind(way.client).is_some_and(|kind| !kind.guards_staff())
    };
    let open = ordinary.iter().filter(is_open_to_admins);
    ways.extend(open.filter(|way| clients.insert(way.client)).map(|way| Way {
        things: Capabilities::from_iter([Capability::Admin]),
        steps: vec![
            step(Action::Administer, Some(Fix::AdminRole)),
            step(Action::LogIn(way.client), None),
        ],
        ..way.clone()
    }));
    ways
}

fn step(action: Action, fix: Option<Fix>) -> Step {
    Step {
        action,
        network: None,
        place: None,
        fix,
    }
}

impl Capabilities {
    /// What an intruder must steal to use this kind of remembered login at a client. None if the client does not keep
    /// that kind, or if the ordinary search lists it.
    pub fn of_theft(state: &State, client: &Client, kind: RememberedKind) -> Option<Capabilities> {
        use Capability::{ObservedBind, OfflineCredential, Password, RefreshToken, Session, TlsSession};
        let radius = client.radius();
        let (is_kept, things): (bool, &[Capability]) = match kind {
            RememberedKind::Session | RememberedKind::Pass | RememberedKind::SingleSignOn => {
                (state.kind_of(client).has_sessions(), &[Session])
            }
            RememberedKind::Grant | RememberedKind::OfflineGrant => (client.oidc().is_some(), &[RefreshToken]),
            RememberedKind::TlsSession => (
                radius.reauthentication_ms > 0 && radius.methods.iter().any(|it| it.uses_tls()),
                &[TlsSession],
            ),
            RememberedKind::RepeatedBind => (
                client.ldap.as_ref().is_some_and(|it| it.remember_ms > 0),
                &[ObservedBind],
            ),
            RememberedKind::OfflineCredential => (
                client.machines.is_some_and(|it| it.allows_offline()),
                &[Password, OfflineCredential],
            ),
            // The ordinary search tries these with the browser, the password, the mailbox or the phone.
            RememberedKind::TrustedBrowser
            | RememberedKind::Station
            | RememberedKind::AdvanceCode
            | RememberedKind::RegistrationCode => return None,
            // These continue one login of the user, and start no other.
            RememberedKind::RepeatedAccept | RememberedKind::Challenge | RememberedKind::Approval => return None,
        };
        is_kept.then(|| things.iter().copied().collect())
    }
}

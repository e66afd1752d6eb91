//! The ways in that no setting of a client closes: the admin role, a group that gives a role, and a remembered login
//! that was stolen. Also those that remain for a while at an isolated node after they were closed.

use std::collections::BTreeSet;

use quorate_core::{Client, RoleMappingId, State, User, gate::RememberedKind};
use strum::IntoEnumIterator;

use crate::weakest::{Action, Capabilities, Capability, Fix, Step, Way, intruder::Intruder, staff::Holders};

/// The further ways in as a user who has these ordinary ones.
pub(super) fn ways(intruder: &Intruder<'_>, user: &User, ordinary: &[Way]) -> Vec<Way> {
    let state = intruder.state;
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
        let isolation = client.isolation.as_deref();
        ways.extend(isolation.filter(|it| it.admits(user)).map(|_| Way {
            things: Capabilities::from_iter([Capability::RevokedCredentials]),
            steps: vec![step(Action::LogIn(client.id), Some(Fix::Isolation(client.id)))],
            ..way.clone()
        }));
    }
    ways.extend(by_admins(state, &intruder.admins, user, ordinary));
    ways.extend(by_helpdesk_groups(&intruder.helpdesk, user, ordinary));
    ways
}

/// An admin replaces the credentials of a user within reach. One without scopes can also weaken a client.
fn by_admins(state: &State, admins: &Holders<'_>, user: &User, ordinary: &[Way]) -> Vec<Way> {
    let (is_reached, reaching_mapping) = (admins.reaching(user).is_some(), admins.mapping_reaching(user));
    let (mut clients, mut ways) = (BTreeSet::new(), Vec::new());
    for way in ordinary.iter().filter(|way| clients.insert(way.client)) {
        let can_weaken = state.client_kind(way.client).is_some_and(|kind| !kind.guards_staff());
        if !(is_reached || (can_weaken && admins.has_unlimited())) {
            continue;
        }
        let way = Way {
            things: Capabilities::from_iter([Capability::Admin]),
            steps: vec![
                step(Action::Administer, Some(Fix::AdminRole)),
                step(Action::LogIn(way.client), None),
            ],
            ..way.clone()
        };
        let mapping = reaching_mapping.or(admins.unlimited_mapping().filter(|_| can_weaken));
        ways.extend(mapping.map(|mapping| by_group(&way, Capability::Admin, mapping)));
        ways.push(way);
    }
    ways
}

fn by_helpdesk_groups(helpdesk: &Holders<'_>, user: &User, ordinary: &[Way]) -> Vec<Way> {
    let Some(mapping) = helpdesk.mapping_reaching(user) else {
        return Vec::new();
    };
    let helped = ordinary.iter().filter(|way| way.things.contains(Capability::Helpdesk));
    helped.map(|way| by_group(way, Capability::Helpdesk, mapping)).collect()
}

/// The same way for an intruder who gets its role by joining a group.
fn by_group(way: &Way, role: Capability, mapping: RoleMappingId) -> Way {
    let others = way.things.iter().filter(|thing| *thing != role);
    let joining = step(Action::JoinGroup(mapping), Some(Fix::RoleMapping(mapping)));
    Way {
        things: others.chain([Capability::MappedGroup]).collect(),
        steps: [joining].into_iter().chain(way.steps.iter().copied()).collect(),
        ..way.clone()
    }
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

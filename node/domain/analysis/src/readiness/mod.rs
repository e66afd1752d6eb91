//! Who can log in at a client, who cannot, and why.
//!
//! The answer comes from the real planner, and from what the user has to prove the plan with.
//!
//! Caveats
//! - Locks and delays end by themselves, and do not count. Outside servers are assumed to be up.
//! - The user's location is unknown, so rules that depend on it do not match. If the login is then refused by a rule,
//!   the user is assumed to be where another rule allows it.
//! - The login is assumed to need its step-up, because every new device does.
//! - A disabled directory blocks its users at once, although logins without a password work until its `max_age` ends.
//! - With EAP-TLS, the user is assumed to have a certificate.

mod approvers;
mod assessor;
mod factors;
mod obstacle;
mod report;
mod transport;

use std::sync::Arc;

use quorate_core::{Client, ClientId, ClientKind, CodeKinds, State, User};

pub use self::{
    assessor::{Assessor, Failed},
    obstacle::{Exclusion, Holdings, Obstacle},
    report::{Cause, ClientReadiness, ConfigurationVersion, Reports},
};
pub(crate) use self::{
    assessor::{Assumptions, Checks},
    factors::{Credentials, can_ask, has_password},
    transport::{client_obstacles, logins},
};

/// Whether one user can log in at one client. Better answers come first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Readiness {
    Ready,
    /// The user can log in for now, but will meet this obstacle later. The login relies on an invitation, a grace
    /// period, a migration upstream, or a temporary or recovery code.
    Provisional(Obstacle),
    /// The user is meant to log in here, and cannot.
    Blocked(Obstacle),
    /// The user is not meant to log in here.
    Excluded(Exclusion),
}

impl Readiness {
    pub fn can_log_in(self) -> bool {
        matches!(self, Self::Ready | Self::Provisional(_))
    }

    /// What has to be fixed, now or soon.
    pub fn obstacle(self) -> Option<Obstacle> {
        match self {
            Self::Provisional(obstacle) | Self::Blocked(obstacle) => Some(obstacle),
            Self::Ready | Self::Excluded(_) => None,
        }
    }
}

/// A client for which a user needs another token.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct MissingCode {
    pub client: ClientId,
    /// A token of any of these kinds would do.
    pub kinds: CodeKinds,
}

/// The clients that the user is meant to use, and for which they lack a token. Portals are left out, because they ask
/// for whatever the user has.
pub fn missing_codes(state: &State, user: &User, now_ms: u64) -> Vec<MissingCode> {
    let assessor = Assessor::new(state, now_ms);
    let clients = clients(state).filter(|client| state.kind_of(client) != ClientKind::Portal);
    let missing = |client: &Arc<Client>| match assessor.of_login(client, user).obstacle()? {
        Obstacle::Token(_, kinds) => Some(MissingCode {
            client: client.id,
            kinds,
        }),
        _ => None,
    };
    clients.filter_map(missing).collect()
}

/// The enabled clients at which users log in. A password reset is not a login.
pub fn clients(state: &State) -> impl Iterator<Item = &Arc<Client>> {
    state.clients().filter(|it| it.enabled && it.id != ClientId::RESET)
}

//! Logins that have no verdict, and so no audit record: those that got a challenge, or no answer.
//!
//! Each node remembers the last one of each known user, in memory, for the helpdesk. Nothing is removed when a login
//! ends, perhaps at another node: its audit record is then newer.

use std::collections::HashMap;

use minicbor::{Decode, Encode};
use quorate_core::login::{Awaits, ChallengeKind, UnfinishedLogin};
use quorate_core::{ClientId, GatewayId, UserId};

use crate::authenticate::reply::Asked;
use crate::authenticate::{Authenticator, Decision, Silence};
use crate::limits;

/// What one node knows about the logins of some users. It contains no secrets.
#[derive(Debug, Clone, Default, Encode, Decode)]
pub struct Observations {
    #[n(0)]
    pub logins: Vec<(UserId, UnfinishedLogin)>,
    /// For each gateway that the node has used: how many ms ago, and whether it worked.
    #[n(1)]
    pub gateways: Vec<(GatewayId, u64, bool)>,
}

/// Two generations, so that making room takes no search.
#[derive(Default)]
pub(in crate::authenticate) struct UnfinishedLogins {
    newer: HashMap<UserId, UnfinishedLogin>,
    older: HashMap<UserId, UnfinishedLogin>,
}

impl UnfinishedLogins {
    fn insert(&mut self, user: UserId, login: UnfinishedLogin) {
        if self.newer.len() >= limits::UNFINISHED_LOGINS {
            std::mem::swap(&mut self.newer, &mut self.older);
            self.newer.clear();
        }
        self.newer.insert(user, login);
    }

    fn of(&self, user: UserId) -> Option<UnfinishedLogin> {
        self.newer.get(&user).or_else(|| self.older.get(&user)).copied()
    }
}

impl Authenticator {
    /// What this node knows about these users' logins.
    #[must_use]
    pub fn observations(&self, users: &[UserId]) -> Observations {
        let state = self.deps.state();
        let gateways = state.gateways().filter(|it| it.enabled).filter_map(|gateway| {
            let standing = self.deps.notifier.standing(gateway);
            let age_ms = match standing.well {
                true => u64::try_from(standing.idle?.as_millis()).ok()?,
                false => standing.last_error.map_or(0, |(_, age_ms)| age_ms),
            };
            Some((gateway.id, age_ms, standing.well))
        });
        let login = |user: &UserId| Some((*user, self.unfinished.lock().of(*user)?));
        Observations {
            logins: users.iter().filter_map(login).collect(),
            gateways: gateways.collect(),
        }
    }

    /// A step-up that its user cannot do leaves no login, or an accepted one.
    pub(crate) fn note_shortfall(&self, user: UserId, client: ClientId) {
        let login = UnfinishedLogin {
            next_seq: self.deps.state().audit().next_seq(),
            at_ms: self.deps.now_ms(),
            client,
            awaits: Awaits::StrongerToken,
        };
        self.unfinished.lock().insert(user, login);
    }

    pub(in crate::authenticate) fn note_unfinished(&self, asked: &Asked, decision: &Decision, next_seq: u64) {
        let (Some(awaits), Some(name)) = (awaited(decision), &asked.user) else {
            return;
        };
        let state = self.deps.state();
        if let Some(user) = state.user_by_name(&state.meant(name)) {
            let login = UnfinishedLogin {
                next_seq,
                at_ms: self.deps.now_ms(),
                client: asked.client.id,
                awaits,
            };
            self.unfinished.lock().insert(user.id, login);
        }
    }
}

fn awaited(decision: &Decision) -> Option<Awaits> {
    Some(match decision {
        Decision::Accept(_) | Decision::Reject(_) => return None,
        Decision::Silent(Silence::Directory) => Awaits::Directory,
        Decision::Silent(Silence::Upstream) => Awaits::Upstream,
        Decision::Silent(Silence::Phone) => Awaits::Phone,
        Decision::Silent(_) => Awaits::Cluster,
        Decision::Challenge { asks, .. } => match asks {
            ChallengeKind::Password => Awaits::Password,
            ChallengeKind::Code(code) if code.sent_to.is_some() => Awaits::SentCode,
            ChallengeKind::Code(code) if code.number.is_some() => Awaits::Phone,
            ChallengeKind::Code(_) => Awaits::Code,
            ChallengeKind::RegistrationCode | ChallengeKind::Portal(_) | ChallengeKind::FirstCode { .. } => {
                Awaits::Enrolment
            }
            ChallengeKind::NewPassword(..) | ChallengeKind::NewPasswordAgain => Awaits::NewPassword,
            ChallengeKind::Approval(_) => Awaits::Approver,
        },
    })
}

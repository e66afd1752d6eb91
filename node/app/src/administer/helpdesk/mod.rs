//! The jobs of the helpdesk: find a person, tell why a login failed, check who is calling, replace a lost phone.
//!
//! All of them read only this node's state and audit. None asks a directory, so they work while one is down.

mod callers;
mod replace;
mod risk;
mod search;
mod story;
#[cfg(test)]
mod tests;

use std::sync::Arc;

pub use self::callers::{AskedCaller, Identification};
pub use self::risk::{NewTrip, RiskProfile};
pub use self::search::{Findings, FoundBy};
pub use self::story::{EarlierUse, FactorOutcome, LoginStory, RecentLogins, StoryError};
pub(super) use self::story::{newest, of_user, tell};
use super::{Submitter, Tokens, Users};

/// The tasks of the helpdesk.
#[derive(Clone)]
pub struct Helpdesk {
    submitter: Arc<Submitter>,
    tokens: Tokens,
    users: Users,
}

impl Helpdesk {
    pub(super) fn new(submitter: &Arc<Submitter>, tokens: &Tokens, users: &Users) -> Self {
        Self {
            submitter: Arc::clone(submitter),
            tokens: tokens.clone(),
            users: users.clone(),
        }
    }
}

//! The jobs of the helpdesk: find a person, tell why a login failed, check who is calling, replace a lost phone.
//!
//! None of them depends on a directory or on a particular node, so they work during an outage.

mod callers;
mod replace;
mod resets;
mod risk;
mod search;
mod situation;
mod story;
#[cfg(test)]
mod tests;

use std::sync::Arc;

pub use self::callers::{AskedCaller, Identification};
pub use self::risk::{NewTrip, RiskProfile};
pub use self::search::{Findings, FoundBy, search_key};
pub use self::situation::{Contacts, Situation};
pub use self::story::{EarlierUse, FactorOutcome, LoginStory, RecentLogins, StoryError};
pub(super) use self::story::{newest, of_user, tell};
use super::{Submitter, Tokens, Users};
use crate::ports::{Deps, Directories};

/// The tasks of the helpdesk.
#[derive(Clone)]
pub struct Helpdesk {
    submitter: Arc<Submitter>,
    tokens: Tokens,
    users: Users,
    directories: Arc<dyn Directories>,
}

impl Helpdesk {
    pub(super) fn new(deps: &Deps, submitter: &Arc<Submitter>, tokens: &Tokens, users: &Users) -> Self {
        Self {
            submitter: Arc::clone(submitter),
            tokens: tokens.clone(),
            users: users.clone(),
            directories: Arc::clone(&deps.directories),
        }
    }
}

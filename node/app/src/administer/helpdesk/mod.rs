//! The jobs of the helpdesk: find a person, tell why a login failed, check who is calling, replace a lost phone.
//!
//! All of them read only this node's state and audit. None asks a directory, so they work while one is down.

mod callers;
mod replace;
mod search;
mod story;
#[cfg(test)]
mod tests;

pub use self::callers::{AskedCaller, Identification};
pub use self::search::{Findings, FoundBy};
pub use self::story::{EarlierUse, FactorOutcome, LoginStory, RecentLogins, StoryError};
pub(super) use self::story::{newest, of_user, tell};

//! What users do for themselves at a portal or in the console: manage their sign-in methods and review their logins.

mod activity;
mod factors;
mod passkeys;
#[cfg(test)]
mod trip_tests;

use std::sync::Arc;

pub use self::activity::DisputedLogin;
pub use self::factors::FirstCode;
use super::{Submitter, Tokens};

/// What signed-in users do to their own account.
#[derive(Clone)]
pub struct OwnAccount {
    submitter: Arc<Submitter>,
    tokens: Tokens,
}

impl OwnAccount {
    pub(super) fn new(submitter: &Arc<Submitter>, tokens: &Tokens) -> Self {
        Self {
            submitter: Arc::clone(submitter),
            tokens: tokens.clone(),
        }
    }
}

//! Where the origin of a credential matters: at the console and in a password reset (ADR 81).
//!
//! No other login gives a role. That includes portals, because a token that is enrolled there inherits its origin.

use crate::{
    plan::Plan,
    stored::{
        records::{ProvenCode, Purpose, Token},
        state::State,
    },
};

impl Plan {
    /// Whether a token with this origin counts here.
    pub fn accepts_origin(&self, state: &State, token: &Token) -> bool {
        !self.checks_origin_of(token)
            || (state.user(token.user)).is_some_and(|user| token.counts_for(Purpose::Role(user, state.policy())))
    }

    pub(crate) fn checks_origin_of(&self, token: &Token) -> bool {
        self.kind.guards_staff() && token.issuer.is_some()
    }

    /// The same for a code. One whose token was not recorded is older than origins.
    pub(super) fn accepts_origin_of_code(&self, state: &State, code: &ProvenCode) -> bool {
        let token = code.token.and_then(|id| state.token(id));
        token.is_none_or(|token| self.accepts_origin(state, token))
    }
}

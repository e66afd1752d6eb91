//! The login that proves a factor for a password reset.

use crate::{
    plan::{Plan, Question, Refused},
    records::{Factor, Pins},
    state::State,
};

impl Plan {
    /// One code of a kind that can follow the PIN, and only once the PIN was right. A rule can refuse the login, but
    /// neither rules nor networks, trusted browsers or migrations make it ask for less.
    pub(super) fn for_reset(mut self, state: &State, question: &Question<'_>) -> Option<Plan> {
        let kinds = question.user.and_then(|user| {
            let (_, _, profile) = state.reset_awaiting(question.nas_identifier?, user, question.now_ms)?;
            Some(state.reset_factors(profile, user, question.now_ms))
        });
        self.application = state.application(question.client.application)?.clone();
        self.takes_passkey = self.application.takes_passkey();
        self.factors = vec![Factor::Code(kinds.unwrap_or_default())];
        if kinds.is_none() {
            self.refused.get_or_insert(Refused::NoReset);
        }
        if state.policy().pins == Pins::Required && question.user.is_some_and(|user| user.pin.is_none()) {
            self.refused.get_or_insert(Refused::NoPin);
        }
        Some(self)
    }
}

//! Codes that were sent in advance, each for the next login with its token.
//!
//! They have their own table, apart from the codes that are sent on request. Requesting a code therefore never
//! replaces one, and nothing but a login looks at them.

use std::sync::Arc;

use crate::{
    limits,
    stored::{
        records::{Dispatch, Report, SentCode},
        state::{SendCount, State, expiring::Expiring},
    },
    values::ids::{TokenId, UserId},
};

impl State {
    /// The unused code that was sent to a token in advance; it may have expired.
    pub fn advance_code(&self, token: TokenId) -> Option<&Arc<SentCode>> {
        self.memory.advance_codes.find(&token)
    }

    /// Stores the code, and counts its message.
    pub(crate) fn queue_advance_code(&mut self, code: SentCode, dispatch: Dispatch, counts: &[SendCount]) {
        let (memory, now_ms) = (&mut self.memory, self.stamp.ms);
        memory.put_dispatch(code.request, dispatch, now_ms);
        memory.count(counts, now_ms);
        let forgotten_ms = code.expires_ms.saturating_add(limits::ADVANCE_CODE_MEMORY_MS);
        memory
            .advance_codes
            .insert(dispatch.token, Arc::new(code), forgotten_ms);
    }

    pub(crate) fn drop_advance_code(&mut self, token: TokenId) {
        self.memory.advance_codes.remove(&token);
    }

    /// The messages on a lost phone can be read even after its SIM card is blocked.
    pub(crate) fn drop_advance_codes_of(&mut self, user: UserId) {
        for token in Vec::from_iter(self.tokens_of(user).map(|token| token.id)) {
            self.drop_advance_code(token);
        }
    }

    /// The next login must not ask for a code that no gateway has accepted.
    pub(crate) fn drop_unsent_advance_code(&mut self, dispatch: &Dispatch) {
        let is_current = self
            .advance_code(dispatch.token)
            .is_some_and(|it| it.id == dispatch.code);
        if is_current && dispatch.report == Some(Report::Failed) {
            self.drop_advance_code(dispatch.token);
        }
    }

    /// Applies a lifetime that is about to be set to the codes that users already have.
    pub(crate) fn limit_advance_codes(&mut self, lifetime_ms: Option<u64>) {
        match lifetime_ms {
            _ if lifetime_ms >= self.policy().advance_code_ms => {}
            None => self.memory.advance_codes = Expiring::default(),
            Some(lifetime_ms) => {
                let expires_ms = self.stamp.ms.saturating_add(lifetime_ms);
                self.memory.advance_codes.revise(|code| {
                    let shortened = || {
                        Arc::new(SentCode {
                            expires_ms,
                            ..SentCode::clone(code)
                        })
                    };
                    (code.expires_ms > expires_ms).then(shortened)
                });
            }
        }
    }
}

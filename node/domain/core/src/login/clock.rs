//! Looks for a phone whose clock is off when a code is refused, so that administrators learn of it.
//!
//! The user must not learn it. The answer is the same, and so is its time: each refused code is compared with as many
//! clocks, whichever tokens the user has, and whether or not there is such a user. A code that is accepted is not
//! compared with any, as the answer says anyway that it was right.
//!
//! Being told would be worth a lot to someone who guesses: a code of the next hour. So users fix a clock without being
//! told first. They enter two consecutive codes, which cannot be guessed, and are told afterwards.

use std::{iter, sync::Arc};

use zeroize::Zeroizing;

use crate::{
    limits,
    login::{MatchCode, Opening, attempt::Attempt, factor, machine::Machine},
    method::{self, ClockOff, Code, Use},
    stored::records::{CodeKind, Role, Token},
    values::{ids::TokenId, level::Level},
};

impl Attempt {
    /// Two codes that were spied out would work for an hour, so this needs the password, and is not for administrators.
    pub(super) fn may_fix_clock(&self) -> bool {
        let is_ordinary = self.user().is_some_and(|user| user.role == Role::User);
        self.plan.kind().has_browser() && self.level >= Level::SECOND && self.plan.follows_password() && is_ordinary
    }

    /// What two consecutive codes of a token with a clock use up.
    pub(super) fn in_step(&self, token: &Token, secret: &[u8], codes: [&[u8]; 2]) -> Option<Use> {
        let token = Some(token).filter(|token| token.kind.code_kind() == CodeKind::Totp)?;
        let used = method::in_step_by(token, secret, codes, self.request.received_ms, self.level)?;
        used.last().map(Use::InStep)
    }
}

impl Machine {
    /// The code that is being checked, and the one after it if two were entered.
    pub(super) fn codes(&self) -> (&[u8], Option<&[u8]>) {
        let typed = self.typed();
        match typed.iter().position(|byte| *byte == b',') {
            Some(at) if self.attempt.may_fix_clock() => (&typed[..at], Some(&typed[at + 1..])),
            _ => (typed, None),
        }
    }
}

impl MatchCode {
    /// Looks for a phone that shows this code at another time, unless the match will be accepted. `matched` is the
    /// result of [`MatchCode::matching`], and `open` unseals a secret. That takes a thousand HMACs, so `is_affordable`
    /// is asked first; its answer must not depend on the user.
    pub fn look_at_clocks(
        &mut self,
        matched: Option<(TokenId, Use)>,
        is_affordable: impl FnOnce() -> bool,
        mut open: impl FnMut(Opening<'_>) -> Option<Zeroizing<Vec<u8>>>,
    ) {
        self.machine.attempt.clock = None;
        let attempt = &self.machine.attempt;
        if attempt.level < Level::SECOND || self.will_be_accepted(matched) || !is_affordable() {
            return;
        }
        let digits = attempt.account.as_ref().map_or(0, factor::pin_digits);
        let read = Code::read(self.code());
        let (pin, typed) = read.behind_pin(digits).unwrap_or_else(|| (&[], Code::read(&[])));
        // The newest first: it is the one in use.
        let phones = self
            .candidates()
            .rev()
            .filter(|it| it.kind.code_kind() == CodeKind::Totp);
        let stand_in = Arc::new(Token::stand_in());
        let mut found = None;
        for phone in phones.map(Some).chain(iter::repeat(None)).take(limits::CLOCKS_COMPARED) {
            let secret = open(phone.map_or(Opening::StandIn, |token| Opening::Token(token))).unwrap_or_default();
            let token = phone.unwrap_or(&stand_in);
            let steps = method::steps_ahead(token, &secret, &typed, attempt.moment(token.id));
            let token = token.id;
            found = found.or(phone.and(steps).map(|steps| ClockOff { token, steps }));
        }
        let is_explained = self.is_pin_right(pin, &mut open) && matched.is_none();
        self.machine.attempt.clock = found.filter(|_| is_explained);
    }

    /// Whether the code is right and unused, and the user may log in.
    fn will_be_accepted(&self, matched: Option<(TokenId, Use)>) -> bool {
        let attempt = &self.machine.attempt;
        let may_log_in = attempt.user().is_some() && attempt.barred().is_none();
        let is_fresh = |(id, used)| {
            let token = self.candidates().find(|token| token.id == id);
            token.is_some_and(|it| method::of_token(it).refuse(it, used, attempt.moment(id)).is_none())
        };
        may_log_in && matched.is_some_and(is_fresh)
    }
}

//! Codes from a counter (RFC 4226). The secret is the seed.
//!
//! The server looks ahead (section 7.4), because buttons are also pressed by accident. No counter up to the last
//! accepted one is ever valid again.

use subtle::{Choice, ConditionallySelectable, ConstantTimeEq};

use super::{Code, Method, Moment, Use};
use crate::{
    otp,
    stored::records::{Token, TokenKind, Used},
    values::outcome::Reason,
};

pub(super) struct Hotp;

impl Method for Hotp {
    fn lengths(&self, kind: TokenKind) -> &'static [usize] {
        otp::lengths(kind)
    }

    fn fits(&self, _kind: TokenKind, code: &Code) -> bool {
        otp::is_code(code)
    }

    fn window(&self, token: &Token, secret: &[u8], at: Moment) -> Vec<String> {
        let TokenKind::Hotp { algorithm, digits } = token.kind else {
            return Vec::new();
        };
        let code_of = otp::codes(algorithm, secret, digits);
        counters(token, at).map(|it| code_of(it).to_string()).collect()
    }

    fn find(&self, token: &Token, secret: &[u8], code: &Code, at: Moment) -> Option<Use> {
        let TokenKind::Hotp { algorithm, digits } = token.kind else {
            return None;
        };
        let code_of = otp::codes(algorithm, secret, digits);
        let (mut found, mut counter) = (Choice::from(0), 0u64);
        for candidate in counters(token, at) {
            let take = code_of(candidate).as_bytes().ct_eq(code) & !found;
            counter.conditional_assign(&candidate, take);
            found |= take;
        }
        bool::from(found).then_some(Use::Counter(counter))
    }

    fn refuse(&self, token: &Token, used: Use, at: Moment) -> Option<Reason> {
        let Use::Counter(counter) = used else {
            return Some(Reason::WrongCode);
        };
        match counter > token.used.next().saturating_add(u64::from(at.hotp_look_ahead)) {
            true => Some(Reason::WrongCode),
            false => used_before(token, counter),
        }
    }

    fn after(&self, token: &Token, used: Use, _at: Moment) -> Used {
        counted(token, used)
    }
}

/// The counters ahead, and the last used one, so that a used code can be told from a wrong one.
fn counters(token: &Token, at: Moment) -> impl Iterator<Item = u64> {
    let next = token.used.next();
    (next..=next.saturating_add(u64::from(at.hotp_look_ahead))).chain([next.saturating_sub(1)])
}

/// Why a timestep or counter is refused, if it is used up.
pub(super) fn used_before(token: &Token, counter: u64) -> Option<Reason> {
    let used = token.used.last().is_some_and(|last| counter <= last);
    used.then_some(Reason::CodeUsed)
}

/// What is used up after this counter was accepted.
pub(super) fn counted(token: &Token, used: Use) -> Used {
    match used {
        Use::Counter(counter) => Used::Counter { last: Some(counter) },
        Use::Slot(_) | Use::Once | Use::Pending(_) | Use::InStep(_) => token.used,
    }
}

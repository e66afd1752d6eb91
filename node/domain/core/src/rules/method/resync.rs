//! Resynchronises a token: finds its counter or clock by two consecutive codes.

use subtle::ConstantTimeEq;

use super::{Code, totp};
use crate::{
    limits, otp,
    stored::records::{OtpAlgorithm, Token, TokenKind, Used},
    values::level::Level,
};

/// What a token has used up, given two consecutive codes as typed, the older one first. None if they are not found near
/// the expected place, or if tokens of this kind have no counter or clock to resynchronise. `level` is the one in
/// force.
pub fn in_step_by(token: &Token, secret: &[u8], codes: [&[u8]; 2], now_ms: u64, level: Level) -> Option<Used> {
    let codes = codes.map(Code::read);
    match token.kind {
        TokenKind::Totp {
            algorithm,
            digits,
            period_s,
        } => {
            let current = otp::timestep(now_ms, period_s);
            let around = u64::from(most_steps(level).unsigned_abs());
            let seconds = current.saturating_sub(around)..=current.saturating_add(around);
            let second = find(seconds, algorithm, digits, secret, &codes)?;
            totp::in_step(second, now_ms, period_s)
        }
        TokenKind::Hotp { algorithm, digits } => {
            let next = token.used.next();
            let seconds = next.saturating_add(1)..=next.saturating_add(limits::RESYNC_COUNTERS);
            let last = find(seconds, algorithm, digits, secret, &codes)?;
            Some(Used::Counter { last: Some(last) })
        }
        TokenKind::Yubikey { .. }
        | TokenKind::Recovery { .. }
        | TokenKind::Static
        | TokenKind::Temporary { .. }
        | TokenKind::Registration
        | TokenKind::Push
        | TokenKind::Passkey
        | TokenKind::Sent { .. } => None,
    }
}

/// How many timesteps the clock of a token may be off, to be resynchronised at this level.
pub(crate) fn most_steps(level: Level) -> i8 {
    match level {
        Level::FIRST => limits::DRIFT_MAX,
        _ => limits::CLOCK_OFF_MAX,
    }
}

/// The first of these counters whose code is the second one, while the counter before it has the first one.
fn find(
    mut seconds: impl Iterator<Item = u64>,
    algorithm: OtpAlgorithm,
    digits: u8,
    secret: &[u8],
    codes: &[Code; 2],
) -> Option<u64> {
    let code_of = otp::codes(algorithm, secret, digits);
    let right = |counter, typed: &Code| code_of(counter).as_bytes().ct_eq(typed);
    seconds.find(|second| bool::from(right(second.saturating_sub(1), &codes[0]) & right(*second, &codes[1])))
}

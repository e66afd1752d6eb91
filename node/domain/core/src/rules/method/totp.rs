//! Codes from the time (RFC 6238). The secret is the seed.
//!
//! A token's clock may drift, so the window is centred on the time that the token shows. Two consecutive accepts on the
//! same side of the centre move it by one timestep, up to [`limits::DRIFT_MAX`]. A user who types slowly therefore does
//! not shift it for long.

use super::{Code, Method, Moment, Use};
use crate::{
    limits,
    otp::{self, TotpWindow},
    stored::records::{OtpAlgorithm, Token, TokenKind, Used},
    values::outcome::Reason,
};

pub(super) struct Totp;

impl Method for Totp {
    fn lengths(&self, kind: TokenKind) -> &'static [usize] {
        otp::lengths(kind)
    }

    fn fits(&self, _kind: TokenKind, code: &Code) -> bool {
        otp::is_code(code)
    }

    fn window(&self, token: &Token, secret: &[u8], at: Moment) -> Vec<String> {
        let Some((algorithm, digits, period_s)) = parameters(token) else {
            return Vec::new();
        };
        let (middle, reach) = (middle(token.used, at.now_ms, period_s), u64::from(at.totp_window));
        let timesteps = middle.saturating_sub(reach)..=middle.saturating_add(reach);
        let code_of = otp::codes(algorithm, secret, digits);
        timesteps.map(|timestep| code_of(timestep).to_string()).collect()
    }

    fn find(&self, token: &Token, secret: &[u8], code: &Code, at: Moment) -> Option<Use> {
        let (algorithm, digits, period_s) = parameters(token)?;
        let window = TotpWindow {
            algorithm,
            digits,
            middle: middle(token.used, at.now_ms, period_s),
            window: at.totp_window,
            last: token.used.last(),
        };
        window.matching_timestep(secret, code).map(Use::Counter)
    }

    fn refuse(&self, token: &Token, used: Use, at: Moment) -> Option<Reason> {
        if let (Use::InStep(second), TokenKind::Totp { period_s, .. }) = (used, token.kind) {
            let first = second.saturating_sub(1);
            return match in_step(second, at.now_ms, period_s) {
                None => Some(Reason::CodeExpired),
                Some(_) if token.was_used_ahead(first) || token.was_used_ahead(second) => Some(Reason::CodeUsed),
                Some(_) => super::hotp::used_before(token, first),
            };
        }
        let (Use::Counter(timestep), TokenKind::Totp { period_s, .. }) = (used, token.kind) else {
            return Some(Reason::WrongCode);
        };
        if timestep.abs_diff(middle(token.used, at.now_ms, period_s)) > u64::from(at.totp_window) {
            return Some(Reason::CodeExpired);
        }
        if token.was_used_ahead(timestep) {
            return Some(Reason::CodeUsed);
        }
        super::hotp::used_before(token, timestep)
    }

    fn after(&self, token: &Token, used: Use, at: Moment) -> Used {
        if let (Use::InStep(second), TokenKind::Totp { period_s, .. }) = (used, token.kind) {
            return in_step(second, at.now_ms, period_s).unwrap_or(token.used);
        }
        let (Use::Counter(timestep), TokenKind::Totp { period_s, .. }, Used::Time { drift, lean, .. }) =
            (used, token.kind, token.used)
        else {
            return token.used;
        };
        // -1, 0 or 1.
        let side = timestep.cmp(&middle(token.used, at.now_ms, period_s)) as i8;
        let moves = side != 0 && side == lean;
        // Only two consecutive codes move it farther than that; it must not jump back afterwards.
        let most = drift.saturating_abs().max(limits::DRIFT_MAX);
        match moves {
            true => Used::time(Some(timestep), drift.saturating_add(side).clamp(-most, most), 0),
            false => Used::time(Some(timestep), drift, side),
        }
    }
}

/// The hash, digits and period of a time-based token.
pub(super) fn parameters(token: &Token) -> Option<(OtpAlgorithm, u8, u32)> {
    match token.kind {
        TokenKind::Totp {
            algorithm,
            digits,
            period_s,
        } => Some((algorithm, digits, period_s)),
        _ => None,
    }
}

/// The timestep that the token shows at this time, as far as its drift is known.
pub(crate) fn middle(used: Used, now_ms: u64, period_s: u32) -> u64 {
    let drift = match used {
        Used::Time { drift, .. } => drift,
        Used::Counter { .. } | Used::Slots { .. } | Used::Times { .. } => 0,
    };
    otp::timestep(now_ms, period_s).saturating_add_signed(i64::from(drift))
}

/// What a token has used up that has just shown the code of this timestep; none if its drift is out of range.
pub fn in_step(timestep: u64, now_ms: u64, period_s: u32) -> Option<Used> {
    let current = otp::timestep(now_ms, period_s);
    let drift = i64::try_from(timestep).ok()?.checked_sub(current.try_into().ok()?)?;
    let drift = i8::try_from(drift).ok()?;
    (drift.saturating_abs() <= limits::CLOCK_OFF_MAX).then(|| Used::time(Some(timestep), drift, 0))
}

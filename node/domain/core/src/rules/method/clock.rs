//! Recognises a device whose clock is off: it shows the code of another time.
//!
//! This only explains why a code is refused, to administrators. It never accepts one: the window for logins stays as
//! the policy says, and two consecutive codes correct the clock (`resync.rs`). Every timestep within reach is computed
//! and compared, whichever matches.
//!
//! Caveats
//! - A code that was shown some time ago looks the same, for example one that was typed very late.
//! - A guess looks like this too by chance: one in four thousand, at six digits.

use minicbor::{Decode, Encode};
use subtle::{Choice, ConditionallySelectable, ConstantTimeEq, ConstantTimeLess};

use super::{Code, Moment, totp};
use crate::{limits, otp, stored::records::Token, values::ids::TokenId};

/// How far the clock of a token is off, according to a refused code.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct ClockOff {
    /// The token; 0 for a first one whose key was shown during the login.
    #[n(0)]
    pub token: TokenId,
    /// How many timesteps its clock is ahead; less than 0 if it is behind. 0 if it is right but was off before, when it
    /// was resynchronised.
    #[n(1)]
    pub steps: i8,
}

/// How many timesteps the clock of a TOTP token is ahead if it shows this code now; the fewest, if there is a choice.
/// None if no unused code within an hour is this one, or if the window for logins has it.
pub fn steps_ahead(token: &Token, secret: &[u8], typed: &Code, at: Moment) -> Option<i8> {
    let (algorithm, digits, period_s) = totp::parameters(token)?;
    let code_of = otp::codes(algorithm, secret, digits);
    let typed = number(typed, digits);
    let (now, first_unused) = (otp::timestep(at.now_ms, period_s), token.used.next());
    let (mut found, mut ahead) = (Choice::from(0), 0i8);
    // The nearest timestep comes last, and so takes the place of one that is farther away.
    for distance in (0..=reach(period_s)).rev() {
        for steps in [-distance, distance] {
            let timestep = now.saturating_add_signed(i64::from(steps));
            let shown: u32 = code_of(timestep).parse().expect("invariant: a code is a number");
            let take = shown.ct_eq(&typed) & !timestep.ct_lt(&first_unused);
            ahead.conditional_assign(&steps, take);
            found |= take;
        }
    }
    let in_window = || {
        let shown = now.saturating_add_signed(i64::from(ahead));
        shown.abs_diff(totp::middle(token.used, at.now_ms, period_s)) <= u64::from(at.totp_window)
    };
    (bool::from(found) && !in_window()).then_some(ahead)
}

/// An hour in timesteps, as far as a clock can be corrected.
fn reach(period_s: u32) -> i8 {
    let hour = limits::HOUR_MS / 1_000 / u64::from(period_s.max(1));
    i8::try_from(hour).map_or(limits::CLOCK_OFF_MAX, |steps| steps.min(limits::CLOCK_OFF_MAX))
}

/// The value of a code as typed; one that no code has, if it is none of this length.
fn number(typed: &[u8], digits: u8) -> u32 {
    let text = std::str::from_utf8(typed).ok();
    let text = text.filter(|text| otp::is_code(text.as_bytes()) && text.len() == usize::from(digits));
    text.and_then(|text| text.parse().ok()).unwrap_or(u32::MAX)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::stored::records::{Policy, Used};

    const NOW_MS: u64 = 1_760_011_200_000;

    /// What a code of `shown` timesteps from now says about a phone that last used the one of `last`, and whose clock
    /// is known to be `drift` ahead.
    fn seen(shown: i64, last: Option<i64>, drift: i8) -> Option<i8> {
        let at = |steps: i64| otp::timestep(NOW_MS, 30).saturating_add_signed(steps);
        let token = Token {
            used: Used::time(last.map(at), drift, 0),
            ..Token::stand_in()
        };
        let code = otp::hotp(crate::OtpAlgorithm::Sha1, b"a seed", at(shown), 6);
        let at = Moment::new(NOW_MS, &Policy::default());
        steps_ahead(&token, b"a seed", &Code::read(code.as_bytes()), at)
    }

    #[test]
    fn a_clock_is_recognised_within_an_hour_and_outside_the_window() {
        let expected = [
            (0, None),
            (1, None),
            (-1, None),
            (2, Some(2)),
            (-2, Some(-2)),
            (-14, Some(-14)),
            (120, Some(120)),
            (-120, Some(-120)),
            (121, None),
            (-121, None),
        ];
        for (shown, found) in expected {
            assert_eq!(seen(shown, None, 0), found, "{shown} timesteps from now");
        }
    }

    #[test]
    fn a_code_that_was_used_says_nothing_about_the_clock() {
        assert_eq!(seen(-14, Some(-14), 0), None);
        assert_eq!(seen(-14, Some(-15), 0), Some(-14));
    }

    #[test]
    fn a_phone_that_was_set_right_after_it_was_resynchronised_is_recognised() {
        assert_eq!(seen(0, None, -14), Some(0));
        assert_eq!(seen(-14, None, -14), None);
    }

    #[test]
    fn other_input_matches_nothing() {
        let token = Token::stand_in();
        let at = Moment::new(NOW_MS, &Policy::default());
        for typed in ["", "12345", "1234567", "12345x", "+12345"] {
            assert_eq!(
                steps_ahead(&token, b"a seed", &Code::read(typed.as_bytes()), at),
                None,
                "{typed}"
            );
        }
        assert_eq!((reach(30), reach(15), reach(60), reach(300)), (120, 120, 60, 12));
    }
}

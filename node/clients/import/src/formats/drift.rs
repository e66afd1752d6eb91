//! How far the clock of a token is off, in timesteps. Positive: it is ahead.

use quorate_message::{Message, msg};

use crate::limits::DRIFT_STEPS;

/// The drift as it is imported, or a note if it is too large.
pub(crate) fn bounded(steps: i64) -> Result<i8, Message> {
    let drift = i8::try_from(steps)
        .ok()
        .filter(|steps| steps.unsigned_abs() <= DRIFT_STEPS.unsigned_abs());
    drift.ok_or_else(|| msg::token_drift_too_large(steps))
}

/// The timesteps of privacyIDEA's `timeShift`, in seconds.
///
/// After each login it is the middle of the code's timestep less one period, minus the time of the login (3.14,
/// `lib/tokens/totptoken.py`). The time since that timestep began is unknown, but less than a period, which leaves a
/// single whole number. A multiple of the period was not measured but set: most are 0, for tokens that were never used.
pub(crate) fn of_time_shift(seconds: &str, period_s: u32) -> Option<i64> {
    let seconds: f64 = seconds
        .trim()
        .parse()
        .ok()
        .filter(|seconds: &f64| seconds.is_finite())?;
    let steps = seconds / f64::from(period_s);
    Some(match steps.fract() == 0.0 {
        true => steps as i64,
        false => (steps + 0.5).ceil() as i64,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    /// What privacyIDEA stores after a login at this time with the code of this timestep.
    fn time_shift(timestep: i64, at_s: i64, period_s: i64) -> String {
        format!("{:?}", (timestep as f64 - 0.5) * period_s as f64 - at_s as f64)
    }

    #[test]
    fn the_drift_of_a_token_is_what_it_was_at_its_last_login() {
        for period_s in [30, 60] {
            for drift in [-40, -1, 0, 1, 7] {
                // At half of a period the result is a multiple of it, and one less.
                for second in [0, 1, period_s / 2 - 1, period_s / 2 + 1, period_s - 1] {
                    let (now, at_s) = (58_000_000, 58_000_000 * period_s + second);
                    let shift = time_shift(now + drift, at_s, period_s);
                    assert_eq!(of_time_shift(&shift, period_s as u32), Some(drift), "{shift}");
                }
            }
        }
        assert_eq!(
            (
                of_time_shift("0.0", 30),
                of_time_shift("90", 30),
                of_time_shift("nan", 30)
            ),
            (Some(0), Some(3), None)
        );
    }

    #[test]
    fn a_drift_beyond_the_bounds_is_noted() {
        assert_eq!((bounded(60), bounded(-60)), (Ok(60), Ok(-60)));
        assert!(bounded(61).is_err() && bounded(-129).is_err() && bounded(i64::MAX).is_err());
    }
}

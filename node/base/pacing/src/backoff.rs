//! Exponential backoff.

use std::time::Duration;

/// Pauses that grow with each failure, up to a limit. The caller keeps the last pause or the number of failures.
#[derive(Debug, Clone, Copy)]
pub struct Backoff {
    first: Duration,
    longest: Duration,
    factor: u32,
}

impl Backoff {
    /// Pauses that start with `first` and double up to `longest`.
    #[must_use]
    pub const fn new(first: Duration, longest: Duration) -> Self {
        Self {
            first,
            longest,
            factor: 2,
        }
    }

    /// Multiplies each pause by `factor` instead of doubling it.
    #[must_use]
    pub const fn with_factor(self, factor: u32) -> Self {
        Self { factor, ..self }
    }

    /// The pause that follows `previous`. After zero, that is the first one.
    #[must_use]
    pub fn after(self, previous: Duration) -> Duration {
        previous.saturating_mul(self.factor).max(self.first).min(self.longest)
    }

    /// The pause that follows this many earlier ones.
    #[must_use]
    pub fn nth(self, earlier: u32) -> Duration {
        let growth = self.factor.saturating_pow(earlier);
        self.first.saturating_mul(growth).min(self.longest)
    }
}

/// Between half and all of a pause, so that clients that failed together do not retry together.
#[must_use]
pub fn jittered(pause: Duration, random: u32) -> Duration {
    pause / 2 + pause.mul_f64(f64::from(random) / f64::from(u32::MAX) / 2.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    const BACKOFF: Backoff = Backoff::new(Duration::from_secs(1), Duration::from_secs(10));

    #[test]
    fn pauses_grow_up_to_the_limit() {
        for (factor, expected) in [(2, [1, 2, 4, 8, 10, 10]), (3, [1, 3, 9, 10, 10, 10])] {
            let (backoff, mut pause) = (BACKOFF.with_factor(factor), Duration::ZERO);
            for (earlier, seconds) in (0..).zip(expected) {
                pause = backoff.after(pause);
                assert_eq!([pause, backoff.nth(earlier)], [Duration::from_secs(seconds); 2]);
            }
        }
    }

    #[test]
    fn nothing_overflows() {
        assert_eq!(BACKOFF.nth(u32::MAX), BACKOFF.longest);
        assert_eq!(BACKOFF.after(Duration::MAX), BACKOFF.longest);
    }

    #[test]
    fn jitter_takes_off_at_most_half() {
        let pause = Duration::from_secs(8);
        assert_eq!([jittered(pause, 0), jittered(pause, u32::MAX)], [pause / 2, pause]);
    }
}

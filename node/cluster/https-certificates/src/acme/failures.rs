//! When a certificate may be ordered again after a failure.

use std::time::Duration;

use quorate_pacing::Backoff;
use tokio::time::Instant;

use super::limits;

/// The failures since the last certificate.
#[derive(Default)]
pub struct Failures {
    pause: Duration,
    until: Option<Instant>,
}

impl Failures {
    pub fn is_over(&self, now: Instant) -> bool {
        self.until.is_none_or(|until| until <= now)
    }

    pub fn until(&self) -> Option<Instant> {
        self.until
    }

    /// Returns the time until the next order, which does not grow.
    pub fn postpone(&mut self, now: Instant) -> Duration {
        self.until = self.until.max(Some(now + limits::PAUSE_UNANSWERED));
        limits::PAUSE_UNANSWERED
    }

    /// Counts a failure, and returns the time until the next order. `retry_after` is what the authority has asked for.
    pub fn fail(&mut self, now: Instant, retry_after: Duration) -> Duration {
        let backoff = Backoff::new(limits::PAUSE_FIRST, limits::PAUSE_MAX).with_factor(limits::PAUSE_FACTOR);
        self.pause = backoff.after(self.pause);
        let wait = self.pause.max(retry_after.min(limits::RETRY_AFTER_MAX));
        self.until = self.until.max(Some(now + wait));
        wait
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_hour_has_more_than_five_failures() {
        let (mut failures, mut times) = (Failures::default(), vec![Instant::now()]);
        for failed in 0..12 {
            let now = times[failed];
            times.push(now + failures.fail(now, Duration::ZERO));
            assert!(!failures.is_over(now) && failures.is_over(times[failed + 1]));
        }
        assert!(times.windows(6).all(|six| six[5] - six[0] > Duration::from_secs(3_600)));
    }

    #[test]
    fn retry_after_is_obeyed_up_to_a_day() {
        let (mut failures, now) = (Failures::default(), Instant::now());
        assert_eq!(failures.fail(now, Duration::from_secs(7_200)).as_secs(), 7_200);
        assert_eq!(failures.fail(now, Duration::MAX), limits::RETRY_AFTER_MAX);
    }
}

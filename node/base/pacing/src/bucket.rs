//! A token bucket: a burst, then a constant rate.

use std::time::Duration;

/// The size of a bucket, and how fast it refills.
#[derive(Debug, Clone, Copy)]
pub struct Rate {
    /// The most that can be taken at once, after a pause.
    pub burst: u32,
    count: u32,
    period_us: u64,
}

impl Rate {
    /// This many in a second, and as many at once.
    #[must_use]
    pub const fn per_second(count: u32) -> Self {
        Self {
            burst: count,
            count,
            period_us: 1_000_000,
        }
    }

    /// This many in a minute, and as many at once.
    #[must_use]
    pub const fn per_minute(count: u32) -> Self {
        Self {
            burst: count,
            count,
            period_us: 60_000_000,
        }
    }

    /// The same sustained rate with another burst.
    #[must_use]
    pub const fn with_burst(self, burst: u32) -> Self {
        Self { burst, ..self }
    }

    fn capacity(self) -> u64 {
        u64::from(self.burst) * self.period_us
    }
}

/// The state of one rate limit. Times count from any origin that the caller chooses. The burst and the count of the
/// rate may change from one call to the next, but its period may not.
#[derive(Debug, Clone, Copy)]
pub struct Bucket {
    /// A token is as many units as the period has microseconds, so that refilling needs no rounding.
    units: u64,
    at_us: u64,
}

impl Bucket {
    /// A bucket that is full at any rate.
    pub const FULL: Self = Self {
        units: u64::MAX,
        at_us: 0,
    };

    /// Takes one token.
    ///
    /// # Errors
    /// The bucket is empty. The error is the time until the next token.
    pub fn take(&mut self, rate: Rate, now: Duration) -> Result<(), Duration> {
        self.refill(rate, now);
        if self.units < rate.period_us {
            let wait_us = (rate.period_us - self.units).div_ceil(u64::from(rate.count.max(1)));
            return Err(Duration::from_micros(wait_us));
        }
        self.units -= rate.period_us;
        Ok(())
    }

    /// Adds what is due by now, and returns whether the bucket is full.
    pub(crate) fn refill(&mut self, rate: Rate, now: Duration) -> bool {
        let now_us = u64::try_from(now.as_micros()).unwrap_or(u64::MAX);
        let added = now_us.saturating_sub(self.at_us).saturating_mul(u64::from(rate.count));
        self.units = self.units.saturating_add(added).min(rate.capacity());
        // A clock that was ahead and is right again must not stop the refill for as long.
        self.at_us = now_us;
        self.units == rate.capacity()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_burst_then_the_rate() {
        for rate in [Rate::per_second(1), Rate::per_minute(60)] {
            let mut bucket = Bucket::FULL;
            let mut take = |at_ms| bucket.take(rate.with_burst(3), Duration::from_millis(at_ms));
            assert!((0..3).all(|_| take(0).is_ok()));
            assert_eq!(take(0), Err(Duration::from_secs(1)));
            assert_eq!(take(500), Err(Duration::from_millis(500)));
            assert_eq!(take(1_000), Ok(()));
            assert!(take(1_500).is_err());
            assert_eq!((0..9).filter(|_| take(60_000).is_ok()).count(), 3);
        }
    }

    #[test]
    fn a_clock_that_is_set_back_does_not_stop_the_refill() {
        let mut bucket = Bucket::FULL;
        let taken = [3_600, 10, 11].map(|at_s| bucket.take(Rate::per_second(1), Duration::from_secs(at_s)).is_ok());
        assert_eq!(taken, [true, false, true]);
    }

    #[test]
    fn extremes_do_not_panic() {
        for (count, burst) in [(u32::MAX, u32::MAX), (1, u32::MAX), (u32::MAX, 1), (0, 0)] {
            let (mut bucket, rate) = (Bucket::FULL, Rate::per_minute(count).with_burst(burst));
            for now in [Duration::ZERO, Duration::MAX] {
                assert_eq!(bucket.take(rate, now).is_ok(), burst > 0);
            }
        }
    }
}

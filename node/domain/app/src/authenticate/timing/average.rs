//! A moving average of how long something takes, for replies that must take as long without doing it.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

/// The average over about the last eight durations.
pub(in crate::authenticate) struct Average {
    average_us: AtomicU64,
    max: Duration,
}

impl Average {
    /// An average that starts at `first` and never exceeds `max`.
    pub(in crate::authenticate) fn new(first: Duration, max: Duration) -> Self {
        Self {
            average_us: AtomicU64::new(micros(first)),
            max,
        }
    }

    /// If two durations are noted at once, one may overwrite the other's share. The average stays good enough.
    pub(in crate::authenticate) fn note(&self, took: Duration) {
        let previous = self.average_us.load(Ordering::Relaxed);
        let average = previous - previous / 8 + micros(took.min(self.max)) / 8;
        self.average_us.store(average, Ordering::Relaxed);
    }

    pub(in crate::authenticate) fn duration(&self) -> Duration {
        Duration::from_micros(self.average_us.load(Ordering::Relaxed)).min(self.max)
    }
}

fn micros(duration: Duration) -> u64 {
    u64::try_from(duration.as_micros()).unwrap_or(u64::MAX)
}

//! Token buckets by key: a burst, then a constant rate. Their number is limited. Pure: time is an argument.

use std::collections::HashMap;
use std::hash::Hash;

use crate::limits;

/// The rate limit for each key.
#[derive(Debug, Clone, Copy)]
pub struct Rate {
    /// Most at once, after a pause.
    pub burst: u32,
    /// Sustained rate.
    pub per_second: u32,
}

/// One bucket per key, up to a maximum; further keys share one bucket.
#[derive(Debug)]
pub struct Buckets<K> {
    rate: Rate,
    max: usize,
    buckets: HashMap<K, Bucket>,
    overflow: Option<Bucket>,
    swept_ms: u64,
}

/// The content in thousandths: a rate of one per second adds one thousandth per millisecond.
#[derive(Debug, Clone, Copy)]
struct Bucket {
    millis: u64,
    at_ms: u64,
}

impl Rate {
    const fn full(self) -> u64 {
        self.burst as u64 * 1000
    }
}

impl Bucket {
    fn refill(&mut self, rate: Rate, now_ms: u64) {
        let dripped = now_ms.saturating_sub(self.at_ms) * u64::from(rate.per_second);
        self.millis = self.millis.saturating_add(dripped).min(rate.full());
        // A clock that was ahead and is right again must not stop the refill for as long.
        self.at_ms = now_ms;
    }

    fn take(&mut self, rate: Rate, now_ms: u64) -> bool {
        self.refill(rate, now_ms);
        let rest = self.millis.checked_sub(1000);
        self.millis = rest.unwrap_or(self.millis);
        rest.is_some()
    }
}

impl<K: Eq + Hash> Buckets<K> {
    /// Full buckets, for up to `max` keys.
    #[must_use]
    pub fn new(rate: Rate, max: usize) -> Self {
        Self {
            rate,
            max,
            buckets: HashMap::new(),
            overflow: None,
            swept_ms: 0,
        }
    }

    /// Takes one from a key's bucket. False if it is empty.
    pub fn take(&mut self, key: K, now_ms: u64) -> bool {
        self.take_at(self.rate, key, now_ms)
    }

    /// The same for a key that has a rate of its own.
    pub(crate) fn take_at(&mut self, rate: Rate, key: K, now_ms: u64) -> bool {
        let full = Bucket {
            millis: rate.full(),
            at_ms: now_ms,
        };
        if !self.buckets.contains_key(&key) && self.buckets.len() >= self.max {
            self.sweep(now_ms);
            if self.buckets.len() >= self.max {
                return self.overflow.get_or_insert(full).take(rate, now_ms);
            }
        }
        self.buckets.entry(key).or_insert(full).take(rate, now_ms)
    }

    /// Whether a key has a bucket of its own and that bucket is empty. Takes nothing.
    pub(crate) fn is_used_up(&self, key: &K, now_ms: u64) -> bool {
        let bucket = self.buckets.get(key).copied();
        bucket.is_some_and(|mut bucket| !bucket.take(self.rate, now_ms))
    }

    /// The number of keys with a bucket of their own.
    #[must_use]
    pub fn len(&self) -> usize {
        self.buckets.len()
    }

    /// Whether there are no buckets.
    #[must_use]
    pub fn is_empty(&self) -> bool {
        self.buckets.is_empty()
    }

    /// Removes buckets that are full again: a new one would also be full.
    fn sweep(&mut self, now_ms: u64) {
        if now_ms.abs_diff(self.swept_ms) < limits::BUCKET_SWEEP_MS {
            return;
        }
        self.swept_ms = now_ms;
        let rate = self.rate;
        self.buckets.retain(|_, bucket| {
            bucket.refill(rate, now_ms);
            bucket.millis < rate.full()
        });
    }
}

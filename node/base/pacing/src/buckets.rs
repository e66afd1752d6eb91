//! Token buckets by key. Their number is limited.

use std::collections::HashMap;
use std::hash::Hash;
use std::time::Duration;

use crate::{Bucket, Rate, limits};

/// One bucket per key, up to a maximum; further keys share one bucket.
#[derive(Debug)]
pub struct Buckets<K> {
    rate: Rate,
    max: usize,
    buckets: HashMap<K, Bucket>,
    overflow: Option<Bucket>,
    swept_ms: u64,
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
    pub fn take_at(&mut self, rate: Rate, key: K, now_ms: u64) -> bool {
        let now = Duration::from_millis(now_ms);
        if !self.buckets.contains_key(&key) && self.buckets.len() >= self.max {
            self.sweep(now_ms);
            if self.buckets.len() >= self.max {
                return self.overflow.get_or_insert(Bucket::FULL).take(rate, now).is_ok();
            }
        }
        self.buckets.entry(key).or_insert(Bucket::FULL).take(rate, now).is_ok()
    }

    /// Whether a key has a bucket of its own and that bucket is empty. Takes nothing.
    pub fn is_used_up(&self, key: &K, now_ms: u64) -> bool {
        let bucket = self.buckets.get(key).copied();
        bucket.is_some_and(|mut bucket| bucket.take(self.rate, Duration::from_millis(now_ms)).is_err())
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
        if now_ms.abs_diff(self.swept_ms) < limits::SWEEP_MS {
            return;
        }
        self.swept_ms = now_ms;
        let (rate, now) = (self.rate, Duration::from_millis(now_ms));
        self.buckets.retain(|_, bucket| !bucket.refill(rate, now));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn keys_beyond_the_maximum_share_a_bucket_until_there_is_room() {
        let mut buckets = Buckets::new(Rate::per_second(1), 1);
        assert_eq!(
            ["a", "a", "b", "c"].map(|key| buckets.take(key, 0)),
            [true, false, true, false]
        );
        assert!(buckets.is_used_up(&"a", 999) && !buckets.is_used_up(&"b", 999));
        assert!(buckets.take("b", 1_000) && buckets.is_used_up(&"b", 1_000));
        assert_eq!(buckets.len(), 1);
    }
}

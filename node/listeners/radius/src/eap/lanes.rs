//! Separate queues for each node, so that a busy or dead one delays no other.

use std::collections::HashMap;
use std::hash::Hash;
use std::sync::Arc;

use parking_lot::Mutex;
use tokio::sync::Semaphore;

/// A semaphore for each key that is in use.
pub(super) struct Lanes<K> {
    permits: usize,
    by_key: Mutex<HashMap<K, Arc<Semaphore>>>,
}

impl<K: Eq + Hash> Lanes<K> {
    pub(super) fn new(permits: usize) -> Self {
        Self {
            permits,
            by_key: Mutex::default(),
        }
    }

    /// The lane exists for as long as a caller keeps the result.
    pub(super) fn of(&self, key: K) -> Arc<Semaphore> {
        let mut by_key = self.by_key.lock();
        by_key.retain(|_, lane| Arc::strong_count(lane) > 1);
        Arc::clone(
            by_key
                .entry(key)
                .or_insert_with(|| Arc::new(Semaphore::new(self.permits))),
        )
    }
}

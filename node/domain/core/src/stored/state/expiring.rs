//! A table whose rows expire, with a queue of them in that order.
//!
//! An expired row stays until it is pruned. Pruning happens at the same command on every node, so that the answers are
//! the same everywhere. It is always safe to remember something a little longer.

use imbl::OrdSet;
use minicbor::{Decode, Encode};

use crate::stored::state::table::{Digits, Table};

/// A value, and the time from which it may be removed, in ms since 1970.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub(crate) struct ExpiringValue<V> {
    #[n(0)]
    pub expires_ms: u64,
    #[n(1)]
    pub value: V,
}

#[derive(Debug, Clone)]
pub(crate) struct Expiring<K: Ord, V> {
    rows: Table<K, ExpiringValue<V>>,
    queue: OrdSet<(u64, K)>,
}

impl<K: Digits, V: Clone> Default for Expiring<K, V> {
    fn default() -> Self {
        Expiring {
            rows: Table::default(),
            queue: OrdSet::new(),
        }
    }
}

impl<K: Digits, V: Clone> Expiring<K, V> {
    pub fn find(&self, key: &K) -> Option<&V> {
        self.rows.get(key).map(|row| &row.value)
    }

    /// The value, if it has not expired: for tables that must not remember anything longer than they say.
    pub fn find_at(&self, key: &K, now_ms: u64) -> Option<&V> {
        let row = self.rows.get(key).filter(|row| now_ms < row.expires_ms);
        row.map(|row| &row.value)
    }

    pub fn len(&self) -> usize {
        self.rows.len()
    }

    pub fn insert(&mut self, key: K, value: V, expires_ms: u64) {
        if let Some(former) = self.rows.insert(key, ExpiringValue { expires_ms, value }) {
            if former.expires_ms == expires_ms {
                return;
            }
            self.queue.remove(&(former.expires_ms, key));
        }
        self.queue.insert((expires_ms, key));
    }

    pub fn remove(&mut self, key: &K) {
        if let Some(former) = self.rows.remove(key) {
            self.queue.remove(&(former.expires_ms, *key));
        }
    }

    /// Removes the rows with such values. Reads the whole table.
    pub fn remove_where(&mut self, is_removed: impl Fn(&V) -> bool) {
        let found = self.rows.iter().filter(|(_, row)| is_removed(&row.value));
        self.remove_sorted(&Vec::from_iter(found.map(|(key, _)| *key)));
    }

    /// Removes the rows with these keys, which are in ascending order.
    pub fn remove_sorted(&mut self, keys: &[K]) {
        if keys.len() <= self.len() / 2 {
            return keys.iter().for_each(|key| self.remove(key));
        }
        // Copying the few that stay is less work.
        let previous = std::mem::take(self);
        for (key, row) in previous.rows.iter().filter(|(key, _)| keys.binary_search(key).is_err()) {
            self.insert(*key, row.value.clone(), row.expires_ms);
        }
    }

    /// Removes up to `limit` expired rows.
    pub fn prune(&mut self, now_ms: u64, limit: usize) {
        for _ in 0..limit {
            match self.first_expired(now_ms) {
                Some(key) => self.remove(&key),
                None => return,
            }
        }
    }

    /// Removes the row that would expire first, if there are more than `max`.
    pub fn evict_above(&mut self, max: usize) {
        if self.len() > max {
            self.prune(u64::MAX, 1);
        }
    }

    pub fn first_expired(&self, now_ms: u64) -> Option<K> {
        let &(expires_ms, key) = self.queue.get_min()?;
        (expires_ms <= now_ms).then_some(key)
    }

    /// The keys, in the order in which their rows expire.
    pub fn keys_by_expiry(&self) -> impl DoubleEndedIterator<Item = K> + '_ {
        self.queue.iter().map(|(_, key)| *key)
    }

    pub fn first_expiry_ms(&self) -> Option<u64> {
        self.queue.get_min().map(|(expires_ms, _)| *expires_ms)
    }

    /// Lets no row expire later than this.
    pub fn expire_by(&mut self, latest_ms: u64) {
        while let Some(&(expires_ms, key)) = self.queue.get_max()
            && expires_ms > latest_ms
            && let Some(row) = self.rows.get(&key)
        {
            self.insert(key, row.value.clone(), latest_ms);
        }
    }

    /// Replaces each value for which there is another one.
    pub fn revise(&mut self, other: impl Fn(&V) -> Option<V>) {
        let rows = self.rows.iter();
        let revised = rows.filter_map(|(key, row)| Some((*key, other(&row.value)?, row.expires_ms)));
        for (key, value, expires_ms) in Vec::from_iter(revised) {
            self.insert(key, value, expires_ms);
        }
    }

    pub fn rows(&self) -> &Table<K, ExpiringValue<V>> {
        &self.rows
    }

    /// A row's value, to be changed in place.
    pub fn find_mut(&mut self, key: &K) -> Option<&mut V> {
        self.rows.get_mut(key).map(|row| &mut row.value)
    }
}

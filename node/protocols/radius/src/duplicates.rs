//! Recognises retransmissions (RFC 5080 §2.2.2): a NAS that gets no reply sends the same packet again.
//!
//! While the first copy is being processed, further ones are dropped: there will be one reply. Afterwards, a copy gets
//! the same octets without being processed again.
//!
//! The caller provides the key: the sender's address and port, with a digest of the whole packet
//! ([`crate::Packet::bytes`]). RFC 5080 compares only Identifier and Authenticator. Comparing the whole packet is
//! stricter: a NAS with a poor random generator, which reuses an authenticator with another password, cannot get the
//! reply to the earlier login.
//!
//! Caveats:
//! - A cached reply is as old as its decision. A caller that must not repeat a reply that may have become void (an
//!   Access-Accept after a disable) calls [`DuplicateCache::forget`] instead of [`DuplicateCache::remember`]; the
//!   replicated fingerprint then decides.
//! - Limited by count: the oldest entry is removed first, even if it is in flight.

use std::collections::{HashMap, VecDeque};
use std::hash::Hash;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// What to do with a request.
#[derive(Clone, Debug, PartialEq, Eq)]
#[must_use]
pub enum Admission {
    /// Not seen before: process it, then call `remember` or `forget`.
    New,
    /// In progress: drop this copy, because the first one will be answered.
    InFlight,
    /// Already answered: send these octets again.
    Answered(Arc<[u8]>),
}

/// Recent requests with their replies. Time is passed in and must not run backwards.
#[derive(Debug)]
pub struct DuplicateCache<K> {
    entries: HashMap<K, Entry>,
    /// Keys with the serial number of their entry, oldest first. A forgotten entry leaves its key here until it
    /// expires; the serial number distinguishes it from a newer entry with the same key.
    order: VecDeque<(K, u64)>,
    next_serial: u64,
    capacity: usize,
    lifetime: Duration,
}

#[derive(Debug)]
struct Entry {
    serial: u64,
    admitted: Instant,
    /// When its last copy arrived.
    heard: Instant,
    /// The longest time between two of its copies.
    longest_gap: Duration,
    answer: Option<Arc<[u8]>>,
}

impl Entry {
    /// The longest time without a copy, up to now.
    fn longest_gap(&self, now: Instant) -> Duration {
        self.longest_gap.max(now.saturating_duration_since(self.heard))
    }
}

impl<K: Clone + Eq + Hash> DuplicateCache<K> {
    /// A cache of at most `capacity` requests, each kept for `lifetime` after its admission. See
    /// [`crate::limits::DUPLICATES_MAX`] and [`crate::limits::DUPLICATE_LIFETIME`].
    pub fn new(capacity: usize, lifetime: Duration) -> Self {
        Self {
            entries: HashMap::new(),
            order: VecDeque::new(),
            next_serial: 0,
            capacity: capacity.max(1),
            lifetime,
        }
    }

    /// Looks up a request, and adds it if it is new.
    pub fn admit(&mut self, key: K, now: Instant) -> Admission {
        self.expire(now);
        match self.entries.get_mut(&key) {
            Some(Entry {
                answer: Some(answer), ..
            }) => Admission::Answered(Arc::clone(answer)),
            Some(entry) => {
                entry.longest_gap = entry.longest_gap(now);
                entry.heard = now;
                Admission::InFlight
            }
            None => {
                self.insert(key, now);
                Admission::New
            }
        }
    }

    /// Stores the reply for later copies. Does nothing if the entry has been removed in the meantime.
    pub fn remember(&mut self, key: &K, answer: Arc<[u8]>) {
        if let Some(entry) = self.entries.get_mut(key) {
            entry.answer = Some(answer);
        }
    }

    /// Removes a request that was not answered, or whose reply must not be repeated from the cache: the next copy
    /// counts as new.
    pub fn forget(&mut self, key: &K) {
        self.entries.remove(key);
    }

    /// How long the NAS has waited at most before it repeated a request in progress, or has been waiting since. Zero if
    /// the request is not there.
    pub fn longest_gap(&self, key: &K, now: Instant) -> Duration {
        self.entries
            .get(key)
            .map_or(Duration::ZERO, |entry| entry.longest_gap(now))
    }

    /// When the latest copy of a request has arrived.
    pub fn last_copy(&self, key: &K) -> Option<Instant> {
        self.entries.get(key).map(|entry| entry.heard)
    }

    /// Number of cached requests.
    pub fn len(&self) -> usize {
        self.entries.len()
    }

    /// Whether the cache is empty.
    pub fn is_empty(&self) -> bool {
        self.entries.is_empty()
    }

    fn insert(&mut self, key: K, now: Instant) {
        while self.order.len() >= self.capacity {
            self.drop_oldest();
        }
        let serial = self.next_serial;
        self.next_serial += 1;
        self.order.push_back((key.clone(), serial));
        self.entries.insert(
            key,
            Entry {
                serial,
                admitted: now,
                heard: now,
                longest_gap: Duration::ZERO,
                answer: None,
            },
        );
    }

    /// Entries are in order of admission and have the same lifetime, so the expired ones are at the front.
    fn expire(&mut self, now: Instant) {
        while let Some((key, serial)) = self.order.front() {
            let expired = match self.entries.get(key).filter(|entry| entry.serial == *serial) {
                Some(entry) => now.saturating_duration_since(entry.admitted) >= self.lifetime,
                None => true,
            };
            if !expired {
                return;
            }
            self.drop_oldest();
        }
    }

    fn drop_oldest(&mut self) {
        let Some((key, serial)) = self.order.pop_front() else {
            return;
        };
        if self.entries.get(&key).is_some_and(|entry| entry.serial == serial) {
            self.entries.remove(&key);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const LIFETIME: Duration = Duration::from_secs(30);

    fn answer() -> Arc<[u8]> {
        Arc::from(&b"reply"[..])
    }

    #[test]
    fn a_copy_is_dropped_while_in_flight_and_answered_alike_afterwards() {
        let mut cache = DuplicateCache::new(8, LIFETIME);
        let now = Instant::now();
        assert_eq!(cache.admit("a", now), Admission::New);
        assert_eq!(cache.admit("a", now), Admission::InFlight);
        cache.remember(&"a", answer());
        assert_eq!(cache.admit("a", now + LIFETIME / 2), Admission::Answered(answer()));
        assert_eq!(cache.admit("b", now), Admission::New);
    }

    #[test]
    fn it_ends_with_its_lifetime_whether_answered_or_not() {
        let mut cache = DuplicateCache::new(8, LIFETIME);
        let now = Instant::now();
        let _ = cache.admit("answered", now);
        let _ = cache.admit("lost", now);
        cache.remember(&"answered", answer());
        assert_eq!(cache.admit("answered", now + LIFETIME), Admission::New);
        assert_eq!(cache.admit("lost", now + LIFETIME), Admission::New);
        assert_eq!(cache.len(), 2);
    }

    #[test]
    fn a_forgotten_request_counts_as_new() {
        let mut cache = DuplicateCache::new(8, LIFETIME);
        let now = Instant::now();
        let _ = cache.admit("a", now);
        cache.forget(&"a");
        assert_eq!(cache.admit("a", now + LIFETIME / 2), Admission::New);
        assert_eq!(
            cache.admit("a", now + LIFETIME),
            Admission::InFlight,
            "the second entry is still valid"
        );
    }

    #[test]
    fn the_copies_show_how_long_the_nas_waits() {
        let mut cache = DuplicateCache::new(8, LIFETIME);
        let begun = Instant::now();
        let at = |seconds| begun + Duration::from_secs(seconds);
        let gap = |cache: &DuplicateCache<_>, now| cache.longest_gap(&"a", at(now)).as_secs();
        let _ = cache.admit("a", begun);
        assert_eq!(gap(&cache, 4), 4, "no copy yet");
        let _ = cache.admit("a", at(5));
        let _ = cache.admit("a", at(8));
        assert_eq!((gap(&cache, 9), gap(&cache, 14)), (5, 6));
        cache.forget(&"a");
        assert_eq!(gap(&cache, 20), 0);
    }

    #[test]
    fn a_flood_pushes_out_the_oldest_and_memory_stays_bounded() {
        let mut cache = DuplicateCache::new(4, LIFETIME);
        let now = Instant::now();
        for key in 0..1_000 {
            assert_eq!(cache.admit(key, now), Admission::New);
            if key % 3 == 0 {
                cache.forget(&key);
            }
            assert!(cache.len() <= 4 && cache.order.len() <= 4);
        }
        assert_eq!(cache.admit(998, now), Admission::InFlight);
        assert_eq!(cache.admit(1, now), Admission::New);
        cache.remember(&2, answer());
        assert!(cache.len() <= 4, "a late reply is not stored");
    }
}

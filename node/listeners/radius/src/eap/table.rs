//! The conversations that a node owns, within a memory budget.
//!
//! A new conversation is never refused. The client that uses the most memory makes room for it: first with its finished
//! conversations, then with those that have been silent for longest. A flood therefore displaces only itself, and the
//! slowest conversations of the same client.

use std::collections::{BTreeSet, HashMap};

use quorate_core::ClientId;
use tokio::time::Instant;

use super::state::ConversationId;
use crate::limits::{EAP_FINISHED_IDLE, EAP_IDLE, EAP_LOGIN_IDLE, EAP_OWNER_PATIENCE};

/// How far a conversation is, which determines how long it may be silent.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Stage {
    Open,
    /// The user has been prompted, or a verdict is outstanding.
    Login,
    /// Kept only for retransmissions.
    Finished,
}

pub(super) struct Entry<T> {
    pub value: T,
    pub stage: Stage,
    pub bytes: usize,
    pub heard: Instant,
}

/// Sorts conversations in the order of their eviction.
type Rank = (bool, Instant, ConversationId);

impl<T> Entry<T> {
    fn rank(&self, id: ConversationId) -> Rank {
        (self.stage != Stage::Finished, self.heard, id)
    }

    fn expires(&self) -> Instant {
        match self.stage {
            Stage::Open => self.heard + EAP_IDLE,
            Stage::Login => self.heard + EAP_LOGIN_IDLE,
            Stage::Finished => self.heard + EAP_FINISHED_IDLE,
        }
    }
}

pub(super) type Key = (ClientId, ConversationId);

pub(super) struct Table<T> {
    entries: HashMap<Key, Entry<T>>,
    shares: HashMap<ClientId, Share>,
    bytes: usize,
    budget_bytes: usize,
}

/// The conversations of one client.
#[derive(Default)]
struct Share {
    ranks: BTreeSet<Rank>,
    bytes: usize,
    /// When the last of its evicted conversations would have expired.
    evicted_until: Option<Instant>,
}

impl<T> Table<T> {
    pub(super) fn new(budget_bytes: usize) -> Self {
        Self {
            entries: HashMap::new(),
            shares: HashMap::new(),
            bytes: 0,
            budget_bytes,
        }
    }

    pub(super) fn get(&self, key: Key) -> Option<&T> {
        self.entries.get(&key).map(|entry| &entry.value)
    }

    pub(super) fn keys(&self) -> Vec<Key> {
        self.entries.keys().copied().collect()
    }

    /// Whether a conversation is unfinished, or another node may still ask for its last reply.
    pub(super) fn is_live(&self, key: Key) -> bool {
        let entry = self.entries.get(&key);
        entry.is_some_and(|entry| entry.stage != Stage::Finished || entry.heard.elapsed() < EAP_OWNER_PATIENCE)
    }

    /// Whether a conversation of this client that is not in the table may have been evicted, and would otherwise still
    /// be there. The evicted keys are not kept, because a flood could make any number of them.
    pub(super) fn may_have_evicted(&self, client: ClientId, now: Instant) -> bool {
        self.shares
            .get(&client)
            .is_some_and(|share| share.evicted_until > Some(now))
    }

    /// Adds or replaces a conversation. Returns how many unfinished ones were evicted for it.
    pub(super) fn put(&mut self, key @ (client, id): Key, entry: Entry<T>) -> u64 {
        self.remove(key);
        let mut evicted = 0;
        while self.bytes + entry.bytes > self.budget_bytes
            && let Some(victim) = self.evict()
        {
            evicted += u64::from(victim.stage != Stage::Finished);
        }
        let share = self.shares.entry(client).or_default();
        share.ranks.insert(entry.rank(id));
        share.bytes += entry.bytes;
        self.bytes += entry.bytes;
        self.entries.insert(key, entry);
        evicted
    }

    /// Removes the conversations that have been silent for too long, and returns them.
    pub(super) fn expire(&mut self, now: Instant) -> Vec<Entry<T>> {
        let due = self.entries.iter().filter(|(_, entry)| entry.expires() <= now);
        let due: Vec<Key> = due.map(|(key, _)| *key).collect();
        let expired = due.into_iter().filter_map(|key| self.remove(key)).collect();
        self.shares
            .retain(|_, share| !share.ranks.is_empty() || share.evicted_until > Some(now));
        expired
    }

    /// The number of conversations, and their bytes.
    pub(super) fn usage(&self) -> (usize, usize) {
        (self.entries.len(), self.bytes)
    }

    fn evict(&mut self) -> Option<Entry<T>> {
        let (client, share) = self.shares.iter_mut().max_by_key(|(_, share)| share.bytes)?;
        let (_, _, id) = share.ranks.first()?;
        let key = (*client, *id);
        share.evicted_until = share.evicted_until.max(self.entries.get(&key).map(Entry::expires));
        self.remove(key)
    }

    fn remove(&mut self, key @ (client, id): Key) -> Option<Entry<T>> {
        let entry = self.entries.remove(&key)?;
        let share = self.shares.get_mut(&client)?;
        share.ranks.remove(&entry.rank(id));
        share.bytes -= entry.bytes;
        self.bytes -= entry.bytes;
        Some(entry)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn key(client: u64, number: u128) -> Key {
        (ClientId(client), number.to_be_bytes())
    }

    fn entry(stage: Stage, bytes: usize) -> Entry<()> {
        Entry {
            value: (),
            stage,
            bytes,
            heard: Instant::now(),
        }
    }

    #[test]
    fn a_flood_stays_within_the_budget_and_displaces_only_its_own_oldest_conversations() {
        let mut table = Table::new(1_000);
        table.put(key(1, 0), entry(Stage::Open, 10));
        let evicted: u64 = (0..10_000)
            .map(|number| table.put(key(2, number), entry(Stage::Open, 10)))
            .sum();
        assert_eq!((evicted, table.usage()), (9_901, (100, 1_000)));
        assert!(table.get(key(1, 0)).is_some() && table.get(key(2, 9_901)).is_some());
        assert!(table.get(key(2, 9_900)).is_none());
    }

    #[test]
    fn an_eviction_is_remembered_for_its_client_until_the_conversation_would_have_expired() {
        let mut table = Table::new(10);
        let evicted = entry(Stage::Login, 10);
        let (earlier, end) = (evicted.heard, evicted.expires());
        table.put(key(1, 0), evicted);
        assert!(!table.may_have_evicted(ClientId(1), earlier));
        table.put(key(2, 0), entry(Stage::Open, 10));
        table.expire(earlier);
        assert!(table.may_have_evicted(ClientId(1), earlier) && !table.may_have_evicted(ClientId(2), earlier));
        assert!(!table.may_have_evicted(ClientId(1), end));
        table.expire(end);
        assert!(table.shares.is_empty());
    }

    #[test]
    fn finished_conversations_make_room_first_for_one_that_grows() {
        let mut table = Table::new(30);
        for (number, stage) in (0..).zip([Stage::Login, Stage::Finished, Stage::Open]) {
            table.put(key(1, number), entry(stage, 10));
        }
        assert_eq!(table.put(key(1, 2), entry(Stage::Open, 20)), 0);
        assert_eq!(table.usage(), (2, 30));
    }

    #[test]
    fn a_conversation_that_waits_for_its_user_expires_last() {
        let mut table = Table::new(30);
        for (number, stage) in (0..).zip([Stage::Login, Stage::Finished, Stage::Open]) {
            table.put(key(1, number), entry(stage, 10));
        }
        assert_eq!(table.expire(Instant::now() + EAP_IDLE).len(), 2);
        assert!(table.get(key(1, 0)).is_some());
        assert_eq!(table.expire(Instant::now() + EAP_LOGIN_IDLE).len(), 1);
        assert!(table.usage() == (0, 0) && table.shares.is_empty());
    }
}

//! Caches the groups of people: following nested groups takes a round trip for each level.

use std::{collections::HashMap, sync::Arc, time::Duration};

use parking_lot::Mutex;
use quorate_address::dn;
use tokio::time::Instant;

use crate::{
    limits::GROUP_CACHE_PEOPLE_MAX,
    person::{Group, Person},
};

/// Groups, and whether there are more.
#[derive(Clone, Default)]
pub(crate) struct Groups {
    pub(crate) all: Arc<[Group]>,
    pub(crate) are_cut: bool,
}

impl Groups {
    pub(crate) fn give_to(&self, person: &mut Person) {
        person.groups = self.all.to_vec();
        person.groups_are_cut = self.are_cut;
    }
}

pub(crate) struct GroupCache {
    age: Duration,
    known: Mutex<HashMap<String, (Instant, Groups)>>,
}

impl GroupCache {
    /// An age of zero disables the cache.
    pub(crate) fn new(age: Duration) -> Self {
        let known = Mutex::default();
        Self { age, known }
    }

    pub(crate) fn find(&self, person: &str, now: Instant) -> Option<Groups> {
        let known = self.known.lock();
        let (at, groups) = known.get(&dn::spelling(person))?;
        (now.saturating_duration_since(*at) < self.age).then(|| groups.clone())
    }

    pub(crate) fn forget(&self, person: &str) {
        self.known.lock().remove(&dn::spelling(person));
    }

    pub(crate) fn clear(&self) {
        self.known.lock().clear();
    }

    pub(crate) fn remember(&self, person: &str, groups: Groups, now: Instant) {
        if self.age.is_zero() {
            return;
        }
        let mut known = self.known.lock();
        if known.len() >= GROUP_CACHE_PEOPLE_MAX {
            known.retain(|_, (at, _)| now.saturating_duration_since(*at) < self.age);
        }
        if known.len() >= GROUP_CACHE_PEOPLE_MAX {
            // All entries are recent. A few extra lookups cost less than a search for the oldest entry at every login.
            known.clear();
        }
        known.insert(dn::spelling(person), (now, groups));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn cached_groups_expire_and_are_bounded() {
        let (cache, begun) = (GroupCache::new(Duration::from_secs(60)), Instant::now());
        cache.remember("uid=Alice", Groups::default(), begun);
        assert!(cache.find("uid=alice", begun + Duration::from_secs(59)).is_some());
        assert!(cache.find("uid=alice", begun + Duration::from_secs(60)).is_none());
        for number in 0..3 * GROUP_CACHE_PEOPLE_MAX {
            cache.remember(&number.to_string(), Groups::default(), begun);
            assert!(cache.known.lock().len() <= GROUP_CACHE_PEOPLE_MAX);
        }
    }

    #[test]
    fn an_age_of_zero_disables_the_cache() {
        let (cache, now) = (GroupCache::new(Duration::ZERO), Instant::now());
        cache.remember("uid=alice", Groups::default(), now);
        assert!(cache.find("uid=alice", now).is_none());
    }
}

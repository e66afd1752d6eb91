//! Parties that take turns, as a tree: clients, their sources, their users, and each user's requests.

use std::collections::{HashMap, HashSet, VecDeque};
use std::time::Duration;

use tokio::time::Instant;

use crate::limits::TURN_MEMORY;
use crate::{Patience, Source};

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Key {
    Client(u64),
    Source(Source),
    /// Takes the place of the source for [`Precedence::Continued`](crate::Precedence::Continued).
    Continued,
    User(u64),
}

pub(super) struct Waiting<T> {
    pub user: u64,
    pub patience: Option<Patience>,
    pub is_late: bool,
    pub item: T,
}

/// The requests of one party.
pub(super) struct Turns<T> {
    /// The next one first. None of them is empty, and a user has none.
    parties: VecDeque<(Key, Turns<T>)>,
    /// Only a user has these, the oldest first.
    requests: VecDeque<Waiting<T>>,
    len: usize,
    late: usize,
    /// The parties that have had a turn lately.
    served: HashMap<Key, Instant>,
}

impl<T> Waiting<T> {
    pub fn review(&mut self, work: Duration, now: Instant) {
        self.is_late = self.patience.as_mut().is_some_and(|it| it.is_too_late_for(work, now));
    }
}

impl<T> Turns<T> {
    pub fn len(&self) -> usize {
        self.len
    }

    /// The requests of the party that these keys lead to.
    pub fn count(&self, keys: &[Key]) -> usize {
        let Some((key, rest)) = keys.split_first() else {
            return self.len;
        };
        self.place_of(*key).map_or(0, |place| self.parties[place].1.count(rest))
    }

    /// The parties within this one that have a request that is not late.
    pub fn timely_parties_of(&self, key: Key) -> usize {
        let within = self
            .place_of(key)
            .into_iter()
            .flat_map(|it| &self.parties[it].1.parties);
        within.filter(|(_, party)| party.is_timely()).count()
    }

    /// The requests that are not late, and are served in so many rounds.
    pub fn turns_in(&self, rounds: usize) -> usize {
        self.parties.iter().map(|(_, it)| rounds.min(it.len - it.late)).sum()
    }

    pub fn push(&mut self, keys: &[Key], waiting: Waiting<T>) {
        self.len += 1;
        self.late += usize::from(waiting.is_late);
        let Some((key, rest)) = keys.split_first() else {
            return self.requests.push_back(waiting);
        };
        let place = self.place_of(*key).unwrap_or_else(|| {
            self.parties.push_back((*key, Self::default()));
            self.parties.len() - 1
        });
        self.parties[place].1.push(rest, waiting);
    }

    /// Removes the next request of a user who is not `busy`. A party that is passed over keeps its place.
    pub fn pop(&mut self, busy: &HashSet<u64>, now: Instant) -> Option<Waiting<T>> {
        if self.parties.is_empty() {
            if busy.contains(&self.requests.front()?.user) {
                return None;
            }
            return self.remove_request(self.requests.iter().position(|it| !it.is_late).unwrap_or(0));
        }
        if let Some(place) = self.place_of(Key::Continued)
            && self.parties[place].1.is_timely()
            && let Some(next) = self.remove_from(place, |party| party.pop(busy, now))
        {
            return Some(next);
        }
        // A flood always has a fresh request. If that were enough, it would take every turn from the late ones, whose
        // devices may well be waiting.
        let is_newcomer = |(key, party): &(Key, Self)| party.is_timely() && !self.served.contains_key(key);
        if self.late > 0
            && self.parties.iter().any(is_newcomer)
            && let Some(timely) = self.pop_among(Self::is_timely, busy, now)
        {
            return Some(timely);
        }
        self.pop_among(|_| true, busy, now)
    }

    /// Removes a request for a new one with these keys, within the party that the first `depth` of them lead to.
    pub fn displace_for(&mut self, keys: &[Key], depth: usize) -> Option<Waiting<T>> {
        let Some((key, rest)) = keys.split_first() else {
            return self.remove_late();
        };
        let own = self.place_of(*key);
        if depth == 0 {
            // No party loses a request to one that would then have more, and only a late one to its equal.
            let len = 1 + own.map_or(0, |place| self.parties[place].1.len);
            if let Some(longest) = self.longest().filter(|place| self.parties[*place].1.len > len) {
                return self.remove_from(longest, Self::displace);
            }
            if let Some(equal) = self.parties.iter().position(|(_, it)| it.len == len && it.late > 0) {
                return self.remove_from(equal, Self::remove_late);
            }
        }
        self.remove_from(own?, |party| party.displace_for(rest, depth.saturating_sub(1)))
    }

    /// Finds out which requests are late, and forgets old turns.
    pub fn review(&mut self, work: Duration, now: Instant) {
        self.served.retain(|_, at| now < *at + TURN_MEMORY);
        self.late = 0;
        for request in &mut self.requests {
            request.review(work, now);
            self.late += usize::from(request.is_late);
        }
        for (_, party) in &mut self.parties {
            party.review(work, now);
            self.late += party.late;
        }
    }

    fn is_timely(&self) -> bool {
        self.late < self.len
    }

    fn pop_among(&mut self, is_wanted: fn(&Self) -> bool, busy: &HashSet<u64>, now: Instant) -> Option<Waiting<T>> {
        for place in 0..self.parties.len() {
            let (key, parties) = (self.parties[place].0, self.parties.len());
            if !is_wanted(&self.parties[place].1) {
                continue;
            }
            let Some(next) = self.remove_from(place, |party| party.pop(busy, now)) else {
                continue;
            };
            self.served.insert(key, now);
            if self.parties.len() == parties {
                let party = self.parties.remove(place);
                self.parties.extend(party);
            }
            return Some(next);
        }
        None
    }

    /// Removes a late request, or else the newest one, of the party that has the most.
    fn displace(&mut self) -> Option<Waiting<T>> {
        if self.late > 0 {
            return self.remove_late();
        }
        match self.longest().or(self.place_of(Key::Continued)) {
            Some(longest) => self.remove_from(longest, Self::displace),
            None => self.remove_request(self.requests.len().checked_sub(1)?),
        }
    }

    fn remove_late(&mut self) -> Option<Waiting<T>> {
        match self.parties.iter().position(|(_, party)| party.late > 0) {
            Some(place) => self.remove_from(place, Self::remove_late),
            None => self.remove_request(self.requests.iter().position(|it| it.is_late)?),
        }
    }

    fn remove_request(&mut self, place: usize) -> Option<Waiting<T>> {
        let removed = self.requests.remove(place)?;
        Some(self.uncount(removed))
    }

    fn remove_from(&mut self, place: usize, take: impl FnOnce(&mut Self) -> Option<Waiting<T>>) -> Option<Waiting<T>> {
        let party = &mut self.parties[place].1;
        let removed = take(party)?;
        if party.len == 0 {
            self.parties.remove(place);
        }
        Some(self.uncount(removed))
    }

    fn uncount(&mut self, removed: Waiting<T>) -> Waiting<T> {
        self.len -= 1;
        self.late -= usize::from(removed.is_late);
        removed
    }

    fn longest(&self) -> Option<usize> {
        let places = (0..self.parties.len()).filter(|place| self.parties[*place].0 != Key::Continued);
        places.max_by_key(|place| self.parties[*place].1.len)
    }

    fn place_of(&self, key: Key) -> Option<usize> {
        self.parties.iter().position(|(other, _)| *other == key)
    }
}

impl<T> Default for Turns<T> {
    fn default() -> Self {
        Self {
            parties: VecDeque::new(),
            requests: VecDeque::new(),
            len: 0,
            late: 0,
            served: HashMap::new(),
        }
    }
}

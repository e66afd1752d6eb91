//! The order in which waiting requests get their turn. Time is an argument.
//!
//! 1. Work of a login that has started goes first, and so does the answer after a verified factor.
//! 2. Clients take turns, and so do the sources of each client and the users of each source. A flood through one
//!    gateway, from one address or for one name therefore does not slow down anyone else. In a client's turn, a
//!    conversation that continues goes first. Such requests have room beyond the bounds, by half of each.
//! 3. A request is *late* if its device would have given up before the reply. It is passed over for requests that are
//!    not, until a retransmission shows that the device still waits.
//!
//! If a share of the queue is full, a new request displaces one of the party that has the most, or else a late one.

#[cfg(test)]
mod storm_tests;
#[cfg(test)]
mod tests;
mod turns;

use std::collections::{HashMap, HashSet, VecDeque};
use std::time::Duration;

use tokio::time::Instant;

use self::turns::{Key, Turns, Waiting};
use crate::limits::{AVERAGED_TURNS, REVIEW_INTERVAL, TURN_MEMORY};
use crate::{Lane, Precedence, Source, Ticket};

/// The most requests that may wait.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Bounds {
    /// Of one user from one source.
    pub per_user: usize,
    /// From one [`Source::Address`] through one client.
    pub per_address: usize,
    /// Through one client.
    pub per_client: usize,
    /// Of everyone.
    pub total: usize,
    /// Whether a user has only one turn at a time, so that parallel guesses gain nothing.
    pub is_one_per_user: bool,
}

/// The bound that refused or displaced a request.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[expect(missing_docs, reason = "they are the fields of `Bounds`")]
pub enum Full {
    User,
    Address,
    Client,
    Total,
}

/// The requests that wait for one kind of work.
pub struct FairQueue<T> {
    bounds: Bounds,
    clients: Turns<T>,
    /// It stays short: each of these follows a turn or a verified factor, and they are served first.
    first: VecDeque<(u64, T)>,
    /// When each user last went first after a verified factor.
    verified: HashMap<u64, Instant>,
    /// The users whose turn it is, if each may have only one.
    busy: HashSet<u64>,
    usual_work: Duration,
    reviewed: Option<Instant>,
}

impl Bounds {
    /// One bound for all parties. They still displace each other.
    #[must_use]
    pub const fn total(total: usize) -> Self {
        Self {
            per_user: total,
            per_address: total,
            per_client: total,
            total,
            is_one_per_user: false,
        }
    }
}

impl<T> FairQueue<T> {
    /// An empty queue.
    #[must_use]
    pub fn new(bounds: Bounds) -> Self {
        Self {
            bounds,
            clients: Turns::default(),
            first: VecDeque::new(),
            verified: HashMap::new(),
            busy: HashSet::new(),
            usual_work: Duration::ZERO,
            reviewed: None,
        }
    }

    /// Adds a request, and returns the one that it displaced, if any.
    ///
    /// # Errors
    /// The bound that leaves no room for it.
    pub fn push(&mut self, ticket: Ticket, item: T, now: Instant) -> Result<Option<(Full, T)>, Full> {
        self.review(now);
        let lane = ticket.lane;
        if self.goes_first(&ticket, now) {
            self.first.push_back((lane.user, item));
            return Ok(None);
        }
        let (mut keys, mut displaced) = (keys_of(lane), None);
        let continued = [keys[0], Key::Continued, keys[2]];
        let has_spare_room = self.clients.count(&continued[..2]) < self.bounds.per_client / 2
            && self.clients.len() < self.bounds.total + self.bounds.total / 2;
        if ticket.precedence == Precedence::Continued && has_spare_room {
            keys = continued;
        } else {
            displaced = self.make_room(lane)?;
        }
        let mut waiting = Waiting {
            user: lane.user,
            patience: ticket.patience,
            is_late: false,
            item,
        };
        waiting.review(self.usual_work, now);
        self.clients.push(&keys, waiting);
        Ok(displaced)
    }

    /// The next request, with its user. Call [`done`](Self::done) when its turn ends.
    pub fn pop(&mut self, now: Instant) -> Option<(u64, T)> {
        self.review(now);
        let (user, item) = match self.first.iter().position(|(user, _)| !self.busy.contains(user)) {
            Some(place) => self.first.remove(place)?,
            None => self.clients.pop(&self.busy, now).map(|it| (it.user, it.item))?,
        };
        if self.bounds.is_one_per_user {
            self.busy.insert(user);
        }
        Some((user, item))
    }

    /// Ends a turn. `took` is None if no work was done, because the request had been abandoned.
    pub fn done(&mut self, user: u64, took: Option<Duration>) {
        self.busy.remove(&user);
        self.usual_work = match took {
            None => self.usual_work,
            Some(took) if self.usual_work.is_zero() => took,
            Some(took) => self.usual_work - self.usual_work / AVERAGED_TURNS + took / AVERAGED_TURNS,
        };
    }

    /// How many requests wait.
    #[must_use]
    pub fn waiting(&self) -> usize {
        self.clients.len() + self.first.len()
    }

    /// Whether a new source of this client would find no room, or wait for longer than this with `width` turns at a time.
    /// A flood from one source counts as one request.
    pub(crate) fn is_crowded(&mut self, client: u64, wait: Duration, width: usize, now: Instant) -> bool {
        self.review(now);
        let sources = self.clients.timely_parties_of(Key::Client(client));
        let turns = u32::try_from(self.clients.turns_in(sources) / width).unwrap_or(u32::MAX);
        sources >= self.bounds.per_client || self.usual_work.saturating_mul(turns) > wait
    }

    fn goes_first(&mut self, ticket: &Ticket, now: Instant) -> bool {
        match ticket.precedence {
            Precedence::New | Precedence::Continued => false,
            Precedence::Started => true,
            // Someone with one stolen factor can answer the same challenge again and again.
            Precedence::Verified(user) if self.verified.contains_key(&user) => false,
            Precedence::Verified(user) => {
                self.verified.insert(user, now);
                true
            }
        }
    }

    fn make_room(&mut self, lane: Lane) -> Result<Option<(Full, T)>, Full> {
        let keys = keys_of(lane);
        let count = |depth: usize| self.clients.count(&keys[..depth]);
        let (full, depth) = if count(3) >= self.bounds.per_user {
            (Full::User, 3)
        } else if matches!(lane.source, Source::Address(_)) && count(2) >= self.bounds.per_address {
            (Full::Address, 2)
        } else if count(1) >= self.bounds.per_client {
            (Full::Client, 1)
        } else if count(0) >= self.bounds.total {
            (Full::Total, 0)
        } else {
            return Ok(None);
        };
        let displaced = self.clients.displace_for(&keys, depth).ok_or(full)?;
        Ok(Some((full, displaced.item)))
    }

    fn review(&mut self, now: Instant) {
        if self.reviewed.is_some_and(|at| now < at + REVIEW_INTERVAL) {
            return;
        }
        self.reviewed = Some(now);
        self.verified.retain(|_, at| now < *at + TURN_MEMORY);
        self.clients.review(self.usual_work, now);
    }
}

fn keys_of(lane: Lane) -> [Key; 3] {
    [Key::Client(lane.client), Key::Source(lane.source), Key::User(lane.user)]
}

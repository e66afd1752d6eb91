//! The order in which waiting passwords get a thread: a pure queue, fair by client, then by source, then by user.
//!
//! Clients take turns, and so do the sources of each client and the users of each source. A flood through one gateway,
//! from one address or for one name therefore does not slow down anyone else. Only one item of a user is processed at a
//! time, so parallel guesses gain nothing.
//!
//! A flood cannot keep others out either. If a client's share or the whole queue is full, a new item displaces the
//! newest item of the party that has the most, unless that is the new item's own party.
//!
//! A further item of a login that has already had its turn goes first, and is never refused or displaced.

use std::collections::{HashMap, HashSet, VecDeque};
use std::hash::Hash;

use quorate_core::ClientId;

use super::{HashLane, HashSource};

/// The most items that may wait.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Bounds {
    /// Of one user from one source.
    pub(crate) per_user: usize,
    /// From one [`HashSource::Address`] through one client.
    pub(crate) per_address: usize,
    pub(crate) per_client: usize,
    pub(crate) total: usize,
}

/// The bound that refused or displaced an item.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Full {
    User,
    Address,
    Client,
    Total,
}

pub(crate) struct FairQueue<T> {
    bounds: Bounds,
    clients: Turns<ClientId, Turns<HashSource, Users<T>>>,
    /// It stays short, because each of these follows an item that was processed, and they are processed first.
    further: VecDeque<Waiting<T>>,
    /// The users who have an item in progress.
    out: HashSet<u64>,
}

/// The items of one source, by user.
type Users<T> = Turns<u64, VecDeque<Waiting<T>>>;

/// An item and its user.
type Waiting<T> = (u64, T);

impl<T> FairQueue<T> {
    pub(crate) fn new(bounds: Bounds) -> Self {
        Self {
            bounds,
            clients: Turns::default(),
            further: VecDeque::new(),
            out: HashSet::new(),
        }
    }

    /// Adds an item, and returns the item that it displaced, if any.
    pub(crate) fn push(&mut self, lane: HashLane, item: T) -> Result<Option<(Full, T)>, Full> {
        let displaced = self.room_for(lane)?.and_then(|(full, client)| {
            let (_, item) = self.clients.shrink(client, Lane::displace)?;
            Some((full, item))
        });
        let users = self.clients.grow(lane.client).grow(lane.source);
        users.grow(lane.user).push_back((lane.user, item));
        Ok(displaced)
    }

    /// Adds an item that follows a processed item of the same login.
    pub(crate) fn push_further(&mut self, lane: HashLane, item: T) {
        self.further.push_back((lane.user, item));
    }

    /// The next item of a user who has none in progress. The caller must call [`done`](Self::done) when it is finished.
    pub(crate) fn pop(&mut self) -> Option<Waiting<T>> {
        let (user, item) = match self.further.iter().position(|(user, _)| !self.out.contains(user)) {
            Some(place) => self.further.remove(place),
            None => self.clients.pop(&self.out),
        }?;
        self.out.insert(user);
        Some((user, item))
    }

    /// Allows the user's next item to be processed.
    pub(crate) fn done(&mut self, user: u64) {
        self.out.remove(&user);
    }

    pub(crate) fn waiting(&self) -> usize {
        self.clients.waiting + self.further.len()
    }

    pub(crate) fn out(&self) -> usize {
        self.out.len()
    }

    /// Whether a new item has room, and which client has to lose an item for it, if any.
    pub(crate) fn room_for(&self, lane: HashLane) -> Result<Option<(Full, ClientId)>, Full> {
        let sources = self.clients.lanes.get(&lane.client);
        let users = sources.and_then(|sources| sources.lanes.get(&lane.source));
        let of_user = users
            .and_then(|users| users.lanes.get(&lane.user))
            .map_or(0, Lane::waiting);
        let (of_source, of_client) = (users.map_or(0, Lane::waiting), sources.map_or(0, Lane::waiting));
        let is_outdone_in_client = || sources.and_then(|sources| sources.longer_than(of_source + 1)).is_some();
        let own_client = || is_outdone_in_client().then_some(lane.client);
        let (full, client) = if of_user >= self.bounds.per_user {
            (Full::User, None)
        } else if matches!(lane.source, HashSource::Address(_)) && of_source >= self.bounds.per_address {
            (Full::Address, None)
        } else if of_client >= self.bounds.per_client {
            (Full::Client, own_client())
        } else if self.waiting() >= self.bounds.total {
            (Full::Total, self.clients.longer_than(of_client + 1).or_else(own_client))
        } else {
            return Ok(None);
        };
        client.map(|client| Some((full, client))).ok_or(full)
    }
}

/// The waiting items of one party: a user, a source, a client, or everyone.
trait Lane: Default {
    type Item;

    fn waiting(&self) -> usize;

    /// Removes the next item of a user who is not in `out`.
    fn pop(&mut self, out: &HashSet<u64>) -> Option<Self::Item>;

    /// Removes the newest item of the party that has the most.
    fn displace(&mut self) -> Option<Self::Item>;
}

impl<T> Lane for VecDeque<Waiting<T>> {
    type Item = Waiting<T>;

    fn waiting(&self) -> usize {
        self.len()
    }

    fn pop(&mut self, out: &HashSet<u64>) -> Option<Self::Item> {
        self.front().filter(|(user, _)| !out.contains(user))?;
        self.pop_front()
    }

    fn displace(&mut self) -> Option<Self::Item> {
        self.pop_back()
    }
}

/// Lanes that take turns. None of them is empty.
struct Turns<K, L> {
    lanes: HashMap<K, L>,
    /// The keys of `lanes`, the next one first.
    order: VecDeque<K>,
    waiting: usize,
}

impl<K: Copy + Eq + Hash, L: Lane> Turns<K, L> {
    /// The lane to which the caller adds one item.
    fn grow(&mut self, key: K) -> &mut L {
        self.waiting += 1;
        self.lanes.entry(key).or_insert_with(|| {
            self.order.push_back(key);
            L::default()
        })
    }

    /// Removes the item that `take` takes from a lane.
    fn shrink(&mut self, key: K, take: impl FnOnce(&mut L) -> Option<L::Item>) -> Option<L::Item> {
        let lane = self.lanes.get_mut(&key)?;
        let item = take(lane)?;
        self.waiting -= 1;
        if lane.waiting() == 0 {
            self.lanes.remove(&key);
            self.order.retain(|other| *other != key);
        }
        Some(item)
    }

    /// The longest lane, if it has more than this many items.
    fn longer_than(&self, items: usize) -> Option<K> {
        let lengths = self.order.iter().map(|key| (*key, self.lanes[key].waiting()));
        let (key, longest) = lengths.max_by_key(|(_, length)| *length)?;
        (longest > items).then_some(key)
    }
}

impl<K: Copy + Eq + Hash, L: Lane> Lane for Turns<K, L> {
    type Item = L::Item;

    fn waiting(&self) -> usize {
        self.waiting
    }

    /// A lane that is skipped keeps its place.
    fn pop(&mut self, out: &HashSet<u64>) -> Option<Self::Item> {
        (0..self.order.len()).find_map(|place| {
            let key = self.order[place];
            let item = self.shrink(key, |lane| lane.pop(out))?;
            if self.lanes.contains_key(&key) {
                self.order.remove(place);
                self.order.push_back(key);
            }
            Some(item)
        })
    }

    fn displace(&mut self) -> Option<Self::Item> {
        self.shrink(self.longer_than(0)?, Lane::displace)
    }
}

impl<K, L> Default for Turns<K, L> {
    fn default() -> Self {
        Self {
            lanes: HashMap::new(),
            order: VecDeque::new(),
            waiting: 0,
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const WIDE: Bounds = Bounds {
        per_user: 1000,
        per_address: 1000,
        per_client: 1000,
        total: 1000,
    };

    fn lane(client: u8, address: u8, user: u8) -> HashLane {
        HashLane {
            client: ClientId(client.into()),
            source: HashSource::user_at([192, 0, 2, address].into()),
            user: user.into(),
        }
    }

    fn filled(bounds: Bounds, lanes: &[(u8, u8, u8)]) -> FairQueue<usize> {
        let mut queue = FairQueue::new(bounds);
        for (item, (client, address, user)) in lanes.iter().enumerate() {
            assert_eq!(queue.push(lane(*client, *address, *user), item), Ok(None));
        }
        queue
    }

    fn drain(queue: &mut FairQueue<usize>) -> Vec<usize> {
        let mut order = Vec::new();
        while let Some((user, item)) = queue.pop() {
            queue.done(user);
            order.push(item);
        }
        order
    }

    #[test]
    fn clients_take_turns_and_so_do_their_addresses_and_users() {
        let lanes = [(1, 1, 1), (1, 1, 1), (1, 1, 1), (1, 1, 2), (1, 2, 1), (2, 1, 9)];
        assert_eq!(drain(&mut filled(WIDE, &lanes)), [0, 5, 4, 3, 1, 2]);
    }

    #[test]
    fn a_user_has_one_item_out_whichever_client_it_came_through() {
        let mut queue = filled(WIDE, &[(1, 1, 7), (2, 1, 7), (2, 1, 8)]);
        assert_eq!(queue.pop(), Some((7, 0)));
        assert_eq!(queue.pop(), Some((8, 2)), "7 has one out: 8 goes first");
        assert_eq!(queue.pop(), None);
        queue.done(7);
        assert_eq!(queue.pop(), Some((7, 1)));
    }

    #[test]
    fn the_narrowest_bound_is_the_one_reported() {
        let bounds = Bounds {
            per_user: 1,
            per_address: 2,
            per_client: 3,
            total: 5,
        };
        let mut queue = filled(bounds, &[(1, 1, 1), (1, 1, 2), (1, 2, 1), (2, 1, 1), (2, 2, 1)]);
        assert_eq!(queue.push(lane(1, 1, 1), 9), Err(Full::User));
        assert_eq!(queue.push(lane(1, 1, 3), 9), Err(Full::Address));
        assert_eq!(queue.push(lane(1, 2, 2), 9), Err(Full::Client));
        assert_eq!(queue.push(lane(2, 3, 1), 9), Err(Full::Total));
    }

    #[test]
    fn a_newcomer_displaces_the_newest_item_of_the_party_that_has_the_most() {
        let bounds = Bounds {
            per_client: 4,
            total: 5,
            ..WIDE
        };
        let mut queue = filled(bounds, &[(1, 1, 1), (1, 1, 2), (1, 1, 3), (1, 2, 1), (2, 1, 1)]);
        assert_eq!(queue.push(lane(1, 3, 1), 5), Ok(Some((Full::Client, 2))));
        assert_eq!(queue.push(lane(3, 1, 1), 6), Ok(Some((Full::Total, 1))));
        assert_eq!(drain(&mut queue), [0, 4, 6, 3, 5]);
    }

    proptest! {
        #[test]
        fn every_item_is_processed_refused_or_displaced_once_and_each_lane_in_order(
            pushes in proptest::collection::vec((0u8..3, 0u8..4, 0u8..4), 0..200),
        ) {
            let bounds = Bounds { per_user: 4, per_address: 10, per_client: 25, total: 60 };
            let (mut queue, mut seen) = (FairQueue::new(bounds), Vec::new());
            for (item, (client, address, user)) in pushes.iter().enumerate() {
                match queue.push(lane(*client, *address, *user), item) {
                    Ok(displaced) => seen.extend(displaced.map(|(_, item)| item)),
                    Err(_) => seen.push(item),
                }
                prop_assert!(queue.waiting() <= bounds.total);
            }
            let order = drain(&mut queue);
            for lane in &pushes {
                prop_assert!(order.iter().filter(|item| pushes[**item] == *lane).is_sorted());
            }
            seen.extend(order);
            seen.sort_unstable();
            prop_assert_eq!(seen, (0..pushes.len()).collect::<Vec<_>>());
            prop_assert_eq!((queue.waiting(), queue.out()), (0, 0));
        }

        /// A new client's first item waits for at most one item of every other client.
        #[test]
        fn a_flood_delays_a_newcomer_by_one_item_per_client(
            flood in proptest::collection::vec((0u8..3, 0u8..3, 0u8..8), 1..200),
        ) {
            let mut queue = filled(WIDE, &flood);
            queue.push(lane(200, 1, 200), flood.len()).unwrap();
            let position = drain(&mut queue).iter().position(|item| *item == flood.len()).unwrap();
            prop_assert!(position <= 3);
        }
    }
}

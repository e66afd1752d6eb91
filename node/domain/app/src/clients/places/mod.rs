//! The places of a TCP listener: how many connections there may be, in total and from one address, and who makes
//! room when all places are taken.
//!
//! Anyone can open connections and leave them idle. So when a limit is reached, a new connection takes the place of the
//! stranger who has been silent for the longest time. Refusing it instead would lock everybody out behind a load
//! balancer, where all have the same address.
//!
//! An authenticated HTTPS connection makes room too while it has no request in progress, but only once strangers have few
//! places left, so that a flood does not close it. If all places are in use, a few *spare* ones remain for health
//! checks. A connection there is always treated as a stranger.
//!
//! A fast flood still displaces a connection during its handshake. *Preferred* addresses therefore have a second set of
//! places with the same limits, which connections from other addresses can neither take nor free.

mod full;
#[cfg(test)]
mod tests;

use std::net::IpAddr;
use std::sync::Arc;

use parking_lot::Mutex;
use quorate_core::site_of;
use tokio::sync::Notify;
use tokio::time::Instant;

pub use self::full::{FullListener, full_listeners};
use crate::limits::{PREFERRED_ADDRESSES, STRANGERS_SHARE};

/// All places, and who has taken them.
#[derive(Debug)]
pub struct Places {
    listener: &'static str,
    taken: Mutex<Vec<Arc<Caller>>>,
    preferred: PreferredSites,
    total_max: usize,
    each_max: usize,
    spare_max: usize,
}

/// The one that was confirmed last is at the end.
type PreferredSites = Arc<Mutex<Vec<IpAddr>>>;

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Set {
    Ordinary,
    Preferred,
    Spare,
}

/// A place that a connection takes until this is dropped.
#[derive(Debug)]
pub struct Place {
    pub caller: Arc<Caller>,
    places: Arc<Places>,
}

/// The other end of a connection, as far as the places are concerned. Each of its requests carries it.
#[derive(Debug)]
pub struct Caller {
    site: IpAddr,
    set: Set,
    preferred: PreferredSites,
    standing: Mutex<Standing>,
    makes_room: Notify,
}

#[derive(Clone, Copy, Debug)]
enum Standing {
    /// Has not authenticated its newest request, which began at that time. Before the first one: when it connected.
    Stranger { since: Instant },
    /// Has authenticated its newest request, and keeps its place.
    Authenticated,
    /// That request has ended at this time.
    Idle { since: Instant },
}

/// Which limit was reached, while nobody could make room.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum LimitReached {
    #[strum(serialize = "listener_full")]
    Listener,
    #[strum(serialize = "address_full")]
    Address,
}

impl Places {
    /// `listener` is its name for operators, such as `HTTPS`.
    pub fn new(listener: &'static str, total_max: usize, each_max: usize, spare_max: usize) -> Arc<Self> {
        Arc::new(Self {
            listener,
            taken: Mutex::default(),
            preferred: Arc::default(),
            total_max,
            each_max,
            spare_max,
        })
    }

    /// Takes a place for a new connection from this address, if need be that of another one.
    pub fn take(self: &Arc<Self>, address: IpAddr) -> Result<Place, LimitReached> {
        let site = site_of(address);
        let is_preferred = self.preferred.lock().contains(&site);
        let mut set = if is_preferred { Set::Preferred } else { Set::Ordinary };
        let mut taken = self.taken.lock();
        if let Err(limit) = self.find_room(&mut taken, set, site) {
            set = Set::Spare;
            if !self.has_room(&mut taken, self.spare_max, |it| it.set == Set::Spare) {
                full::note(self.listener, |it| it.refused += 1);
                return Err(limit);
            }
            full::note(self.listener, |_| ());
        }
        let caller = Arc::new(Caller {
            site,
            set,
            preferred: self.preferred.clone(),
            standing: Mutex::new(Standing::Stranger { since: Instant::now() }),
            makes_room: Notify::new(),
        });
        taken.push(caller.clone());
        Ok(Place {
            caller,
            places: self.clone(),
        })
    }

    fn find_room(&self, taken: &mut Vec<Arc<Caller>>, set: Set, site: IpAddr) -> Result<(), LimitReached> {
        if !self.has_room(taken, self.each_max, |it| it.set == set && it.site == site) {
            return Err(LimitReached::Address);
        }
        if !self.has_room(taken, self.total_max, |it| it.set == set) {
            return Err(LimitReached::Listener);
        }
        Ok(())
    }

    /// Whether there is room among the connections that `count`, if need be after the longest silent one has ended.
    fn has_room(&self, taken: &mut Vec<Arc<Caller>>, most: usize, counts: impl Fn(&Caller) -> bool) -> bool {
        if taken.iter().filter(|it| counts(it)).count() < most {
            return true;
        }
        let (mut strangers, mut idle) = (Vec::new(), Vec::new());
        for (at, caller) in taken.iter().enumerate().filter(|(_, it)| counts(it)) {
            match *caller.standing.lock() {
                Standing::Stranger { since } => strangers.push((since, at)),
                Standing::Idle { since } => idle.push((since, at)),
                Standing::Authenticated => {}
            }
        }
        let has_few_strangers = strangers.len() <= most / STRANGERS_SHARE;
        let candidates = if has_few_strangers && !idle.is_empty() {
            idle
        } else {
            strangers
        };
        let Some((_, at)) = candidates.into_iter().min() else {
            return false;
        };
        taken.remove(at).makes_room.notify_one();
        full::note(self.listener, |it| it.closed += 1);
        true
    }
}

impl Drop for Place {
    fn drop(&mut self) {
        let mut taken = self.places.taken.lock();
        taken.retain(|caller| !Arc::ptr_eq(caller, &self.caller));
    }
}

impl Caller {
    /// A request begins. Nobody knows yet whether it will be authenticated.
    pub fn begins_request(&self) {
        *self.standing.lock() = Standing::Stranger { since: Instant::now() };
    }

    /// The current request is authenticated.
    pub fn has_authenticated(&self) {
        if self.set != Set::Spare {
            *self.standing.lock() = Standing::Authenticated;
        }
    }

    /// The response to the current request is complete.
    pub fn ends_request(&self) {
        let mut standing = self.standing.lock();
        if matches!(*standing, Standing::Authenticated) {
            *standing = Standing::Idle { since: Instant::now() };
        }
    }

    /// Prefers later connections from this address. Only for servers that have proven a secret which no user has.
    pub fn prefer_address(&self) {
        let mut sites = self.preferred.lock();
        sites.retain(|site| *site != self.site);
        if sites.len() >= PREFERRED_ADDRESSES {
            sites.remove(0);
        }
        sites.push(self.site);
    }

    /// Waits until this connection has to end, because another one has taken its place.
    pub async fn makes_room(&self) {
        self.makes_room.notified().await;
    }
}

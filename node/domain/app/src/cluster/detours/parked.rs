//! Work that a node keeps for a peer between two of its requests, such as the rest of a listing.

use std::any::Any;
use std::collections::HashMap;
use std::hash::{BuildHasher, RandomState};
use std::time::Duration;

use minicbor::{Decode, Encode};
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::limits;

/// Takes parked work out again, once.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Encode, Decode)]
#[cbor(transparent)]
pub struct Ticket(#[n(0)] u64);

/// Values that are dropped if no one comes for them in time.
#[derive(Default)]
pub struct Parked {
    places: Mutex<Places>,
    /// Random for each process, so that a ticket from before a restart finds nothing.
    tickets: RandomState,
}

#[derive(Default)]
struct Places {
    issued: u64,
    values: HashMap<Ticket, (Instant, Box<dyn Any + Send>)>,
}

impl Parked {
    /// None if there is no room.
    pub fn put(&self, value: impl Any + Send, lifetime: Duration) -> Option<Ticket> {
        let mut places = self.places.lock();
        if places.values.len() >= limits::PARKED_FOR_PEERS {
            return None;
        }
        places.issued += 1;
        let ticket = Ticket(self.tickets.hash_one(places.issued));
        places
            .values
            .insert(ticket, (Instant::now() + lifetime, Box::new(value)));
        Some(ticket)
    }

    pub fn take<T: Any>(&self, ticket: Ticket) -> Option<T> {
        let (_, value) = self.places.lock().values.remove(&ticket)?;
        value.downcast().ok().map(|value| *value)
    }

    pub(super) fn drop_expired(&self, now: Instant) {
        self.places.lock().values.retain(|_, (until, _)| now < *until);
    }
}

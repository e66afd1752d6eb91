//! Which listeners have been full lately, for `doctor`. The list belongs to the process, which runs one node.

use std::collections::BTreeMap;

use minicbor::{Decode, Encode};
use parking_lot::Mutex;
use tokio::time::Instant;

use crate::limits::FULL_LISTENER_SHOWN;

/// Each with the last time at which it was full.
static FULL: Mutex<BTreeMap<&'static str, (Instant, FullListener)>> = Mutex::new(BTreeMap::new());

/// A listener that had no free place for a connection. Nodes of different releases exchange it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub struct FullListener {
    #[n(0)]
    pub listener: String,
    /// Connections that had to make room, since it became full.
    #[n(1)]
    pub closed: u64,
    /// Connections for which none could.
    #[n(2)]
    pub refused: u64,
}

#[must_use]
pub fn full_listeners() -> Vec<FullListener> {
    let mut full = FULL.lock();
    full.retain(|_, (at, _)| at.elapsed() < FULL_LISTENER_SHOWN);
    full.values().map(|(_, it)| it.clone()).collect()
}

pub(super) fn note(listener: &'static str, count: impl FnOnce(&mut FullListener)) {
    let (mut full, now) = (FULL.lock(), Instant::now());
    let (at, counts) = full.entry(listener).or_insert_with(|| {
        let listener = listener.to_owned();
        (
            now,
            FullListener {
                listener,
                ..FullListener::default()
            },
        )
    });
    *at = now;
    count(counts);
}

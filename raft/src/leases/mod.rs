//! Read leases: a node reads its own state without a round trip, and a revocation waits for such nodes (ADR 72).
//!
//! - [`holder`] asks the leader for a lease. It counts from the request, and serves once the confirmed index is applied.
//! - [`leader`] grants leases, and waits until each holder has applied an entry or has lost its lease.
//! - [`revocation`] has the leader do that, from any node.
//!
//! A holder's state includes every entry for which such a wait has ended. It may lack any other recent entry.
//!
//! Caveat: this is the only part of consensus whose safety depends on clocks. They must run at about the same rate. A
//! holder notices a pause as long as one of its two clocks has kept running.

pub mod holder;
pub mod leader;
pub mod revocation;

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

use crate::limits;
use crate::shared::Shared;

/// How long a holder uses a lease.
const LEASE: Duration = Duration::from_millis(limits::READ_LEASE_MS);
/// How long other nodes assume that it does.
const LEASE_WITH_MARGIN: Duration = Duration::from_millis(limits::READ_LEASE_MS + limits::READ_LEASE_MARGIN_MS);

/// Whether the replicated state allows read leases.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum LeaseSetting {
    /// It never has.
    Unused,
    On,
    /// It did earlier.
    Off,
}

/// Read leases as one node sees them. Totals count from the start of the process.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct LeaseStatus {
    pub is_on: bool,
    /// Whether this node has a valid lease.
    pub is_held: bool,
    /// Nodes, including this one, whose leases from this node have not expired.
    pub holders: usize,
    /// Reads that found a valid lease.
    pub hits: u64,
    /// Reads that found none although leases are on.
    pub misses: u64,
    /// Leases that this node dropped because its clocks showed a pause.
    pub pauses: u64,
    /// Waits in which this node, as the leader, had to let a holder's lease expire.
    pub expiries: u64,
}

/// The lease of this node, and those that it has granted.
#[derive(Default)]
pub struct Leases {
    held: holder::Held,
    granted: leader::Granted,
    waits: revocation::Waits,
}

pub fn status(shared: &Shared) -> LeaseStatus {
    let Leases { held, granted, .. } = &shared.leases;
    let read = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
    LeaseStatus {
        is_on: shared.machine.leases.is_on(),
        is_held: held.is_valid(shared.fence.wall_ms()),
        holders: granted.count(),
        hits: read(&held.hits),
        misses: read(&held.misses),
        pauses: read(&held.pauses),
        expiries: read(&granted.expiries),
    }
}

/// Follows the [`LeaseSetting`] from entry to entry.
#[derive(Default)]
pub struct Switch(Mutex<Position>);

#[derive(Clone, Copy, Default)]
enum Position {
    #[default]
    Unused,
    On,
    OffSince(Instant),
}

impl Switch {
    pub fn note_entry(&self, setting: LeaseSetting) {
        let mut position = self.0.lock();
        *position = match (setting, *position) {
            (LeaseSetting::On, _) => Position::On,
            (_, Position::On) => Position::OffSince(Instant::now()),
            (_, unchanged) => unchanged,
        };
    }

    /// Leases may have been on in the entries that a snapshot skips.
    pub fn note_snapshot(&self, setting: LeaseSetting) {
        if setting == LeaseSetting::Off {
            self.note_entry(LeaseSetting::On);
        }
        self.note_entry(setting);
    }

    fn is_on(&self) -> bool {
        matches!(*self.0.lock(), Position::On)
    }

    /// Whether a node may still use a lease with a state that is older than this node's.
    fn may_be_in_use(&self) -> bool {
        match *self.0.lock() {
            Position::Unused => false,
            Position::On => true,
            Position::OffSince(at) => at.elapsed() < LEASE_WITH_MARGIN,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn leases_count_for_one_more_lease_after_they_were_turned_off() {
        let switch = Switch::default();
        switch.note_snapshot(LeaseSetting::Unused);
        assert!(!switch.may_be_in_use());
        switch.note_entry(LeaseSetting::On);
        switch.note_entry(LeaseSetting::Off);
        tokio::time::advance(LEASE).await;
        switch.note_entry(LeaseSetting::Off);
        assert!(!switch.is_on() && switch.may_be_in_use());
        tokio::time::advance(LEASE_WITH_MARGIN - LEASE).await;
        assert!(!switch.may_be_in_use());
        switch.note_snapshot(LeaseSetting::Off);
        assert!(!switch.is_on() && switch.may_be_in_use());
    }
}

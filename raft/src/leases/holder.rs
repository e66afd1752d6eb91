//! This node's own lease. The leader, followers and nodes without a vote all get theirs in the same way.

use std::sync::Arc;
use std::sync::atomic::AtomicU64;
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::{Instant, sleep_until};

use super::{LEASE, leader};
use crate::limits;
use crate::shared::Shared;
use crate::status::Tally;
use crate::transport::wire::{Request, Response};

#[derive(Default)]
pub struct Held {
    lease: Mutex<Option<Lease>>,
    pub(super) hits: AtomicU64,
    pub(super) misses: AtomicU64,
    pub(super) pauses: AtomicU64,
}

/// When it was requested, by both clocks.
#[derive(Clone, Copy)]
struct Lease {
    asked: Instant,
    asked_wall_ms: u64,
}

impl Held {
    /// The monotonic clock stops while a machine is suspended, and the wall clock does not. If they disagree about the
    /// lease's age, that age is unknown.
    pub(super) fn is_valid(&self, wall_ms: u64) -> bool {
        let mut held = self.lease.lock();
        let Some(lease) = *held else { return false };
        let age = lease.asked.elapsed();
        let expected_ms = lease.asked_wall_ms.saturating_add(age.as_millis() as u64);
        let has_paused = wall_ms.abs_diff(expected_ms) > limits::READ_LEASE_PAUSE_MS;
        if has_paused {
            Tally::one(&self.pauses);
        }
        let has_expired = age >= LEASE;
        if has_paused || has_expired {
            *held = None;
        }
        held.is_some()
    }
}

/// See [`crate::Raft::has_read_lease`].
pub fn may_read(shared: &Shared) -> bool {
    if !shared.machine.leases.is_on() {
        return false;
    }
    let held = &shared.leases.held;
    let is_valid = held.is_valid(shared.fence.wall_ms());
    Tally::one(if is_valid { &held.hits } else { &held.misses });
    is_valid
}

/// Renews this node's lease while leases are on. Returns when the machine has stopped.
pub async fn renew(shared: Arc<Shared>) {
    let mut applied = shared.machine.watch_applied();
    loop {
        leader::note_leadership(&shared);
        let lease = Lease {
            asked: Instant::now(),
            asked_wall_ms: shared.fence.wall_ms(),
        };
        let is_wanted = shared.machine.leases.is_on() && !shared.admission.is_witness(shared.id);
        if is_wanted && let Some(index) = ask(&shared).await {
            // A node that cannot keep up stops asking here, so it delays revocations for one lease only.
            if applied.wait_for(|applied| *applied >= index).await.is_err() {
                return;
            }
            // Revocations do not wait for a lease that was granted after leases were turned off.
            *shared.leases.held.lease.lock() = shared.machine.leases.is_on().then_some(lease);
        }
        sleep_until(lease.asked + Duration::from_millis(limits::READ_LEASE_RENEW_MS)).await;
    }
}

/// The index from which a new lease serves.
async fn ask(shared: &Shared) -> Option<u64> {
    let (leader, term) = (shared.leader()?, shared.metrics(|it| it.current_term));
    if leader == shared.id {
        return leader::grant(shared, leader::Holder::own(shared)).await;
    }
    let mut tail = [];
    tokio::select! {
        biased;
        answer = shared.peers.call(leader, &Request::Lease, &mut tail, LEASE) => match answer {
            Ok((Response::Barrier(index), _)) => index,
            _ => None,
        },
        () = shared.proposer.until_deposed(leader, term) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn asked_now(asked_wall_ms: u64) -> Held {
        let (held, asked) = (Held::default(), Instant::now());
        *held.lease.lock() = Some(Lease { asked, asked_wall_ms });
        held
    }

    #[tokio::test(start_paused = true)]
    async fn a_lease_counts_from_the_request() {
        let held = asked_now(0);
        tokio::time::advance(LEASE - Duration::from_millis(1)).await;
        assert!(held.is_valid(limits::READ_LEASE_MS - 1));
        tokio::time::advance(Duration::from_millis(1)).await;
        assert!(!held.is_valid(limits::READ_LEASE_MS));
    }

    #[tokio::test(start_paused = true)]
    async fn a_lease_is_dropped_permanently_when_only_one_clock_has_moved() {
        for wall_ms in [60_000, 0] {
            let held = asked_now(30_000);
            assert!(held.is_valid(30_000));
            assert!(!held.is_valid(wall_ms) && !held.is_valid(30_000));
        }
    }
}

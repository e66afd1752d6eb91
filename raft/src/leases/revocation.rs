//! The wait before a revocation is acknowledged, at the node that received it.
//!
//! While leases are not in use, it ends as soon as this node has applied the entry, and sends nothing.

use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use tokio::sync::Mutex;
use tokio::time::{Instant, sleep, timeout_at};

use super::{LEASE_WITH_MARGIN, leader};
use crate::shared::Shared;
use crate::transport::wire::{Request, Response};
use crate::{barrier, limits};

/// A node has one request in flight, which its revocations share. They would otherwise use up the streams to the leader
/// while a holder is cut off.
#[derive(Default)]
pub struct Waits {
    /// The highest index that a caller has asked for.
    wanted: AtomicU64,
    /// No lease serves a state before this index. Locked during a request.
    reached: Mutex<u64>,
}

/// See [`crate::Raft::wait_for_lease_holders`].
pub async fn wait(shared: &Shared, index: u64, deadline: Instant) -> bool {
    let switch = &shared.machine.leases;
    if !switch.may_be_in_use() {
        // Leases may have been turned on just before this entry.
        let patience = deadline.min(Instant::now() + Duration::from_millis(limits::READ_LEASE_APPLY_MS));
        if barrier::applied(shared, index, patience).await.is_ok() && !switch.may_be_in_use() {
            return true;
        }
    }
    timeout_at(deadline, through_leader(shared, index)).await.is_ok()
}

async fn through_leader(shared: &Shared, index: u64) {
    let waits = &shared.leases.waits;
    waits.wanted.fetch_max(index, Ordering::Relaxed);
    let mut reached = waits.reached.lock().await;
    while *reached < index {
        let wanted = waits.wanted.load(Ordering::Relaxed);
        let has_applied = *shared.machine.watch_applied().borrow() >= index;
        if has_applied && !shared.machine.leases.may_be_in_use() {
            *reached = index;
        } else if ask(shared, wanted).await {
            *reached = wanted;
        } else {
            sleep(Duration::from_millis(limits::REROUTE_MS)).await;
        }
    }
}

async fn ask(shared: &Shared, index: u64) -> bool {
    let Some(leader) = shared.leader() else { return false };
    if leader == shared.id {
        return leader::wait_for_holders(shared, index).await;
    }
    // A cluster whose leader runs a release before 0.4 has no leases.
    let is_earlier_release = shared.peers.of(leader, |heard| Some(heard.latest()?.details.is_none()));
    if is_earlier_release == Some(true) && !shared.machine.leases.may_be_in_use() {
        return true;
    }
    let (request, mut tail) = (Request::AwaitHolders { index }, []);
    let patience = LEASE_WITH_MARGIN + shared.peers.patience(leader);
    let term = shared.metrics(|it| it.current_term);
    tokio::select! {
        biased;
        answer = shared.peers.call(leader, &request, &mut tail, patience) => matches!(answer, Ok((Response::Done, _))),
        () = shared.proposer.until_deposed(leader, term) => false,
    }
}

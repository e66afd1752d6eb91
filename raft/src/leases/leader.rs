//! The leader's part: it grants leases, and waits for their holders.
//!
//! The wait for a committed entry needs no confirmation of the leadership. Three kinds of lease exist:
//!
//! - A later leader has the entry, so its leases serve only from a higher index.
//! - An earlier leader had its quorum before this one was elected, so its leases end within one lease of that election.
//! - This leader has recorded each of its own before it chose the index.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::AtomicU64;
use std::time::Duration;

use futures_util::future::join_all;
use parking_lot::Mutex;
use quorate_storage::Vote;
use tokio::time::{Instant, sleep, sleep_until, timeout_at};

use super::LEASE_WITH_MARGIN;
use crate::ports::Caller;
use crate::shared::Shared;
use crate::status::Tally;
use crate::transport::peers::exchange;
use crate::transport::wire::{Request, Response};
use crate::types::stored_vote;
use crate::{barrier, limits};

#[derive(Default)]
pub struct Granted {
    /// When the last lease of each holder has certainly expired.
    holders: Mutex<BTreeMap<Holder, Instant>>,
    /// The last term that this node has led, and a time after its election.
    elected: Mutex<Option<(u64, Instant)>>,
    pub(super) expiries: AtomicU64,
}

/// A process with a lease.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Holder {
    node: u64,
    /// For a replica without an address, the connection on which it has asked.
    connection: Option<u64>,
}

impl Holder {
    pub fn of(shared: &Shared, caller: Caller) -> Self {
        Self {
            node: caller.node,
            connection: shared.peers.is_outbound_only(caller.node).then_some(caller.connection),
        }
    }

    pub fn own(shared: &Shared) -> Self {
        Self {
            node: shared.id,
            connection: None,
        }
    }
}

impl Granted {
    fn record(&self, holder: Holder, ends: Instant) {
        let (mut holders, now) = (self.holders.lock(), Instant::now());
        holders.retain(|_, ends| *ends > now);
        holders.insert(holder, ends);
    }

    /// The number of nodes whose lease has not expired.
    pub(super) fn count(&self) -> usize {
        BTreeSet::from_iter(self.unexpired().into_keys().map(|holder| holder.node)).len()
    }

    fn unexpired(&self) -> BTreeMap<Holder, Instant> {
        let (mut holders, now) = (self.holders.lock(), Instant::now());
        holders.retain(|_, ends| *ends > now);
        holders.clone()
    }
}

/// Grants a lease if a quorum confirms that this node leads. Returns the index from which it serves.
pub async fn grant(shared: &Shared, holder: Holder) -> Option<u64> {
    let ends = Instant::now() + LEASE_WITH_MARGIN;
    shared.leases.granted.record(holder, ends);
    barrier::confirm_leadership(shared, None).await
}

/// Waits until every holder has applied the committed entry `index`, or its lease has expired. False if this node does
/// not lead, or has not applied that entry itself within one lease.
pub async fn wait_for_holders(shared: &Shared, index: u64) -> bool {
    if !has_applied(shared, index).await {
        return false;
    }
    if !shared.machine.leases.may_be_in_use() {
        return true;
    }
    let vote = shared
        .engine
        .with_raft_state(|state| stored_vote(state.vote_ref()))
        .await;
    let Some(elected) = vote.ok().and_then(|vote| elected_at(shared, vote)) else {
        return false;
    };
    let others = shared.leases.granted.unexpired().into_iter();
    let others = others.filter(|(holder, _)| holder.node != shared.id);
    let wait = |(holder, ends)| async move {
        if timeout_at(ends, until_applied_at(shared, holder, index)).await.is_err() {
            Tally::one(&shared.leases.granted.expiries);
        }
    };
    join_all(others.map(wait)).await;
    if elected.elapsed() < LEASE_WITH_MARGIN {
        sleep_until(elected + LEASE_WITH_MARGIN).await;
    }
    true
}

/// Whether this node applies `index` within one lease.
pub async fn has_applied(shared: &Shared, index: u64) -> bool {
    let deadline = Instant::now() + LEASE_WITH_MARGIN;
    barrier::applied(shared, index, deadline).await.is_ok()
}

async fn until_applied_at(shared: &Shared, holder: Holder, index: u64) {
    while !matches!(
        ask(shared, holder, &Request::AwaitApplied { index }).await,
        Some(Response::Done)
    ) {
        sleep(Duration::from_millis(limits::REROUTE_MS)).await;
    }
}

async fn ask(shared: &Shared, holder: Holder, request: &Request) -> Option<Response> {
    let peers = &shared.peers;
    // The seat of such a replica can pass to a clone while the lease lasts, and the clone must not answer for it.
    let answer = if holder.connection.is_some() || peers.is_outbound_only(holder.node) {
        let link = peers
            .path(holder.node)?
            .link_to_owner_of(shared.id, holder.connection?)?;
        exchange(&*link, request, &mut []).await
    } else {
        peers.call(holder.node, request, &mut [], LEASE_WITH_MARGIN).await
    };
    answer.ok().map(|(response, _)| response)
}

/// Starts the delay of a new leader, so that it is usually over before the first revocation.
pub(super) fn note_leadership(shared: &Shared) {
    elected_at(shared, shared.metrics(|it| stored_vote(&it.vote)));
}

/// A time after this node was elected with this vote; none if it was not.
fn elected_at(shared: &Shared, vote: Vote) -> Option<Instant> {
    if !vote.committed || vote.node != shared.id {
        return None;
    }
    let mut elected = shared.leases.granted.elected.lock();
    elected.take_if(|(term, _)| *term < vote.term);
    Some(elected.get_or_insert_with(|| (vote.term, Instant::now())).1)
}

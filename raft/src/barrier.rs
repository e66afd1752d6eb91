//! Reads that a quorum has confirmed, from any node.
//!
//! A [`barrier`] is Raft's *ReadIndex*: the leader notes what is committed, and then has a quorum confirm that it still
//! leads. It asks the voters itself, because the engine would first wait for the heartbeat in flight.
//!
//! A [`recent_index`] takes a confirmation from the last second instead, and needs no round trip. The leader
//! gets confirmations with the answers to its heartbeats, and passes them on in its answers to probes.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesUnordered;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep, timeout_at};

use crate::errors::BarrierError;
use crate::limits;
use crate::shared::Shared;
use crate::standing::{has_forgotten, is_quorum};
use crate::transport::wire::{Append, Appended, Request, Response};
use crate::types::{stored_log_id, stored_vote};

/// See [`crate::Raft::barrier`].
///
/// # Errors
/// See [`BarrierError`].
pub async fn barrier(shared: &Arc<Shared>, deadline: Instant) -> Result<u64, BarrierError> {
    let asking = async {
        loop {
            if let Some(index) = read_index(shared).await {
                return index;
            }
            sleep(Duration::from_millis(limits::REROUTE_MS)).await;
        }
    };
    let index = timeout_at(deadline, asking).await;
    applied(shared, index.map_err(|_| BarrierError::NoQuorum)?, deadline).await
}

/// Waits until this node has applied `index`.
///
/// # Errors
/// [`BarrierError::Behind`] at the deadline.
pub async fn applied(shared: &Shared, index: u64, deadline: Instant) -> Result<u64, BarrierError> {
    let mut applied = shared.machine.watch_applied();
    match timeout_at(deadline, applied.wait_for(|applied| *applied >= index)).await {
        Ok(Ok(_)) => Ok(index),
        _ => Err(BarrierError::Behind {
            applied: *shared.machine.watch_applied().borrow(),
            wanted: index,
        }),
    }
}

async fn read_index(shared: &Shared) -> Option<u64> {
    let leader = shared.leader()?;
    if leader == shared.id {
        return confirm_leadership(shared).await;
    }
    // The leader needs a round trip of its own. A dead leader must not use up the caller's whole deadline.
    let patience = shared.timers().reach(shared.peers.farthest());
    match shared.peers.call(leader, &Request::Barrier, &mut [], patience).await {
        Ok((Response::Barrier(index), _)) => index,
        _ => None,
    }
}

/// On the leader: asks a quorum whether this node still leads. Returns the index that a read must wait for.
pub async fn confirm_leadership(shared: &Shared) -> Option<u64> {
    // These requests would renew the lease that a hand-over may be waiting out.
    if shared.proposer.is_held() {
        return None;
    }
    #[cfg(feature = "mutants")]
    if quorate_mutants::is_planted(quorate_mutants::Mutant::StaleLeaderServes) {
        return Some(*shared.machine.watch_applied().borrow());
    }
    let state = shared.engine.with_raft_state(|state| {
        let committed = state.local_committed().map(stored_log_id);
        (
            stored_vote(state.vote_ref()),
            committed,
            state.membership_state.effective().clone(),
        )
    });
    let (vote, committed, membership) = state.await.ok()?;
    // Until an entry of its own is committed, a leader does not know how far its predecessor had committed.
    let committed = committed.filter(|at| vote.node == shared.id && (at.term, at.node) == (vote.term, vote.node))?;
    if !vote.committed || shared.gate.is_out_of_touch() || has_forgotten(vote, &*shared.log, &shared.peers) {
        return None;
    }
    let heartbeat = &Request::Append(Append {
        vote,
        prev: None,
        commit: None,
        entries: Vec::new(),
    });
    let ask = |voter| async move {
        let answer = shared
            .peers
            .call(voter, heartbeat, &mut [], shared.peers.patience(voter))
            .await;
        matches!(answer, Ok((Response::Append(Appended::Success), _))).then_some(voter)
    };
    let others = membership.voter_ids().filter(|voter| *voter != shared.id);
    let mut answers: FuturesUnordered<_> = others.map(ask).collect();
    let mut confirming = BTreeSet::from([shared.id]);
    while !is_quorum(&membership, &confirming) {
        confirming.extend(answers.next().await?);
    }
    Some(committed.index)
}

/// An index that covers everything that was committed until some time ago.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Confirmed {
    index: u64,
    age: Duration,
}

/// On a leader that takes proposals: what a quorum has confirmed last.
pub fn confirmed_here(shared: &Shared) -> Option<Confirmed> {
    if !shared.leads() || shared.proposer.is_held() {
        return None;
    }
    let (term, age) = (shared.metrics(|it| it.current_term), shared.acknowledged_ago()?);
    let committed = shared
        .committed()
        .filter(|at| (at.term, at.node) == (term, shared.id))?;
    Some(Confirmed {
        index: committed.index,
        age,
    })
}

/// See [`crate::Raft::recent_index`].
pub fn recent_index(shared: &Shared) -> Option<u64> {
    let Confirmed { index, age } = match shared.leader()? {
        leader if leader == shared.id => confirmed_here(shared)?,
        leader => shared.peers.of(leader, |heard| {
            let probe = heard.latest()?;
            let Confirmed { index, age } = probe.details.as_ref()?.confirmed?;
            let age = age.saturating_add(probe.asked.elapsed());
            Some(Confirmed { index, age })
        })?,
    };
    let is_recent = age <= Duration::from_millis(limits::RECENTLY_CONFIRMED_MS);
    is_recent.then(|| index.max(shared.last_proposed.load(Ordering::Acquire)))
}

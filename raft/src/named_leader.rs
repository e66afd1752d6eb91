//! An operator's hand-over to one node. The leader refuses it if [`crate::give_way`] would undo it.

use std::sync::Arc;
use std::time::Duration;

use openraft::async_runtime::WatchReceiver;
use tokio::time::{Instant, sleep, timeout_at};

use crate::errors::ChangeError;
use crate::hand_over::hand_over_to_best;
use crate::ports::CallError;
use crate::shared::Shared;
use crate::standing::is_voter;
use crate::transport::wire::{Request, Response};
use crate::{Rank, limits, rank};

/// See [`crate::Raft::hand_over_to`].
///
/// # Errors
/// See [`ChangeError`].
pub async fn request(shared: &Arc<Shared>, to: u64, deadline: Instant) -> Result<(), ChangeError> {
    let leader = shared.leader().ok_or(ChangeError::NoLeader)?;
    if leader == to {
        return Ok(());
    }
    if leader == shared.id {
        return perform(shared, to, deadline).await;
    }
    if shared.peers.of(leader, |heard| heard.latest()?.vitals).is_none() {
        return refuse(
            "the leader runs a release before 0.6, which cannot hand over to a named node; upgrade it first",
        );
    }
    let patience = deadline.saturating_duration_since(Instant::now());
    let patience_ms = u64::try_from(patience.as_millis()).unwrap_or(u64::MAX);
    let request = Request::HandOver { to, patience_ms };
    match shared.peers.call(leader, &request, &mut [], patience).await {
        Ok((Response::Done, _)) => {
            // The caller may look at this node's status next.
            let mut metrics = shared.engine.metrics();
            let _ = timeout_at(deadline, metrics.wait_until(|it| it.current_leader == Some(to))).await;
            Ok(())
        }
        Ok((Response::Failed(why), _)) => refuse(why),
        Err(CallError::NotSent(_)) => Err(ChangeError::NoLeader),
        Ok(_) | Err(CallError::Lost(_)) => Err(ChangeError::Unknown),
    }
}

/// Answers [`Request::HandOver`].
pub async fn answer(shared: &Arc<Shared>, to: u64, patience_ms: u64) -> Response {
    let deadline = Instant::now() + Duration::from_millis(patience_ms.min(limits::MAX_PATIENCE_MS));
    match perform(shared, to, deadline).await {
        Ok(()) => Response::Done,
        Err(ChangeError::Refused(why)) => Response::Failed(why),
        Err(ChangeError::NoLeader | ChangeError::Unknown) => Response::OutcomeUnknown,
    }
}

async fn perform(shared: &Arc<Shared>, to: u64, deadline: Instant) -> Result<(), ChangeError> {
    let _ = timeout_at(deadline, until_ranks_are_current(shared)).await;
    if shared.leader() == Some(to) {
        return Ok(());
    }
    let rank = check(shared, to)?;
    match hand_over_to_best(shared, rank, |it| it.id == to, deadline).await {
        Ok(leader) if leader == to => Ok(()),
        Ok(leader) => refuse(format!("{} was elected instead", name(shared, leader))),
        // The election is still under way.
        Err(ChangeError::NoLeader) => Err(ChangeError::Unknown),
        Err(error) => Err(error),
    }
}

/// Waits for a new probe of each voter that answers. The operator's previous command may have drained one, or undone
/// that, since its last probe.
async fn until_ranks_are_current(shared: &Shared) {
    let ordered = Instant::now();
    let is_outdated = |voter| shared.peers.of(voter, |it| Some(it.answering()?.asked < ordered)) == Some(true);
    while shared.membership().voter_ids().any(is_outdated) {
        sleep(Duration::from_millis(limits::NOTICE_MS)).await;
    }
}

/// Returns the rank of this leader.
fn check(shared: &Shared, to: u64) -> Result<Rank, ChangeError> {
    if !shared.leads() {
        return refuse("the leader has just changed; try again");
    }
    let (wanted, own) = (name(shared, to), rank::as_leader(shared));
    if !is_voter(&shared.membership(), to) {
        return refuse(format!("{wanted} is not a voter"));
    }
    if shared.admission.is_witness(to) {
        return refuse(format!("{wanted} is a witness"));
    }
    let successors = rank::successors(shared, own.rank);
    let Some(named) = successors.iter().find(|it| it.id == to) else {
        return refuse(format!(
            "{wanted} is not reachable and caught up, with its line, clock and disk in order"
        ));
    };
    let rivals = successors.iter().chain([&own]).filter(|it| it.displaces(named));
    let Some(better) = rivals.min_by_key(|it| it.rank) else {
        return Ok(own.rank);
    };
    let why = if better.rank == named.rank {
        "which commits much faster"
    } else if named.rank == Rank::Reluctant {
        "because it is drained or sealed itself"
    } else {
        "which is at a preferred site"
    };
    refuse(format!(
        "{wanted} would hand over to {}, {why}",
        name(shared, better.id)
    ))
}

fn name(shared: &Shared, node: u64) -> String {
    let info = shared.nodes().remove(&node);
    info.map_or_else(|| format!("node {node}"), |info| info.name)
}

fn refuse<T>(why: impl Into<String>) -> Result<T, ChangeError> {
    Err(ChangeError::Refused(why.into()))
}

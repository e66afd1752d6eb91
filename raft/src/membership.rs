//! Membership changes: what only the leader can do, requested from any node.
//!
//! Every change is idempotent, so a lost answer is resolved by asking again. openraft makes a change in two steps
//! (joint, then uniform). If the leader dies in between, the cluster stays in the joint configuration until the next
//! change, or the same one again, completes it.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use openraft::ChangeMembers;
use openraft::errors::{ClientWriteError, RaftError};
use tokio::time::{Instant, sleep, timeout};

use crate::errors::ChangeError;
use crate::hand_over::hand_over;
use crate::ports::CallError;
use crate::shared::Shared;
use crate::transport::wire::{Change, ChangeDeclined, Request, Response};
use crate::types::EngineMembership;
use crate::{NodeInfo, limits};

type Changes = ChangeMembers<u64, NodeInfo>;

/// Has the leader make a change; works on any node.
///
/// # Errors
/// See [`ChangeError`].
pub async fn change(shared: &Arc<Shared>, change: Change, deadline: Instant) -> Result<(), ChangeError> {
    let mut at_deadline = ChangeError::NoLeader;
    let mut turn = 0;
    while Instant::now() < deadline {
        match change_once(shared, &change, choose_target(shared, turn), deadline).await {
            Ok(()) => return Ok(()),
            Err(AttemptError::Refused(reason)) => return Err(ChangeError::Refused(reason)),
            Err(AttemptError::Busy(reason)) => at_deadline = ChangeError::Refused(reason),
            Err(AttemptError::Lost) => at_deadline = ChangeError::Unknown,
            Err(AttemptError::NoLeader) => {}
        }
        turn += 1;
        sleep(Duration::from_millis(limits::CHANGE_RETRY_MS)).await;
    }
    Err(at_deadline)
}

enum AttemptError {
    Refused(String),
    Busy(String),
    Lost,
    NoLeader,
}

/// The leader if it is known, else one peer after the other: a joining node knows no leader yet, but the peers it has
/// probed may have named one.
fn choose_target(shared: &Shared, turn: usize) -> Option<u64> {
    let peers = shared.peers.known();
    let named = || {
        shared
            .peers
            .seen()
            .values()
            .find_map(|seen| seen.leader.filter(|id| peers.contains(id)))
    };
    let hint = shared.leader().or_else(|| named().filter(|_| turn.is_multiple_of(2)));
    hint.or_else(|| peers.get(turn % peers.len().max(1)).copied())
}

async fn change_once(
    shared: &Arc<Shared>,
    change: &Change,
    target: Option<u64>,
    deadline: Instant,
) -> Result<(), AttemptError> {
    let Some(target) = target else {
        return Err(AttemptError::NoLeader);
    };
    let declined = if target == shared.id {
        change_here(shared, change.clone()).await
    } else {
        let patience = deadline.saturating_duration_since(Instant::now());
        let patience = patience.min(Duration::from_millis(limits::CHANGE_PATIENCE_MS));
        match shared
            .peers
            .call(target, &Request::Change(change.clone()), &mut [], patience)
            .await
        {
            Ok((Response::Changed(result), _)) => result,
            Ok(_) | Err(CallError::Lost(_)) => return Err(AttemptError::Lost),
            Err(CallError::NotSent(_)) => return Err(AttemptError::NoLeader),
        }
    };
    match declined {
        Ok(()) => Ok(()),
        Err(ChangeDeclined::Refused(reason)) => Err(AttemptError::Refused(reason)),
        Err(ChangeDeclined::Busy(reason)) => Err(AttemptError::Busy(reason)),
        Err(ChangeDeclined::NotLeader(hint)) => {
            if let Some((id, info)) = hint {
                shared.peers.introduce(id, &info);
            }
            Err(AttemptError::NoLeader)
        }
    }
}

/// Makes a change as the leader.
///
/// # Errors
/// See [`ChangeDeclined`].
pub async fn change_here(shared: &Arc<Shared>, change: Change) -> Result<(), ChangeDeclined> {
    if !shared.leads() {
        return Err(not_leader(shared));
    }
    match change {
        Change::AddLearner(id, info) => add_learner(shared, id, info).await,
        Change::Promote(id) => promote(shared, id).await,
        Change::Remove(id) => remove(shared, id).await,
    }
}

/// The answer of a node that does not lead.
pub fn not_leader(shared: &Shared) -> ChangeDeclined {
    let hint = shared.leader().filter(|leader| *leader != shared.id);
    let hint = hint.and_then(|leader| Some((leader, shared.membership().membership().get_node(&leader)?.clone())));
    ChangeDeclined::NotLeader(hint)
}

async fn add_learner(shared: &Shared, id: u64, info: NodeInfo) -> Result<(), ChangeDeclined> {
    if shared.admission.is_removed(id) {
        return Err(ChangeDeclined::Refused(format!(
            "node {id} was removed from this cluster"
        )));
    }
    let membership = shared.membership();
    let nodes = BTreeMap::from([(id, info.clone())]);
    match membership.membership().get_node(&id) {
        Some(known) if *known == info => Ok(()),
        // Only the node's address changes, not who votes. The request of a clone does not get here.
        Some(_) => submit(shared, Changes::SetNodes(nodes)).await,
        None => submit(shared, Changes::AddNodes(nodes)).await,
    }
}

async fn promote(shared: &Shared, id: u64) -> Result<(), ChangeDeclined> {
    let membership = shared.membership();
    if membership.membership().get_node(&id).is_none() {
        return Err(ChangeDeclined::Refused(format!("node {id} is not a member")));
    }
    let settled = !is_joint(&membership);
    if settled && membership.voter_ids().any(|voter| voter == id) {
        return Ok(());
    }
    if let Some(lag) = lag_of(shared, id).filter(|lag| *lag > limits::PROMOTE_LAG_ENTRIES) {
        return Err(ChangeDeclined::Busy(format!("node {id} is still {lag} entries behind")));
    }
    // Two separate changes would leave the cluster with one voter too many in between, and one of the voters is known
    // to be gone.
    let damaged = shared.admission.takes_place_of(id);
    let mut voters: BTreeSet<u64> = membership.voter_ids().collect();
    match damaged.filter(|damaged| voters.remove(damaged)) {
        Some(_) => {
            voters.insert(id);
            submit(shared, Changes::ReplaceAllVoters(voters)).await
        }
        None => submit(shared, Changes::AddVoterIds(BTreeSet::from([id]))).await,
    }
}

/// Entries a peer has not acknowledged; all of them if it has acknowledged nothing.
pub fn lag_of(shared: &Shared, id: u64) -> Option<u64> {
    let metrics = shared.metrics(Clone::clone);
    let last = metrics.last_log_index.unwrap_or(0);
    let matched = metrics
        .replication
        .as_ref()?
        .get(&id)?
        .as_ref()
        .map_or(0, |at| at.index);
    Some(last.saturating_sub(matched))
}

async fn remove(shared: &Arc<Shared>, id: u64) -> Result<(), ChangeDeclined> {
    let membership = shared.membership();
    let voters: BTreeSet<u64> = membership.voter_ids().collect();
    if voters == BTreeSet::from([id]) {
        return Err(ChangeDeclined::Refused("the last voter cannot be removed".into()));
    }
    if id == shared.id {
        // Hand over first instead of leaving halfway: the successor then makes the change.
        let deadline = Instant::now() + Duration::from_millis(limits::HAND_OVER_MS);
        let _ = hand_over(shared, deadline).await;
        return Err(not_leader(shared));
    }
    if voters.contains(&id) || is_joint(&membership) {
        submit(shared, Changes::RemoveVoters(BTreeSet::from([id]))).await?;
    }
    if shared.membership().membership().get_node(&id).is_some() {
        submit(shared, Changes::RemoveNodes(BTreeSet::from([id]))).await?;
    }
    Ok(())
}

/// Commits one change. A deposed leader may never learn its result, hence the time limit.
async fn submit(shared: &Shared, changes: Changes) -> Result<(), ChangeDeclined> {
    let limit = Duration::from_millis(limits::CHANGE_PATIENCE_MS);
    match timeout(limit, shared.engine.change_membership(changes, false)).await {
        Ok(Ok(_)) => Ok(()),
        Ok(Err(RaftError::APIError(ClientWriteError::ForwardToLeader(_)))) => Err(not_leader(shared)),
        Ok(Err(error)) => Err(ChangeDeclined::Busy(error.to_string())),
        Err(_) => Err(ChangeDeclined::Busy("the change was not committed in time".into())),
    }
}

/// Whether a change is half complete.
pub fn is_joint(membership: &EngineMembership) -> bool {
    membership.membership().get_joint_config().len() > 1
}

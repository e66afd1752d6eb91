//! Membership changes: what only the leader can do, requested from any node.
//!
//! Every change is idempotent, so a lost answer is resolved by asking again. One voter is added or removed in a single
//! entry. An exchange of voters takes two (joint, then uniform), as every change does before release 0.4. If the leader
//! dies in between, the next leader completes the change ([`crate::reconcile`]).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use openraft::ChangeMembers;
use openraft::errors::{ClientWriteError, RaftError};
use tokio::sync::MutexGuard;
use tokio::time::{Instant, sleep, timeout};

use crate::errors::ChangeError;
use crate::hand_over::hand_over;
use crate::ports::{CallError, Caller};
use crate::shared::Shared;
use crate::standing::is_voter;
use crate::transport::callers;
use crate::transport::wire::{Change, ChangeDeclined, Request, Response};
use crate::types::{EngineMembership, EngineNode};
use crate::{NodeInfo, limits};

type Changes = ChangeMembers<u64, EngineNode>;

/// Why a node needs an address.
pub const ONLY_REPLICAS_DIAL_OUT: &str = "only a replica can run without a cluster port, and only from cluster \
     level 6; remove cluster.outbound_only from this node's configuration";

/// Has the leader make a change; works on any node.
///
/// # Errors
/// See [`ChangeError`].
pub async fn change(shared: &Arc<Shared>, change: Change, deadline: Instant) -> Result<(), ChangeError> {
    let mut at_deadline = ChangeError::NoLeader;
    let mut turn = 0;
    while Instant::now() < deadline {
        // A node whose removal is committed gets no more answers, only the order to stop.
        if matches!(change, Change::Remove(id) if id == shared.id) && shared.peers.farewell().is_some() {
            return Ok(());
        }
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
        change_here(shared, change.clone(), None).await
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

/// Makes a change as the leader, for a caller or for this node itself.
///
/// # Errors
/// See [`ChangeDeclined`].
pub async fn change_here(shared: &Arc<Shared>, change: Change, caller: Option<Caller>) -> Result<(), ChangeDeclined> {
    if !shared.leads() {
        return Err(not_leader(shared));
    }
    if let Change::AddLearner(id, info) = &change
        && shared.nodes().get(id).is_some_and(|old| old.cluster != info.cluster)
    {
        wait_for_original(shared, *id, caller).await?;
    }
    let _alone = one_at_a_time(shared).await?;
    match change {
        Change::AddLearner(id, info) => {
            check_name(shared, id, &info.name).map_err(ChangeDeclined::Refused)?;
            add_learner(shared, id, info).await
        }
        Change::Promote(id) => promote(shared, id).await,
        Change::Remove(id) => remove(shared, id).await,
    }
}

/// Delays a move by one attempt to connect to the old address. Otherwise a clone could get the address while its original
/// is restarting or paused, and the original would be told to stop. A leader cannot check its own seat, so it waits the
/// full time: the voters refuse a clone's entries once they reach the original.
async fn wait_for_original(shared: &Shared, id: u64, caller: Option<Caller>) -> Result<(), ChangeDeclined> {
    let is_original = || match caller {
        Some(caller) => callers::is_original(shared, caller),
        None => shared.peers.known().is_empty(),
    };
    let until = Instant::now() + shared.peers.pace(id).connect_timeout();
    while !is_original() && Instant::now() < until {
        sleep(Duration::from_millis(limits::PROBE_MS)).await;
        if let Some(Err(why)) = caller.map(|caller| callers::check_seat(shared, caller)) {
            return Err(ChangeDeclined::Busy(why.to_owned()));
        }
    }
    Ok(())
}

/// On the leader: takes the second step of a change that was interrupted after the first.
///
/// # Errors
/// See [`ChangeDeclined`].
pub async fn leave_joint(shared: &Shared) -> Result<(), ChangeDeclined> {
    let _alone = one_at_a_time(shared).await?;
    match is_joint(&shared.membership()) {
        // Whether the outgoing voter stays a member depends on its role.
        true if !is_applied(shared) => Err(not_applied()),
        // Changes apply to the newer set of voters, so the empty change makes that set the only one.
        true => submit(shared, Changes::AddVoterIds(BTreeSet::new())).await,
        false => Ok(()),
    }
}

async fn one_at_a_time(shared: &Shared) -> Result<MutexGuard<'_, ()>, ChangeDeclined> {
    let locked = timeout(
        Duration::from_millis(limits::CHANGE_PATIENCE_MS),
        shared.changing.lock(),
    )
    .await;
    locked.map_err(|_| ChangeDeclined::Busy("another change of the membership is in progress".into()))
}

/// Refuses a new name that another node has. A successor shares its name with the node that it replaces.
fn check_name(shared: &Shared, id: u64, name: &str) -> Result<(), String> {
    let (nodes, admission) = (shared.nodes(), &shared.admission);
    if nodes.get(&id).is_some_and(|known| known.name == name) || admission.takes_place_of(id).is_some() {
        return Ok(());
    }
    let is_in_use = |(other, info): (&u64, &NodeInfo)| info.name == name && !admission.is_removed(*other);
    match nodes.iter().any(is_in_use) || admission.is_name_of_another(id, name) {
        true => Err(format!(
            "another node is named {name}; change node.name in this node's configuration, and restart it"
        )),
        false => Ok(()),
    }
}

/// The answer of a node that does not lead.
pub fn not_leader(shared: &Shared) -> ChangeDeclined {
    let hint = shared.leader().filter(|leader| *leader != shared.id);
    let hint = hint.and_then(|leader| Some((leader, shared.nodes().remove(&leader)?)));
    ChangeDeclined::NotLeader(hint.map(|(id, node)| (id, Box::new(node))))
}

async fn add_learner(shared: &Shared, id: u64, info: NodeInfo) -> Result<(), ChangeDeclined> {
    if shared.admission.is_removed(id) {
        return Err(ChangeDeclined::Refused(format!(
            "node {id} was removed from this cluster"
        )));
    }
    // Busy, because a leader that has just been elected may not have applied the replica's admission yet.
    if info.is_outbound_only() && (votes(shared, id) || !shared.admission.may_be_outbound_only(id)) {
        return Err(ChangeDeclined::Busy(ONLY_REPLICAS_DIAL_OUT.to_owned()));
    }
    let (membership, info) = (shared.membership(), Arc::new(info));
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
    if membership.membership().get_node(&id).is_none() || shared.admission.is_removed(id) {
        return Err(ChangeDeclined::Refused(format!("node {id} is not a member")));
    }
    let settled = !is_joint(&membership);
    if settled && is_voter(&membership, id) {
        return Ok(());
    }
    if !is_applied(shared) {
        return Err(not_applied());
    }
    if shared.admission.is_replica(id) {
        return Err(ChangeDeclined::Refused(format!("node {id} is a replica")));
    }
    // Only its address tells a voter from its clone.
    if shared.nodes().get(&id).is_some_and(NodeInfo::is_outbound_only) {
        return Err(ChangeDeclined::Refused(ONLY_REPLICAS_DIAL_OUT.to_owned()));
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
    shared.metrics(|metrics| {
        let matched = metrics.replication.as_ref()?.get(&id)?.map_or(0, |at| at.index);
        Some(metrics.last_log_index.unwrap_or(0).saturating_sub(matched))
    })
}

/// Succeeds only when a membership without the node is committed.
async fn remove(shared: &Arc<Shared>, id: u64) -> Result<(), ChangeDeclined> {
    prepare_to_leave(shared, id).await?;
    if votes(shared, id) {
        let is_retained = retains_former_voters(shared);
        submit(shared, Changes::RemoveVoters(BTreeSet::from([id]))).await?;
        if !is_retained {
            return Ok(());
        }
    }
    match shared.nodes().contains_key(&id) {
        true => submit(shared, Changes::RemoveNodes(BTreeSet::from([id]))).await,
        false if is_committed(shared) => Ok(()),
        false => Err(ChangeDeclined::Busy("the change is not committed yet".into())),
    }
}

/// On the leader: takes away the vote of a node that is recorded as a replica.
///
/// # Errors
/// See [`ChangeDeclined`].
pub async fn demote(shared: &Arc<Shared>, id: u64) -> Result<(), ChangeDeclined> {
    let _alone = one_at_a_time(shared).await?;
    if !is_applied(shared) {
        return Err(not_applied());
    }
    if !shared.admission.is_replica(id) || !votes(shared, id) {
        return Ok(());
    }
    prepare_to_leave(shared, id).await?;
    submit(shared, Changes::RemoveVoters(BTreeSet::from([id]))).await
}

/// Checks that the voters can continue without this one. If it is the leader, it hands over.
async fn prepare_to_leave(shared: &Arc<Shared>, id: u64) -> Result<(), ChangeDeclined> {
    let mut rest = configurations(shared).pop().unwrap_or_default();
    let was_voter = rest.remove(&id);
    if rest.is_empty() {
        return Err(ChangeDeclined::Refused("the last voter cannot be removed".into()));
    }
    if was_voter && !can_continue(shared, &rest) {
        return Err(ChangeDeclined::Busy("too few of the remaining voters answer".into()));
    }
    if id == shared.id {
        // Hand over first instead of leaving halfway: the successor then makes the change.
        let deadline = Instant::now() + Duration::from_millis(limits::HAND_OVER_MS);
        let _ = hand_over(shared, deadline).await;
        return Err(not_leader(shared));
    }
    Ok(())
}

/// Whether a node is in any set of voters.
fn votes(shared: &Shared, id: u64) -> bool {
    is_voter(&shared.membership(), id)
}

/// A leader that is still replaying its log may know only a node's earlier role.
fn not_applied() -> ChangeDeclined {
    ChangeDeclined::Busy("the last change is not applied yet".into())
}

/// Whether the application has seen every entry before the membership in force, and so the roles that led to it.
pub fn is_applied(shared: &Shared) -> bool {
    let applied = *shared.machine.watch_applied().borrow();
    shared.membership().log_id().is_some_and(|at| at.index <= applied)
}

/// A membership takes effect as soon as it is in the log, and cannot be taken back without its own majority. The
/// application checks a removal before it records it, but a node may have failed or been removed since.
fn can_continue(shared: &Shared, rest: &BTreeSet<u64>) -> bool {
    let seen = shared.peers.answering();
    let answering = || rest.iter().filter(|id| **id == shared.id || seen.contains_key(id));
    let stays_and_serves = |id: &u64| {
        let admission = &shared.admission;
        !admission.is_removed(*id) && !admission.is_witness(*id) && !admission.is_replica(*id)
    };
    answering().count() * 2 > rest.len() && answering().any(stays_and_serves)
}

/// The sets of voters that each need a majority: one, or during a change the old and the new.
pub fn configurations(shared: &Shared) -> Vec<BTreeSet<u64>> {
    shared.membership().membership().get_joint_config().clone()
}

/// Whether the membership in force is known here to be committed.
pub fn is_committed(shared: &Shared) -> bool {
    let committed = shared.committed().map(|at| at.index);
    shared
        .membership()
        .log_id()
        .is_some_and(|at| Some(at.index) <= committed)
}

/// Commits one change. A deposed leader may never learn its result, hence the time limit.
async fn submit(shared: &Shared, changes: Changes) -> Result<(), ChangeDeclined> {
    let limit = Duration::from_millis(limits::CHANGE_PATIENCE_MS);
    let retains = retains_former_voters(shared);
    match timeout(limit, shared.engine.change_membership(changes, retains)).await {
        Ok(Ok(_)) => Ok(()),
        Ok(Err(RaftError::APIError(ClientWriteError::ForwardToLeader(_)))) => Err(not_leader(shared)),
        Ok(Err(error)) => Err(ChangeDeclined::Busy(error.to_string())),
        Err(_) => Err(ChangeDeclined::Busy("the change was not committed in time".into())),
    }
}

/// A replica stays a member when it loses its vote, also if a later change completes that. The engine retains all former
/// voters or none, so any others are removed in a second step.
fn retains_former_voters(shared: &Shared) -> bool {
    shared
        .membership()
        .voter_ids()
        .any(|id| shared.admission.is_replica(id))
}

/// Whether a change is half complete.
pub fn is_joint(membership: &EngineMembership) -> bool {
    membership.membership().get_joint_config().len() > 1
}

//! How a leader passes its role on.
//!
//! The leader first finds a successor that answers, while logins continue. Only then does it hold proposals, wait until
//! the successor has the whole log, and have it campaign. Commands wait in their queues meanwhile; none is lost. If
//! that successor does not take over, the next one is tried.
//!
//! Releases before 0.4 refuse to vote during their lease, and do not know openraft's own transfer. While one of them
//! votes, the leader therefore pauses its heartbeats for a lease first. The election timers of the other voters would
//! run out at the same moment, so they are told to wait a lease longer.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use futures_util::StreamExt;
use futures_util::stream::FuturesOrdered;
use openraft::async_runtime::WatchReceiver;
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout, timeout_at};

use crate::errors::ChangeError;
use crate::membership::lag_of;
use crate::rank::Contender;
use crate::shared::Shared;
use crate::transport::wire::{Request, Response};
use crate::{Rank, limits, rank};

const NO_SUCCESSOR: &str = "no other voter is reachable and caught up, with its clock and disk in order";

/// Hands leadership over to a caught-up voter; see [`crate::Raft::hand_over`].
///
/// # Errors
/// When no voter is caught up, or none takes over before the deadline.
pub async fn hand_over(shared: &Arc<Shared>, deadline: Instant) -> Result<u64, ChangeError> {
    hand_over_to_best(shared, Rank::Reluctant, |_| true, deadline).await
}

/// The same for a leader of this rank, to the best voter that is wanted.
///
/// # Errors
/// As for [`hand_over`].
pub async fn hand_over_to_best(
    shared: &Arc<Shared>,
    rank: Rank,
    is_wanted: impl Fn(&Contender) -> bool,
    deadline: Instant,
) -> Result<u64, ChangeError> {
    let Ok(_alone) = timeout_at(deadline, shared.handing_over.lock()).await else {
        return Err(ChangeError::Refused("another hand-over is in progress".into()));
    };
    let was_leader = shared.leads();
    let mut failed = BTreeSet::new();
    let mut metrics = shared.engine.metrics();
    loop {
        // If a successor loses its election, this node may win the next one.
        let led = timeout_at(deadline, metrics.wait_until(|metrics| metrics.current_leader.is_some())).await;
        let Some(leader) = led.ok().and_then(|led| led.ok()?.current_leader) else {
            return Err(ChangeError::NoLeader);
        };
        if !was_leader || leader != shared.id {
            return Ok(leader);
        }
        let is_hopeless = !has_untried_voter(shared, &failed) || shared.metrics(|it| it.running_state.is_err());
        if is_hopeless || Instant::now() >= deadline {
            let why = if failed.is_empty() {
                NO_SUCCESSOR
            } else {
                "no other voter took over in time"
            };
            return Err(ChangeError::Refused(why.into()));
        }
        let successors = || {
            let mut successors = rank::successors(shared, rank);
            successors.retain(|it| is_wanted(it) && !failed.contains(&it.id));
            successors
        };
        match first_to_answer(shared, &successors()).await {
            Some(successor) => {
                let _held = Held::begin(shared);
                let until = deadline.min(Instant::now() + attempt_time(shared));
                tokio::select! {
                    biased;
                    _ = timeout_at(until, hand_over_to(shared, successor)) => {}
                    () = until_unwell(shared, successor, successors) => {}
                }
                failed.insert(successor);
            }
            // A voter that answers may be about to catch up, or to finish its start.
            None => sleep(Duration::from_millis(limits::REROUTE_MS)).await,
        }
    }
}

/// The time for one successor: a lease to catch up, one that may have to be waited out, and one for the election. The
/// first and the last also wait for disks.
pub fn attempt_time(shared: &Shared) -> Duration {
    3 * shared.lease() + (limits::COMMIT_FLUSHES + limits::ELECTION_FLUSHES) * shared.longest_flush()
}

/// Whether a voter that is no witness is reachable, and has not failed to take over yet.
fn has_untried_voter(shared: &Shared, failed: &BTreeSet<u64>) -> bool {
    let reachable = shared.peers.reachable();
    let members = shared.membership();
    let mut voters = members.voter_ids().filter(|voter| !failed.contains(voter));
    let is_full = |voter| reachable.get(&voter).is_some_and(|it| it.rank != Rank::Witness);
    voters.any(|voter| is_full(voter) && !shared.admission.is_witness(voter))
}

/// The first of these voters that answers right now, and has not lost rank. The last probe may still look recent if a
/// voter has just been frozen or drained.
async fn first_to_answer(shared: &Shared, voters: &[Contender]) -> Option<u64> {
    let mut answers = FuturesOrdered::new();
    for &Contender { id, rank, .. } in voters {
        answers.push_back(async move {
            let patience = shared.peers.patience(id);
            let answer = shared.peers.call(id, &Request::Probe, &mut [], patience).await;
            matches!(answer, Ok((Response::Probe(told), _)) if told.rank <= rank).then_some(id)
        });
    }
    loop {
        if let Some(voter) = answers.next().await? {
            return Some(voter);
        }
    }
}

/// A disk that hangs shows only once something is written to it, which may be the successor's vote for itself. If no
/// other voter could take over, this waits on, because the successor may still win after one slow flush.
async fn until_unwell(shared: &Shared, successor: u64, others: impl Fn() -> Vec<Contender>) {
    loop {
        sleep(Duration::from_millis(limits::PROBE_MS)).await;
        let seen = shared.peers.of(successor, |heard| heard.reachable().cloned());
        if seen.is_some_and(|seen| !shared.is_well(&seen)) && !others().is_empty() {
            return;
        }
    }
}

/// Holds proposals while it exists. Afterwards, proposals and heartbeats continue.
struct Held<'a>(&'a Shared);

impl<'a> Held<'a> {
    fn begin(shared: &'a Shared) -> Self {
        shared.proposer.hold(true);
        Self(shared)
    }
}

impl Drop for Held<'_> {
    fn drop(&mut self) {
        self.0.engine.runtime_config().heartbeat(true);
        self.0.proposer.hold(false);
    }
}

/// Returns when this node no longer leads.
async fn hand_over_to(shared: &Shared, successor: u64) {
    while shared.leads() && (shared.proposer.in_flight() > 0 || lag_of(shared, successor) != Some(0)) {
        sleep(Duration::from_millis(limits::NOTICE_MS)).await;
    }
    let others = Vec::from_iter(shared.membership().voter_ids().filter(|voter| *voter != shared.id));
    let is_released = |voter: &u64| shared.peers.of(*voter, |it| Some(it.reachable()?.details.is_none())) == Some(true);
    if shared.leads() && others.iter().any(is_released) {
        wait_out_leases(shared, others.into_iter().filter(|voter| *voter != successor)).await;
    }
    let patience = shared.peers.patience(successor);
    let mut metrics = shared.engine.metrics();
    while shared.leads() {
        let _ = shared
            .peers
            .call(successor, &Request::Campaign, &mut [], patience)
            .await;
        let deposed = metrics.wait_until(|metrics| metrics.current_leader != Some(shared.id));
        if let Ok(Err(_)) = timeout(patience, deposed).await {
            // The engine has stopped, and its last metrics will never change.
            return;
        }
    }
}

async fn wait_out_leases(shared: &Shared, bystanders: impl Iterator<Item = u64>) {
    let announce = |voter| {
        let (peers, patience) = (shared.peers.clone(), shared.lease());
        async move { drop(peers.call(voter, &Request::HandingOver, &mut [], patience).await) }
    };
    // Nothing waits for their answers: some may be down.
    let _announcements: JoinSet<()> = bystanders.map(announce).collect();
    shared.engine.runtime_config().heartbeat(false);
    // The notice of the last commit may still renew their lease.
    sleep(Duration::from_millis(limits::NOTICE_MS + shared.config.election_max_ms)).await;
}

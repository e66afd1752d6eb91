//! How a leader passes its role on.
//!
//! openraft has no leadership transfer. Instead: hold proposals, pause heartbeats until the followers' lease on this
//! leader has expired, and have a caught-up voter campaign at that moment. Commands wait in their queues for about one
//! lease; none is lost.
//!
//! The election timers of the other voters would run out at the same moment, so they are told to wait a lease longer.

use std::sync::Arc;
use std::time::Duration;

use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

use crate::errors::ChangeError;
use crate::membership::lag_of;
use crate::shared::Shared;
use crate::transport::wire::Request;
use crate::{Rank, limits, rank};

/// Hands leadership over to a caught-up voter; see [`crate::Raft::hand_over`].
///
/// # Errors
/// When no voter is caught up, or none takes over before the deadline.
pub async fn hand_over(shared: &Arc<Shared>, deadline: Instant) -> Result<Option<u64>, ChangeError> {
    hand_over_above(shared, Rank::Witness, deadline).await
}

/// The same, to the best voter whose rank is better than `than`.
///
/// # Errors
/// As for [`hand_over`].
pub async fn hand_over_above(shared: &Arc<Shared>, than: Rank, deadline: Instant) -> Result<Option<u64>, ChangeError> {
    let Ok(_alone) = tokio::time::timeout_at(deadline, shared.handing_over.lock()).await else {
        return Err(ChangeError::Refused("another hand-over is in progress".into()));
    };
    if !shared.leads() {
        return Ok(shared.leader());
    }
    shared.proposer.hold(true);
    let result = hand_over_held(shared, than, deadline).await;
    shared.engine.runtime_config().heartbeat(true);
    shared.proposer.hold(false);
    result
}

async fn hand_over_held(shared: &Arc<Shared>, than: Rank, deadline: Instant) -> Result<Option<u64>, ChangeError> {
    let best_until = Instant::now() + Duration::from_millis(shared.config.election_min_ms);
    let successor = loop {
        if !shared.leads() {
            return Ok(shared.leader());
        }
        if let Some(successor) = caught_up_voter(shared, than, Instant::now() < best_until) {
            break successor;
        }
        if Instant::now() >= deadline {
            return Err(ChangeError::Refused(
                "no other voter is reachable and caught up, with its clock and disk in order".into(),
            ));
        }
        sleep(Duration::from_millis(limits::REROUTE_MS)).await;
    };
    let _announcements = announce(shared, successor);
    shared.engine.runtime_config().heartbeat(false);
    // The notice of the last commit may still renew their lease.
    sleep(Duration::from_millis(limits::NOTICE_MS + shared.config.election_max_ms)).await;
    while shared.leads() {
        if Instant::now() >= deadline {
            return Err(ChangeError::Refused("no other voter took over in time".into()));
        }
        let patience = Duration::from_millis(shared.config.heartbeat_ms);
        let _ = shared
            .peers
            .call(successor, &Request::Campaign, &mut [], patience)
            .await;
        let mut metrics = shared.engine.metrics();
        let grace = Duration::from_millis(shared.config.election_min_ms);
        let led = metrics.wait_for(|metrics| metrics.current_leader != Some(shared.id));
        if let Ok(Err(_)) = timeout(grace, led).await {
            // The engine has stopped and its last metrics will never change: there is nothing to wait for.
            return Err(ChangeError::Refused("consensus has stopped".into()));
        }
    }
    let mut metrics = shared.engine.metrics();
    let led = tokio::time::timeout_at(deadline, metrics.wait_for(|metrics| metrics.current_leader.is_some())).await;
    Ok(led.ok().and_then(|led| led.ok()?.current_leader))
}

/// Tells the voters besides the successor. Nothing waits for their answers: some may be down.
fn announce(shared: &Shared, successor: u64) -> JoinSet<()> {
    let patience = Duration::from_millis(shared.config.election_max_ms);
    let members = shared.membership();
    let others = members.voter_ids().filter(|id| ![shared.id, successor].contains(id));
    let calls = others.map(|voter| {
        let peers = shared.peers.clone();
        async move { drop(peers.call(voter, &Request::HandingOver, &mut [], patience).await) }
    });
    calls.collect()
}

/// With `best_only`, a distant voter of the best rank is waited for rather than passed over.
fn caught_up_voter(shared: &Shared, than: Rank, best_only: bool) -> Option<u64> {
    if shared.proposer.in_flight() > 0 {
        return None;
    }
    let voters = rank::better(shared, than);
    let (best, _) = *voters.first()?;
    let (rank, voter) = voters
        .into_iter()
        .find(|(_, voter)| lag_of(shared, *voter) == Some(0))?;
    (rank == best || !best_only).then_some(voter)
}

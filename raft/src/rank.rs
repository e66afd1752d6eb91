//! Who should lead. Every node has a rank and tells it with each probe; a leader hands over to a better one.
//!
//! A node's rank is its own word, so all nodes see the same order, whatever their configurations say, and leadership
//! cannot go round in a circle. Ranks never enter a vote: any voter may win an election, and they cannot affect safety.
//! A leader on a poor line also hands over, and is not handed leadership back while its link is poor.
//!
//! Caveat: a hand-over holds logins for about three round trips.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep};

use crate::hand_over::hand_over_above;
use crate::shared::Shared;
use crate::standing::{is_quorum, is_voter};
use crate::status::{LinkState, LinkStatus, Standing};
use crate::{limits, membership};

/// How much a node should lead; the best first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Rank {
    /// At a preferred site, with that site's place in the list.
    Preferred(usize),
    /// Any other full node.
    #[default]
    Ordinary,
    /// Able to lead, but about to stop or unable to serve.
    Reluctant,
    /// Is never handed leadership. It campaigns last, for the case that no other node left has all entries.
    Witness,
    /// Could not win an election now, or is a replica.
    Unfit,
}

/// While this exists, the node is [`Rank::Reluctant`] at best.
#[must_use = "the node stands back only until this is dropped"]
pub struct ReluctanceGuard(Arc<AtomicUsize>);

impl ReluctanceGuard {
    pub(crate) fn begin(shared: &Shared) -> Self {
        shared.standing_back.fetch_add(1, Ordering::Relaxed);
        Self(shared.standing_back.clone())
    }
}

impl Drop for ReluctanceGuard {
    fn drop(&mut self) {
        self.0.fetch_sub(1, Ordering::Relaxed);
    }
}

fn own(shared: &Shared) -> Rank {
    let rank = *shared.rank.lock();
    match shared.standing_back.load(Ordering::Relaxed) {
        0 => rank,
        _ => rank.max(Rank::Reluctant),
    }
}

/// The rank that this node tells the others.
pub fn told(shared: &Shared) -> Rank {
    match shared.gate.standing() {
        // It is about to lose its vote, if it still has one.
        Standing::Full if shared.admission.is_replica(shared.id) => Rank::Unfit,
        Standing::Full => own(shared),
        Standing::Asking | Standing::Behind { .. } | Standing::Alone | Standing::InConflict => Rank::Unfit,
    }
}

/// Whether a voter with a better rank has answered within the last lease, and is well.
pub fn hears_a_better(shared: &Shared) -> bool {
    let (members, lease) = (shared.membership(), shared.lease());
    let mut voters = members
        .nodes()
        .filter(|(id, _)| is_voter(&members, **id))
        .filter_map(|(id, _)| shared.peers.of(*id, |heard| heard.direct().cloned()))
        .filter(|seen| seen.asked.elapsed() < lease + seen.round_trip / 2);
    voters.any(|seen| seen.rank < own(shared) && shared.is_well(&seen))
}

/// On the leader: the voters better than `than` that are well and keep up, the best first.
pub fn better(shared: &Shared, than: Rank) -> Vec<u64> {
    let mut seen = shared.peers.answering();
    // A node that has left because of its line would leave again. Only a leader that has to go takes that risk.
    seen.retain(|voter, _| than > Rank::Ordinary || !shared.peers.is_poor(*voter));
    let keeps_up = |voter| membership::lag_of(shared, voter).is_some_and(|lag| lag <= limits::SUCCESSOR_LAG_ENTRIES);
    let members = shared.membership();
    let ranked = members.voter_ids().filter_map(|voter| {
        let seen = seen.get(&voter)?;
        (seen.rank < than && shared.is_well(seen) && keeps_up(voter)).then_some((seen.rank, voter))
    });
    let mut ranked: Vec<_> = ranked.collect();
    ranked.sort_unstable();
    ranked.into_iter().map(|(_, voter)| voter).collect()
}

/// Hands leadership over whenever a better node is there. Never returns.
pub async fn give_way(shared: Arc<Shared>) {
    let mut pause_ms = limits::GIVE_WAY_PAUSE_MS;
    loop {
        let rank = outranked(&shared).await;
        tracing::info!(?rank, "handing leadership over to a node that is better placed");
        let deadline = Instant::now() + limits::GIVE_WAY_LEASES * shared.lease();
        match hand_over_above(&shared, rank, deadline).await {
            Ok(_) => pause_ms = limits::GIVE_WAY_PAUSE_MS,
            Err(error) => {
                tracing::warn!(%error, pause_ms, "could not hand leadership over; retrying");
                sleep(Duration::from_millis(pause_ms)).await;
                pause_ms = (2 * pause_ms).min(limits::GIVE_WAY_PAUSE_MAX_MS);
            }
        }
    }
}

/// Waits until this node leads and should not. Returns its rank.
async fn outranked(shared: &Shared) -> Rank {
    let mut fit_since = BTreeMap::new();
    loop {
        sleep(Duration::from_millis(limits::PROBE_MS)).await;
        // With a bad disk it steps aside anyway, and decides there whether proposals are held.
        if !shared.leads() || !shared.disk.standing().in_order() {
            fit_since.clear();
            continue;
        }
        let rank = match has_poor_line(shared) {
            true => own(shared).max(Rank::Reluctant),
            false => own(shared),
        };
        let now = Instant::now();
        let since = |voter| (voter, fit_since.get(&voter).copied().unwrap_or(now));
        fit_since = better(shared, rank).into_iter().map(since).collect();
        let is_steady = |since: &Instant| since.elapsed() >= Duration::from_millis(limits::PREFERRED_STEADY_MS);
        if fit_since
            .values()
            .any(|since| rank > Rank::Ordinary || is_steady(since))
        {
            return rank;
        }
    }
}

/// Whether a quorum of other voters has poor links to this node, but good ones to others. A leader on such a line may
/// still commit in time, but no relay leads around it.
fn has_poor_line(shared: &Shared) -> bool {
    let is_good = |link: &LinkStatus| match link.state {
        LinkState::Working { loss_permille, .. } => link.to != shared.id && loss_permille < limits::POOR_LINK_PERMILLE,
        LinkState::Broken { .. } => false,
    };
    let better_off =
        (shared.peers).each(|heard| (heard.is_poor() && heard.latest()?.links().iter().any(is_good)).then_some(()));
    is_quorum(&shared.membership(), &better_off.into_keys().collect())
}

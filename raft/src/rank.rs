//! Who should lead. Every node has a rank and tells it with each probe. Among equal ranks, the one that commits much
//! faster should lead ([`crate::placement`]). [`crate::give_way`] decides when a leader acts on that.
//!
//! A node's rank is its own word, so all nodes see the same order, whatever their configurations say, and leadership
//! cannot go round in a circle. Ranks never enter a vote: any voter may win an election, and they cannot affect safety.
//! A leader on a poor line also hands over, and is not handed leadership back while its link is poor.

use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;

use serde::{Deserialize, Serialize};

use crate::shared::Shared;
use crate::standing::{is_quorum, is_voter};
use crate::status::{LinkState, LinkStatus, Standing};
use crate::transport::probe::ProbeResult;
use crate::{limits, membership, placement};

/// How much a node should lead; the best first.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub enum Rank {
    /// At a preferred site, with that site's place in the list.
    Preferred(usize),
    /// Any other full node, and a preferred one that is or was recently too slow.
    #[default]
    Ordinary,
    /// Able to lead, but about to stop or unable to serve.
    Reluctant,
    /// Is never handed leadership. It campaigns last, for the case that no other node left has all entries.
    Witness,
    /// Could not win an election now, is a replica, or has a clock or disk that is out of order. If it may campaign
    /// at all, it does so last, and hands over.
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

/// A voter's claim to lead.
#[derive(Clone, Copy, Debug)]
pub struct Contender {
    pub id: u64,
    pub rank: Rank,
    /// Its estimated commit time.
    pub commit: Option<Duration>,
}

impl Contender {
    fn own(shared: &Shared) -> Self {
        Self {
            id: shared.id,
            rank: own(shared),
            commit: shared.placement.commit_time(shared.id),
        }
    }

    /// Releases before 0.6 tell their rank however sick they are, so it is corrected here.
    fn peer(shared: &Shared, id: u64, seen: &ProbeResult) -> Self {
        let commit = shared.placement.commit_time(id);
        let rank = if !shared.is_well(seen) {
            Rank::Unfit
        } else if placement::is_too_slow_to_prefer(commit) {
            seen.rank.max(Rank::Ordinary)
        } else {
            seen.rank
        };
        Self { id, rank, commit }
    }

    /// Whether `other` should hand over to this node.
    pub fn displaces(&self, other: &Self) -> bool {
        self.rank < other.rank || (self.rank == other.rank && placement::is_much_faster(self.commit, other.commit))
    }
}

/// Whether this node's clock or disk is out of order.
pub fn is_unfit(shared: &Shared) -> bool {
    let is_clock_right = shared.fence.standing().in_time && shared.fence.knows_the_time();
    !is_clock_right || shared.disk.standing().stalled || !shared.disk.may_lead()
}

fn own(shared: &Shared) -> Rank {
    let rank = *shared.rank.lock();
    if is_unfit(shared) {
        Rank::Unfit
    } else if shared.standing_back.load(Ordering::Relaxed) > 0 {
        rank.max(Rank::Reluctant)
    } else if shared.placement.is_preference_suspended() {
        rank.max(Rank::Ordinary)
    } else {
        rank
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

/// This node's claim to stay the leader.
pub fn as_leader(shared: &Shared) -> Contender {
    let mut own = Contender::own(shared);
    if has_poor_line(shared) {
        own.rank = own.rank.max(Rank::Reluctant);
    }
    own
}

/// Whether a voter that would displace this node has answered within the last lease.
pub fn hears_a_better(shared: &Shared) -> bool {
    let (members, lease, own) = (shared.membership(), shared.lease(), Contender::own(shared));
    let mut voters = members
        .nodes()
        .filter(|(id, _)| is_voter(&members, **id))
        .filter_map(|(id, _)| Some((*id, shared.peers.of(*id, |heard| heard.direct().cloned())?)))
        .filter(|(_, seen)| seen.asked.elapsed() < lease + seen.round_trip / 2);
    voters.any(|(id, seen)| Contender::peer(shared, id, &seen).displaces(&own))
}

/// On a leader of this rank: the voters that could take over, the best first.
pub fn successors(shared: &Shared, rank: Rank) -> Vec<Contender> {
    let mut seen = shared.peers.answering();
    // A node that has left because of its line would leave again. Only a leader that has to go takes that risk.
    seen.retain(|voter, _| rank > Rank::Ordinary || !shared.peers.is_poor(*voter));
    let keeps_up = |voter| membership::lag_of(shared, voter).is_some_and(|lag| lag <= limits::SUCCESSOR_LAG_ENTRIES);
    let members = shared.membership();
    let voters = members.voter_ids();
    let mut fit = Vec::from_iter(voters.filter_map(|id| Some(Contender::peer(shared, id, seen.get(&id)?))));
    fit.retain(|it| it.rank < Rank::Witness && keeps_up(it.id));
    fit.sort_unstable_by_key(|it| (it.rank, it.commit.unwrap_or(Duration::MAX), it.id));
    fit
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

//! Whether this node can commit, and why not. Being connected does not show that.
//!
//! A leader can commit if a quorum answers it, and its entries do not wait. Any other node can if the leader answers
//! its probes, says that it can commit, and delivers what it has committed. Probes bypass every queue of commands, and
//! only a few entries are in flight at a time, so no flood of logins changes the result.
//!
//! Full or stalled disks are reported on their own ([`crate::disk`]), and do not count here.

use std::time::Duration;

use openraft::ServerState;
use parking_lot::Mutex;
use quorate_pacing::Backoff;
use quorate_storage::LogId;
use serde::{Deserialize, Serialize};
use tokio::time::Instant;

use crate::shared::Shared;
use crate::standing::{is_quorum, is_voter};
use crate::status::Standing;
use crate::transport::probe::ProbeResult;
use crate::{Rank, limits};

/// Why a node cannot commit. Probes carry it, so new variants come last.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum Blocked {
    /// It has restarted, and too few voters have told it what it had acknowledged.
    Asking,
    /// Its history conflicts with the leader's.
    InConflict,
    /// It hears no leader, or leads without a quorum.
    NoLeader,
    /// It reaches members that have a leader, but none of them reaches it.
    NotCalled,
    /// It hears the leader, but its own requests get no answer in time.
    NoAnswer,
    /// Committed entries do not arrive in time.
    Behind,
    /// The leader's entries do not reach a majority in time.
    LeaderStalled,
}

/// The entry that this node waits for, and since when: a leader for its commit, any other node for its arrival.
pub struct Awaited(Mutex<(Option<LogId>, Instant)>);

impl Default for Awaited {
    fn default() -> Self {
        Self(Mutex::new((None, Instant::now())))
    }
}

impl Awaited {
    fn age(&self) -> Duration {
        self.0.lock().1.elapsed()
    }
}

/// Why this node cannot commit now.
pub fn blocked(shared: &Shared) -> Option<Blocked> {
    match shared.gate.standing() {
        Standing::InConflict => return Some(Blocked::InConflict),
        Standing::Asking => return Some(Blocked::Asking),
        Standing::Full | Standing::Behind { .. } | Standing::Alone => {}
    }
    let disk = shared.disk.standing();
    let leader = match shared.leader() {
        _ if disk.majority_short => return None,
        Some(leader) if leader == shared.id && is_stalled(shared) => return Some(Blocked::LeaderStalled),
        Some(leader) if is_led(shared) => leader,
        _ if is_not_called(shared) => return Some(Blocked::NotCalled),
        _ => return Some(Blocked::NoLeader),
    };
    if leader == shared.id {
        return None;
    }
    let patience = entry_patience(shared, shared.peers.round_trip(leader));
    match shared.peers.of(leader, |heard| Some(heard.timely()?.blocked())) {
        None => Some(Blocked::NoAnswer),
        Some(Some(Blocked::LeaderStalled)) => Some(Blocked::LeaderStalled),
        Some(_) => (shared.awaited.age() > patience && disk.in_order()).then_some(Blocked::Behind),
    }
}

/// Whether this node hears a leader, or leads and hears a quorum.
pub fn is_led(shared: &Shared) -> bool {
    let is_fresh = |age| age <= Duration::from_millis(limits::QUORUM_FRESH_MS);
    match shared.metrics(|metrics| metrics.state) {
        ServerState::Leader => !shared.gate.is_out_of_touch() && shared.acknowledged_ago().is_none_or(is_fresh),
        ServerState::Follower | ServerState::Learner => shared.leader().is_some(),
        ServerState::Candidate | ServerState::Shutdown => false,
    }
}

/// On the leader: whether an entry has waited too long for a read that relies on a recent confirmation. A quorum may
/// still answer heartbeats meanwhile, for example while a follower receives a snapshot.
pub fn is_stuck(shared: &Shared) -> bool {
    shared.awaited.age() > Duration::from_millis(limits::RECENTLY_CONFIRMED_MS) + shared.peers.farthest()
}

/// On the leader: whether a quorum answers, or did until this node fell silent, but commits nothing.
fn is_stalled(shared: &Shared) -> bool {
    shared.awaited.age() > entry_patience(shared, shared.peers.farthest()) && shared.gate.standing() != Standing::Alone
}

/// How long an entry may take to arrive, or to be committed.
fn entry_patience(shared: &Shared, round_trip: Duration) -> Duration {
    patience(round_trip) + limits::COMMIT_FLUSHES * shared.longest_flush()
}

/// How long an answer may take.
pub fn patience(round_trip: Duration) -> Duration {
    Duration::from_millis(limits::PROGRESS_MS) + 2 * round_trip
}

fn is_not_called(shared: &Shared) -> bool {
    let names_a_leader = shared.peers.each(|heard| heard.answering()?.leader);
    let pause = Duration::from_millis(limits::PACED_PROBE_MS + limits::DOWN_AFTER_MS);
    !names_a_leader.is_empty() && !shared.callers.has_any_within(pause)
}

/// What [`crate::standing::watch`] remembers between two looks at the progress.
#[derive(Default)]
pub struct Observer {
    has_led: bool,
    /// Since when this node has been unable to commit, and the reason that was logged.
    blocked: Option<(Instant, Option<Blocked>)>,
    /// The end of a stalled leader's last silence, and the pause that follows it.
    yielded: Option<(Instant, Duration)>,
    /// When this node's disk was last seen stalled.
    disk_stalled: Option<Instant>,
    /// Since when this node has led without direct links to a quorum, or from one.
    relayed: Option<Instant>,
}

impl Observer {
    /// Notes what has arrived or was committed, and logs a lasting change.
    pub fn look(&mut self, shared: &Shared) {
        let leads = shared.leads();
        let has_changed = std::mem::replace(&mut self.has_led, leads) != leads;
        let (reached, next) = match shared.leader() {
            _ if leads => (shared.committed(), shared.log.last()),
            leader => {
                let committed = leader.and_then(|leader| shared.peers.of(leader, |it| it.latest()?.committed));
                (shared.log.last(), committed)
            }
        };
        {
            let mut awaited = shared.awaited.0.lock();
            if reached >= awaited.0 || next.is_none() || has_changed {
                *awaited = (next, Instant::now());
            }
        }
        let blocked = blocked(shared);
        if shared.disk.standing().stalled {
            self.disk_stalled = Some(Instant::now());
        }
        // The leader may have been waiting for this node's disk, and its next probe answer takes a while.
        let is_own_fault = self
            .disk_stalled
            .is_some_and(|at| at.elapsed() < patience(shared.peers.farthest()));
        let follows_stalled = !leads && !is_own_fault && blocked == Some(Blocked::LeaderStalled);
        shared.gate.note_stalled(shared.leader().filter(|_| follows_stalled));
        self.log(blocked);
    }

    fn log(&mut self, blocked: Option<Blocked>) {
        let Some(why) = blocked else {
            if let Some((_, Some(_))) = self.blocked.take() {
                tracing::info!("this node can commit again");
            }
            return;
        };
        let (since, logged) = self.blocked.get_or_insert((Instant::now(), None));
        if since.elapsed() >= Duration::from_millis(limits::BLOCKED_LOG_MS) && logged.replace(why) != Some(why) {
            tracing::warn!(?why, "this node cannot commit; see `quorate doctor`");
            *since = Instant::now();
        }
    }

    /// Whether this leader should keep silent, so that the others elect another. On a bad link, enough heartbeats get
    /// through to prevent an election, but too few entries to commit, or to hand over. A leader that needs relays to
    /// reach its quorum cannot hand over either, and no single relay may lead to a member that only the others reach.
    pub fn yields(&mut self, shared: &Shared) -> bool {
        let now = Instant::now();
        let [first, longest] = [limits::YIELD_PAUSE_MS, limits::YIELD_PAUSE_MAX_MS].map(Duration::from_millis);
        self.yielded
            .take_if(|(until, pause)| !shared.leads() || now > *until + *pause + longest);
        let is_due = self.yielded.is_none_or(|(until, pause)| now >= until + pause);
        let is_relayed = shared.leads() && (shared.gate.standing() == Standing::Alone || !is_called_by_quorum(shared));
        self.relayed = is_relayed.then(|| self.relayed.unwrap_or(now));
        let needs_relays = self.relayed.is_some_and(|since| now >= since + limits::RELAYED_LEADER);
        let is_in_the_way = || should_be_replaced(shared) || (needs_relays && another_would_serve_more(shared));
        if is_due && shared.leads() && is_in_the_way() {
            tracing::warn!("this leader's links to a majority are bad; letting the other voters elect another");
            let last_pause = self.yielded.map(|(_, pause)| pause);
            let pause = last_pause.map_or(first, |pause| Backoff::new(first, longest).after(pause));
            // One lease to run out, one for better nodes to have their turn, and one for the election.
            let usual = 3 * shared.lease();
            // The others may have longer leases: a voter whose probes fail keeps the round trip that it measured last.
            let longer = last_pause
                .unwrap_or_default()
                .min(Duration::from_millis(limits::YIELD_SILENCE_MAX_MS));
            self.yielded = Some((now + usual.max(longer), pause));
        }
        self.yielded.is_some_and(|(until, _)| now < until)
    }

    /// Whether this leader's silence is so recent that no acknowledgement can be expected yet.
    pub fn has_just_yielded(&self, shared: &Shared) -> bool {
        (self.yielded).is_some_and(|(until, _)| Instant::now() < until + patience(shared.peers.farthest()))
    }
}

/// Whether a quorum of other voters could elect a leader, and cannot commit through this one.
fn should_be_replaced(shared: &Shared) -> bool {
    let is_stalled = blocked(shared) == Some(Blocked::LeaderStalled);
    let others = shared.peers.each(|heard| {
        let is_recent = |age| age < Duration::from_millis(limits::YIELD_HEARD_MS);
        let could_vote = heard.latest().is_some_and(|it| is_recent(it.age()) && it.disk_in_order);
        // Its connection to this node has failed, and not this node's to it.
        let is_unheard = heard.answering().is_some_and(|it| calls_in_vain(shared, it));
        (could_vote && (is_stalled || is_unheard)).then_some(())
    });
    is_quorum(&shared.membership(), &others.into_keys().collect())
}

/// Whether a peer hears this leader, but gets no answer from it.
fn calls_in_vain(shared: &Shared, seen: &ProbeResult) -> bool {
    seen.leader == Some(shared.id) && seen.blocked() == Some(Blocked::NoAnswer)
}

fn is_called_by_quorum(shared: &Shared) -> bool {
    let callers = (shared.peers).each(|heard| heard.reachable()?.reaches(shared.id).then_some(()));
    is_quorum(&shared.membership(), &callers.into_keys().chain([shared.id]).collect())
}

/// Whether a voter could be elected without this node, and has links with a member that this node does not serve.
fn another_would_serve_more(shared: &Shared) -> bool {
    let (members, reachable) = (shared.membership(), shared.peers.reachable());
    // Nothing is known about a member that is two relays away. Taken for unfit, it could stay cut off for ever.
    let calls = |from: &u64, to: u64| reachable.get(from).is_none_or(|seen| seen.reaches(to));
    let could_vote = |id: &u64| {
        let refuses = |seen: &ProbeResult| matches!(seen.blocked(), Some(Blocked::Asking | Blocked::InConflict));
        is_voter(&members, *id)
            && reachable
                .get(id)
                .is_none_or(|seen| seen.disk_in_order && !refuses(seen))
    };
    let is_unserved = |id: &u64| reachable.get(id).is_none_or(|seen| calls_in_vain(shared, seen));
    reachable.iter().any(|(id, seen)| {
        let is_partner = |to: &u64| *to != shared.id && seen.reaches(*to) && calls(to, *id);
        let partners = Vec::from_iter(seen.links().iter().map(|link| link.to).filter(is_partner));
        let serves_more = partners.iter().any(is_unserved);
        // A witness would hand over to one of its partners.
        let may_lead = could_vote(id) && seen.rank <= Rank::Witness && shared.is_well(seen);
        let voters = partners.into_iter().filter(could_vote).chain([*id]).collect();
        serves_more && may_lead && is_quorum(&members, &voters)
    })
}

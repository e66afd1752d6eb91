//! Whether this node may vote and campaign.
//!
//! Four things can prevent it.
//!
//! - *It has just restarted.* It cannot know what its disk lost (a flush that never happened, or a revert of the whole
//!   machine), but other nodes do. So it first asks every other voter what it had acknowledged to them, and what they
//!   know to be committed. All must answer or, after a grace period, enough to form a quorum with it. If it has
//!   missed a change of the membership, the present voters count ([`crate::learned`]).
//! - *Its log ends before an entry that it had acknowledged*, or its vote is older than one it gave. It campaigns again
//!   once the leader has given it back what it lost. Meanwhile it votes as if it had lost nothing.
//! - *It reaches no quorum* in both directions. Then it cannot win an election. As a leader it keeps silent, so that
//!   followers that hear it but are not heard by it can elect another one ([`Gate::is_out_of_touch`]).
//! - *Its history conflicts with the leader's* ([`crate::history`]).
//!
//! [`crate::campaign`] decides when a node that may campaign does so.
//!
//! Caveat: while a quorum that includes every witness of an acknowledgement is down, the first check finds nothing. The
//! log's own watermark is then the only protection.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use parking_lot::Mutex;
use quorate_storage::{LogId, Vote};
use tokio::time::{Instant, sleep};

use crate::fence::Fence;
use crate::ledger::Acknowledged;
use crate::ports::Log;
use crate::progress::Observer;
use crate::shared::Shared;
use crate::status::Standing;
use crate::transport::path::OwnRole;
use crate::transport::peers::Peers;
use crate::transport::probe::ProbeResult;
use crate::transport::wire::{Request, Response};
use crate::types::{EngineMembership, stored_vote};
use crate::{NodeInfo, learned, limits};

/// What currently keeps this node from taking part in elections.
pub struct Gate {
    log: Arc<dyn Log>,
    state: Mutex<State>,
}

struct State {
    asking: bool,
    in_conflict: bool,
    alone: bool,
    out_of_touch: bool,

    floor: Acknowledged,
    heard: Instant,
    /// The leader that says that it is stalled, and since when.
    stalled: Option<(u64, Instant)>,
    hand_over: Option<Instant>,
}

impl Gate {
    pub fn new(log: Arc<dyn Log>) -> Self {
        // A node with neither log nor vote has acknowledged nothing under this id.
        let asking = log.last().is_some() || log.vote().is_some();
        Self {
            log,
            state: Mutex::new(State {
                asking,
                in_conflict: false,
                alone: false,
                out_of_touch: false,

                floor: Acknowledged::default(),
                // A node that starts waits for a leader first.
                heard: Instant::now(),
                stalled: None,
                hand_over: None,
            }),
        }
    }

    pub fn standing(&self) -> Standing {
        let state = self.state.lock();
        if state.in_conflict {
            return Standing::InConflict;
        }
        if state.asking {
            return Standing::Asking;
        }
        if state.floor.log > self.log.last() || state.floor.vote > self.log.vote() {
            return Standing::Behind {
                until: state.floor.log.map_or(0, |at| at.index),
            };
        }
        if state.alone { Standing::Alone } else { Standing::Full }
    }

    /// Whether this node has everything that it had acknowledged, and so may campaign.
    pub fn is_intact(&self) -> bool {
        matches!(self.standing(), Standing::Full | Standing::Alone)
    }

    /// Whether this node may vote for a candidate whose log ends at `last`, whatever its own log holds now.
    pub fn may_vote_for(&self, last: Option<LogId>) -> bool {
        let state = self.state.lock();
        !state.asking && !state.in_conflict && last >= state.floor.log
    }

    /// Checks that a leader or a candidate with this vote may be followed.
    ///
    /// # Errors
    /// Why it may not.
    pub fn may_follow(&self, vote: Vote) -> Result<(), &'static str> {
        let state = self.state.lock();
        let keeps_promise = |floor: Vote| (vote.term, vote.node) >= (floor.term, floor.node);
        if state.in_conflict {
            Err("this node's history conflicts with the leader's")
        } else if state.asking {
            Err("this node is still asking its peers what it had acknowledged")
        } else if !state.floor.vote.is_none_or(keeps_promise) {
            Err("this node has promised its vote to a later leader")
        } else {
            Ok(())
        }
    }

    /// Keeps this node from following anyone until it is restarted.
    pub fn note_conflict(&self) {
        self.state.lock().in_conflict = true;
    }

    /// When a leader was last heard, or else when this node started.
    pub fn heard(&self) -> Instant {
        self.state.lock().heard
    }

    /// Whether a leader was heard within this time, and may still be followed.
    pub fn follows_within(&self, time: Duration) -> bool {
        let state = self.state.lock();
        !state.in_conflict && state.heard.elapsed() <= time
    }

    /// Records that a leader was heard, now.
    pub fn note_leader(&self) {
        self.state.lock().heard = Instant::now();
    }

    /// Since when this leader has been saying that it is stalled.
    pub fn stalled_since(&self, leader: u64) -> Option<Instant> {
        let (stalled, since) = self.state.lock().stalled?;
        (stalled == leader).then_some(since)
    }

    /// Records which leader says so now, if any.
    pub fn note_stalled(&self, leader: Option<u64>) {
        let stalled = leader.map(|leader| (leader, self.stalled_since(leader).unwrap_or_else(Instant::now)));
        self.state.lock().stalled = stalled;
    }

    /// When a leader last announced that it hands over to another node.
    pub fn hand_over(&self) -> Option<Instant> {
        self.state.lock().hand_over
    }

    /// Records such an announcement, now.
    pub fn note_hand_over(&self) {
        self.state.lock().hand_over = Some(Instant::now());
    }

    /// Whether this node, as a leader, must keep silent: no quorum has acknowledged it or answers its probes, or it
    /// yields ([`Observer::yields`]).
    pub fn is_out_of_touch(&self) -> bool {
        self.state.lock().out_of_touch
    }

    fn raise_floor(&self, by: Acknowledged) {
        let mut state = self.state.lock();
        state.floor.log = state.floor.log.max(by.log);
        state.floor.vote = state.floor.vote.max(by.vote);
    }
}

/// Keeps connections to the members up to date, and what is known of their reachability, clocks and disks. Never
/// returns.
pub async fn watch(shared: Arc<Shared>) {
    let Shared {
        id, gate, disk, peers, ..
    } = &*shared;
    let (mut roles, mut observer) = (Roles::default(), Observer::default());
    loop {
        let membership = shared.membership();
        roles.update(&shared);
        peers.note_own_delay(shared.pauses.delay());
        let reachable = peers.reachable();
        compare_clocks(&shared.fence, &membership, &reachable, *id);
        let with_space = reachable
            .iter()
            .filter(|(_, seen)| !seen.disk_short)
            .map(|(peer, _)| *peer);
        let with_space = with_space.chain((!disk.standing().short).then_some(*id)).collect();
        let answering = peers.each(|heard| heard.answering().map(|_| ()));
        let alone = !is_quorum(&membership, &answering.into_keys().chain([*id]).collect());
        disk.set_majority_short(!alone && !is_quorum(&membership, &with_space));
        let reach = shared.timers().reach(peers.farthest());
        let unheard = shared.acknowledged_ago().is_none_or(|age| age > reach);
        gate.state.lock().alone = alone;
        observer.look(&shared);
        // Its own silence is why it is unheard. If no other leader was elected meanwhile, it continues through relays.
        let resumes = observer.has_just_yielded(&shared)
            && is_quorum(&membership, &reachable.keys().chain([id]).copied().collect());
        let is_silent = observer.yields(&shared) || (alone && unheard && !resumes);
        gate.state.lock().out_of_touch = is_silent;
        if shared.leads() && has_forgotten(shared.metrics(|it| stored_vote(&it.vote)), &*shared.log, peers) {
            let why = "another node has entries that this leader wrote and no longer has, so this machine was \
                       probably reverted to a snapshot; it has to start again";
            shared.restart_reason.get_or_init(|| why.to_owned());
            let _ = shared.engine.shutdown().await;
        }
        shared.pauses.sleep().await;
    }
}

/// The members as [`Peers`] was last told.
#[derive(Default)]
struct Roles {
    /// The entries that hold the memberships.
    positions: Vec<Option<LogId>>,
    nodes: BTreeMap<u64, NodeInfo>,
    learners: BTreeSet<u64>,
}

impl Roles {
    fn update(&mut self, shared: &Shared) {
        let positions = Vec::from_iter(learned::memberships(shared).iter().map(|it| learned::position(it)));
        let is_new = positions != self.positions;
        // What is taken from a learned membership also depends on who leads and who is down.
        if is_new || positions.len() > 1 {
            let (nodes, learners) = learned::members(shared, &self.nodes);
            if !nodes.is_empty() && (is_new || nodes != self.nodes) {
                shared.peers.keep(&nodes);
            }
            *self = Self {
                positions,
                nodes,
                learners,
            };
        }
        let paced = self
            .learners
            .iter()
            .copied()
            .filter(|id| shared.admission.is_paced(*id));
        let own = match self.nodes.contains_key(&shared.id) {
            true if self.learners.contains(&shared.id) => OwnRole::Learner,
            true => OwnRole::Voter,
            false => OwnRole::Joining,
        };
        shared
            .peers
            .note_roles(&self.learners, &paced.collect(), own, shared.leader());
    }
}

/// Whether a peer has committed an entry of the leader with this vote that the leader's own log lacks. A machine that
/// was reverted together with its memory does not restart, and would use the same log ids again for other entries.
pub fn has_forgotten(vote: Vote, log: &dyn Log, peers: &Peers) -> bool {
    let is_own = |entry: &LogId| (entry.term, entry.node) == (vote.term, vote.node);
    peers.highest_committed().filter(is_own) > log.last()
}

fn compare_clocks(fence: &Fence, membership: &EngineMembership, seen: &BTreeMap<u64, ProbeResult>, id: u64) {
    let votes = |node: u64| is_voter(membership, node);
    let others = seen.iter().filter(|(peer, _)| **peer != id && votes(**peer));
    let own = votes(id).then(|| fence.wall_ms());
    let clocks_ms = others.map(|(_, seen)| seen.wall_now_ms()).chain(own).collect();
    fence.compare(clocks_ms, membership.nodes().filter(|(node, _)| votes(**node)).count());
}

/// Whether a node votes in any configuration in force.
pub fn is_voter(membership: &EngineMembership, node: u64) -> bool {
    let configs = membership.membership().get_joint_config();
    configs.iter().any(|voters| voters.contains(&node))
}

/// Whether a node votes, and no other one does.
pub fn is_only_voter(membership: &EngineMembership, node: u64) -> bool {
    let configs = membership.membership().get_joint_config();
    is_voter(membership, node) && configs.iter().flatten().all(|voter| *voter == node)
}

/// Whether these nodes form a majority in every configuration in force.
pub fn is_quorum(membership: &EngineMembership, nodes: &BTreeSet<u64>) -> bool {
    let configs = membership.membership().get_joint_config();
    configs
        .iter()
        .all(|voters| voters.intersection(nodes).count() * 2 > voters.len())
}

/// Asks the other voters what this node had acknowledged to them, then allows it to vote.
pub async fn ask_acknowledged(shared: Arc<Shared>) {
    let Shared { id, gate, peers, .. } = &*shared;
    if !gate.state.lock().asking {
        return;
    }
    // A link is used only after its first probe, so a peer that answers here has also told what it has committed.
    let ask = |peer: u64| async move {
        match peers
            .call(
                peer,
                &Request::Acknowledged,
                &mut [],
                peers.patience(peer) + peers.pace(peer).time_for(0),
            )
            .await
        {
            Ok((Response::Acknowledged { log, vote }, _)) => gate.raise_floor(Acknowledged { log, vote }),
            _ => return None,
        }
        Some(peer)
    };
    let (mut begun, mut newest) = (Instant::now(), None);
    let mut answered = BTreeSet::from([*id]);
    loop {
        let memberships = learned::memberships(&shared);
        let latest = memberships.last().and_then(|it| learned::position(it));
        if std::mem::replace(&mut newest, latest) != latest {
            begun = Instant::now();
        }
        let voters = BTreeSet::from_iter(memberships.iter().flat_map(|it| it.voter_ids()));
        // The log of a node that is still joining may name no voters, or only former ones. It asks the leader.
        let is_joining = !voters.contains(id);
        let mut asked = voters.clone();
        asked.extend(peers.known().into_iter().filter(|_| is_joining));
        let asking = join_all(asked.difference(&answered).copied().map(ask));
        answered.extend(asking.await.into_iter().flatten());
        let grace = Duration::from_millis(limits::ASK_GRACE_MS) + 4 * peers.farthest();
        let has_quorum = memberships.iter().any(|it| is_quorum(it, &answered));
        let are_enough = voters.is_subset(&answered) || (begun.elapsed() >= grace && has_quorum);
        let leads = |(peer, probe): (u64, ProbeResult)| probe.leader == Some(peer) && answered.contains(&peer);
        if (are_enough && !voters.is_empty()) || (is_joining && peers.answering().into_iter().any(leads)) {
            break;
        }
        sleep(Duration::from_millis(limits::ASK_PAUSE_MS)).await;
    }
    gate.state.lock().asking = false;
    if let Standing::Behind { until } = gate.standing() {
        tracing::warn!(
            until,
            "this node lost data that it had acknowledged; it does not campaign until it has it back"
        );
    }
}

#[cfg(test)]
mod tests {
    use std::sync::mpsc;

    use bytes::Bytes;
    use quorate_storage::{DurableLog, LogOptions};

    use super::*;
    use crate::types::EngineNode;

    fn at(term: u64, index: u64) -> LogId {
        LogId { term, node: 1, index }
    }

    fn append(log: &DurableLog, id: LogId) {
        let (sender, done) = mpsc::channel();
        let entry = (id, Bytes::from_static(&[0]));
        log.append(vec![entry], Box::new(move |result| sender.send(result).unwrap()));
        done.recv().unwrap().unwrap();
    }

    #[test]
    fn a_node_that_lost_what_it_had_acknowledged_campaigns_only_once_it_has_it_again() {
        let dir = tempfile::tempdir().unwrap();
        let log = DurableLog::open(dir.path(), LogOptions::default()).unwrap();
        append(&log, at(1, 0));
        let gate = Gate::new(Arc::new(log.clone()));
        assert_eq!(gate.standing(), Standing::Asking);
        let any_leader = Vote {
            term: 9,
            node: 1,
            committed: true,
        };
        assert!(!gate.is_intact() && gate.may_follow(any_leader).is_err());

        gate.raise_floor(Acknowledged {
            log: Some(at(1, 2)),
            vote: None,
        });
        gate.state.lock().asking = false;
        assert_eq!(gate.standing(), Standing::Behind { until: 2 });
        assert!(!gate.is_intact());
        assert!(gate.may_vote_for(Some(at(1, 2))) && !gate.may_vote_for(Some(at(1, 1))));
        append(&log, at(1, 1));
        assert!(!gate.is_intact());
        // Not the lost entry but one of a later leader, which shows that the lost one was never committed.
        append(&log, at(2, 2));
        assert_eq!(gate.standing(), Standing::Full);
        assert!(gate.is_intact());
    }

    #[test]
    fn a_forgotten_vote_is_kept() {
        let dir = tempfile::tempdir().unwrap();
        let log = DurableLog::open(dir.path(), LogOptions::default()).unwrap();
        let gate = Gate::new(Arc::new(log.clone()));
        let vote = |term, node| Vote {
            term,
            node,
            committed: false,
        };
        gate.raise_floor(Acknowledged {
            log: None,
            vote: Some(vote(5, 2)),
        });
        assert!(!gate.is_intact());
        assert!(gate.may_follow(vote(5, 1)).is_err() && gate.may_follow(vote(4, 3)).is_err());
        assert!(
            gate.may_follow(Vote {
                committed: true,
                ..vote(5, 2)
            })
            .is_ok()
                && gate.may_follow(vote(6, 1)).is_ok()
        );
        log.save_vote(vote(5, 2)).unwrap();
        assert!(gate.is_intact());
    }

    #[test]
    fn a_quorum_is_a_majority_of_every_configuration() {
        let nodes: BTreeMap<u64, EngineNode> = (1..=5).map(|id| (id, EngineNode::default())).collect();
        let configs = vec![BTreeSet::from([1, 2, 3]), BTreeSet::from([3, 4, 5])];
        let joint = EngineMembership::new(None, openraft::Membership::new(configs, nodes).unwrap());
        assert!(is_quorum(&joint, &BTreeSet::from([1, 3, 4])));
        assert!(!is_quorum(&joint, &BTreeSet::from([1, 2, 4])));
    }
}

//! The replica as the use cases see it: core's commands and state on top of consensus, which carries bytes.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use quorate_app::detours::{Forwarding, Wiped};
use quorate_app::nodes::Peers;
use quorate_app::{
    Blocked, ClockStatus, ClusterStatus, CommitStatus, DeadlineExceeded, DiskStatus, HandOverError, LinkState, Member,
    MemberKind, NetworkStatus, NodeLink, ProposalCounts, ProposeError, Proposed, Replica, Role,
};
use quorate_core::{Command, Level, NodeId, Outcome, Refusal, Release, State};
use quorate_raft::{BarrierError, ChangeError, Raft, RaftStatus};
use tokio::sync::watch;
use tokio::time::Instant;
use zeroize::Zeroizing;

use crate::Published;
use crate::answers::Topic;
use crate::limits::{FULL_BARRIER_MS, PASSED_LOGIN_MS};

/// Receives the time that each command took from being proposed to its outcome.
pub type CommitObserver = Arc<dyn Fn(Duration) + Send + Sync>;

/// Proposes through consensus and reads what this node has applied. Cheap to share.
pub struct ClusterReplica {
    raft: Raft,
    published: Arc<Published>,
    release: Release,
    on_commit: CommitObserver,
}

impl ClusterReplica {
    /// Connects a running consensus node to the state that it publishes.
    pub fn new(raft: Raft, published: Arc<Published>, release: Release, on_commit: CommitObserver) -> Arc<Self> {
        Arc::new(ClusterReplica {
            raft,
            published,
            release,
            on_commit,
        })
    }
}

impl ClusterReplica {
    fn can_write(&self) -> bool {
        let disk = self.raft.disk();
        disk.in_order() && !disk.lacks_space()
    }

    /// Runs a barrier, which never succeeds without disk space. A barrier lets a node reveal that a password was right,
    /// which it must not do while it cannot count the wrong ones.
    async fn with_disk_space<F: Future<Output = Result<u64, BarrierError>>>(
        &self,
        mut deadline: Instant,
        barrier: impl FnOnce(Instant) -> F,
    ) -> Result<u64, ProposeError> {
        if self.raft.disk().lacks_space() {
            deadline = deadline.min(Instant::now() + Duration::from_millis(FULL_BARRIER_MS));
        }
        let confirmed = barrier(deadline).await;
        let disk = self.raft.disk();
        match confirmed {
            Ok(_) if disk.lacks_space() => Err(ProposeError::DiskFull),
            Ok(index) => Ok(index),
            Err(BarrierError::NoQuorum) if disk.majority_short => Err(ProposeError::DiskFull),
            Err(BarrierError::NoQuorum) => Err(ProposeError::NoLeader),
            Err(BarrierError::Behind { .. }) => Err(ProposeError::Behind { disk_full: disk.short }),
        }
    }
}

#[async_trait]
impl Replica for ClusterReplica {
    fn state(&self) -> Arc<State> {
        self.published.state()
    }

    async fn propose(&self, command: &Command, deadline: Instant) -> Result<Proposed, ProposeError> {
        // Members of former releases would stop at such an entry, so it must not even be proposed.
        let required = command.required_level();
        if required > Level::FIRST {
            let view = self.published.view();
            if required > view.state.level() {
                return Ok(Proposed {
                    index: view.applied.map_or(0, |at| at.index),
                    outcome: Outcome::Refused(Refusal::LevelTooLow),
                });
            }
        }
        tracing::trace!(target: "quorate::path", "judged");
        let proposed = Instant::now();
        let committed = self
            .raft
            .propose(Bytes::from(command.to_bytes()), deadline)
            .await
            .map_err(proposal_failed)?;
        (self.on_commit)(proposed.elapsed());
        match Outcome::from_bytes(&committed.outcome) {
            Ok(outcome) => Ok(Proposed {
                index: committed.index,
                outcome,
            }),
            // Only a leader of another release could answer like this; the command itself is committed.
            Err(error) => {
                tracing::error!(%error, index = committed.index, "cannot decode the leader's answer");
                Err(ProposeError::Unknown)
            }
        }
    }

    async fn wait_applied(&self, index: u64, deadline: Instant) -> Result<(), DeadlineExceeded> {
        match self.raft.wait_applied(index, deadline).await {
            true => Ok(()),
            false => Err(DeadlineExceeded),
        }
    }

    async fn barrier(&self, deadline: Instant) -> Result<u64, ProposeError> {
        self.with_disk_space(deadline, |deadline| self.raft.barrier(deadline))
            .await
    }

    async fn recent_barrier(&self, deadline: Instant) -> Result<u64, ProposeError> {
        if !self.can_write() {
            self.barrier(deadline).await?;
        }
        self.with_disk_space(deadline, |deadline| self.raft.recent_barrier(deadline))
            .await
    }

    fn has_read_lease(&self) -> bool {
        self.raft.has_read_lease()
    }

    async fn wait_for_lease_holders(&self, index: Option<u64>, deadline: Instant) -> Result<(), DeadlineExceeded> {
        let index = index.unwrap_or_else(|| self.published.view().applied.map_or(0, |at| at.index));
        let has_ended = self.raft.wait_for_lease_holders(index, deadline).await;
        has_ended.then_some(()).ok_or(DeadlineExceeded)
    }

    fn round_trip(&self) -> Duration {
        self.raft.round_trip()
    }

    fn status(&self) -> ClusterStatus {
        seen_by_use_cases(self.raft.status(), &self.published.state(), &self.release)
    }

    fn leader_id(&self) -> Option<NodeId> {
        self.raft.leader().map(NodeId)
    }

    fn commit_status(&self) -> CommitStatus {
        CommitStatus {
            has_quorum: self.raft.has_quorum(),
            blocked: self.raft.blocked().map(blocked_of),
            disk: disk_of(self.raft.disk()),
        }
    }

    fn clock(&self) -> ClockStatus {
        clock_of(self.raft.clock())
    }

    /// Asks one peer after the other. A login that two nodes judge still gets only one verdict.
    async fn pass_on(&self, login: Zeroizing<Vec<u8>>, deadline: Instant) -> Option<Vec<u8>> {
        for NodeId(peer) in self.peers() {
            let patience = deadline.min(Instant::now() + Duration::from_millis(PASSED_LOGIN_MS));
            let question = Topic::Login.question(&login);
            match self.raft.ask(peer, question, patience).await {
                Some(answer) if !answer.is_empty() => return Some(answer.into()),
                _ => {}
            }
        }
        None
    }

    fn applied(&self) -> watch::Receiver<u64> {
        self.published.applied()
    }

    async fn remove_member(&self, node: NodeId, deadline: Instant) -> Result<(), DeadlineExceeded> {
        self.raft.remove(node.0, deadline).await.map_err(|error| {
            tracing::warn!(node = node.0, %error, "a removed node may still be a member of the cluster");
            DeadlineExceeded
        })
    }

    async fn hand_over(&self, deadline: Instant) -> Result<(), DeadlineExceeded> {
        self.raft
            .hand_over(deadline)
            .await
            .map(|_| ())
            .map_err(|_| DeadlineExceeded)
    }

    async fn hand_over_to(&self, node: NodeId, deadline: Instant) -> Result<(), HandOverError> {
        let handed = self.raft.hand_over_to(node.0, deadline).await;
        handed.map_err(|error| match error {
            ChangeError::NoLeader => HandOverError::NoLeader,
            ChangeError::Unknown => HandOverError::Unknown,
            ChangeError::Refused(why) => HandOverError::Refused(why),
        })
    }
}

#[async_trait]
impl Peers for ClusterReplica {
    async fn ask(&self, node: NodeId, question: &[u8], deadline: Instant) -> Option<Vec<u8>> {
        let answer = self.raft.ask(node.0, Topic::Node.question(question), deadline).await;
        answer.map(Vec::from)
    }
}

#[async_trait]
impl Forwarding for ClusterReplica {
    fn peers(&self) -> Vec<NodeId> {
        let (state, peers) = (self.published.state(), self.raft.peers_in_time());
        // What is passed on has passwords in it, which only a full node may see.
        peers
            .into_iter()
            .map(NodeId)
            .filter(|peer| state.is_full_node(*peer))
            .collect()
    }

    async fn forward(&self, peer: NodeId, question: &[u8], deadline: Instant) -> Option<Wiped> {
        let answer = self
            .raft
            .ask(peer.0, Topic::Detour.question(question), deadline)
            .await?;
        Some(Wiped(Zeroizing::new(answer.into())))
    }
}

fn proposal_failed(error: quorate_raft::ProposeError) -> ProposeError {
    match error {
        quorate_raft::ProposeError::Unknown => ProposeError::Unknown,
        quorate_raft::ProposeError::NoLeader => ProposeError::NoLeader,
        quorate_raft::ProposeError::DiskFull => ProposeError::DiskFull,
        // Commands are limited where they are made, to less than an entry holds.
        quorate_raft::ProposeError::Overloaded | quorate_raft::ProposeError::TooLarge => ProposeError::Overloaded,
    }
}

fn seen_by_use_cases(status: RaftStatus, state: &State, own: &Release) -> ClusterStatus {
    let members = status.nodes.iter().map(|(id, info)| Member {
        id: NodeId(*id),
        name: info.name.clone(),
        site: info.site.clone(),
        witness: state.node(NodeId(*id)).is_some_and(|node| node.witness),
        kind: if status.voters.contains(id) {
            MemberKind::Voter
        } else if state.is_replica(NodeId(*id)) {
            MemberKind::Replica
        } else {
            MemberKind::Learner
        },
        cluster: info.cluster.clone(),
        radius: info.radius.clone(),
        https: info.https.clone(),
        down_since_ms: status.down_since_ms.get(id).copied(),
        datagram_bytes: status.datagram_bytes.get(id).copied(),
        lag: status.lag.get(id).copied(),
        release: match *id == status.id {
            true => Some(own.clone()),
            false => status.introductions.get(id).map(|bytes| Release::from_bytes(bytes)),
        },
    });
    ClusterStatus {
        network: network_of(&status),
        cluster: state.cluster().map(|cluster| cluster.id).unwrap_or_default(),
        node: NodeId(status.id),
        role: match status.role {
            quorate_raft::Role::Leader => Role::Leader,
            quorate_raft::Role::Follower => Role::Follower,
            quorate_raft::Role::Candidate => Role::Candidate,
            quorate_raft::Role::Learner => Role::Learner,
            quorate_raft::Role::Shutdown => Role::Aside,
        },
        term: status.term,
        leader: status.leader.map(NodeId),
        last_log: status.last_log.map_or(0, |at| at.index),
        committed: status.committed.map_or(0, |at| at.index),
        applied: status.applied.map_or(0, |at| at.index),
        snapshot: status.snapshot.map(|at| at.index),
        members: members.collect(),
        transition: transition(&status.configurations, state),
        has_quorum: status.has_quorum,
        proposals: ProposalCounts {
            queued: status.queued_commands as u64,
            in_flight: status.batches_in_flight as u64,
        },
        clock: clock_of(status.clock),
        disk: disk_of(status.disk),
    }
}

// A quorum must not count on a link that has just lost a probe.
const _: () = assert!(quorate_raft::limits::LOST_PROBE_PERMILLE >= quorate_app::limits::UNRELIABLE_LINK_PERMILLE);

fn network_of(status: &RaftStatus) -> NetworkStatus {
    let mut links = BTreeMap::<[NodeId; 2], LinkState>::new();
    for link in &status.links {
        let state = match link.state {
            quorate_raft::LinkState::Broken { relay } => LinkState::Broken { relay: NodeId(relay) },
            quorate_raft::LinkState::Working {
                round_trip_us,
                loss_permille,
            } => LinkState::Working {
                round_trip_us,
                loss_permille,
            },
        };
        let ends = [link.from.min(link.to), link.from.max(link.to)].map(NodeId);
        links
            .entry(ends)
            .and_modify(|known| *known = known.or_worse(state))
            .or_insert(state);
    }
    let link = |(ends, state): ([NodeId; 2], LinkState)| {
        let [NodeId(low), NodeId(high)] = ends;
        let uses_tcp = status.tunnels.contains(&[low, high]) || status.tunnels.contains(&[high, low]);
        NodeLink { ends, state, uses_tcp }
    };
    NetworkStatus {
        links: links.into_iter().map(link).collect(),
        cloned: status.cloned.iter().copied().map(NodeId).collect(),
        in_conflict: status.in_conflict.iter().copied().map(NodeId).collect(),
        blocked: status
            .blocked
            .iter()
            .map(|(id, why)| (NodeId(*id), blocked_of(*why)))
            .collect(),
        health: status
            .health
            .iter()
            .map(|(id, it)| (NodeId(*id), crate::health_of(it)))
            .collect(),
    }
}

fn blocked_of(why: quorate_raft::Blocked) -> Blocked {
    match why {
        quorate_raft::Blocked::Asking => Blocked::Asking,
        quorate_raft::Blocked::InConflict => Blocked::InConflict,
        quorate_raft::Blocked::NoLeader => Blocked::NoLeader,
        quorate_raft::Blocked::NotCalled => Blocked::NotCalled,
        quorate_raft::Blocked::NoAnswer => Blocked::NoAnswer,
        quorate_raft::Blocked::Behind => Blocked::Behind,
        quorate_raft::Blocked::LeaderStalled => Blocked::LeaderStalled,
    }
}

/// The sets of voters in force, then the one without removed and demoted nodes; empty if those are all the same.
fn transition(configurations: &[BTreeSet<u64>], state: &State) -> Vec<BTreeSet<NodeId>> {
    let is_removed = |id: &NodeId| state.cluster().is_some_and(|cluster| cluster.removed.contains(id));
    let ids = |voters: &BTreeSet<u64>| BTreeSet::from_iter(voters.iter().copied().map(NodeId));
    let mut sets = Vec::from_iter(configurations.iter().map(ids));
    let wanted = sets.last().into_iter().flatten().copied();
    let wanted = BTreeSet::from_iter(wanted.filter(|id| !is_removed(id) && !state.is_replica(*id)));
    // If all voters were removed at the same time, they stay until another node has joined.
    sets.extend(Some(wanted).filter(|wanted| !wanted.is_empty()));
    sets.dedup();
    if sets.len() == 1 {
        sets.clear();
    }
    sets
}

fn clock_of(standing: quorate_raft::ClockStatus) -> ClockStatus {
    let quorate_raft::ClockStatus {
        in_time,
        ahead_ms,
        agreed,
        blocks_restart,
    } = standing;
    ClockStatus {
        in_time,
        ahead_ms,
        agreed,
        blocks_restart,
    }
}

fn disk_of(standing: quorate_raft::DiskStatus) -> DiskStatus {
    let quorate_raft::DiskStatus {
        short,
        majority_short,
        free_bytes,
        stalled,
        waiting_ms,
    } = standing;
    DiskStatus {
        short,
        majority_short,
        free_bytes,
        stalled,
        waiting_ms,
    }
}

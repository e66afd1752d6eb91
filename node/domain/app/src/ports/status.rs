//! The consensus status as one node sees it, for `status`, `/readyz` and the metrics.

use std::collections::BTreeSet;

use quorate_core::{NodeId, Release};

/// A snapshot of the status. Values that only a leader knows are `None` on other nodes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ClusterStatus {
    /// The cluster's random ID.
    pub cluster: [u8; 16],
    /// This node.
    pub node: NodeId,
    pub role: Role,
    pub term: u64,
    /// The leader, as far as this node knows.
    pub leader: Option<NodeId>,
    /// Index of the last entry in this node's log.
    pub last_log: u64,
    /// Highest index known to be committed.
    pub committed: u64,
    /// Highest index applied to the local state.
    pub applied: u64,
    /// Last index in the newest snapshot.
    pub snapshot: Option<u64>,
    /// All members, by ID.
    pub members: Vec<Member>,
    /// While the voters change: every set of them that needs a majority on the way, the wanted one last. Else empty.
    pub transition: Vec<BTreeSet<NodeId>>,
    /// Whether this node reaches a quorum, as far as it can tell without a round trip.
    pub has_quorum: bool,
    pub network: super::NetworkStatus,
    pub proposals: ProposalCounts,
    pub clock: ClockStatus,
    pub disk: DiskStatus,
}

impl ClusterStatus {
    /// Why this node cannot commit, apart from its disk. Readiness, isolation, alerts and reports all use this.
    #[must_use]
    pub fn blocked(&self) -> Option<super::Blocked> {
        self.network.blocked.get(&self.node).copied()
    }

    #[must_use]
    pub fn can_commit(&self) -> bool {
        self.commit_status().can_commit()
    }

    #[must_use]
    pub fn commit_status(&self) -> CommitStatus {
        CommitStatus {
            has_quorum: self.has_quorum,
            blocked: self.blocked(),
            disk: self.disk,
        }
    }

    /// The members to offer to a device or an agent. A replica serves only its own site, so it is offered only by
    /// itself, and then comes first.
    pub fn servers(&self) -> impl Iterator<Item = &Member> {
        let is_replica = |member: &&Member| member.kind == MemberKind::Replica;
        let own = self.members.iter().filter(is_replica).filter(|it| it.id == self.node);
        own.chain(self.members.iter().filter(move |it| !it.witness && !is_replica(it)))
    }

    /// The number of members that vote, or are about to.
    #[must_use]
    pub fn count_without_replicas(&self) -> usize {
        self.members.iter().filter(|it| it.kind != MemberKind::Replica).count()
    }
}

/// The part of [`ClusterStatus`] that says whether this node can commit.
#[derive(Debug, Clone, Copy)]
pub struct CommitStatus {
    pub has_quorum: bool,
    pub blocked: Option<super::Blocked>,
    pub disk: DiskStatus,
}

impl CommitStatus {
    #[must_use]
    pub fn can_commit(&self) -> bool {
        self.has_quorum && self.blocked.is_none()
    }
}

/// A node's clock compared with the cluster's time, on which a majority of the voters agree.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ClockStatus {
    /// Whether the clock is within the tolerance, as far as the cluster's time is known.
    pub in_time: bool,
    /// How far this clock is ahead, in ms; `None` while the cluster's time is unknown.
    pub ahead_ms: Option<i64>,
    /// Whether a majority of the voters can be seen to agree on the time now.
    pub agreed: bool,
    /// Whether a majority of the voters answer, but their clocks would not tell the time to a node that starts.
    pub blocks_restart: bool,
}

/// The state of a node's disk, as far as it affects whether the node takes part.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct DiskStatus {
    /// Too little space is left: the node accepts nothing new.
    pub short: bool,
    /// A majority of the voters answer, but too few of them have space: the cluster accepts nothing new.
    pub majority_short: bool,
    /// Free bytes in addition to the reserve; `None` before the first check.
    pub free_bytes: Option<u64>,
    /// A write has been waiting for longer than it would on a healthy disk.
    pub stalled: bool,
    /// How long the oldest pending write has been waiting, in ms.
    pub waiting_ms: u64,
}

impl ClockStatus {
    /// A clock that counts as correct because the cluster's time is unknown.
    pub const UNQUESTIONED: ClockStatus = ClockStatus {
        in_time: true,
        ahead_ms: None,
        agreed: true,
        blocks_restart: false,
    };
}

/// A node's role in its term.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Role {
    Leader,
    #[default]
    Follower,
    Candidate,
    /// Receives the log but does not vote yet.
    Learner,
    /// Stopped, or preserving a damaged log: takes no part.
    Aside,
}

/// One member of the cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Member {
    pub id: NodeId,
    pub name: String,
    pub site: String,
    /// Whether it has no application key, and answers no logins.
    pub witness: bool,
    pub kind: MemberKind,
    /// `host:port` of its cluster port; empty if it has none.
    pub cluster: String,
    /// `host:port` of its RADIUS port.
    pub radius: String,
    /// `host:port` of its HTTPS port.
    pub https: String,
    /// When it answered last, in ms since 1970, if it is down.
    pub down_since_ms: Option<u64>,
    /// The largest UDP payload that has got through to it from this node, in bytes.
    pub datagram_bytes: Option<u16>,
    /// How many entries it is behind the leader; only known to a leader.
    pub lag: Option<u64>,
    /// What it runs; none if it does not answer.
    pub release: Option<Release>,
}

impl Member {
    /// Whether it is a replica without a cluster port.
    #[must_use]
    pub fn is_outbound_only(&self) -> bool {
        self.cluster.is_empty()
    }
}

/// Whether a member counts towards the quorum.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemberKind {
    Voter,
    /// Will vote once it has caught up, or is a spare.
    Learner,
    /// Never votes.
    Replica,
}

/// The queue of the local proposer, which batches commands.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ProposalCounts {
    /// Commands waiting for the next batch.
    pub queued: u64,
    /// Commands in batches that are being committed.
    pub in_flight: u64,
}

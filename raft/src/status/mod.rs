//! What a node knows of itself and the cluster, for `status`, `/readyz` and the metrics.

mod collect;

use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;

use bytes::Bytes;
use parking_lot::Mutex;
use quorate_storage::LogId;
use serde::{Deserialize, Serialize};
use tokio::time::Instant;

pub use self::collect::{collect, fatal, has_quorum, role_of};
use crate::disk::DiskStatus;
use crate::fence::ClockStatus;
use crate::{NodeInfo, limits};

/// A node's current role in the cluster.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Role {
    /// Receives the log but has no vote.
    Learner,
    /// Has a vote and follows a leader.
    Follower,
    /// Asks for votes.
    Candidate,
    /// Orders the log.
    Leader,
    /// Stopped, or stopped by an error (see [`RaftStatus::fatal`]).
    Shutdown,
}

/// A node's view at one instant.
#[derive(Clone, Debug)]
pub struct RaftStatus {
    /// This node.
    pub id: u64,
    /// Its role.
    pub role: Role,
    /// Current term.
    pub term: u64,
    /// The time since this node last started an election. A leader has led for no longer than that.
    pub since_campaign: Option<Duration>,
    /// The leader this node follows, when it knows one.
    pub leader: Option<u64>,
    /// Last entry in this node's log.
    pub last_log: Option<LogId>,
    /// Highest position this node knows to be committed.
    pub committed: Option<LogId>,
    /// Last entry applied to the machine.
    pub applied: Option<LogId>,
    /// Last entry covered by the newest snapshot.
    pub snapshot: Option<LogId>,
    /// Last entry purged from the log.
    pub purged: Option<LogId>,
    /// Nodes that vote (during a change: of both configurations).
    pub voters: Vec<u64>,
    /// The sets of voters that each need a majority: one, or during a change the old and the new.
    pub configurations: Vec<BTreeSet<u64>>,
    /// Nodes that receive the log but have no vote.
    pub learners: Vec<u64>,
    /// Every member's description.
    pub nodes: BTreeMap<u64, NodeInfo>,
    /// On the leader: number of entries that each peer has not acknowledged yet. Empty elsewhere.
    pub lag: BTreeMap<u64, u64>,
    /// Whether this node reaches a quorum, as far as it can tell without a round trip. A leader keeps its role when it
    /// loses its followers, so [`RaftStatus::leader`] does not tell. Full disks do not count as a lost quorum.
    pub has_quorum: bool,
    /// Why members cannot commit: this node, and those that answer and have said so.
    pub blocked: BTreeMap<u64, crate::Blocked>,
    /// This node's read lease, and those that it has granted.
    pub leases: crate::LeaseStatus,
    /// On any node: round trip of the last probe to each peer that answers, in microseconds.
    pub peers_rtt_us: BTreeMap<u64, u64>,
    /// The links between the members that this node reaches, as each of them reports its own.
    pub links: Vec<LinkStatus>,
    /// Those of them that run over TCP, as `from` and `to`.
    pub tunnels: BTreeSet<[u64; 2]>,
    /// Members of which a clone has called this node within the last hour.
    pub cloned: Vec<u64>,
    /// Members whose history conflicts with the leader's, including this node.
    pub in_conflict: Vec<u64>,
    /// On any node: when each member that is down answered last, in ms since 1970.
    pub down_since_ms: BTreeMap<u64, u64>,
    /// The largest UDP payload that has got through to each peer, in bytes.
    pub datagram_bytes: BTreeMap<u64, u16>,
    /// Whether a member has told this node that it was removed, left behind by a recovery, or is a clone: see
    /// [`RaftStatus::fatal`].
    pub removed: bool,
    /// What the peers that answer tell about their applications; empty from one that tells nothing.
    pub introductions: BTreeMap<u64, Bytes>,
    /// Whether this node may vote and campaign, or why not.
    pub standing: Standing,
    /// Whether this node has no leader, and a peer has a certificate from another CA: one of them has missed a
    /// rotation.
    pub distrusted: bool,
    /// This node's clock compared with the cluster's time.
    pub clock: ClockStatus,
    /// This node's disk.
    pub disk: DiskStatus,
    /// The condition of this node, and of each member that it reaches.
    pub health: BTreeMap<u64, crate::Health>,
    /// Bytes of log on disk.
    pub log_bytes: u64,
    /// Totals since the start of the process.
    pub counters: Counters,
    /// Commands waiting at this node.
    pub queued_commands: usize,
    /// Batches sent and not yet answered.
    pub batches_in_flight: usize,
    /// Streams to and from peers on which a request is under way.
    pub open_streams: usize,
    /// Tasks on the threads of consensus.
    pub tasks: usize,
    /// Whether this node's state no longer matches the cluster's: see [`RaftStatus::fatal`].
    pub diverged: bool,
    /// Nodes whose state this node has seen differ from the majority's.
    pub others_diverged: Vec<u64>,
    /// Why consensus stopped, if it did.
    pub fatal: Option<String>,
}

/// Whether a node may take part in elections.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Standing {
    /// Votes and campaigns.
    Full,
    /// Restarted, and still asking its peers what it had acknowledged before.
    Asking,
    /// Its log or vote is older than what it once acknowledged; it campaigns again once it has caught up.
    Behind {
        /// The index it must reach.
        until: u64,
    },
    /// Reaches no quorum, so it cannot be elected (it still votes); as a leader it keeps silent.
    Alone,
    /// Has applied entries that the leader's log contradicts, and takes no part.
    InConflict,
}

/// The link from one member to another that is running.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct LinkStatus {
    /// The member that has measured it.
    pub from: u64,
    /// The other end.
    pub to: u64,
    /// What it has measured.
    pub state: LinkState,
}

/// The condition of a link.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub enum LinkState {
    /// The other end answers.
    Working {
        /// The median round trip of the last seconds, in microseconds.
        round_trip_us: u64,
        /// Packets lost in about the last half minute, in a thousand.
        loss_permille: u16,
    },
    /// The other end answers only through a third member.
    Broken {
        /// That member.
        relay: u64,
    },
}

/// Totals since the start of the process.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Counters {
    /// Commands handed to `propose`.
    pub commands: u64,
    /// Commands refused because the queue was full.
    pub overloaded: u64,
    /// Commands that found no leader.
    pub no_leader: u64,
    /// Commands whose outcome stayed unknown.
    pub unknown: u64,
    /// Entries proposed by this node as leader.
    pub entries: u64,
    /// Commands in those entries.
    pub entry_commands: u64,
    /// Batches this node forwarded to a leader.
    pub forwarded: u64,
    /// Elections this node has started.
    pub elections: u64,
    /// Snapshots sent to peers.
    pub snapshots_sent: u64,
    /// Snapshots received and installed.
    pub snapshots_received: u64,
    /// Connections refused (wrong CA, wrong id, removed node), or closed to make room before they showed any of these.
    pub refused_connections: u64,
    /// Votes refused because the candidate's log ends before an entry that it had acknowledged.
    pub refused_votes: u64,
}

/// The counters as the tasks update them.
#[derive(Debug, Default)]
pub(crate) struct Tally {
    pub commands: AtomicU64,
    pub overloaded: AtomicU64,
    pub no_leader: AtomicU64,
    pub unknown: AtomicU64,
    pub entries: AtomicU64,
    pub entry_commands: AtomicU64,
    pub forwarded: AtomicU64,
    pub snapshots_sent: AtomicU64,
    pub snapshots_received: AtomicU64,
    pub refused_connections: AtomicU64,
    pub refused_votes: AtomicU64,
    refusal_logged: Mutex<Option<Instant>>,
}

impl Tally {
    pub fn one(counter: &AtomicU64) {
        counter.fetch_add(1, Ordering::Relaxed);
    }

    /// True once in [`limits::REFUSAL_LOG_MS`].
    pub fn may_log_refusal(&self) -> bool {
        let mut logged = self.refusal_logged.lock();
        let is_due = logged.is_none_or(|at| at.elapsed() >= Duration::from_millis(limits::REFUSAL_LOG_MS));
        if is_due {
            *logged = Some(Instant::now());
        }
        is_due
    }

    pub fn counters(&self, elections: u64) -> Counters {
        let read = |counter: &AtomicU64| counter.load(Ordering::Relaxed);
        Counters {
            commands: read(&self.commands),
            overloaded: read(&self.overloaded),
            no_leader: read(&self.no_leader),
            unknown: read(&self.unknown),
            entries: read(&self.entries),
            entry_commands: read(&self.entry_commands),
            forwarded: read(&self.forwarded),
            elections,
            snapshots_sent: read(&self.snapshots_sent),
            snapshots_received: read(&self.snapshots_received),
            refused_connections: read(&self.refused_connections),
            refused_votes: read(&self.refused_votes),
        }
    }
}

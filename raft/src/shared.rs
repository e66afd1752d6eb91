//! The parts of a running node, shared by its tasks.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU64, AtomicUsize};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use openraft::Instant as _;
use openraft::async_runtime::WatchReceiver;
use quorate_storage::{LogId, SnapshotStore};
use tokio::sync::{Mutex, Semaphore};

use crate::barrier::Rounds;
use crate::digest::Digests;
use crate::disk::Disk;
use crate::elections::Elections;
use crate::fence::Fence;
use crate::health::Pauses;
use crate::history::Comparer;
use crate::learned::Learned;
use crate::leases::Leases;
use crate::ledger::Ledger;
use crate::node::Identity;
use crate::placement::Placement;
use crate::ports::{Log, Network, Pace, Waiting};
use crate::progress::Awaited;
use crate::proposer::Proposer;
use crate::standing::{Gate, is_only_voter};
use crate::status::Tally;
use crate::store::{Driver, LogGauges};
use crate::timers::Timers;
use crate::transport::callers::Callers;
use crate::transport::incoming::Partial;
use crate::transport::peers::Peers;
use crate::transport::probe::ProbeResult;
use crate::types::{Engine, EngineMembership, EngineMetrics};
use crate::{Admission, Config, NodeInfo, PeerService, limits};

pub struct Shared {
    pub id: u64,
    pub identity: Identity,
    pub info: NodeInfo,
    pub config: Config,
    pub engine: Engine,
    pub network: Arc<dyn Network>,
    pub waiting: Waiting,
    pub peers: Arc<Peers>,
    pub callers: Callers,
    pub barriers: Arc<Rounds>,
    pub leases: Leases,
    pub learned: Learned,
    pub awaited: Awaited,
    pub elections: Elections,
    pub pauses: Pauses,
    pub placement: Arc<Placement>,
    pub partial: Partial,
    pub ledger: Arc<Ledger>,
    pub gate: Arc<Gate>,
    pub fence: Arc<Fence>,
    pub disk: Arc<Disk>,
    pub digests: Arc<Digests>,
    pub tally: Arc<Tally>,
    pub proposer: Arc<Proposer>,
    /// The configured rank, or the one set since.
    pub rank: parking_lot::Mutex<crate::Rank>,
    /// How many [`crate::ReluctanceGuard`] exist.
    pub standing_back: Arc<AtomicUsize>,
    /// Held during a hand-over: the end of one would release the proposals and heartbeats that another holds.
    pub handing_over: Mutex<()>,
    /// Held on the leader from the checks of a membership change until its result.
    pub changing: Mutex<()>,
    /// Held from the decision to vote, for this node or another, until [`Elections`] knows of the vote.
    pub voting: Mutex<()>,
    pub machine: Driver,
    pub comparer: Comparer,
    pub log: Arc<dyn Log>,
    pub log_gauges: Arc<LogGauges>,
    /// The index of the last entry whose outcome a caller on this node has received.
    pub last_proposed: AtomicU64,
    /// Why this node has stopped its engine, so that the process starts again.
    pub restart_reason: OnceLock<String>,
    pub snapshots: Arc<SnapshotStore>,
    pub admission: Arc<dyn Admission>,
    pub introduction: Bytes,
    pub service: Option<Arc<dyn PeerService>>,
    /// One permit for each joining node that is being admitted.
    pub joiners: Semaphore,
}

impl Shared {
    /// The leader: this node, or the one it follows. A leader that has not been heard for twice its lease is no longer
    /// followed, and neither is one whose history conflicts with this node's.
    pub fn leader(&self) -> Option<u64> {
        let leader = self.metrics(|metrics| metrics.current_leader)?;
        let is_heard = || self.gate.follows_within(2 * self.lease_of(Some(leader)));
        (leader == self.id || is_heard()).then_some(leader)
    }

    /// How long the leader that this node has followed last may be silent.
    pub fn lease(&self) -> Duration {
        self.lease_of(self.metrics(|metrics| metrics.current_leader))
    }

    fn lease_of(&self, leader: Option<u64>) -> Duration {
        let other = leader.filter(|leader| *leader != self.id);
        let round_trip = other.map_or_else(|| self.peers.farthest(), |leader| self.peers.round_trip(leader));
        match other.map_or(Pace::Full, |leader| self.peers.pace(leader)) {
            Pace::Full => self.timers().lease(round_trip),
            Pace::Slow | Pace::Rare => {
                self.timers().lease(round_trip) + Duration::from_millis(limits::PACED_HEARTBEAT_MS)
            }
        }
    }

    /// The longest flush that an election or a commit may have to wait for, here or at another voter.
    pub fn longest_flush(&self) -> Duration {
        self.disk.longest_flush().max(self.peers.longest_flush())
    }

    pub fn timers(&self) -> Timers {
        self.peers.timers
    }

    /// Reads from the engine's metrics.
    pub fn metrics<T>(&self, read: impl FnOnce(&EngineMetrics) -> T) -> T {
        read(&self.engine.metrics().borrow_watched())
    }

    /// The newest entry that this node knows to be committed.
    pub fn committed(&self) -> Option<LogId> {
        *self.log_gauges.committed.lock()
    }

    /// On the leader: how long ago it sent the last request that a quorum has answered.
    pub fn acknowledged_ago(&self) -> Option<Duration> {
        self.metrics(|metrics| match is_only_voter(&metrics.membership_config, self.id) {
            true => Some(Duration::ZERO),
            false => metrics.last_quorum_acked.map(|sent| sent.elapsed()),
        })
    }

    pub fn leads(&self) -> bool {
        self.leader() == Some(self.id)
    }

    /// Whether these commands may be proposed. Without space, only commands that free some may.
    pub fn has_space_for(&self, commands: &[Bytes]) -> bool {
        let frees_space = self.machine.frees_space;
        !self.disk.standing().lacks_space() || commands.iter().all(|command| frees_space(command))
    }

    /// Whether a peer's last probe shows its disk in order and its clock in time.
    pub fn is_well(&self, seen: &ProbeResult) -> bool {
        seen.disk_in_order && self.fence.is_in_time(seen.wall_now_ms())
    }

    pub fn membership(&self) -> Arc<EngineMembership> {
        self.metrics(|metrics| metrics.membership_config.clone())
    }

    pub fn nodes(&self) -> BTreeMap<u64, NodeInfo> {
        self.membership()
            .nodes()
            .map(|(id, info)| (*id, NodeInfo::clone(info)))
            .collect()
    }
}

//! The parts of a running node, shared by its tasks.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::sync::atomic::AtomicUsize;
use std::time::Duration;

use bytes::Bytes;
use openraft::StoredMembership;
use quorate_storage::SnapshotStore;
use tokio::sync::{Mutex, Semaphore};

use crate::digest::Digests;
use crate::disk::Disk;
use crate::fence::Fence;
use crate::ledger::Ledger;
use crate::node::Identity;
use crate::ports::{Log, Network, Waiting};
use crate::proposer::Proposer;
use crate::standing::Gate;
use crate::status::Tally;
use crate::store::{Driver, LogGauges, Unflushed};
use crate::transport::peers::{Peers, ProbeResult};
use crate::types::Engine;
use crate::{Admission, Config, NodeInfo, PeerService};

pub struct Shared {
    pub id: u64,
    pub identity: Identity,
    pub info: NodeInfo,
    pub config: Config,
    pub engine: Engine,
    pub network: Arc<dyn Network>,
    pub waiting: Waiting,
    pub peers: Arc<Peers>,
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
    /// Held from the decision to vote, for this node or another, until the [`Gate`] knows of the vote.
    pub voting: Mutex<()>,
    pub machine: Driver,
    pub log: Arc<dyn Log>,
    pub log_gauges: Arc<LogGauges>,
    pub unflushed: Arc<Unflushed>,
    pub snapshots: Arc<SnapshotStore>,
    pub admission: Arc<dyn Admission>,
    pub introduction: Bytes,
    pub service: Option<Arc<dyn PeerService>>,
    /// One permit for each joining node that is being admitted.
    pub joiners: Semaphore,
}

impl Shared {
    /// The leader: this node, or the one it follows. A leader that has not been heard for twice its lease is no longer
    /// followed.
    pub fn leader(&self) -> Option<u64> {
        let leader = self.engine.metrics().borrow().current_leader?;
        let lease = Duration::from_millis(self.config.election_max_ms);
        (leader == self.id || self.gate.heard().elapsed() <= 2 * lease).then_some(leader)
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

    pub fn membership(&self) -> Arc<StoredMembership<u64, NodeInfo>> {
        self.engine.metrics().borrow().membership_config.clone()
    }

    pub fn nodes(&self) -> BTreeMap<u64, NodeInfo> {
        self.membership()
            .nodes()
            .map(|(id, info)| (*id, info.clone()))
            .collect()
    }
}

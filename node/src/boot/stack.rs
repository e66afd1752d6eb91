//! From a data directory to a running replica: opens log, snapshots and segments, recovers the state and starts
//! consensus. Both `init` and `run` build on this.

use std::collections::BTreeMap;
use std::path::Path;
use std::sync::Arc;

use quorate_app::INDEX_VERSION;
use quorate_core::Level;
use quorate_member::admission::Admissions;
use quorate_member::certificates::Certificates;
use quorate_member::witness::Guarded;
use quorate_member::{former, identity, release};
use quorate_monitoring::metrics::Observers;
use quorate_raft::previous_cluster::PreviousCluster;
use quorate_raft::{Connectivity, Deps, NodeInfo, Raft, Rank, StartError, WallClock};
use quorate_replica::{Archive, ClusterReplica, HaltReason, PeerAnswers, Published, StateMachine, View};
use quorate_seal::KeyRing;
use quorate_storage::{DataDir, DurableLog, LogOptions, PostingStore, Reserve, SegmentStore, SnapshotStore};

use super::BootError;
use super::merged::Merged;
use crate::config::Config;

/// A replica that takes part in consensus.
pub struct Stack {
    /// Holds the lock on the directory as long as the node runs.
    pub data_dir: Arc<DataDir>,
    pub raft: Raft,
    pub replica: Arc<ClusterReplica>,
    pub published: Arc<Published>,
    pub settings: Arc<Merged>,
    pub archive: Arc<Archive>,
    pub certificates: Arc<Certificates>,
    /// Tells joining nodes to retry until an administrator is set.
    pub admissions: Arc<Admissions>,
    /// Judges no login for other nodes until an authenticator is set.
    pub answers: Arc<PeerAnswers>,
    /// The last known members, for use until consensus knows better.
    pub peers: BTreeMap<u64, NodeInfo>,
    /// The cluster that this node was recovered from, if any.
    pub former: Option<Arc<PreviousCluster>>,
}

impl Stack {
    /// Opens everything in `data_dir` and starts consensus. The time of `clock` is written into the log.
    pub fn start(
        config: &Config,
        data_dir: DataDir,
        connectivity: Connectivity,
        info: NodeInfo,
        keys: &Arc<KeyRing>,
        observers: Observers,
        clock: Arc<dyn WallClock>,
    ) -> Result<Stack, BootError> {
        let (who, peers) = identity::load(&data_dir)?;
        let node = who.node_id;
        let quarantine = |damage| BootError::Quarantine { damage, node };
        if let Some(why) = data_dir.diverged()? {
            let damage = format!("this node's state has diverged from the cluster's: {why}");
            return Err(quarantine(damage));
        }
        let options = LogOptions {
            on_fsync: observers.on_fsync,
            ..LogOptions::default()
        };
        let log = DurableLog::open(&data_dir.log_dir(), options).map_err(|log| match log.is_quarantine() {
            true => quarantine(log.to_string()),
            false => BootError::Log(log),
        })?;
        let snapshots = SnapshotStore::open(&data_dir.snapshots_dir())?;
        let index = PostingStore::open(&data_dir.index_dir(), INDEX_VERSION)?;
        let archive = Archive::start(SegmentStore::open(&data_dir.segments_dir())?, index)?;
        let published = Arc::new(Published::new(View::empty(), keys.clone()));
        let answers = PeerAnswers::new(archive.clone());
        let admissions = Admissions::new(published.clone(), keys.clone());
        let machine = StateMachine::new(published.clone(), archive.clone(), Level::CURRENT, Box::new(halt));
        let deps = Deps {
            log: Arc::new(log),
            snapshots,
            space: Arc::new(reserve(config, data_dir.root())),
            machine: Box::new(machine),
            clock,
            admission: admissions.clone(),
            introduction: release().to_bytes().into(),
            service: Some(Arc::new(Guarded {
                answers: answers.clone(),
                published: published.clone(),
            })),
        };
        let settings = Merged::new(config, published.clone(), keys.clone());
        let consensus = consensus(config, settings.now().rank());
        let raft = Raft::start(consensus, connectivity, who.clone(), info, deps).map_err(|error| match error {
            StartError::Gap { .. } => quarantine(error.to_string()),
            other => other.into(),
        })?;
        let former = former::load(data_dir.root()).inspect(|former| raft.turn_away(former.clone()));
        let replica = ClusterReplica::new(raft.clone(), published.clone(), release(), observers.on_commit);
        let root = data_dir.root();
        let certificates = Certificates::new(who, root, raft.clone(), published.clone(), admissions.clone());
        Ok(Stack {
            data_dir: Arc::new(data_dir),
            raft,
            replica,
            settings,
            published,
            archive,
            certificates,
            admissions,
            answers,
            peers,
            former,
        })
    }

    /// Stops consensus, then the archive that it writes to.
    pub async fn stop(self) {
        self.raft.shutdown().await;
        let archive = self.archive;
        if let Err(error) = tokio::task::spawn_blocking(move || archive.stop()).await {
            tracing::error!(%error, "the audit archive did not stop cleanly");
        }
        drop(self.data_dir);
    }
}

/// The space that is kept free in the data directory.
fn reserve(config: &Config, data_dir: &Path) -> Reserve {
    Reserve::new(data_dir, u64::from(config.limits.disk_reserve_mib) << 20)
}

/// Refuses a directory on a disk that is so full that a new node would step aside at once.
pub fn require_room(config: &Config, data_dir: &Path) -> Result<(), BootError> {
    let reserve = reserve(config, data_dir);
    let room = reserve
        .would_fit()
        .map_err(BootError::file("determine the free space of", data_dir))?;
    if room.enough {
        return Ok(());
    }
    Err(BootError::Refused(format!(
        "no space left for a node in {}: {} MiB are free, and {} MiB must stay free in reserve; \
         free some space, or lower limits.disk_reserve_mib",
        data_dir.display(),
        room.free_bytes >> 20,
        config.limits.disk_reserve_mib
    )))
}

fn consensus(config: &Config, rank: Rank) -> quorate_raft::Config {
    quorate_raft::Config {
        heartbeat_ms: config.cluster.heartbeat_ms,
        election_min_ms: config.cluster.election_timeout_min_ms,
        election_max_ms: config.cluster.election_timeout_max_ms,
        clock_tolerance_ms: config.cluster.clock_tolerance_ms,
        snapshot_log_bytes: u64::from(config.limits.snapshot_after_log_mib) << 20,
        rank,
        peer_addresses: config.cluster.peer_addresses.clone(),
        ..quorate_raft::Config::default()
    }
}

/// Called when this node's state can no longer be trusted to match the cluster's. Nothing may be served from it, not
/// even during a clean stop, so the process ends here.
fn halt(why: &HaltReason) {
    if let HaltReason::NewerLevel(newer) = why {
        // A refusal, which systemd does not restart: only another program can help.
        crate::cli::exit_at_once(BootError::Refused(newer.to_string()));
    }
    super::panics::abort(&why.to_string());
}

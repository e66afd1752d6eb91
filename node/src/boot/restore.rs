//! `quorate restore`: founds a new cluster from a backup, then exits. It either completes or leaves nothing behind.
//!
//! [`quorate_core::restore`] decides what becomes of the state. This module adds the CA and a first node, and writes
//! the state as the newest snapshot of a data directory, so that the node starts like any other.

use std::path::PathBuf;

use data_encoding::HEXLOWER;
use quorate_app::Clock;
use quorate_backup::format::BackupMetadata;
use quorate_core::restore::{self, LaterAudit, Restored};
use quorate_core::{Command, State};
use quorate_member::{SystemClock, keys, random};
use quorate_raft::{NodeInfo, found_on};
use quorate_replica::write_state;
use quorate_seal::KeyRing;
use quorate_storage::{DataDir, SegmentStore, SnapshotStore};

use super::BootError;
use super::authority::{CaChoice, FoundingAuthority};
use super::init::{Seed, remove_partial_node};
use super::stack::require_room;
use crate::config::Config;

/// What to restore.
pub struct RestoreOrder<'a> {
    pub state: State,
    pub keys: &'a KeyRing,
    /// What is known about the time after the backup.
    pub since: &'a LaterAudit,
    pub ca: CaChoice,
}

/// The result of `restore`.
pub struct RestoredNode {
    /// In hexadecimal.
    pub cluster_id: String,
    pub node_id: u64,
    /// SHA-256 of the CA certificate, in hexadecimal.
    pub ca_fingerprint: String,
    pub restored: Restored,
}

/// Founds a cluster in the configured data directory.
///
/// # Errors
/// See [`BootError`]; everything written so far is removed.
pub fn restore(config: &Config, about: &BackupMetadata, order: RestoreOrder<'_>) -> Result<RestoredNode, BootError> {
    let now_ms = now_after(about.at_ms.max(order.since.until_ms()))?;
    let data_dir = DataDir::create(&config.node.data_dir, new_identity(&order.state))?;
    let root = data_dir.root().to_owned();
    let mut key_file = None;
    let founded = found(config, &data_dir, order, now_ms, &mut key_file);
    if founded.is_err() {
        remove_partial_node(&root, key_file.as_deref());
    }
    founded
}

/// The time, in ms since 1970, unless it is before that of the newest data.
pub(super) fn now_after(newest_ms: u64) -> Result<u64, BootError> {
    let now_ms = Clock::now_ms(&SystemClock);
    if now_ms < newest_ms {
        return Err(BootError::Refused(format!(
            "this machine's clock is {} s behind the data to restore. \
             Set the clock first, or used codes could be accepted again",
            (newest_ms - now_ms).div_ceil(1_000)
        )));
    }
    Ok(now_ms)
}

/// Draws the ID of the cluster that follows this one.
pub(super) fn new_identity(former: &State) -> quorate_storage::Identity {
    let cluster_id = random();
    let node_id = restore::first_node(former).0;
    quorate_storage::Identity { cluster_id, node_id }
}

pub(super) fn found(
    config: &Config,
    data_dir: &DataDir,
    order: RestoreOrder<'_>,
    now_ms: u64,
    key_file: &mut Option<PathBuf>,
) -> Result<RestoredNode, BootError> {
    require_room(config, data_dir.root())?;
    let quorate_storage::Identity { cluster_id, node_id } = data_dir.identity();
    let authority = match order.ca {
        CaChoice::Keep => FoundingAuthority::inherit(cluster_id, &order.state, order.keys)?,
        CaChoice::Replace => FoundingAuthority::generate(cluster_id)?,
    };
    let endorsement = match order.ca {
        CaChoice::Keep => None,
        CaChoice::Replace => authority.endorsement_by(&order.state, order.keys),
    };
    let seed = Seed::generate(config, authority, cluster_id, node_id, order.state.level())?;
    seed.store(data_dir)?;
    *key_file = keys::keep(&config.key, data_dir.root(), order.keys)?;
    quorate_app::keys::select_for_restore(order.keys);
    let Command::Genesis(genesis) = seed.genesis(order.keys) else {
        unreachable!("invariant: a cluster is founded by this command");
    };
    let restored = restore::restore(order.state, &genesis, now_ms, order.since);
    let mut restored =
        restored.map_err(|refusal| BootError::Refused(format!("the backup cannot be restored: {refusal}")))?;
    if let Some(endorsement) = endorsement {
        restored.endorse(endorsement);
    }
    write(data_dir, &mut restored.state, seed.info)?;
    Ok(RestoredNode {
        cluster_id: HEXLOWER.encode(&cluster_id),
        node_id,
        ca_fingerprint: HEXLOWER.encode(&seed.authority.signing.fingerprint()),
        restored,
    })
}

/// Segments come first, as always: those that the records of the restore have closed are not part of the snapshot.
fn write(data_dir: &DataDir, state: &mut State, info: NodeInfo) -> Result<(), BootError> {
    let segments = SegmentStore::open(&data_dir.segments_dir())?;
    for segment in state.take_closed_segments() {
        segments.write(segment.number(), &segment.to_bytes())?;
    }
    let folder = data_dir.snapshots_dir();
    let snapshots = SnapshotStore::open(&folder)?;
    found_on(&snapshots, data_dir.identity().node_id, info, |record| {
        write_state(state, record)
    })
    .map_err(BootError::file("write a snapshot in", &folder))
}

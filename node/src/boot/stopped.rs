//! Reads the files of a node that is not running: for a recovery, a backup or an export.
//!
//! Backups and exports often run on a timer. A node that starts meanwhile must wait for them instead of giving up, so
//! they also lock the directory itself, which no node does.

use std::fs::{File, TryLockError};
use std::io;
use std::path::Path;

use quorate_core::State;
use quorate_member::witness::is_witness;
use quorate_member::{identity, keys};
use quorate_raft::Identity;
use quorate_replica::{ReadError, SurvivingData};
use quorate_seal::KeyRing;
use quorate_storage::{DataDir, DataDirError, DurableLog, LogOptions, SegmentStore, SnapshotStore};

use super::BootError;
use crate::config::Config;

/// What backups and audit exports need. Holds no lock.
pub struct StoppedNode {
    pub data: SurvivingData,
    pub identity: Identity,
    pub segments: SegmentStore,
}

impl StoppedNode {
    /// `None` if this machine has no node, or if the node is running.
    ///
    /// # Errors
    /// The files cannot be read.
    pub fn read(config: &Config) -> Result<Option<StoppedNode>, BootError> {
        let root = &config.node.data_dir;
        let _reading = match File::open(root).and_then(|folder| folder.lock().map(|()| folder)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => return Ok(None),
            locked => locked.map_err(BootError::file("read", root))?,
        };
        let data_dir = match DataDir::open(root) {
            Err(DataDirError::Missing { .. } | DataDirError::Locked { .. }) => return Ok(None),
            opened => opened?,
        };
        let unusable = |why| BootError::Unavailable(format!("this node is stopped, and {why}; use another node"));
        Ok(Some(StoppedNode {
            data: read_until_bad_entry(&data_dir).map_err(unusable)?,
            identity: identity::load(&data_dir)?.0,
            segments: SegmentStore::open(&data_dir.segments_dir())?,
        }))
    }
}

/// Whether [`StoppedNode::read`] is at work in this data directory.
pub(super) fn is_being_read(root: &Path) -> bool {
    File::open(root).is_ok_and(|folder| matches!(folder.try_lock_shared(), Err(TryLockError::WouldBlock)))
}

/// The application key of the node with this state.
///
/// # Errors
/// It cannot be loaded, or is another cluster's.
pub fn load_keys(config: &Config, state: &State) -> Result<KeyRing, BootError> {
    let keys = keys::load(&config.key, &config.node.data_dir)?;
    match quorate_app::is_key_of(&keys, state) {
        true => Ok(keys),
        false => Err(BootError::Refused(
            "the application key does not belong to this cluster; replace it with the cluster's key".to_owned(),
        )),
    }
}

/// Applies as much of the log as can be applied.
pub(super) fn read_until_bad_entry(data_dir: &DataDir) -> Result<SurvivingData, ReadError> {
    match read(data_dir, None) {
        Err(ReadError::BadEntry(index)) => read(data_dir, Some(index)),
        result => result,
    }
}

pub(super) fn read(data_dir: &DataDir, stop_before: Option<u64>) -> Result<SurvivingData, ReadError> {
    let unusable = |why: &str| Err(io::Error::other(why).into());
    if is_witness(data_dir.root()) {
        return unusable("a witness has no application key");
    }
    if let Some(why) = data_dir.diverged().map_err(io::Error::other)? {
        return unusable(&format!("its state had diverged from the cluster's ({why})"));
    }
    let snapshots = SnapshotStore::open(&data_dir.snapshots_dir()).map_err(io::Error::other)?;
    let log = DurableLog::open(&data_dir.log_dir(), LogOptions::default()).map_err(io::Error::other)?;
    let data = SurvivingData::read(&log, &snapshots, stop_before);
    log.close()?;
    match data? {
        data if data.state.cluster().is_some() => Ok(data),
        _ => unusable("it has not received any data"),
    }
}

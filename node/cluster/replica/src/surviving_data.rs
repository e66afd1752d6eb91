//! The state of a stopped node, read from its files without consensus.

use std::io;

use quorate_core::{Level, Stamp, State, apply};
use quorate_raft::ports::Log;
use quorate_raft::recovery::{LogEnd, replay};
use quorate_storage::SnapshotStore;

use crate::rows::read_state;

/// Everything that a node has received.
pub struct SurvivingData {
    /// After the last entry of the log, committed or not. Still holds the segments that closed after the snapshot.
    pub state: State,
    /// That entry, and the members.
    pub end: LogEnd,
}

impl SurvivingData {
    /// Loads the newest snapshot, and applies the log to it. Writes nothing.
    ///
    /// # Errors
    /// When the files are damaged, or a newer version wrote them.
    pub fn read(log: &dyn Log, snapshots: &SnapshotStore) -> io::Result<SurvivingData> {
        let snapshot = snapshots.latest().map_err(io::Error::other)?;
        let mut state = match &snapshot {
            Some(file) => {
                let records = file.records().map_err(io::Error::other)?;
                read_state(records.map(|record| record.map_err(io::Error::other)))?
            }
            None => State::new(),
        };
        let end = replay(log, snapshot.as_deref(), |ms, command| {
            apply(&mut state, Stamp { ms }, command)
                .map(drop)
                .map_err(io::Error::other)
        })?;
        state.level().within(Level::CURRENT).map_err(io::Error::other)?;
        Ok(SurvivingData { state, end })
    }
}

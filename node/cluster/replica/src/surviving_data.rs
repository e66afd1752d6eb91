//! The state of a stopped node, read from its files without consensus.

use std::io;

use quorate_core::{Level, Stamp, State};
use quorate_raft::ports::Log;
use quorate_raft::recovery::{LogEnd, replay};
use quorate_storage::SnapshotStore;

use crate::applying::{try_apply, try_decode};
use crate::lost_entries::LostEntries;
use crate::rows::read_state;

/// Everything that a node has received.
pub struct SurvivingData {
    /// After the last entry that is not lost, committed or not. Still holds the segments that closed after the
    /// snapshot.
    pub state: State,
    /// The last entry of the whole log, and the members.
    pub end: LogEnd,
    /// The entries that were left out.
    pub lost: Option<LostEntries>,
}

/// Why a stopped node's state cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum ReadError {
    /// It panics, or does not decode.
    #[error("log entry {0} cannot be applied")]
    BadEntry(u64),
    /// The entry to stop before is part of the snapshot, is beyond the log, or has no commands.
    #[error("its log has no entry {0} to stop before")]
    NoSuchEntry(u64),
    /// The files are damaged, or a newer version wrote them.
    #[error(transparent)]
    Unreadable(#[from] io::Error),
}

impl SurvivingData {
    /// Loads the newest snapshot, and applies the log to it: all of it, or the entries before the index `stop_before`.
    /// Writes nothing.
    ///
    /// # Errors
    /// [`ReadError`].
    pub fn read(
        log: &dyn Log,
        snapshots: &SnapshotStore,
        stop_before: Option<u64>,
    ) -> Result<SurvivingData, ReadError> {
        let snapshot = snapshots.latest().map_err(io::Error::other)?;
        let mut state = match &snapshot {
            Some(file) => {
                let records = file.records().map_err(io::Error::other)?;
                read_state(records.map(|record| record.map_err(io::Error::other)))?
            }
            None => State::new(),
        };
        let (mut lost, mut bad) = (None, None);
        let end = replay(log, snapshot.as_deref(), |index, ms, commands| {
            if stop_before == Some(index) {
                lost = Some(LostEntries::new(index, &state));
            }
            let mut apply = |bytes: &[u8]| try_apply(&mut state, Stamp { ms }, &try_decode(bytes)?);
            if let Some(lost) = &mut lost {
                lost.take(index, Stamp { ms }, commands);
            } else if !commands.iter().all(|bytes| apply(bytes).is_some()) {
                bad = Some(index);
                return Err(io::ErrorKind::InvalidData.into());
            }
            Ok(())
        });
        // The level comes first: the commands of a newer one do not decode, but nothing is wrong with them.
        state.level().within(Level::CURRENT).map_err(io::Error::other)?;
        let end = end.map_err(|error| bad.map_or(error.into(), ReadError::BadEntry))?;
        match stop_before {
            Some(index) if lost.is_none() => Err(ReadError::NoSuchEntry(index)),
            _ => Ok(SurvivingData { state, end, lost }),
        }
    }

    /// The index of the last entry that the state includes.
    pub fn applied_index(&self) -> u64 {
        match &self.lost {
            Some(lost) => lost.first.saturating_sub(1),
            None => self.end.last.map_or(0, |last| last.index),
        }
    }
}

//! The journal of an isolation on a node that has stopped. It may be the only record of that node's logins.

use std::sync::Arc;

use quorate_app::isolation::JournalRecords;
use quorate_core::{NodeId, State};
use quorate_replica::DiskJournal;
use quorate_storage::{DataDir, DataDirError, JournalStore};

use super::BootError;
use crate::config::Config;

/// The journal, and the state that has the names of its users and clients, unless that cannot be read.
///
/// # Errors
/// [`BootError::Refused`] if the node is running.
pub fn read_with_state(config: &Config) -> Result<(JournalRecords, Option<State>), BootError> {
    let data_dir = DataDir::open(&config.node.data_dir).map_err(|error| match error {
        DataDirError::Locked { .. } => BootError::Refused(
            "this node is running. Stop it first, or read its journal with `quorate isolation report`".to_owned(),
        ),
        other => other.into(),
    })?;
    let journal = read(&data_dir)?;
    Ok((
        journal,
        super::stopped::read_until_bad_entry(&data_dir).ok().map(|it| it.state),
    ))
}

pub(super) fn exists(data_dir: &DataDir) -> Result<bool, BootError> {
    Ok(read(data_dir)?.by_entry(0..u64::MAX).next().is_some())
}

fn read(data_dir: &DataDir) -> Result<JournalRecords, BootError> {
    let (folder, node) = (data_dir.journal_dir(), NodeId(data_dir.identity().node_id));
    let disk = Arc::new(DiskJournal(JournalStore::new(&folder)));
    JournalRecords::read(disk, node).map_err(BootError::file("read", &folder))
}

/// For a node that has a journal: adds a warning to the errors that advise emptying the data directory.
pub(super) fn with_warning(error: BootError) -> BootError {
    match error {
        BootError::Refused(_) | BootError::Quarantine { .. } => BootError::Refused(format!(
            "{error}\nThe data directory holds a journal with logins from an isolation that are not in the audit log. \
             Before you empty it, run `quorate isolation export --json > journal.json`"
        )),
        other => other,
    }
}

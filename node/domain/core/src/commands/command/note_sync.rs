//! Records that all users of a directory were read. Issued by the node that synchronised it.
//!
//! Every node can then tell how old the users' groups are at most. The directory's revision stays as it is, because a
//! new one would make the nodes reconnect.

use minicbor::{Decode, Encode};

use crate::{
    commands::decide::Decided,
    stored::{
        configured::{Directory, DirectoryId, Registered},
        state::State,
    },
    values::{level::Level, outcome::Refusal},
};

/// A synchronisation is complete.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct NoteSync {
    #[n(0)]
    pub directory: DirectoryId,
    /// When the synchronisation started, in ms since 1970.
    #[n(1)]
    pub started_ms: u64,
    /// How often the directory's group settings had changed by then. From level 4 on.
    #[n(2)]
    pub group_changes: Option<u32>,
}

impl NoteSync {
    /// See [`crate::Command::required_level`].
    pub(crate) fn required_level(&self) -> Level {
        self.group_changes.map_or(Level::THIRD, |_| Level::FOURTH)
    }

    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        let mut directory = Directory::clone(state.directory(self.directory).ok_or(Refusal::NotFound)?);
        // A clock that is ahead must not make groups look fresh for longer.
        directory.settings.synced_ms = Some(self.started_ms.min(now_ms));
        if let Some(changes) = &mut directory.settings.group_changes {
            changes.synced = self.group_changes.unwrap_or(0);
            changes.changes_users = false;
        }
        Ok(Decided::done(state.revision(), vec![DirectoryId::saved(directory)]))
    }
}

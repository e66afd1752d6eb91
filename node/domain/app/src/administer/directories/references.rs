//! Keeping the configured names bound to their entries, and confirming other entries.

use quorate_core::change::ConfirmReference;
use quorate_core::{Actor, Change};

use super::UserDirectories;
use crate::administer::AdminError;

impl UserDirectories {
    /// Looks up all names in the directories that have users.
    pub async fn follow_names(&self) {
        let state = self.submitter.state();
        let mut directories = Vec::from_iter(state.directories().map(|it| it.id));
        directories.retain(|id| state.people_of(*id).next().is_some());
        for directory in directories {
            self.submitter.binder.bind_all(directory).await;
        }
    }

    /// Looks up the names that a configuration file has added.
    pub async fn bind_new_names(&self) {
        self.submitter.binder.bind_new(None).await;
    }

    /// Accepts what a name matches now.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn confirm_reference(&self, actor: Actor, change: ConfirmReference) -> Result<(), AdminError> {
        self.submitter
            .administer_watched(actor, vec![Change::ConfirmReference(change)], true)
            .await
    }
}

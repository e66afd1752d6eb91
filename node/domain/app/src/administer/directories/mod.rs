//! Directories in operation: test them, synchronise and relink their users, and report their state. Their settings are
//! changed through [`crate::ConfiguredObjects`].

mod batches;
mod examine;
mod group_uses;
mod groups;
pub(super) mod probe;
mod references;
mod relink;
mod sync;

use std::sync::Arc;
use std::time::Duration;

use quorate_core::change::ForgetPasswords;
use quorate_core::{Actor, Change, Directory, DirectoryId, Revision};
use tokio::sync::Semaphore;

pub use self::groups::{GroupProblem, GroupSearch};
pub use self::relink::{Relink, RelinkPlan, RelinkSelection};
pub use self::sync::{SyncOrder, SyncReport};
use super::Submitter;
use super::configured::read;
use crate::administer::AdminError;
use crate::ports::{Deps, Directories, DirectoryStatus};

/// Tests and synchronisation of directories.
#[derive(Clone)]
pub struct UserDirectories {
    submitter: Arc<Submitter>,
    directories: Arc<dyn Directories>,
    group_searches: Arc<Semaphore>,
}

impl UserDirectories {
    pub(super) fn new(deps: &Deps, submitter: &Arc<Submitter>) -> Self {
        Self {
            submitter: Arc::clone(submitter),
            directories: Arc::clone(&deps.directories),
            group_searches: Arc::new(Semaphore::new(crate::limits::GROUP_SEARCHES)),
        }
    }

    /// Deletes all remembered passwords of a directory's users.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn forget_passwords(
        &self,
        actor: Actor,
        directory: DirectoryId,
        expected: Option<Revision>,
    ) -> Result<Arc<Directory>, AdminError> {
        let change = Change::ForgetPasswords(ForgetPasswords { directory, expected });
        self.submitter.administer(actor, vec![change]).await?;
        read(&self.submitter.state(), directory)
    }

    /// How often a directory's users are synchronised automatically; `None` for never.
    #[must_use]
    pub fn sync_interval(&self, directory: &Directory) -> Option<Duration> {
        self.directories.sync_interval(directory)
    }

    /// Whether a directory's settings allow password resets.
    #[must_use]
    pub fn allows_resets(&self, directory: &Directory) -> bool {
        self.directories.allowed(directory).reset_passwords
    }

    /// Finds out whether the failed controllers of a directory work again.
    pub async fn recheck(&self, directory: &Directory) {
        self.directories.recheck(directory).await;
    }

    /// Lets the next login or recheck try every controller of a directory.
    pub fn end_pauses(&self, directory: &Directory) {
        self.directories.end_pauses(directory);
    }

    /// The status of a directory, as seen by this node.
    #[must_use]
    pub fn directory_standing(&self, directory: &Directory) -> DirectoryStatus {
        self.directories.standing(directory)
    }
}

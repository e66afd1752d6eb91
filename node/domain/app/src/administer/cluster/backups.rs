//! Backups: authorised and audited before anything is written.

use quorate_core::command::BackUp;
use quorate_core::{Actor, Command};
use tokio::time::Instant;

use super::ClusterOperations;
use crate::administer::AdminError;
use crate::limits;

impl ClusterOperations {
    /// Records in the log that a backup is permitted for this actor, or for the node itself if there is none. When this
    /// returns, the local state includes everything that was acknowledged before the call.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn permit_backup(&self, actor: Option<Actor>) -> Result<(), AdminError> {
        let command = Command::BackUp(BackUp {
            actor,
            node: self.submitter.node,
        });
        self.submitter.execute(&command).await?;
        let deadline = Instant::now() + limits::ADMINISTRATION_DEADLINE;
        self.submitter.replica.barrier(deadline).await?;
        Ok(())
    }
}

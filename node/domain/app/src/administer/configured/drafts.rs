//! Testing the connection of a directory or a message gateway before it is saved.
//!
//! A test is not audited, so it is allowed only if the actor could save the draft, and it never sends a stored secret
//! to a new destination, whatever the actor's role.

use quorate_core::{Configured, DirectoryId, GatewayId, Record, Revision};
use tokio::time::Instant;

use super::{ConfiguredObjects, Edit};
use crate::administer::AdminError;
use crate::administer::{ChangeOptions, LockoutPolicy};
use crate::limits;
use crate::ports::ExaminedStep;

impl ConfiguredObjects {
    /// The revision with which adapters see a draft.
    pub const UNSAVED: Revision = quorate_core::configuration::STAGED;

    /// Tests a directory up to the search for users. The edit must have started with [`Edit::for_test`].
    ///
    /// # Errors
    /// Those with which saving would fail.
    pub async fn test_directory_draft(&self, edit: Edit<DirectoryId>) -> Result<Vec<ExaminedStep>, AdminError> {
        Ok(self.directories.examine(&self.unsaved(edit).await?, None).await)
    }

    /// Tests an email gateway without sending a message. The edit must have started with [`Edit::for_test`].
    ///
    /// # Errors
    /// Those with which saving would fail.
    pub async fn test_gateway_draft(&self, edit: Edit<GatewayId>) -> Result<Vec<ExaminedStep>, AdminError> {
        let gateway = self.unsaved(edit).await?;
        Ok(self
            .notifier
            .probe(&gateway, Instant::now() + limits::CARRY_DEADLINE)
            .await)
    }

    async fn unsaved<Id: Configured>(&self, edit: Edit<Id>) -> Result<Record<Id, Id::Settings>, AdminError> {
        tracing::info!(actor = ?edit.actor, kind = Id::WHAT, "a test of unsaved settings was requested");
        let record = Record {
            id: edit.id,
            settings: edit.draft.settings.clone(),
            enabled: true,
            revision: Self::UNSAVED,
            epoch: 0,
        };
        let preview = ChangeOptions {
            lockout_policy: LockoutPolicy::Preview,
            ..ChangeOptions::default()
        };
        match self.with_options(preview).save(edit).await {
            Ok(_) | Err(AdminError::Previewed(..)) => Ok(record),
            Err(error) => Err(error),
        }
    }
}

//! Upgrades: raising the level in force once all members know the next one.
//!
//! Until the level rises, each node can go back to its former release. After that, a release that does not know the
//! level stops at the entry that raised it.

use std::sync::Arc;
use std::time::Duration;

use quorate_core::command::RaiseLevel;
use quorate_core::{Actor, Command, Level, NodeId, Outcome};
use quorate_message::Message;
use tokio::time::Instant;

use super::ClusterOperations;
use crate::administer::AdminError;
use crate::cluster::jobs;
use crate::cluster::levels::common_level;
use crate::limits;
use crate::ports::{ClusterStatus, MemberKind, Proposed, Replica};

impl ClusterOperations {
    /// Raises the level to the highest that every member knows, and returns it.
    ///
    /// # Errors
    /// [`AdminError::HeldBack`] if a member does not answer or runs a former release.
    pub async fn finalize_upgrade(&self, actor: Actor) -> Result<Level, AdminError> {
        self.raise_level(actor, &self.submitter.replica.status()).await
    }

    /// The same without the replicas that do not answer. One that returns with a former release stops.
    ///
    /// # Errors
    /// As for [`Self::finalize_upgrade`].
    pub async fn force_upgrade(&self, actor: Actor) -> Result<Level, AdminError> {
        let mut status = self.submitter.replica.status();
        status
            .members
            .retain(|it| it.kind != MemberKind::Replica || it.release.is_some());
        self.raise_level(actor, &status).await
    }

    async fn raise_level(&self, actor: Actor, status: &ClusterStatus) -> Result<Level, AdminError> {
        let to = common_level(status, self.submitter.state().level()).map_err(AdminError::HeldBack)?;
        let raise = Command::RaiseLevel(RaiseLevel {
            actor: Some(actor),
            node: self.submitter.node,
            to,
        });
        self.submitter.execute(&raise).await?;
        Ok(self.submitter.state().level())
    }
}

/// Raises the level by itself, while this node leads, once every member has known a higher one for a while.
pub struct LevelKeeper {
    replica: Arc<dyn Replica>,
    node: NodeId,
    patience: Duration,
}

impl LevelKeeper {
    /// `patience` is how long every member must have known the next level; the count restarts with this process.
    #[must_use]
    pub fn new(replica: Arc<dyn Replica>, node: NodeId, patience: Duration) -> Self {
        Self {
            replica,
            node,
            patience,
        }
    }

    /// Watches the members in a loop. Never returns.
    pub async fn run(&self) {
        let mut ready_since: Option<(Level, Instant)> = None;
        loop {
            jobs::pause(limits::LEVEL_INTERVAL).await;
            let status = self.replica.status();
            let next = self.next_level(&status);
            ready_since = match (next, ready_since) {
                (Some(next), Some((level, since))) if next == level => Some((level, since)),
                (next, _) => next.map(|next| (next, Instant::now())),
            };
            if let Some((to, since)) = ready_since
                && since.elapsed() >= self.patience
                && status.leader == Some(self.node)
            {
                self.raise(to).await;
            }
        }
    }

    fn next_level(&self, status: &ClusterStatus) -> Option<Level> {
        let in_force = self.replica.state().level();
        let common = common_level(status, in_force).ok();
        common.filter(|common| *common > in_force)
    }

    async fn raise(&self, to: Level) {
        let raise = Command::RaiseLevel(RaiseLevel {
            actor: None,
            node: self.node,
            to,
        });
        let deadline = Instant::now() + limits::ADMINISTRATION_DEADLINE;
        match self.replica.propose(&raise, deadline).await {
            Ok(Proposed {
                outcome: Outcome::Done { .. },
                ..
            }) => tracing::info!(%to, "every member knows the new cluster level; it is in force now"),
            Ok(Proposed { outcome, .. }) => tracing::warn!(?outcome, %to, "the cluster level was not raised; retrying"),
            Err(error) => {
                jobs::fail(Message::verbatim(error));
                tracing::debug!(%error, %to, "the cluster level was not raised; retrying");
            }
        }
    }
}

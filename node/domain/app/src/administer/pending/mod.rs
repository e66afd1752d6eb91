//! Pending changes: made, confirmed, undone, or undone by the leader when their time has passed.

#[cfg(test)]
mod tests;

use std::sync::Arc;

use quorate_core::command::{ConfirmChange, TakeBack, TakeBackOverdue};
use quorate_core::{Actor, Command, NodeId, Outcome, Pending, PendingId};
use quorate_message::Message;
use tokio::time::Instant;

use super::Submitter;
use crate::administer::AdminError;
use crate::cluster::jobs;
use crate::limits;
use crate::ports::{Clock, Proposed, Replica};

/// Changes that wait for confirmation.
#[derive(Clone)]
pub struct PendingChanges {
    submitter: Arc<Submitter>,
}

impl PendingChanges {
    pub(super) fn new(submitter: &Arc<Submitter>) -> Self {
        Self {
            submitter: Arc::clone(submitter),
        }
    }

    /// Finds a pending change by ID (`p-…`).
    ///
    /// # Errors
    /// [`AdminError::NotFound`].
    pub fn find_pending(&self, text: &str) -> Result<Arc<Pending>, AdminError> {
        let (state, none) = (self.submitter.state(), AdminError::NotFound { what: "pending change" });
        let id: Option<PendingId> = text.parse().ok();
        id.and_then(|id| state.pending_change(id)).cloned().ok_or(none)
    }

    /// Confirms a pending change and so makes it permanent.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn confirm_change(&self, actor: Actor, pending: PendingId) -> Result<(), AdminError> {
        let command = Command::ConfirmChange(ConfirmChange {
            request: self.submitter.request(),
            actor,
            node: self.submitter.node,
            pending,
        });
        self.submitter.execute(&command).await
    }

    /// Undoes a pending change now, before its time has passed.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn take_back_change(&self, actor: Actor, pending: PendingId) -> Result<(), AdminError> {
        let command = Command::TakeBack(TakeBack {
            request: self.submitter.request(),
            actor,
            node: self.submitter.node,
            pending,
        });
        self.submitter.execute(&command).await
    }
}

/// Undoes overdue changes while this node leads. Pending changes and their deadlines are part of the replicated state,
/// so they survive a change of leader and a restart.
pub struct PendingKeeper {
    replica: Arc<dyn Replica>,
    clock: Arc<dyn Clock>,
    node: NodeId,
}

impl PendingKeeper {
    #[must_use]
    pub fn new(replica: Arc<dyn Replica>, clock: Arc<dyn Clock>, node: NodeId) -> Self {
        Self { replica, clock, node }
    }

    /// Checks for overdue changes in a loop. Never returns.
    pub async fn run(&self) {
        loop {
            jobs::pause(limits::PENDING_INTERVAL).await;
            self.look().await;
        }
    }

    /// Undoes all changes that are overdue now. If that fails (leadership lost, clock behind the cluster's), the next
    /// call tries again.
    pub async fn look(&self) {
        for pending in self.overdue() {
            let command = Command::TakeBackOverdue(TakeBackOverdue {
                node: self.node,
                pending,
            });
            let deadline = Instant::now() + limits::ADMINISTRATION_DEADLINE;
            match self.replica.propose(&command, deadline).await {
                Ok(Proposed {
                    outcome: Outcome::Done { .. },
                    ..
                }) => tracing::info!(%pending, "a change was not confirmed in time and has been undone"),
                Ok(Proposed { outcome, .. }) => {
                    tracing::debug!(?outcome, %pending, "an overdue change was not undone; retrying")
                }
                Err(error) => {
                    jobs::fail(Message::verbatim(error));
                    tracing::debug!(%error, %pending, "an overdue change was not undone; retrying");
                }
            }
        }
    }

    fn overdue(&self) -> Vec<PendingId> {
        if self.replica.leader_id() != Some(self.node) {
            return Vec::new();
        }
        let state = self.replica.state();
        let now_ms = self.clock.now_ms().max(state.stamp().ms);
        let overdue = state.pending().filter(|pending| pending.is_overdue(now_ms));
        overdue.map(|pending| pending.id).collect()
    }
}

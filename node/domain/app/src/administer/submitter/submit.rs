//! Proposes an administrative command until its outcome is known.

use std::time::Duration;

use quorate_core::command::{Administer, TryChange};
use quorate_core::{Actor, Change, Command, Fingerprint, Outcome, PendingId, Refusal, limits as core_limits};
use quorate_message::msg;
use tokio::time::Instant;

use super::Submitter;
use super::weakening::{WeakeningPolicy, is_policy_change, weakening_policy};
use crate::administer::AdminError;
use crate::administer::error::{not_undoable, unexpected};
use crate::limits;
use crate::ports::{ProposeError, Proposed};

impl Submitter {
    /// Makes these changes as one atomic command and waits until they can be read here.
    pub(crate) async fn administer(&self, actor: Actor, changes: Vec<Change>) -> Result<(), AdminError> {
        let can_weaken = changes.iter().any(is_policy_change);
        self.administer_watched(actor, changes, can_weaken).await
    }

    /// The same, for a caller that knows whether the changes can weaken a way in.
    pub(crate) async fn administer_watched(
        &self,
        actor: Actor,
        changes: Vec<Change>,
        can_weaken: bool,
    ) -> Result<(), AdminError> {
        self.check_lockouts(actor, &changes).await?;
        let mut watched = None;
        match weakening_policy() {
            Some(WeakeningPolicy::Refuse) if can_weaken => self.refuse_weakening(actor, changes.clone()).await?,
            Some(WeakeningPolicy::Warn) if can_weaken => watched = Some((self.state(), changes.clone())),
            _ => {}
        }
        let command = match self.options.confirm_within_ms {
            None => Command::Administer(self.atomic_command(actor, changes)),
            Some(within_ms) => self.pending_command(actor, changes, within_ms)?,
        };
        match self.submit(&command, limits::ADMINISTRATION_DEADLINE).await {
            Ok(Outcome::Done { .. }) => {
                if let Some((before, changes)) = watched {
                    self.report_weakening(before, actor, changes).await;
                }
                Ok(())
            }
            Ok(other) => Err(unexpected(other)),
            Err(AdminError::InUse(_)) => Err(AdminError::InUse(self.referrers(&command))),
            Err(error) => Err(error),
        }
    }

    /// The changes as one atomic command.
    pub(crate) fn atomic_command(&self, actor: Actor, changes: Vec<Change>) -> Administer {
        Administer {
            request: self.request(),
            actor,
            node: self.node,
            changes,
        }
    }

    /// The ID for a change that has to be confirmed within this time.
    pub(crate) fn pending_id(&self, within_ms: u64) -> Result<PendingId, AdminError> {
        let lasts = core_limits::CONFIRM_WITHIN_MS;
        if !lasts.contains(&within_ms) {
            let hint = msg::use_range_one_day(lasts.start(), lasts.end());
            return Err(AdminError::field("confirm_within_ms", msg::is_out_of_range(), hint));
        }
        Ok(PendingId(self.random_id()))
    }

    /// A command for a change that has to be confirmed.
    fn pending_command(&self, actor: Actor, changes: Vec<Change>, within_ms: u64) -> Result<Command, AdminError> {
        let pending = self.pending_id(within_ms)?;
        let [change] = <[Change; 1]>::try_from(changes).map_err(|_| not_undoable())?;
        Ok(Command::TryChange(TryChange {
            request: self.request(),
            actor,
            node: self.node,
            change,
            pending,
            within_ms,
        }))
    }

    /// Makes these changes as one atomic command, or returns the position of the refused change and the reason, for
    /// callers that continue without it.
    pub(crate) async fn propose_changes(
        &self,
        actor: Actor,
        changes: Vec<Change>,
        patience: Duration,
    ) -> Result<Option<(usize, Refusal)>, AdminError> {
        let command = Command::Administer(self.atomic_command(actor, changes));
        let deadline = Instant::now() + patience;
        let Proposed { index, outcome } = self.courier.propose_and_notify(&command, deadline).await?;
        // Logins make a directory's changes too, so those have not waited yet.
        if !command.can_revoke() {
            let waited = self.replica.wait_for_lease_holders(Some(index), deadline).await;
            waited.map_err(|_| ProposeError::Unknown)?;
        }
        match outcome {
            Outcome::Done { .. } => {
                self.until_applied(index, deadline).await?;
                Ok(None)
            }
            Outcome::ChangeRefused { index: at, refusal } => {
                // The caller looks for the reason in this node's state, so that must include what caused the refusal.
                let _ = self.replica.wait_applied(index, deadline).await;
                Ok(Some((at as usize, refusal)))
            }
            Outcome::Refused(refusal) => Err(refusal.into()),
            other => Err(unexpected(other)),
        }
    }

    /// Like [`Self::propose_changes`], for callers that stop at a refused change.
    pub(crate) async fn apply_all(
        &self,
        actor: Actor,
        changes: Vec<Change>,
        patience: Duration,
    ) -> Result<(), AdminError> {
        let refused = self.propose_changes(actor, changes, patience).await?;
        refused.map_or(Ok(()), |(_, refusal)| Err(refusal.into()))
    }

    /// Submits a command with the usual deadline, for callers that only need to know whether it succeeded.
    pub(crate) async fn execute(&self, command: &Command) -> Result<(), AdminError> {
        self.submit(command, limits::ADMINISTRATION_DEADLINE).await.map(drop)
    }

    /// Proposes a command until its outcome is known, then waits until the local state includes it.
    pub(crate) async fn submit(&self, command: &Command, patience: Duration) -> Result<Outcome, AdminError> {
        let deadline = Instant::now() + patience;
        let Proposed { index, outcome } = self.courier.propose_and_notify(command, deadline).await?;
        match outcome {
            Outcome::Refused(refusal) | Outcome::ChangeRefused { refusal, .. } => {
                if refusal == Refusal::InUse {
                    // The caller looks in this node's state for what is in the way.
                    let _ = self.replica.wait_applied(index, deadline).await;
                }
                Err(refusal.into())
            }
            Outcome::Verdict { .. } | Outcome::Done { .. } | Outcome::Node(_) | Outcome::Queued { .. } => {
                self.until_applied(index, deadline).await?;
                Ok(outcome)
            }
        }
    }

    /// Callers read their result from this node's state, which must not be the one from before their change.
    async fn until_applied(&self, index: u64, deadline: Instant) -> Result<(), AdminError> {
        let applied = self.replica.wait_applied(index, deadline).await;
        applied.map_err(|_| AdminError::NotApplied)
    }

    /// A random request ID, by which the cluster recognises a command that is proposed twice.
    pub(crate) fn request(&self) -> Fingerprint {
        Fingerprint(self.random())
    }
}

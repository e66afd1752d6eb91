//! Guard for changes that could lock out users by surprise: allow them, warn of them, refuse or preview them.

use std::cell::Cell;

use quorate_analysis::lockout::{Lockouts, lockouts, state_after};
use quorate_core::{Actor, Change, ScopeFilter, State};

use super::Submitter;
use crate::administer::AdminError;
use crate::limits;

/// What to do if a change would lock out users.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum LockoutPolicy {
    /// Make the change anyway.
    #[default]
    Allow,
    /// Make the change, and report the users to [`watch_lockouts`].
    Warn,
    /// For scripts: refuse the change if [`Lockouts::stops_scripts`], and otherwise warn.
    RefuseOrWarn,
    /// Refuse the change if [`Lockouts::needs_confirmation`].
    Refuse,
    /// Change nothing and report who would be locked out, and which ways in would be weaker.
    Preview,
}

tokio::task_local! {
    /// Set only within [`watch_lockouts`].
    static LOCKED_OUT: Cell<Option<Lockouts>>;
}

/// Runs a use case, and also returns the lockouts to warn of if it has succeeded.
pub async fn watch_lockouts<T>(use_case: impl Future<Output = T>) -> (T, Option<Lockouts>) {
    let watched = async { (use_case.await, LOCKED_OUT.with(Cell::take)) };
    LOCKED_OUT.scope(Cell::new(None), watched).await
}

fn warn(found: Lockouts) {
    if found.needs_confirmation {
        let _ = LOCKED_OUT.try_with(|slot| slot.set(Some(found)));
    }
}

impl Submitter {
    /// Stops a use case before its change is made, if [`LockoutPolicy`] says so.
    ///
    /// Lockouts are computed from this node's state just before the change is proposed; a change committed in between
    /// is not seen. This guards against surprises, not against races.
    pub(crate) async fn check_lockouts(&self, actor: Actor, changes: &[Change]) -> Result<(), AdminError> {
        match self.options.lockout_policy {
            LockoutPolicy::Allow => Ok(()),
            LockoutPolicy::Warn => {
                // Only the cluster may refuse such a change.
                warn(self.lockouts(actor, changes).await.unwrap_or_default());
                Ok(())
            }
            LockoutPolicy::RefuseOrWarn => match self.lockouts(actor, changes).await? {
                found if found.stops_scripts => Err(AdminError::WouldLockOut(found)),
                found => {
                    warn(found);
                    Ok(())
                }
            },
            LockoutPolicy::Refuse => match self.lockouts(actor, changes).await {
                Ok(found) if found.needs_confirmation => Err(AdminError::WouldLockOut(found)),
                // The cluster's refusal also names what uses the object.
                Ok(_) | Err(AdminError::InUse(_)) => Ok(()),
                Err(error) => Err(error),
            },
            LockoutPolicy::Preview => {
                self.stop_if_captured(actor, changes)?;
                let lockouts = self.lockouts(actor, changes).await?;
                let weakened = self.weakened_by(self.state(), actor, changes.to_vec(), limits::WEAKEST_PREVIEW_WAIT);
                Err(AdminError::Previewed(lockouts, weakened.await))
            }
        }
    }

    /// The users that the changes would lock out. May check every user, so it runs on a blocking thread, away from
    /// logins.
    async fn lockouts(&self, actor: Actor, changes: &[Change]) -> Result<Lockouts, AdminError> {
        // A decision needs the whole state.
        let (this, before) = (self.clone(), self.replica.replicated_state());
        let command = self.atomic_command(actor, changes.to_vec());
        let look = move || {
            state_after(&before, &command).map(|after| this.lockouts_between(actor, &before, &after, &command.changes))
        };
        let found = crate::run_blocking(look).await;
        Ok(found.map_err(|_| AdminError::Overloaded)??)
    }

    /// The same for changes whose result is known. Leaves out the users outside the actor's scopes.
    pub(crate) fn lockouts_between(&self, actor: Actor, before: &State, after: &State, changes: &[Change]) -> Lockouts {
        let scopes = ScopeFilter::of(before, actor);
        let (before, after) = (self.assessor(before), self.assessor(after));
        lockouts(&before, &after, changes, scopes.as_ref(), limits::LOCKOUTS_NAMED)
    }
}

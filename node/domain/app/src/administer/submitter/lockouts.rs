//! Guard for changes that could lock out users by surprise: allow, refuse or preview them.

use quorate_analysis::lockout::{Lockouts, lockouts};
use quorate_core::{Actor, Change};

use super::Submitter;
use crate::administer::AdminError;
use crate::limits;

/// What to do if a change would lock out users.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum LockoutPolicy {
    /// Make the change anyway.
    #[default]
    Allow,
    /// Refuse the change if a user who can log in now could no longer do so.
    Refuse,
    /// Change nothing and report who would be locked out, and which ways in would be weaker.
    Preview,
}

impl Submitter {
    /// Stops a use case before its change is made, if [`LockoutPolicy`] says so.
    ///
    /// Lockouts are computed from this node's state just before the change is proposed; a change committed in between
    /// is not seen. This guards against surprises, not against races.
    pub(crate) async fn check_lockouts(&self, actor: Actor, changes: &[Change]) -> Result<(), AdminError> {
        match self.options.lockout_policy {
            LockoutPolicy::Allow => Ok(()),
            LockoutPolicy::Refuse => match self.lockouts(actor, changes).await? {
                found if found.needs_confirmation => Err(AdminError::WouldLockOut(found)),
                _ => Ok(()),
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
        // A decision needs the whole state. The result leaves out the users outside the actor's scopes.
        let state = self.replica.replicated_state();
        let command = self.atomic_command(actor, changes.to_vec());
        let look = move || lockouts(&state, &command, limits::LOCKOUTS_NAMED);
        let found = crate::run_blocking(look).await;
        Ok(found.map_err(|_| AdminError::Overloaded)??)
    }
}

//! The sessions of users, as administrators list and end them.

use quorate_core::change::EndSessions;
use quorate_core::gate::ActiveSession;
use quorate_core::{Actor, Change, SessionId, UserId};

use super::Users;
use crate::administer::AdminError;

impl Users {
    /// The stored remembered logins of a user, the newest first. They show where the user has signed in, as the user's logins do.
    ///
    /// # Errors
    /// [`AdminError`].
    pub fn sessions(&self, actor: Actor, user: UserId) -> Result<Vec<ActiveSession>, AdminError> {
        let state = self.submitter.state();
        actor.may_read_logins(&state, user)?;
        Ok(state.active_sessions(user, self.submitter.clock.now_ms()))
    }

    /// Ends one session of a user, or all. Once this returns, every node refuses them.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn end_sessions(&self, actor: Actor, user: UserId, session: Option<SessionId>) -> Result<(), AdminError> {
        let change = Change::EndSessions(EndSessions { user, session });
        self.submitter.administer(actor, vec![change]).await
    }
}

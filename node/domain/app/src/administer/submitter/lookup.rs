//! The lookups and permission checks that use cases of every subject start with.

use std::sync::Arc;

use quorate_core::{Actor, Permission, Token, User, UserId};

use super::Submitter;
use crate::administer::AdminError;

impl Submitter {
    /// Checks whether the actor currently has a permission. The log checks again; this check avoids wasted work and
    /// protects operations that do not go through the log.
    ///
    /// # Errors
    /// [`AdminError::Missing`], or [`AdminError::NotAllowed`] if the actor is no longer an administrator.
    pub(crate) fn permit(&self, actor: Actor, permission: Permission) -> Result<(), AdminError> {
        Ok(actor.permit(&self.state(), permission)?)
    }

    /// Checks whether the actor may manage this token's owner. Must be called before a code is compared: otherwise the
    /// answer would reveal to the actor which codes are right.
    pub(crate) fn check_owner(&self, actor: Actor, token: &Token) -> Result<(), AdminError> {
        Ok(actor.may_help(&self.state(), Permission::VerifyTokens, token.user)?)
    }

    pub(crate) fn read_user(&self, id: UserId) -> Result<Arc<User>, AdminError> {
        let state = self.state();
        state.user(id).cloned().ok_or(AdminError::NotFound { what: "user" })
    }
}

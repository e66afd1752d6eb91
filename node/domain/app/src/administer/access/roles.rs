//! Roles: what users may do, and what the policy requires of them. The log decides who may assign which role.

use std::sync::Arc;

use quorate_core::change::{SetRoleRule, SetUserAccess};
use quorate_core::{Actor, Change, Mfa, Policy, Revision, Role, RoleRule, Trust, User, UserId, limits as core_limits};
use quorate_message::msg;

use super::Access;
use crate::administer::AdminError;

/// Changes to a user's access; `None` leaves a setting unchanged.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct AccessChange {
    pub role: Option<Role>,
    pub mfa: Option<Mfa>,
    pub trust: Option<Trust>,
}

impl Access {
    /// Changes a user's role, or the user's exceptions from the policy for that role.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn change_access(
        &self,
        actor: Actor,
        user: UserId,
        expected: Option<Revision>,
        change: AccessChange,
    ) -> Result<Arc<User>, AdminError> {
        self.submitter.read_user(user)?;
        self.submitter
            .administer(actor, vec![change.of(user, expected)])
            .await?;
        self.submitter.read_user(user)
    }

    /// Sets the policy for a role.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn set_role_rule(
        &self,
        actor: Actor,
        role: Role,
        expected: Option<Revision>,
        rule: RoleRule,
    ) -> Result<Policy, AdminError> {
        let bounds = core_limits::TRUST_MS;
        if !bounds.contains(&rule.trust_ms) {
            let hint = msg::use_range_hour_to_year(bounds.start(), bounds.end());
            return Err(AdminError::field("trust_ms", msg::is_out_of_range(), hint));
        }
        let change = Change::SetRoleRule(SetRoleRule { expected, role, rule });
        self.submitter.administer(actor, vec![change]).await?;
        Ok(self.submitter.state().policy().clone())
    }
}

impl AccessChange {
    pub(crate) fn of(self, user: UserId, expected: Option<Revision>) -> Change {
        Change::SetUserAccess(SetUserAccess {
            user,
            expected,
            role: self.role,
            mfa: self.mfa,
            trust: self.trust,
        })
    }
}

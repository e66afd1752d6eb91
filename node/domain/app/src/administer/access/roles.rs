//! Roles: what users may do, and what the policy requires of them. The log decides who may assign which role.

use std::sync::Arc;

use quorate_core::change::{AssignedScopes, ConfirmCredentials, SetRoleRule, SetUserAccess};
use quorate_core::{
    Actor, Change, Mfa, Policy, Revision, Role, RoleRule, State, Trust, User, UserId, limits as core_limits,
};
use quorate_message::msg;

use super::Access;
use crate::administer::AdminError;
use crate::clients::fields::FieldErrors;

/// Changes to a user's access; `None` leaves a setting unchanged.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct AccessChange {
    pub role: Option<Role>,
    pub mfa: Option<Mfa>,
    pub trust: Option<Trust>,
    pub scopes: Option<AssignedScopes>,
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
        let current = self.submitter.read_user(user)?;
        let mut errors = FieldErrors::default();
        change.check(&self.submitter.state(), current.role, &mut errors);
        errors.finish()?;
        self.submitter
            .administer(actor, vec![change.of(user, expected)])
            .await?;
        self.submitter.read_user(user)
    }

    /// Lets a user's present credentials open the role that the user has now.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn confirm_credentials(
        &self,
        actor: Actor,
        user: UserId,
        expected: Option<Revision>,
    ) -> Result<Arc<User>, AdminError> {
        if self.submitter.read_user(user)?.role == Role::User {
            let hint = msg::choose_console_user();
            return Err(AdminError::field("user", msg::may_not_use_console(), hint));
        }
        let change = Change::ConfirmCredentials(ConfirmCredentials { user, expected });
        self.submitter.administer(actor, vec![change]).await?;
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
    /// Reports what is wrong with the scopes, for a user who has this role now.
    pub(crate) fn check(&self, state: &State, current: Role, errors: &mut FieldErrors) {
        if let Some(AssignedScopes(scopes)) = &self.scopes {
            errors.add_violations(state.check_scopes(scopes.as_deref(), self.role.unwrap_or(current)));
        }
    }

    pub(crate) fn of(self, user: UserId, expected: Option<Revision>) -> Change {
        Change::SetUserAccess(SetUserAccess {
            user,
            expected,
            role: self.role,
            mfa: self.mfa,
            trust: self.trust,
            scopes: self.scopes,
        })
    }
}

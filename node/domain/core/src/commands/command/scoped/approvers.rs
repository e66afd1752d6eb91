//! Staff must not choose who approves their own logins.
//!
//! Every application counts, also one that the actor cannot use today, because a planted token would outlast that.
//! Caveat: a token that the actor gave to a user who became an approver later still approves.

use super::ScopeGuard;
use crate::{
    command::Actor,
    stored::{
        permissions::Permission,
        records::{Approval, Role, User, is_in_any},
        state::State,
    },
    values::{
        ids::UserId,
        level::LevelRule,
        outcome::{Refusal, ScopeLimit},
    },
};

impl Actor {
    /// Checks that the actor may give a user this local manager, or none. It also applies to staff without scopes.
    pub(crate) fn may_set_manager(&self, state: &State, user: UserId, new: Option<UserId>) -> Result<(), Refusal> {
        let Some(user) = state
            .user(user)
            .filter(|_| state.level().has(LevelRule::IndependentApprovers))
        else {
            return Ok(());
        };
        // The two differ if the manager was deleted.
        let stored = user.local.as_ref().and_then(|local| local.manager);
        if new == stored || new == user.local_manager(state).map(|manager| manager.id) {
            return Ok(());
        }
        ScopeLimit::OwnApprover.unless(!self.account(state).is_some_and(|own| can_act_as(state, user, own)))?;
        ScopeLimit::Manager.unless(
            user.manager(state)
                .is_none_or(|manager| self.see(state, manager.id).is_ok()),
        )
    }

    /// Refuses what would let staff with scopes answer in place of one of their approvers.
    pub(crate) fn protect_approver(&self, state: &State, permission: Permission, user: UserId) -> Result<(), Refusal> {
        use Permission::{GiveTemporaryCodes, ManageTokens, ManageUsers, ReplaceTokens};
        let takes_over = matches!(
            permission,
            ManageUsers | ManageTokens | GiveTemporaryCodes | ReplaceTokens
        );
        let own = self
            .account(state)
            .filter(|own| takes_over && own.scopes.is_some() && own.id != user);
        let Some((own, target)) = own.zip(state.user(user)) else {
            return Ok(());
        };
        let approves = approvals(state).any(|approval| {
            let state = state.unfiltered();
            let mut staff = state.administrators();
            staff.any(|it| can_act_as(&state, it, own) && approval.names(&state, target, it))
        });
        ScopeLimit::OwnApprover.unless(!approves)
    }

    /// The actor's account, if these rules apply. API tokens and agents have no logins to approve.
    fn account<'a>(&self, state: &'a State) -> Option<&'a User> {
        match *self {
            Actor::Session { user, .. } if state.level().has(LevelRule::IndependentApprovers) => {
                state.user(user).map(|user| &**user)
            }
            _ => None,
        }
    }
}

impl ScopeGuard {
    /// Refuses to add another user to a group that approves logins.
    pub(super) fn protect_approving_groups(&self, draft: &State, before: &User, after: &User) -> Result<(), Refusal> {
        let joins = |it: &Approval| is_in_any(after, it.group.as_slice()) && !is_in_any(before, it.group.as_slice());
        let is_other = self.actor.account(draft).is_some_and(|own| own.id != after.id);
        ScopeLimit::OwnApprover.unless(!(is_other && approvals(draft).any(joins)))
    }
}

/// Whether it is this user's account, or one whose password and tokens the user can set as an admin with scopes.
fn can_act_as(state: &State, user: &User, account: &User) -> bool {
    user.id == account.id
        || (user.role == Role::Admin
            && user.scopes.is_some()
            && !state.policy().protects(account.role)
            && state.may_manage(user.role, user.scopes.as_deref(), account))
}

fn approvals(state: &State) -> impl Iterator<Item = &Approval> {
    state
        .applications()
        .filter_map(|application| application.approval.as_ref())
}

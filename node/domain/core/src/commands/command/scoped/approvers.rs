//! Staff must not choose who approves their own logins.
//!
//! Caveat: staff with scopes can still manage the members of an approving group who are in those scopes.

use super::ScopeGuard;
use crate::{
    command::Actor,
    stored::{
        permissions::Permission,
        records::{Approval, User, is_in_any},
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
        ScopeLimit::OwnApprover.unless(!matches!(self, Actor::Session { user: own, .. } if *own == user.id))?;
        ScopeLimit::Manager.unless(
            user.manager(state)
                .is_none_or(|manager| self.see(state, manager.id).is_ok()),
        )
    }
}

impl ScopeGuard {
    /// Refuses what would let the actor answer in place of the actor's own manager.
    pub(super) fn protect_manager(&self, draft: &State, permission: Permission, user: UserId) -> Result<(), Refusal> {
        use Permission::{GiveTemporaryCodes, ManageTokens, ManageUsers, ReplaceTokens};
        let takes_over = matches!(
            permission,
            ManageUsers | ManageTokens | GiveTemporaryCodes | ReplaceTokens
        );
        let manager = self.own_account_unless(draft, user).and_then(|own| own.manager(draft));
        let approves = manager.is_some_and(|manager| manager.id == user) && approvals(draft).any(|it| it.manager);
        ScopeLimit::OwnApprover.unless(!(takes_over && approves))
    }

    /// Refuses to add another user to a group that approves logins.
    pub(super) fn protect_approving_groups(&self, draft: &State, before: &User, after: &User) -> Result<(), Refusal> {
        let joins = |it: &Approval| is_in_any(after, it.group.as_slice()) && !is_in_any(before, it.group.as_slice());
        ScopeLimit::OwnApprover
            .unless(self.own_account_unless(draft, after.id).is_none() || !approvals(draft).any(joins))
    }

    /// The actor's account, if it is not the changed one. API tokens and agents have no logins to approve.
    fn own_account_unless<'a>(&self, draft: &'a State, changed: UserId) -> Option<&'a User> {
        match self.actor {
            Actor::Session { user, .. } if user != changed && draft.level().has(LevelRule::IndependentApprovers) => {
                draft.user(user).map(|user| &**user)
            }
            _ => None,
        }
    }
}

fn approvals(state: &State) -> impl Iterator<Item = &Approval> {
    state
        .applications()
        .filter_map(|application| application.approval.as_ref())
}

//! Staff must not choose who approves their own logins.
//!
//! An application counts unless it is reserved for groups that the actor cannot join.
//! Caveat: a token that the actor gave to a user who became the actor's approver later still approves.

use super::ScopeGuard;
use crate::{
    command::Actor,
    stored::{
        configured::{ApplicationId, RuleAction},
        permissions::Permission,
        records::{Approval, Group, Role, User, is_in_any, may_be_in_any},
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
        let state = state.unfiltered();
        ScopeLimit::OwnApprover.unless(!needs_approval(&state, own, |it, staff| {
            it.names(&state, target, staff)
        }))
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
    /// Refuses to add another user to a group that approves the actor's logins.
    pub(super) fn protect_approving_groups(&self, draft: &State, before: &User, after: &User) -> Result<(), Refusal> {
        let joins = |it: &Approval| is_in_any(after, it.group.as_slice()) && !is_in_any(before, it.group.as_slice());
        let own = self.actor.account(draft).filter(|own| own.id != after.id);
        let approves = own.is_some_and(|own| needs_approval(&draft.unfiltered(), own, |it, _| joins(it)));
        ScopeLimit::OwnApprover.unless(!approves)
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

/// Whether anyone who can act as this account may need such an approval.
fn needs_approval(state: &State, account: &User, is_such: impl Fn(&Approval, &User) -> bool) -> bool {
    let mut approvals = state
        .applications()
        .filter_map(|it| Some((it.id, it.approval.as_ref()?)));
    approvals.any(|(id, approval)| {
        let mut staff = state.administrators();
        staff.any(|it| is_such(approval, it) && can_act_as(state, it, account) && !is_for_others(state, id, it))
    })
}

/// Whether the application is in use, but only for groups that the user is not in and that no scope lists. Disabled
/// clients and rules count, because they may be enabled again.
fn is_for_others(state: &State, application: ApplicationId, user: &User) -> bool {
    let is_listed = |wanted: &Group| {
        state
            .scopes()
            .flat_map(|it| &it.groups)
            .any(|it| wanted.means(it, None))
    };
    let excludes =
        |groups: &[Group]| !(groups.is_empty() || may_be_in_any(user, groups) || groups.iter().any(is_listed));
    let clients = state.clients().filter(|it| it.application == application);
    let mut uses = Vec::from_iter(clients.map(|it| excludes(&it.entrance.required_groups)));
    for rule in state
        .rules()
        .filter(|it| it.then == RuleAction::Application(application))
    {
        let client = rule.when.client.and_then(|id| state.client(id));
        uses.push(excludes(&rule.when.groups) || client.is_some_and(|it| excludes(&it.entrance.required_groups)));
    }
    !uses.is_empty() && !uses.contains(&false)
}

//! Whether users have enough approvers. Each group is read only once, because queries ask about all users.

use std::{
    borrow::Cow,
    cell::RefCell,
    collections::{BTreeMap, BTreeSet},
};

use quorate_core::{
    Approval, Group, State, User, UserId,
    plan::{can_be_asked, is_in_any},
};

/// The approvers of one state.
pub(crate) struct Approvers<'a> {
    /// Approvers count even if the reader's scopes hide them.
    state: Cow<'a, State>,
    /// Enough members of each group to approve a login of one of them.
    by_group: RefCell<BTreeMap<Group, Vec<UserId>>>,
}

impl<'a> Approvers<'a> {
    pub fn of(state: &'a State) -> Self {
        Approvers {
            state: state.unfiltered(),
            by_group: RefCell::default(),
        }
    }

    /// Whether enough other users can approve this user's logins. Locks end by themselves and do not count.
    pub fn are_enough(&self, approval: &Approval, user: &User) -> bool {
        let manager = approval.manager.then(|| user.manager(&self.state)).flatten();
        let mut found = BTreeSet::from_iter(manager.filter(|it| self.can_approve(it)).map(|it| it.id));
        if let Some(group) = &approval.group {
            let mut by_group = self.by_group.borrow_mut();
            let members = by_group.entry(group.clone()).or_insert_with(|| self.members(group));
            found.extend(members.iter().copied());
        }
        found.remove(&user.id);
        found.len() >= usize::from(approval.needed)
    }

    /// Whether the logins of others may depend on one of these users.
    pub fn include_any(&self, users: &BTreeSet<UserId>) -> bool {
        let state = &*self.state;
        let is_member = |approval: &Approval| {
            let mut users = users.iter().filter_map(|id| state.user(*id));
            users.any(|user| is_in_any(user, approval.group.as_slice()))
        };
        let is_manager = || {
            let mut managers = state.users_by_id().filter_map(|user| user.manager(state));
            managers.any(|manager| users.contains(&manager.id))
        };
        let approvals = || state.applications().filter_map(|it| it.approval.as_ref());
        approvals().any(is_member) || (approvals().any(|it| it.manager) && is_manager())
    }

    fn members(&self, group: &Group) -> Vec<UserId> {
        let all = self
            .state
            .candidates_in_group(group)
            .into_iter()
            .filter_map(|id| self.state.user(id));
        let members = all.filter(|user| is_in_any(user, std::slice::from_ref(group)) && self.can_approve(user));
        members
            .map(|user| user.id)
            .take(quorate_core::limits::APPROVALS_NEEDED + 1)
            .collect()
    }

    fn can_approve(&self, user: &User) -> bool {
        let now_ms = self.state.stamp().ms;
        self.state.may_log_in(user, now_ms) && can_be_asked(&self.state, user, now_ms)
    }
}

//! Whether users have enough approvers, for queries about all users. Asking about each one would read all the others.

use std::{
    cell::{OnceCell, RefCell},
    collections::{BTreeMap, BTreeSet},
};

use quorate_core::{
    Approval, DirectoryId, Fingerprint, Group, State, User, UserId,
    plan::{can_be_asked, is_in_any},
};

/// The approvers of one state. Each part is collected when it is first needed.
pub(crate) struct Approvers<'a> {
    state: &'a State,
    by_position: OnceCell<BTreeMap<(DirectoryId, Fingerprint), &'a User>>,
    /// Enough members of each group to approve a login of one of them.
    by_group: RefCell<BTreeMap<Group, Vec<UserId>>>,
}

impl<'a> Approvers<'a> {
    pub fn of(state: &'a State) -> Self {
        Approvers {
            state,
            by_position: OnceCell::new(),
            by_group: RefCell::default(),
        }
    }

    /// Whether enough other users can approve this user's logins. Locks end by themselves and do not count.
    pub fn are_enough(&self, approval: &Approval, user: &User) -> bool {
        let manager = approval.manager.then(|| self.manager(user)).flatten();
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
        let state = self.state;
        let is_member = |approval: &Approval| {
            let mut users = users.iter().filter_map(|id| state.user(*id));
            users.any(|user| is_in_any(user, approval.group.as_slice()))
        };
        let is_manager = || {
            let mut managers = state.users_by_id().filter_map(|user| self.manager(user));
            managers.any(|manager| users.contains(&manager.id))
        };
        let approvals = || state.applications().filter_map(|it| it.approval.as_ref());
        approvals().any(is_member) || (approvals().any(|it| it.manager) && is_manager())
    }

    fn manager(&self, user: &User) -> Option<&'a User> {
        user.local_manager(self.state).or_else(|| {
            let origin = user.origin.as_ref()?;
            let key = (origin.directory, origin.position?.manager?);
            self.by_position
                .get_or_init(|| positions(self.state))
                .get(&key)
                .copied()
        })
    }

    fn members(&self, group: &Group) -> Vec<UserId> {
        let all = self.state.users_by_id();
        let members = all.filter(|user| is_in_any(user, std::slice::from_ref(group)) && self.can_approve(user));
        members
            .map(|user| user.id)
            .take(quorate_core::limits::APPROVALS_NEEDED + 1)
            .collect()
    }

    fn can_approve(&self, user: &User) -> bool {
        user.enabled && user.is_active() && can_be_asked(self.state, user, self.state.stamp().ms)
    }
}

fn positions(state: &State) -> BTreeMap<(DirectoryId, Fingerprint), &User> {
    let active = state.users_by_id().filter(|user| user.is_active());
    let placed = active.filter_map(|user| {
        let origin = user.origin.as_ref()?;
        Some(((origin.directory, origin.position?.own), &**user))
    });
    placed.collect()
}

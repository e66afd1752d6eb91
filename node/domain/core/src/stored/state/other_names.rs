//! Other names of directory users, such as a user principal name or an email address.
//!
//! The directory decides whose name one is. This index serves while it cannot be asked, and for commands that read.

use std::sync::Arc;

use crate::{
    stored::{
        configured::DirectoryId,
        records::{User, UserName},
        state::State,
    },
    values::ids::UserId,
};

impl State {
    /// The users whose entries listed this name when they were last read.
    pub fn users_also_named(&self, name: &UserName) -> impl Iterator<Item = &Arc<User>> + use<'_> {
        let digest = name.digest();
        let rows = self.other_names.range((digest, UserId(0))..=(digest, UserId(u64::MAX)));
        rows.filter_map(|(_, id)| self.user(*id))
    }

    /// The user who has this as another name. A user who has left yields to one who has not, and a name that several
    /// users share leads to none of them.
    pub fn user_by_other_name(&self, name: &UserName) -> Option<&Arc<User>> {
        let has_active = self.users_also_named(name).any(|user| user.is_active());
        let mut users = self
            .users_also_named(name)
            .filter(|user| user.is_active() == has_active);
        let user = users.next().filter(|_| users.next().is_none())?;
        self.may_name(user.origin.as_ref()?.directory, &name.domain)
            .then_some(user)
    }

    /// Whether a directory may give its users names in a domain: its own, or one that belongs to no other directory and
    /// is not the local one.
    pub fn may_name(&self, directory: DirectoryId, domain: &str) -> bool {
        match self.directory_of_domain(domain) {
            Some(owner) => owner.id == directory,
            None => !domain.is_empty() && !self.policy.local_domains.contains(domain),
        }
    }

    /// Updates the index for a user who is created, changed or deleted.
    pub(super) fn index_other_names(&mut self, former: Option<&User>, user: Option<&User>) {
        for (name, id) in former.into_iter().flat_map(rows) {
            self.other_names.remove(&(name, id));
        }
        self.other_names.extend(user.into_iter().flat_map(rows));
    }
}

fn rows(user: &User) -> impl Iterator<Item = ([u8; 16], UserId)> {
    user.other_names().iter().map(|name| (name.digest(), user.id))
}

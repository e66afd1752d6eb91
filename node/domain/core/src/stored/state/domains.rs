//! Whom a name without a domain means at a client that has its own default domain.

use std::sync::Arc;

use crate::stored::{
    configured::{Client, Directory},
    records::{Domain, Role, UserName},
    state::State,
};

impl Client {
    /// Whether this is the cluster's default directory or the client's own. An admin can switch between the two.
    pub fn may_default_to(&self, directory: &Directory) -> bool {
        directory.is_default() || self.entrance.default_domain == Some(directory.id)
    }
}

impl State {
    /// The directory that a name without a domain goes to at this client, if no local user has it.
    pub fn default_directory(&self, client: &Client) -> Option<&Arc<Directory>> {
        match client.entrance.default_domain {
            Some(id) => self.directory(id),
            None => self.directories().find(|directory| directory.is_default()),
        }
    }

    /// A folded name as it was typed at this client, with the client's default domain if it needs one.
    pub fn with_default_domain(&self, client: &Client, name: UserName) -> UserName {
        let is_local = || self.user_by_name(&name).is_some_and(|user| user.origin.is_none());
        let default = client
            .entrance
            .default_domain
            .filter(|_| name.domain.is_empty() && !is_local());
        match default.and_then(|id| self.directory(id)) {
            Some(directory) => UserName::new(&directory.domain, &name.name),
            None => name,
        }
    }

    /// Whether the client's default domain changes whom a name means, to or from a super admin. Such a login is rejected
    /// before its password goes anywhere: an admin can change that setting, and could then receive the password.
    pub fn needs_domain_at(&self, client: &Client, name: &UserName) -> bool {
        if client.entrance.default_domain.is_none() || self.kind_of(client).guards_staff() {
            return false;
        }
        let (here, elsewhere) = (self.meant_at(client, name), self.meant(name));
        let is_super_admin = |name| self.user_by_name(name).is_some_and(|it| it.role == Role::SuperAdmin);
        here != elsewhere && (is_super_admin(&here) || is_super_admin(&elsewhere))
    }

    /// The user name that a folded input means at this client.
    pub fn meant_at(&self, client: &Client, name: &UserName) -> UserName {
        self.meant(&self.with_default_domain(client, name.clone()))
    }

    /// How administrators write a domain. A directory that has no domain of its own goes by its name.
    pub fn domain_name(&self, domain: Domain) -> String {
        let Some(id) = domain.directory() else {
            return Domain::LOCAL.to_owned();
        };
        let means_it = |text: &&str| {
            let text = text.to_ascii_lowercase();
            let is_local = text == Domain::LOCAL || self.policy().local_domains.contains(&text);
            !text.is_empty() && !is_local && self.directory_of_domain(&text).is_none_or(|it| it.id == id)
        };
        let mut names = self.directory(id).into_iter().flat_map(|it| [&*it.domain, &*it.name]);
        names.find(means_it).map_or_else(|| id.to_string(), str::to_owned)
    }
}

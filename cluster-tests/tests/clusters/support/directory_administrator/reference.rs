//! The model of a configured name: whom it allows, and when it must be reported. It shares no code with the product.

use super::tree::{Id, Kind, Tree};

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Purpose {
    RequiredGroup,
    /// A rule that chooses an application for which the password is enough.
    Application,
    Refusal,
    Role,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Form {
    Dn,
    GroupName,
    UserPattern,
}

pub struct Reference {
    /// The name of its client, rule or role mapping.
    pub name: String,
    pub purpose: Purpose,
    pub form: Form,
    pub text: String,
    /// Whether its meaning has changed at any time.
    pub may_be_reported: bool,
    /// The entries that had the name when it was saved or confirmed.
    confirmed: Vec<Id>,
    /// Those, and the entries that a refusal has come to cover since.
    matched: Vec<Id>,
    /// The users who were in those entries at any time since then.
    members: Vec<Id>,
    /// Entries from this one on were created by the latest action.
    first_new: Id,
}

impl Form {
    pub fn kind(self) -> Kind {
        match self {
            Self::Dn | Self::GroupName => Kind::Group,
            Self::UserPattern => Kind::User,
        }
    }

    fn text(self, tree: &Tree, id: Id) -> String {
        match self {
            Self::Dn => tree.dn(id),
            Self::GroupName => tree.place(id).name,
            Self::UserPattern => tree.place(id).name + "*",
        }
    }
}

impl Reference {
    /// Each round has its own object names, because an alert is not repeated for the same subject.
    pub fn new(round: usize, purpose: Purpose, form: Form, tree: &Tree, id: Id) -> Self {
        let mut reference = Self {
            name: format!("{purpose:?}-{form:?}-{round}").to_lowercase(),
            purpose,
            form,
            text: form.text(tree, id),
            may_be_reported: false,
            confirmed: Vec::new(),
            matched: Vec::new(),
            members: Vec::new(),
            first_new: tree.next_id(),
        };
        reference.confirm(tree);
        reference
    }

    /// What reports call its object.
    pub fn subject(&self) -> String {
        let kind = match self.purpose {
            Purpose::RequiredGroup => "client",
            Purpose::Application | Purpose::Refusal => "rule",
            Purpose::Role => "role mapping",
        };
        format!("{kind} {}", self.name)
    }

    /// Whether the user is accepted at its client, or has its role. None if that depends on the order of logins.
    pub fn allows(&self, tree: &Tree, user: Id, is_synchronised: bool) -> Option<bool> {
        let is_allowed = self.allows_by_present_groups(tree, user);
        if !(is_allowed && self.purpose == Purpose::Refusal && self.members.contains(&user)) {
            return Some(is_allowed);
        }
        // The user's group was deleted. If it has a successor, it was empty only until a member of that logged in.
        (is_synchronised && self.present_members(tree).is_empty()).then_some(false)
    }

    fn present_members(&self, tree: &Tree) -> Vec<Id> {
        let mut users = tree.all(Kind::User);
        users.retain(|user| self.form.kind() == Kind::Group && self.matched.iter().any(|id| tree.includes(*id, *user)));
        users
    }

    fn allows_by_present_groups(&self, tree: &Tree, user: Id) -> bool {
        let is_in = |entries: &[Id]| entries.iter().any(|id| tree.includes(*id, user));
        match (self.purpose, self.form) {
            _ if tree.unlinked == Some(user) => false,
            (Purpose::Refusal, _) if tree.hides_group_ids && is_in(&self.named(tree)) => false,
            (Purpose::Refusal, _) => !is_in(&self.matched),
            (_, Form::Dn) => is_in(&self.confirmed),
            (_, Form::GroupName | Form::UserPattern) => is_in(&self.named(tree)),
        }
    }

    pub fn has_changed_meaning(&self, tree: &Tree) -> bool {
        let named = self.named(tree);
        named != self.confirmed && !(named.is_empty() && self.follows_entry(tree))
    }

    /// Whether it matches or has matched this entry, other than as one of several groups with the same name.
    pub fn singles_out(&self, tree: &Tree, id: Id) -> bool {
        self.form != Form::GroupName && (self.matched.contains(&id) || self.named(tree).contains(&id))
    }

    /// Call this after each action.
    pub fn observe(&mut self, tree: &Tree) {
        let named = self.named(tree);
        let only_grants = matches!(self.purpose, Purpose::RequiredGroup | Purpose::Role);
        for id in tree.all(self.form.kind()) {
            let is_unrelated = (only_grants || id < self.first_new) && self.follows_entry(tree);
            let is_successor = self.matched.iter().any(|it| tree.dn(*it) == tree.dn(id));
            if !self.matched.contains(&id) && (is_successor || (named.contains(&id) && !is_unrelated)) {
                self.matched.push(id);
            }
        }
        self.members.extend(self.present_members(tree));
        self.first_new = tree.next_id();
        self.may_be_reported |= self.has_changed_meaning(tree);
    }

    /// A distinguished name that no entry has stays with its entry, or goes to that entry's successor.
    pub fn confirm(&mut self, tree: &Tree) {
        self.confirmed = self.named(tree);
        if self.form == Form::Dn && self.confirmed.is_empty() {
            self.confirmed = Vec::from_iter(self.matched.iter().copied().find(|id| tree.exists(*id)));
        }
        self.matched.clone_from(&self.confirmed);
        self.members = self.present_members(tree);
    }

    fn follows_entry(&self, tree: &Tree) -> bool {
        self.form == Form::Dn && self.confirmed.iter().any(|id| tree.exists(*id))
    }

    /// The entries that have the name now.
    fn named(&self, tree: &Tree) -> Vec<Id> {
        let mut all = tree.all(self.form.kind());
        all.retain(|id| self.form.text(tree, *id) == self.text);
        all
    }
}

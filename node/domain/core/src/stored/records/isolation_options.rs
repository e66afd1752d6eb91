//! What a super admin allows for a client while a node has no quorum.

use minicbor::{Decode, Encode};
use quorate_message::msg;

use crate::{
    audit::values::{Values, duration, list, number},
    limits,
    stored::{
        records::{Group, User, is_in_any},
        violation::Violations,
    },
    values::outcome::Field,
};

/// The isolation settings of a client.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct IsolationOptions {
    /// The nodes that may serve it. They are named, because a node that replaces a damaged one has another number.
    #[n(0)]
    pub nodes: Box<[Box<str>]>,
    #[n(1)]
    pub level: IsolationLevel,
    /// For how long after a node's last renewal, in ms.
    #[n(2)]
    pub lasts_ms: u64,
    /// Only members of these groups are served. If there are none, all users are.
    #[n(3)]
    pub groups: Box<[Group]>,
}

/// Which codes an isolated node accepts.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
pub enum IsolationLevel {
    /// Level 1: none that could be used elsewhere.
    #[default]
    #[n(1)]
    NoReuse = 1,
    /// Level 2: also TOTP codes, once at each isolated node.
    #[n(2)]
    Totp = 2,
}

impl Default for IsolationOptions {
    fn default() -> Self {
        IsolationOptions {
            nodes: Box::default(),
            level: IsolationLevel::default(),
            lasts_ms: limits::ISOLATION_MS_DEFAULT,
            groups: Box::default(),
        }
    }
}

impl IsolationOptions {
    /// Whether the node with this name may serve the client.
    pub fn names(&self, node: &str) -> bool {
        self.nodes.iter().any(|name| **name == *node)
    }

    /// Whether at least one of the nodes with these names may serve the client.
    pub fn names_any(&self, nodes: &[&str]) -> bool {
        nodes.iter().any(|node| self.names(node))
    }

    /// Whether its groups allow this user.
    pub fn admits(&self, user: &User) -> bool {
        self.groups.is_empty() || is_in_any(user, &self.groups)
    }

    pub(crate) fn check(&self, found: &mut Violations) {
        let nodes = || Field::Settings.named("isolation.nodes");
        if self.nodes.is_empty() {
            found.add(nodes(), msg::is_empty(), None);
        }
        found.count(nodes(), self.nodes.len(), limits::ISOLATION_NODES);
        for (place, name) in self.nodes.iter().enumerate().take(limits::ISOLATION_NODES) {
            let field = || Field::Settings.named(format!("isolation.nodes[{place}]"));
            found.text(field(), name);
            if self.nodes[..place].contains(name) {
                found.add(field(), msg::is_listed_twice(), None);
            }
        }
        let lasts = Field::Settings.named("isolation.lasts_ms");
        found.within(lasts, self.lasts_ms, limits::ISOLATION_MS, msg::use_range_ms);
        let groups = Field::Settings.named("isolation.groups");
        found.count(groups, self.groups.len(), limits::GROUPS_PER_RULE);
        for (place, group) in self.groups.iter().enumerate() {
            found.text(Field::Settings.named(format!("isolation.groups[{place}]")), group);
        }
    }

    pub(crate) fn audit_values(&self, values: &mut Values) {
        values.put("isolation.nodes", list(&self.nodes));
        values.put("isolation.level", number(self.level as u8));
        values.put("isolation.lasts_ms", duration(self.lasts_ms));
        values.put("isolation.groups", list(&self.groups));
    }
}

use minicbor::{Decode, Encode};

use crate::stored::{
    configured::{DirectoryId, Factor},
    records::{Cidr, Group, User},
};

/// Who may log in through a client, and from where. Networks are compared with the user's own address, if the client
/// reports it ([`crate::plan::LoginContext::address`]).
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct Entrance {
    /// Users must be in one of these groups; empty allows everyone.
    #[n(0)]
    pub required_groups: Box<[Group]>,
    /// No one can log in from these networks.
    #[n(1)]
    pub blocked: Box<[Cidr]>,
    /// Fewer factors are required from these networks. The first one that contains the address applies.
    #[n(2)]
    pub trusted: Box<[Trusted]>,
    /// The directory that names without a domain belong to, in place of the cluster's default directory.
    #[n(3)]
    pub default_domain: Option<DirectoryId>,
    /// Users must come from one of these; none allows everyone.
    #[n(4)]
    pub allowed_domains: Option<Box<[Domain]>>,
}

impl Entrance {
    /// Whether the user's directory is allowed.
    pub fn allows_domain_of(&self, user: &User) -> bool {
        let allowed = self.allowed_domains.as_deref();
        allowed.is_none_or(|allowed| allowed.contains(&Domain::of(user)))
    }

    /// The directories that it names.
    pub(crate) fn directories(&self) -> impl Iterator<Item = DirectoryId> {
        let allowed = self.allowed_domains.iter().flatten();
        allowed.filter_map(|it| it.directory()).chain(self.default_domain)
    }
}

/// Where a user comes from. The domain in a user's name does not decide that: a directory can have names in others.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub enum Domain {
    /// The users without a directory.
    #[n(0)]
    Local,
    #[n(1)]
    Directory(#[n(0)] DirectoryId),
}

impl Domain {
    /// What administrators write for [`Domain::Local`].
    pub const LOCAL: &str = "local";

    pub fn of(user: &User) -> Domain {
        let origin = user.origin.as_ref();
        origin.map_or(Domain::Local, |origin| Domain::Directory(origin.directory))
    }

    pub fn directory(self) -> Option<DirectoryId> {
        match self {
            Domain::Local => None,
            Domain::Directory(id) => Some(id),
        }
    }
}

/// A network from which one kind of factor is not required, as long as another remains.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Trusted {
    #[n(0)]
    pub network: Cidr,
    /// The kind that is not required.
    #[n(1)]
    pub waives: FactorKind,
}

/// Something the user knows, or something the user has.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode, strum::IntoStaticStr)]
#[cbor(index_only)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum FactorKind {
    /// The password.
    #[n(0)]
    Password,
    /// Every code.
    #[n(1)]
    Code,
}

impl FactorKind {
    /// The kind of a factor.
    pub fn of(factor: Factor) -> FactorKind {
        match factor {
            Factor::Password => FactorKind::Password,
            Factor::Code(_) => FactorKind::Code,
        }
    }
}

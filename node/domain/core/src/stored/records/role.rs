use minicbor::{Decode, Encode};

use crate::{
    limits,
    stored::{
        configured::{Factor, RoleMappingId, ScopeId},
        records::{Policy, User},
    },
};

/// What a user or the bearer of an API token may do, in ascending order. [`crate::Permission`] lists the permissions of
/// each role. The order matters: no one can change an account or API token with a role above their own.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Role {
    /// Can log in, and administers nothing.
    #[n(0)]
    #[default]
    User,
    /// Helps users who cannot log in.
    #[n(1)]
    Helpdesk,
    /// Reads everything, changes nothing.
    #[n(2)]
    Auditor,
    /// Administers all objects, within the policy.
    #[n(3)]
    Admin,
    /// Sets the policy, and can override it.
    #[n(4)]
    SuperAdmin,
}

impl Role {
    /// Whether new users of this role need more than one factor, unless the policy says otherwise.
    pub fn has_mfa_by_default(self) -> bool {
        self != Role::User
    }
}

/// Where a role comes from that was not set by hand.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct MappedRole {
    /// The mappings that give it, sorted.
    #[n(0)]
    pub mappings: Box<[RoleMappingId]>,
    /// The scopes that were set by hand. The user has them again when the role ends.
    #[n(1)]
    pub own_scopes: Option<Box<[ScopeId]>>,
    /// The user's setting without the role's default. The user has it again when the role ends.
    #[n(2)]
    pub own_mfa: Mfa,
}

/// What the policy says for a role.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct RoleRule {
    /// Users of the role need more than one factor to log in, unless they are exempt.
    #[n(0)]
    pub mfa_required: bool,
    /// Users of the role may trust devices, unless the user's own setting says otherwise.
    #[n(1)]
    pub may_trust: bool,
    /// How long a device is trusted, in ms.
    #[n(2)]
    pub trust_ms: u64,
    /// Whether users who get the role start with [`Mfa::Required`]; none for [`Role::has_mfa_by_default`].
    #[n(3)]
    pub mfa_by_default: Option<bool>,
}

impl RoleRule {
    /// The initial policy for every role, in the order of the variants of [`Role`].
    pub const DEFAULTS: [RoleRule; 5] = [
        Self::for_new_cluster(true),
        Self::for_new_cluster(false),
        Self::for_new_cluster(false),
        Self::for_new_cluster(false),
        Self::for_new_cluster(false),
    ];

    const fn for_new_cluster(may_trust: bool) -> Self {
        RoleRule {
            mfa_required: false,
            may_trust,
            trust_ms: limits::TRUST_MS_DEFAULT,
            mfa_by_default: None,
        }
    }
}

/// Whether a user needs more than one factor.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Mfa {
    /// As the policy says for the user's role.
    #[n(0)]
    #[default]
    ByRole,
    /// Always, whatever the policy says.
    #[n(1)]
    Required,
    /// Never, whatever the policy says; only a super admin can set this.
    #[n(2)]
    Exempt,
}

/// Whether a user may have a device remembered.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Trust {
    /// As the policy says for the user's role.
    #[n(0)]
    #[default]
    ByRole,
    /// Always, whatever the policy says. Where the policy says no, only a super admin can set this.
    #[n(1)]
    Allowed,
    /// Never.
    #[n(2)]
    Denied,
}

impl Policy {
    /// What the policy says for a role.
    pub fn role(&self, role: Role) -> &RoleRule {
        &self.roles[role as usize]
    }

    /// Whether [`Policy::protects_admins`] leaves the users of this role to super admins.
    pub fn protects(&self, role: Role) -> bool {
        role == Role::Admin && self.protects_admins == Some(true)
    }

    /// The setting for a new user of this role.
    pub fn default_mfa(&self, role: Role) -> Mfa {
        match self.role(role).mfa_by_default.unwrap_or(role.has_mfa_by_default()) {
            true => Mfa::Required,
            false => Mfa::ByRole,
        }
    }
}

impl User {
    /// Sets the role. One that rises brings [`Policy::default_mfa`], but never removes [`Mfa::Required`].
    pub(crate) fn set_role(&mut self, role: Role, policy: &Policy) {
        if role > self.role && self.mfa != Mfa::Required {
            self.mfa = policy.default_mfa(role);
        }
        self.role = role;
    }

    /// Changes the setting, also for the time after a mapped role has ended.
    pub(crate) fn set_own_mfa(&mut self, mfa: Mfa) {
        self.mfa = mfa;
        if let Some(mapped) = self.mapped_role.as_deref_mut() {
            mapped.own_mfa = mfa;
        }
    }

    /// The scopes that were set by hand, whether they are in force or not.
    pub(crate) fn own_scopes(&self) -> Option<&[ScopeId]> {
        match &self.mapped_role {
            Some(mapped) => mapped.own_scopes.as_deref(),
            None => self.scopes.as_deref(),
        }
    }

    /// Whether the user needs more than one factor to log in.
    pub fn needs_mfa(&self, policy: &Policy) -> bool {
        match self.mfa {
            Mfa::ByRole => policy.role(self.role).mfa_required,
            Mfa::Required => true,
            Mfa::Exempt => false,
        }
    }

    /// Whether the user may trust devices.
    pub fn may_trust(&self, policy: &Policy) -> bool {
        match self.trust {
            Trust::ByRole => policy.role(self.role).may_trust,
            Trust::Allowed => true,
            Trust::Denied => false,
        }
    }

    /// Whether the user is a super admin who can log in.
    pub(crate) fn is_active_super_admin(&self) -> bool {
        self.role == Role::SuperAdmin && self.enabled && self.is_active()
    }
}

/// Whether these are more than one factor, of whatever kinds. A password that the client has checked counts.
pub(crate) fn are_several_factors(factors: &[Factor], client_checks_password: bool) -> bool {
    let here = factors
        .iter()
        .filter(|factor| !(client_checks_password && **factor == Factor::Password));
    here.count() + usize::from(client_checks_password) > 1
}

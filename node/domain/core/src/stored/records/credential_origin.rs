//! Where a credential comes from, and which roles it therefore opens (ADR 81).
//!
//! Every token has an origin, so users and tokens store the issuer in one byte, and the rest among their rare fields.

use minicbor::{Decode, Encode};

use crate::stored::{
    configured::ScopeId,
    records::{Policy, Role, Token, User},
};

/// The origin of a token, a password or an address. The default is one that was not recorded, and opens every role.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CredentialOrigin {
    /// None for a credential from before level 5, and for a directory's password that was never set through Quorate.
    pub issuer: Option<Issuer>,
    pub details: OriginDetails,
}

/// Who chose a credential, or the one that enrolled it. The least trusted comes first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Issuer {
    /// Someone who knew the user's password.
    #[n(0)]
    Password,
    /// Someone who receives messages at an address from a directory. Users can often edit their own.
    #[n(1)]
    Directory,
    #[n(2)]
    Helpdesk,
    #[n(3)]
    Admin,
    /// Includes root.
    #[n(4)]
    SuperAdmin,
}

/// The parts of an origin that few credentials have.
#[derive(Debug, Clone, Default, PartialEq, Eq, Encode, Decode)]
pub struct OriginDetails {
    /// The issuer's scopes; none for no limit.
    #[n(0)]
    pub scopes: Option<Box<[ScopeId]>>,
    /// The user's rank when someone who was entitled to it issued or confirmed the credential.
    #[n(1)]
    pub confirmed_for: Option<StaffRank>,
}

/// A role of staff, with its scopes.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct StaffRank {
    #[n(0)]
    role: Role,
    #[n(1)]
    scopes: Option<Box<[ScopeId]>>,
}

impl CredentialOrigin {
    pub fn of(issuer: Issuer) -> Self {
        Self::from_parts(Some(issuer), None)
    }

    /// Whether the credential counts for the role and the scopes that its user has now.
    pub fn opens(&self, user: &User, policy: &Policy) -> bool {
        let Some(issuer) = self.issuer else {
            return true;
        };
        let is_protected = policy.protects(user.role) && issuer != Issuer::SuperAdmin;
        let confirmed = self.details.confirmed_for.as_ref();
        (user.is_at_most(issuer.role(), self.details.scopes.as_deref()) && !is_protected)
            || confirmed.is_some_and(|rank| user.is_at_most(rank.role, rank.scopes.as_deref()))
    }

    /// The same origin, confirmed for the user's present rank.
    pub(crate) fn confirmed(mut self, user: &User) -> Self {
        self.details.confirmed_for = user.rank();
        self
    }

    /// The origin of a credential of this user that both have had a hand in. It opens only what both open.
    pub(crate) fn and(&self, other: &Self, user: &User, policy: &Policy) -> Self {
        let issuer = match (self.issuer, other.issuer) {
            (Some(one), Some(other)) => Some(one.min(other)),
            // An unknown origin stays in the report, unless a known one limits the credential.
            (one, other) => one.or(other).filter(|known| *known != Issuer::SuperAdmin),
        };
        let scopes = match (self.details.scopes.as_deref(), other.details.scopes.as_deref()) {
            (Some(one), Some(other)) => Some(Box::from_iter(one.iter().copied().filter(|id| other.contains(id)))),
            (one, other) => one.or(other).map(Box::from),
        };
        let is_confirmed = issuer.is_some() && self.opens(user, policy) && other.opens(user, policy);
        let confirmed_for = user.rank().filter(|_| is_confirmed);
        let details = OriginDetails { scopes, confirmed_for };
        Self { issuer, details }
    }

    fn from_parts(issuer: Option<Issuer>, details: Option<&OriginDetails>) -> Self {
        let details = details.cloned().unwrap_or_default();
        Self { issuer, details }
    }

    fn into_parts(self) -> (Option<Issuer>, Option<Box<OriginDetails>>) {
        let is_set = self.details != OriginDetails::default();
        (self.issuer, is_set.then(|| Box::new(self.details)))
    }
}

impl Issuer {
    /// The highest role that its credentials open without a confirmation.
    pub fn role(self) -> Role {
        match self {
            Self::Password | Self::Directory => Role::User,
            Self::Helpdesk => Role::Helpdesk,
            Self::Admin => Role::Admin,
            Self::SuperAdmin => Role::SuperAdmin,
        }
    }
}

impl Token {
    pub fn origin(&self) -> CredentialOrigin {
        CredentialOrigin::from_parts(self.issuer, self.origin_details.as_deref())
    }

    pub fn set_origin(&mut self, origin: CredentialOrigin) {
        (self.issuer, self.origin_details) = origin.into_parts();
        self.rare.shrink();
    }
}

impl User {
    /// A user's own change of the password keeps its origin, because it proves only the previous password.
    pub fn password_origin(&self) -> CredentialOrigin {
        CredentialOrigin::from_parts(self.password_issuer, self.password_details.as_deref())
    }

    pub fn set_password_origin(&mut self, origin: CredentialOrigin) {
        (self.password_issuer, self.password_details) = origin.into_parts();
        self.rare.shrink();
    }

    /// The origin of the email address that the user's directory lists.
    pub fn address_origin(&self) -> CredentialOrigin {
        let mut origin = CredentialOrigin::of(Issuer::Directory);
        origin.details.confirmed_for = self.address_confirmed_for.as_deref().cloned();
        origin
    }

    /// None for a user without a role.
    pub(crate) fn rank(&self) -> Option<StaffRank> {
        (self.role != Role::User).then(|| StaffRank {
            role: self.role,
            scopes: self.scopes.clone(),
        })
    }

    /// Whether the user has no higher role than this one, and no further scopes.
    pub(crate) fn is_at_most(&self, role: Role, scopes: Option<&[ScopeId]>) -> bool {
        let own = self.scopes.as_deref();
        let is_within = |limit: &[ScopeId]| own.is_some_and(|own| own.iter().all(|id| limit.contains(id)));
        self.role == Role::User || (self.role <= role && scopes.is_none_or(is_within))
    }
}

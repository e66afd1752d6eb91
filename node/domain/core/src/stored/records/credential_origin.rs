//! Where a credential comes from, and what it therefore counts for (ADR 81, ADR 85).
//!
//! Every token has an origin, so users and tokens store the issuer in one byte, and the rest among their rare fields.

use minicbor::{Decode, Encode};

use crate::stored::{
    configured::ScopeId,
    records::{Policy, Role, Strength, Token, User},
};

/// The origin of a token, a password or an address. The default is one that was not recorded, and opens every role.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct CredentialOrigin {
    /// None for a credential from before level 5, and for a directory's password that was never set through Quorate.
    pub issuer: Option<Issuer>,
    pub details: OriginDetails,
    /// The strength of the login that enrolled a token; none if it proves all that its kind can.
    pub ceiling: Option<Strength>,
}

/// What a credential is presented for.
#[derive(Debug, Clone, Copy)]
pub enum Purpose<'a> {
    /// The role and the scopes that its user has now.
    Role(&'a User, &'a Policy),
    /// A login of this strength, where ceilings apply.
    Strength(Strength),
    /// The helpdesk's check of a caller, where ceilings apply.
    Caller,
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

    /// Whether the credential counts for this purpose. No other code decides that.
    pub fn counts_for(&self, purpose: Purpose<'_>) -> bool {
        match purpose {
            Purpose::Role(user, policy) => self.opens(user, policy),
            // An address from a directory has no ceiling: the site has chosen to send codes there.
            Purpose::Strength(strength) => self.ceiling.is_none_or(|ceiling| strength <= ceiling),
            // The caller may get a temporary code, which enrols a token without a ceiling.
            Purpose::Caller => self.counts_for(Purpose::Strength(Strength::MultiFactor)),
        }
    }

    fn opens(&self, user: &User, policy: &Policy) -> bool {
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
        let ceiling = self.ceiling.into_iter().chain(other.ceiling).min();
        Self {
            issuer,
            details,
            ceiling,
        }
    }

    fn from_parts(issuer: Option<Issuer>, details: Option<&OriginDetails>) -> Self {
        let details = details.cloned().unwrap_or_default();
        Self {
            issuer,
            details,
            ceiling: None,
        }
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
        CredentialOrigin {
            ceiling: self.ceiling,
            ..CredentialOrigin::from_parts(self.issuer, self.origin_details.as_deref())
        }
    }

    /// See [`CredentialOrigin::counts_for`].
    pub fn counts_for(&self, purpose: Purpose<'_>) -> bool {
        self.origin().counts_for(purpose)
    }

    pub fn set_origin(&mut self, origin: CredentialOrigin) {
        self.ceiling = origin.ceiling;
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

use minicbor::{Decode, Encode};

use crate::{
    stored::{configured::ClientId, records::Role},
    values::ids::{ApiTokenId, JoinTokenId, NodeId, Revision, Sealed},
};

/// A bearer token for the HTTP API. The token itself is shown once, and only its sealed digest is kept.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ApiToken {
    /// Opaque; also the public half of the token's text.
    #[n(0)]
    pub id: ApiTokenId,
    /// What it is for, unique among API tokens.
    #[n(1)]
    pub name: Box<str>,
    /// Sealed digest of the secret half.
    #[n(2)]
    pub verifier: Sealed,
    /// A disabled token grants nothing.
    #[n(3)]
    pub enabled: bool,
    /// Set by every change.
    #[n(4)]
    pub revision: Revision,
    /// The role of its bearer.
    #[n(5)]
    pub role: Role,
    /// The client whose logins its bearer may have judged. The bearer can do nothing else, and its role is not an
    /// administrator's.
    #[n(6)]
    pub client: Option<ClientId>,
    /// Whether its bearer may read the metrics. Its role is then [`Role::User`], which allows nothing else.
    #[cbor(n(7), skip_if = "crate::values::codec::is_false")]
    pub metrics: bool,
    /// The scopes that limit its role, sorted; none for no limit.
    #[n(8)]
    pub scopes: Option<Box<[crate::ScopeId]>>,
    /// From when it grants nothing, in ms since 1970. It cannot be changed.
    #[n(9)]
    pub ends_ms: Option<u64>,
}

impl ApiToken {
    pub fn works_at(&self, now_ms: u64) -> bool {
        self.enabled && self.ends_ms.is_none_or(|ends_ms| now_ms < ends_ms)
    }

    /// Whether its bearer is a super admin, and will remain one.
    pub(crate) fn is_active_super_admin(&self) -> bool {
        self.enabled && self.role == Role::SuperAdmin && self.ends_ms.is_none()
    }
}

/// A join token: allows one node to join, once.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct JoinToken {
    /// Opaque; part of the token's text.
    #[n(0)]
    pub id: JoinTokenId,
    /// The sealed secret, which both sides prove to each other.
    #[n(1)]
    pub secret: Sealed,
    /// Invalid from this time on, in ms since 1970.
    #[n(2)]
    pub expires_ms: u64,
    /// The node that has used it.
    #[n(3)]
    pub spent_by: Option<NodeId>,
    /// When the log issued it, in ms since 1970; none below level 5.
    #[n(4)]
    pub issued_ms: Option<u64>,
}

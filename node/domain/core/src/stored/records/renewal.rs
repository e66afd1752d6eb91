//! A login that waits for a new password in its user's directory. No password is stored here.

use std::sync::Arc;

use minicbor::{Decode, Encode};

use crate::{
    risk::{Rating, RiskAction},
    stored::{configured::ApplicationId, records::Method},
    values::{
        digest::digest_16,
        ids::{CodeId, ConversationId, Fingerprint, Revision, TokenId, UserId},
    },
};

/// A login that the gate has admitted and whose codes are used up, but whose password has expired. A user has one per
/// client.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RenewingLogin {
    #[n(0)]
    pub(crate) user: UserId,
    /// When it was admitted, in ms since 1970.
    #[n(1)]
    pub(crate) admitted_ms: u64,
    /// The request that completed its factors.
    #[n(2)]
    pub(crate) request: Fingerprint,
    /// What stays the same if a device signs that request again.
    #[n(3)]
    pub(crate) resent: Option<Fingerprint>,
    /// Sum of the epochs of client and user.
    #[n(4)]
    pub(crate) epochs: u32,
    /// The revision of the expired password.
    #[n(5)]
    pub(crate) password_revision: Revision,
    #[n(6)]
    pub(crate) application: (ApplicationId, Revision),
    /// The tokens that it has proven, or the one that it has enrolled.
    #[n(7)]
    pub(crate) tokens: Box<[(TokenId, Revision)]>,
    #[n(8)]
    pub(crate) method: Method,
    #[cbor(n(9), with = "crate::values::codec::shared", has_nil)]
    pub(crate) rating: Option<Arc<Rating>>,
    #[n(10)]
    pub(crate) risk: Option<RiskAction>,
    /// The waiting login as which it was approved, if it needed approval.
    #[n(11)]
    pub(crate) approval: Option<CodeId>,
    #[n(12)]
    pub(crate) approvers: Box<[UserId]>,
    #[n(13)]
    pub(crate) offers_trust: bool,
}

impl RenewingLogin {
    /// The conversation in which the password is changed. The one that proved the factors is spent.
    pub(crate) fn conversation(&self) -> ConversationId {
        ConversationId(digest_16(
            b"renewal",
            &[&self.request.0, &self.admitted_ms.to_be_bytes()],
        ))
    }
}

use minicbor::{Decode, Encode};

use crate::{
    stored::{
        configured::GatewayId,
        records::{CodeKind, PhoneQuestion},
    },
    values::ids::{CodeId, ConversationId, Fingerprint, LoginDigest, NodeId, Sealed, TokenId, UserId},
};

/// How a code is sent to its user.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Encode, Decode)]
#[cbor(index_only)]
#[derive(strum::IntoStaticStr, strum::EnumIter, strum::EnumString)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Channel {
    /// A text message.
    #[n(0)]
    Sms,
    /// An email.
    #[n(1)]
    Email,
    /// A phone call that reads the code out.
    #[n(2)]
    Voice,
}

impl Channel {
    /// The kind of codes that it delivers.
    pub fn code_kind(self) -> CodeKind {
        match self {
            Channel::Sms => CodeKind::Sms,
            Channel::Email => CodeKind::Email,
            Channel::Voice => CodeKind::Voice,
        }
    }
}

/// The one code that was sent to a token's address and is still valid, once, until it expires; or the one question to a
/// phone.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SentCode {
    /// Random: the code's ID.
    #[n(0)]
    pub id: CodeId,
    /// The sealed verifier; the code itself is not stored anywhere. For a question: the number that the login shows.
    #[n(1)]
    pub verifier: Sealed,
    /// The request that asked for it.
    #[n(2)]
    pub request: Fingerprint,
    /// The login that it was sent for; none if an administrator requested it.
    #[n(3)]
    pub conversation: Option<ConversationId>,
    /// The node that queued it and sends it.
    #[n(4)]
    pub node: NodeId,
    /// End of its validity, in ms since 1970.
    #[n(5)]
    pub expires_ms: u64,
    /// The question, if a phone is asked and nothing is sent.
    #[n(6)]
    pub question: Option<PhoneQuestion>,
    /// The login that it was sent for, if a device may send that again as another request.
    #[n(7)]
    pub login: Option<StartedLogin>,
}

/// A login that has begun, as a device may send it again: then it continues, and no one is sent or asked anything
/// twice.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct StartedLogin {
    /// What stays the same.
    #[n(0)]
    pub digest: LoginDigest,
    /// Until then it is the same login, in ms since 1970.
    #[n(1)]
    pub until_ms: u64,
}

/// The status of one request to send a code. It outlives the code, so that a repeated request sends nothing more.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Dispatch {
    /// The code that was generated for it.
    #[n(0)]
    pub code: CodeId,
    /// The token whose address it was sent to.
    #[n(1)]
    pub token: TokenId,
    #[n(2)]
    pub user: UserId,
    /// The node that queued it and sends it.
    #[n(3)]
    pub node: NodeId,
    /// The gateways' report, once there is one. It does not affect the validity of the code.
    #[n(4)]
    pub report: Option<Report>,
}

/// The result of a message, as the node that sent it knows it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Report {
    /// A gateway accepted it.
    #[n(0)]
    Sent {
        /// The gateway; none if the sending adapter cannot tell.
        #[n(0)]
        gateway: Option<GatewayId>,
    },
    /// Certainly no gateway accepted it.
    #[n(1)]
    Failed,
    /// A gateway may have accepted it.
    #[n(2)]
    Unknown,
}

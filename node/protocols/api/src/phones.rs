//! Phones that approve logins. Their endpoints need no API token: a phone is authenticated by its signature.
//!
//! A phone has a P-256 key pair. It signs with ECDSA and SHA-256; a signature is two numbers of 32 bytes each, one
//! after the other, as in WebCrypto. The signed text consists of parts, each on its own line and preceded by its length
//! in bytes, as in `7:approve`:
//!
//! - to enrol: `quorate phone enrols`, phone, `key`
//! - to listen: `quorate phone listens`, phone, `at_ms`
//! - to answer: `quorate phone answers`, phone, `id`, `user`, `client`, `application`, `from`, `asked_ms`, `numbered`
//!   or `plain`, `approve` or `deny`, `number` or nothing; a report is signed as `deny`, `report`
//! - to scan: `quorate phone scans`, phone, `at_ms`, `code`
//! - to be woken: `quorate phone subscribes`, phone, `at_ms`, `endpoint` or nothing, `public_key` or nothing
//!
//! Keys, proofs and signatures are in lower-case hexadecimal.

use serde::{Deserialize, Serialize};

use crate::Confidential;

/// A phone to enrol, with the link `quorate-phone:ID?secret=…` that its user received.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct EnrolPhone {
    /// Its public key: 65 bytes, the first of which is 04.
    pub key: String,
    /// HMAC-SHA-256 of the signed text, with the 32 bytes of the secret as key.
    pub proof: String,
    pub signature: String,
}

/// A phone that waits for a question.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ListenPhone {
    /// The phone's time, in milliseconds since 1970; at most one minute off.
    pub at_ms: u64,
    /// Answer at once, and say how things stand with the phone.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub at_once: bool,
    pub signature: String,
}

/// A question for the phone, if there is one. The response is sent as soon as there is one, or after some seconds
/// without.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct HeardPhone {
    pub question: Option<PhoneQuestion>,
    /// Whether the login comes from the phone's own address; absent if it has none.
    pub is_near: Option<bool>,
    /// The country of the login's address, such as `CH`, if it is known.
    pub country: Option<String>,
    /// With `at_once`: whose phone it is.
    pub owner: Option<String>,
    /// With `at_once`: whether the phone has a subscription to Web Push; absent if the node wakes no phones.
    pub is_woken: Option<bool>,
}

/// The QR code of a login, which a phone has scanned. The response has the question about that login.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ScanLogin {
    /// What follows `quorate-login:` in it.
    pub code: String,
    /// The phone's time, in milliseconds since 1970; at most one minute off.
    pub at_ms: u64,
    pub signature: String,
}

/// How a phone is woken when it has a question.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct SubscribePhone {
    /// Without one, it is no longer woken.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub subscription: Option<PushSubscription>,
    /// The phone's time, in milliseconds since 1970; at most one minute off.
    pub at_ms: u64,
    pub signature: String,
}

/// A subscription to Web Push, restricted to a P-256 key pair that the phone has made for nothing else (RFC 8292).
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct PushSubscription {
    /// A URL at one of the push services that the operator allows. Append the browser's keys as `#P256DH.AUTH`, in
    /// base64url, or messages are empty.
    pub endpoint: String,
    /// 65 bytes, the first of which is 04.
    pub public_key: String,
    /// 32 bytes.
    pub private_key: Confidential,
}

/// The question whether this login is the user's own. Show all fields to the user.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct PhoneQuestion {
    pub id: String,
    pub user: String,
    /// The name of the client that the user logs in through, such as a VPN gateway.
    pub client: String,
    pub application: String,
    /// Where the login comes from, as reported by the client; may be empty.
    pub from: String,
    /// When the question was asked, in milliseconds since 1970.
    pub asked_ms: u64,
    /// Whether the login page shows a two-digit number that the user has to enter to approve the login.
    pub is_numbered: bool,
    /// Whether `user` is someone else, who asks for the approval of the phone's owner. The signed text then has
    /// `approval` in place of `plain`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_approval: bool,
}

/// The user's answer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum PhoneWord {
    /// The login is the user's own.
    Approve,
    /// The login is someone else's.
    Deny,
    /// The same, and the helpdesk should know. The user's sessions end, and the phones are quiet for a while.
    Report,
}

/// An answer, signed together with everything that was shown.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct AnswerPhone {
    /// The question, exactly as received.
    pub question: PhoneQuestion,
    pub answer: PhoneWord,
    /// The number that the user entered; empty if none.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub number: String,
    pub signature: String,
}

/// The recorded result.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum PhoneOutcome {
    Approved,
    Denied,
    /// The login shows another number; this counts as denied.
    WrongNumber,
}

/// The result of an answer.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AnsweredPhone {
    pub outcome: PhoneOutcome,
}

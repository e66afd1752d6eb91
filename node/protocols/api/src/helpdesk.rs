//! What a helpdesk does for a caller.

use serde::{Deserialize, Serialize};

use crate::Confidential;

/// What a user has lost.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ReplaceTokens {
    /// The ID of one of the user's tokens. Absent: all that may be on a phone, of the kinds totp, push, sms, voice
    /// and passkey.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lost: Option<String>,
}

/// A code that was sent to a caller, or a question to the caller's phone.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct AskedCaller {
    /// Its ID.
    pub question: String,
    /// The number that the caller has to enter on the phone. Absent if a code was sent.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub number: Option<Confidential>,
}

/// The proof of a caller: one of the two fields.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct IdentifyCaller {
    /// The code that the caller reads out, without the PIN. It is used up if it is right, and counted if it is wrong.
    pub code: Option<Confidential>,
    /// The ID of a question to the caller's phone.
    pub question: Option<String>,
}

/// What is known about a caller.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Identification {
    pub outcome: CallerOutcome,
    /// The ID of the token that has identified the caller.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub token: Option<String>,
}

/// Whether a caller is the user. Only `identified` says so.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum CallerOutcome {
    Identified,
    /// The code is wrong, used or expired.
    WrongCode,
    /// The phone has denied the call, or was given another number.
    Denied,
    /// The phone may still answer: ask again.
    Waiting,
    /// The phone did not answer in time, or its answer is used up.
    Unanswered,
    /// Too many codes were wrong. None is verified until the user's lock ends.
    Locked,
}

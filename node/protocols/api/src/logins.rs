//! Logins of applications: the same verdicts as through RADIUS.

use std::collections::BTreeMap;
use std::net::IpAddr;

use serde::{Deserialize, Serialize};

use crate::Confidential;

/// A login to verify. Needs an API token that belongs to a client; the login is verified for that client.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct JudgeLogin {
    /// The user name, as typed. It may be empty with a `passkey`, or if `typed` is `qr`.
    #[cfg_attr(test, schema(example = "alice"))]
    pub user: String,
    /// What the user typed: the password, the code, or both in one field; after a challenge, the answer to it. At most
    /// 128 bytes.
    pub typed: Confidential,
    /// The answer of a passkey, in place of `typed`, which is left empty.
    pub passkey: Option<LoginPasskey>,
    /// The `state` of the challenge that is being answered.
    pub state: Option<String>,
    /// The user's own IP address. Rules and networks are compared with it, and after wrong passwords the user is
    /// delayed only from there; without it, from everywhere.
    #[cfg_attr(test, schema(value_type = Option<String>, example = "198.51.100.7"))]
    pub address: Option<IpAddr>,
    /// RADIUS attributes for use in rules, by name, with addresses and numbers in their usual notation.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    #[cfg_attr(test, schema(example = json!({"Called-Station-Id": "intranet"})))]
    pub attributes: BTreeMap<String, String>,
    /// Set if the login comes from a browser, which can be remembered.
    pub browser: Option<LoginBrowser>,
    /// An identifier for this request, 16 to 128 bytes that no one can guess, such as a random UUID. Repeating the same
    /// request with the same key returns the same verdict on every node, and does not use up another code. Without a
    /// key, every request is a new login.
    #[cfg_attr(test, schema(example = "5bd7b0f6-1d4b-4c36-9d2c-0f7d3a2f6c11"))]
    pub idempotency_key: Option<String>,
}

/// Asks what a browser needs to use a passkey.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct AskForPasskey {
    /// The origin of the page. Its host name is that of the portal where the passkey was made, or below it.
    #[cfg_attr(test, schema(example = "https://shop.login.example.org"))]
    pub origin: String,
    /// The `state` of the challenge that the passkey answers. Without it, the passkey logs in alone.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub state: Option<String>,
}

/// The beginning of a passkey's ceremony. It can end once, at any node.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct PasskeyOptions {
    /// Keep it for this browser alone, and send it with the answer.
    pub ceremony: String,
    /// For `PublicKeyCredential.parseRequestOptionsFromJSON`.
    #[cfg_attr(test, schema(value_type = Object))]
    pub options: serde_json::Value,
}

/// The end of a passkey's ceremony.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct LoginPasskey {
    /// As it came with the options.
    pub ceremony: String,
    /// What `navigator.credentials.get` has returned, as JSON: `rawId` and `response`, with bytes in base64url.
    pub credential: String,
}

/// The browser that a login comes from.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct LoginBrowser {
    /// The `secret` from an earlier response, if the browser was remembered.
    pub device: Option<Confidential>,
    /// Remember the browser under this name, which may be empty, if the login succeeds with a code. Set it only if the
    /// user agrees.
    #[cfg_attr(test, schema(example = "Firefox on Linux"))]
    pub remember_as: Option<String>,
    /// The browser's User-Agent header, for the risk rating.
    pub user_agent: Option<String>,
    /// A random value of 16 to 256 bytes that your application keeps in a long-lived cookie, so that the risk rating
    /// recognises the device. If the browser has none, create one and send that.
    pub cookie: Option<Confidential>,
}

/// The result of a login. The reason for a rejection is recorded only in the audit.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct JudgedLogin {
    pub result: LoginVerdict,
    /// Only for a challenge: send it with the user's answer, to any node.
    pub state: Option<String>,
    /// The text to show to the user. For a challenge it says what to enter; otherwise it is the application's text, if
    /// any.
    pub message: Option<String>,
    /// Only for a challenge: one of the user's passkeys can answer it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub takes_passkey: bool,
    /// Only after a passkey that was right: the name of its user.
    pub user: Option<String>,
    /// Only for a challenge: a link to show as a QR code. Answer with `qr` every two seconds; the challenge is repeated
    /// until a phone has scanned the code and answered.
    pub qr: Option<String>,
    /// Only for a challenge without a user name: whose phone has approved. Let the user confirm that name, then answer
    /// with it and `qr`.
    pub scanned_by: Option<String>,
    /// Present if the browser is now remembered.
    pub device: Option<RememberedBrowser>,
}

/// The verdict on a login.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "lowercase")]
pub enum LoginVerdict {
    /// The user is logged in.
    Accepted,
    /// The login failed.
    Rejected,
    /// Another answer is needed; `message` says which.
    Challenge,
}

/// What the browser has to store to be recognised again.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RememberedBrowser {
    /// Store it in a cookie that scripts cannot read and that is only sent over TLS. It is not shown again.
    pub secret: Confidential,
    /// When it expires, in milliseconds since 1970.
    pub expires_ms: u64,
}

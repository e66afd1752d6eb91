//! Exports of users and tokens. Every exported user, password and token is recorded in the audit before the response is
//! sent.

use serde::{Deserialize, Serialize};

use crate::{Algorithm, Argon2idHash, Confidential, TokenKind};

/// Which users to export.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ExportUsers {
    /// The `next` of the previous response. Absent for the first request.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub after: Option<String>,
    /// Include the hashes of local passwords. Needs the permission to export secrets.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub password_hashes: bool,
}

/// One page of exported users.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ExportedUsers {
    pub users: Vec<ExportedUser>,
    /// Send it as `after` to get the next page. Absent on the last page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

/// An exported user.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ExportedUser {
    /// The canonical name, without domain.
    pub name: String,
    pub domain: Option<String>,
    pub display_name: String,
    /// From the directory, or the address to which codes are sent.
    pub mail: Option<Confidential>,
    pub mobile: Option<Confidential>,
    pub language: Option<String>,
    /// Groups maintained in Quorate, and those from a directory.
    pub groups: Vec<String>,
    /// `false` if the user is disabled in Quorate or in the directory, so that an import gives a leaver no access.
    pub enabled: bool,
    /// The end date, in milliseconds since 1970.
    pub ends_ms: Option<u64>,
    /// Whether MFA is required of this user, whatever the role.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub mfa_required: bool,
    /// Whether the user entered the email address after a login with only the password.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub mail_self_enrolled: bool,
    /// The same for the phone number.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub mobile_self_enrolled: bool,
    pub password_hash: Option<Argon2idHash>,
    /// Whether the local password is still verified by the hash of another product. That hash is not exported, because
    /// no other product could verify it.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub foreign_password: bool,
}

/// Which tokens to export.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ExportTokens {
    /// Only the tokens of this user. Default: the tokens of all users, and those in stock.
    pub user: Option<String>,
    /// The `next` of the previous response. Absent for the first request.
    pub after: Option<String>,
}

/// One page of exported tokens.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ExportedTokens {
    pub tokens: Vec<ExportedToken>,
    /// Number of tokens that were skipped: suspended ones, and those without a secret that another product could use.
    pub left_out: u64,
    /// Send it as `after` to get the next page. Absent on the last page.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub next: Option<String>,
}

/// A token with its secret.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct ExportedToken {
    pub id: String,
    /// The name of its owner; absent for a token in stock.
    pub owner: Option<String>,
    pub name: String,
    pub kind: TokenKind,
    pub algorithm: Option<Algorithm>,
    pub digits: Option<u8>,
    pub period_s: Option<u32>,
    /// The first unused counter; 0 if none was used. TOTP: a timestep. YubiKey: the usage counter times 256, plus the
    /// session counter.
    pub counter: u64,
    /// TOTP: how many timesteps the device's clock is ahead, as learned from its codes; absent for 0.
    pub drift: Option<i8>,
    /// YubiKey: the public identity at the start of its codes, in modhex.
    pub public_id: Option<String>,
    /// The seed in Base32. YubiKey: the AES key, followed by the private identity.
    pub secret_base32: Confidential,
    /// Whether it is active: verified, and neither disabled nor lost.
    pub enabled: bool,
    pub valid_from_ms: Option<u64>,
    pub expires_ms: Option<u64>,
    /// `sfa` if its user enrolled it with a single factor. Import such a token with `self_enrolled`.
    pub ceiling: Option<String>,
}

//! Imports: rows from another product, collected page by page on one node, then imported in one go.
//!
//! Start an import, send the rows in pages, then commit until no rows are waiting. Nothing is created before the first
//! commit, and nothing at all if a row is invalid, unless such rows are to be skipped. All requests of an import must
//! go to the same node.

use serde::{Deserialize, Serialize};

use crate::{CodedMessage, Confidential, CreateToken, FieldProblem};

/// An import and its progress.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct Import {
    /// `i-` and 16 hexadecimal digits.
    pub id: String,
    /// Whether a user's row can have `invitation_email`. Nodes before 0.6 refuse that field.
    #[serde(default)]
    pub takes_invitation_email: bool,
    /// Valid rows that are waiting to be imported.
    pub waiting: u64,
    /// Rows that were invalid when they were sent.
    pub wrong: u64,
    pub users_created: u64,
    /// Users that already existed and were left unchanged.
    pub users_there: u64,
    pub tokens_created: u64,
    /// Tokens whose owner already had one of the same name.
    pub tokens_there: u64,
    /// Rows that were valid when they were sent, but could not be imported later.
    pub left_out: u64,
    /// The first of those rows.
    pub first_left_out: Vec<LeftOut>,
}

/// A row that could not be imported.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct LeftOut {
    /// The user or token in question.
    pub subject: String,
    pub why: String,
}

/// Rows of an import, in order: users must come before their tokens.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct GatherRows {
    /// Validate the rows without keeping them, for a dry run.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub only_look: bool,
    /// At most 500 rows.
    pub rows: Vec<ImportRow>,
}

/// One row: a user or a token.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum ImportRow {
    User(ImportedUser),
    Token(ImportedToken),
}

/// A user to import.
#[serde_with::apply(Option => #[serde(default, skip_serializing_if = "Option::is_none")])]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ImportedUser {
    /// `alice`, `alice@example.org` or `EXAMPLE\alice`.
    pub name: String,
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub display_name: String,
    /// A user with neither a password nor a hash has no local password.
    pub password: Option<Confidential>,
    /// The hash of the password from another product.
    pub password_hash: Option<Argon2idHash>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub groups: Vec<String>,
    /// The language for messages to the user, such as `de` or `pt-BR`.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub language: String,
    /// A phone number in international format. Codes can be sent there by text message from the first login on.
    pub sms: Option<Confidential>,
    /// A phone number in international format, for codes by phone call.
    pub voice: Option<Confidential>,
    /// An email address, for codes by email.
    pub email: Option<Confidential>,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub disabled: bool,
    /// The end date, in milliseconds since 1970. If it has passed, the user is imported as disabled.
    pub ends_ms: Option<u64>,
    /// Whether the user needs more than one factor to log in.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub mfa_required: bool,
    /// Whether the user entered the email address after a login with only the password.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub mail_self_enrolled: bool,
    /// The same for the phone number.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub mobile_self_enrolled: bool,
    /// The hash of the password from another product, if it is not Argon2id.
    pub foreign_hash: Option<ForeignHash>,
    /// An email address that gets invitations but no codes. It is stored as an unverified `email` token.
    pub invitation_email: Option<Confidential>,
}

/// A password hash from another product. It is wrapped in Argon2id, and replaced by a hash of the password itself after
/// the first login with the correct password.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ForeignHash {
    pub scheme: ForeignScheme,
    /// bcrypt: the binary logarithm of the number of rounds (4 to 13). yescrypt: that of N (10 to 14). SHA-2 crypt: the
    /// number of rounds (1,000 to 700,000). PBKDF2: the number of iterations (at most 1,000,000; with SHA-512 500,000).
    /// All others: 0.
    #[serde(default)]
    pub cost: u32,
    /// In hexadecimal, at most 64 bytes. crypt(3) with SHA-2: the characters of the salt.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub salt: Option<Confidential>,
    /// Only the digest, in hexadecimal. PBKDF2: its first block.
    pub hash: Confidential,
}

/// The algorithm of a password hash from another product.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(rename_all = "snake_case")]
pub enum ForeignScheme {
    /// MD5 of the password followed by the salt, if there is one. The SHA-1 and SHA-2 variants below work the same way.
    Md5,
    Sha1,
    Sha256,
    Sha384,
    Sha512,
    /// MD4 of the password in UTF-16, little-endian.
    Nt,
    Pbkdf2Sha1,
    Pbkdf2Sha256,
    Pbkdf2Sha512,
    /// `$5$` of crypt(3).
    Sha256Crypt,
    /// `$6$` of crypt(3).
    Sha512Crypt,
    /// `$2a$`, `$2b$`, `$2y$`.
    Bcrypt,
    /// `$y$`, with blocks of 4 KiB.
    Yescrypt,
    /// `$1$`.
    Md5Crypt,
    /// `$apr1$`.
    Apr1Crypt,
}

/// An Argon2id hash, version 19 (RFC 9106), with 16 bytes of salt and 32 bytes of hash.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields, remote = "Self")]
pub struct Argon2idHash {
    /// Memory in KiB, at most 65,536.
    pub memory_kib: u32,
    /// Number of passes, at most 16.
    pub passes: u32,
    pub lanes: u8,
    /// As 32 hexadecimal digits.
    pub salt: Confidential,
    /// As 64 hexadecimal digits.
    pub hash: Confidential,
}

/// A token to import.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct ImportedToken {
    /// The name of its owner, who must exist or come in an earlier row. Absent: the token goes to stock.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owner: Option<String>,
    pub token: CreateToken,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub disabled: bool,
    /// Whether its user enrolled it with a single factor. Such a token gets the `ceiling` `sfa`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub self_enrolled: bool,
    /// The hash of the token's PIN. It becomes the password of an owner who is an existing local user without one.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub owner_password_hash: Option<Argon2idHash>,
}

/// The result for a page of rows. Rows that are not listed here will be imported.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct GatheredRows {
    /// Positions, from 0, of rows whose user or token already exists.
    pub there: Vec<u32>,
    pub wrong: Vec<WrongRow>,
    /// What valid rows say that will not apply, such as the end date of a user who exists with another one.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub notes: Vec<RowNote>,
}

/// A note on a valid row.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct RowNote {
    /// Its position in the page, from 0.
    pub row: u32,
    pub note: CodedMessage,
}

/// An invalid row.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
pub struct WrongRow {
    /// Its position in the page, from 0.
    pub row: u32,
    pub errors: Vec<FieldProblem>,
}

/// How to import the collected rows.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(utoipa::ToSchema))]
#[serde(deny_unknown_fields)]
pub struct CommitImport {
    /// Import the valid rows even if others are invalid.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub skip_wrong: bool,
}

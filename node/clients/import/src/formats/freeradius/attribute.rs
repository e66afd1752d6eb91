//! The meaning of `radcheck` attributes for an import.

use data_encoding::BASE64;
use quorate_message::{FieldError, Message, msg};
use zeroize::Zeroizing;

use crate::formats::{
    encoding, fields,
    intake::RowRefusal,
    model::ImportedPassword,
    password::{self, PasswordScheme},
    quote::quoted,
    read::Options,
    restrictions,
    secret::SecretAlphabet,
};

pub(super) enum Meaning {
    Password(ImportedPassword),
    /// `Auth-Type := Reject`: this user may not log in.
    Reject,
    /// `Expiration`, in seconds since 1970.
    Ends(Option<i64>),
    TotpSecret(Zeroizing<Vec<u8>>),
}

/// Digests that rlm_pap supports: in hexadecimal, in base 64 or as bytes (`0x…`). With each attribute: its scheme, the
/// scheme's name in braces, the length of the digest, and whether it is salted.
const DIGESTS: [(&str, PasswordScheme, &str, usize, bool); 16] = [
    ("MD5-Password", PasswordScheme::Md5, "MD5", 16, false),
    ("SMD5-Password", PasswordScheme::SaltedMd5, "SMD5", 16, true),
    ("SHA-Password", PasswordScheme::Sha1, "SHA", 20, false),
    ("SHA1-Password", PasswordScheme::Sha1, "SHA", 20, false),
    ("SSHA-Password", PasswordScheme::SaltedSha1, "SSHA", 20, true),
    ("SSHA1-Password", PasswordScheme::SaltedSha1, "SSHA", 20, true),
    ("SHA2-256-Password", PasswordScheme::Sha256, "SHA256", 32, false),
    ("SSHA2-256-Password", PasswordScheme::SaltedSha256, "SSHA256", 32, true),
    ("SHA2-384-Password", PasswordScheme::Sha384, "SHA384", 48, false),
    ("SSHA2-384-Password", PasswordScheme::Sha384, "SSHA384", 48, true),
    ("SHA2-512-Password", PasswordScheme::Sha512, "SHA512", 64, false),
    ("SSHA2-512-Password", PasswordScheme::SaltedSha512, "SSHA512", 64, true),
    ("SHA2-256-Digest", PasswordScheme::Sha256, "SHA256", 32, false),
    ("SHA2-512-Digest", PasswordScheme::Sha512, "SHA512", 64, false),
    ("NT-Password", PasswordScheme::NtHash, "NT", 16, false),
    ("LM-Password", PasswordScheme::LmHash, "LANMAN", 16, false),
];

/// Reads one row of `radcheck`.
pub(super) fn meaning(attribute: &str, op: &str, value: &str, options: &Options) -> Result<Meaning, RowRefusal> {
    let is = |name: &str| attribute.eq_ignore_ascii_case(name);
    let value = unquoted(value)?;
    if is("Expiration") {
        return Ok(Meaning::Ends(restrictions::radius_date("value", value.trim())?));
    }
    let known = is("Auth-Type") || is("TOTP-Secret") || is("TOTP-Key") || is_password(attribute);
    if !known {
        return Err(RowRefusal::Skipped(not_taken_over(attribute, op)));
    }
    // Whatever the operator is: a user who could not log in before must not be able to do so now.
    if is_reject(attribute, value) {
        return Ok(Meaning::Reject);
    }
    if !matches!(op, ":=" | "==" | "=" | "+=") {
        return Err(FieldError::new("op", msg::must_be_assignment(quoted(op)), None).into());
    }
    if is("Auth-Type") {
        return Err(RowRefusal::Skipped(msg::is_unsupported_except(
            quoted(value),
            "Auth-Type := Reject",
        )));
    }
    if is("TOTP-Secret") {
        let secret = fields::token_secret("value", SecretAlphabet::Base32, value, &options.secret_bytes)?;
        return Ok(Meaning::TotpSecret(secret));
    }
    if is("TOTP-Key") {
        return Ok(Meaning::TotpSecret(totp_key(value, options)?));
    }
    Ok(Meaning::Password(password(attribute, value)?))
}

/// rlm_sql takes the quotes off a value, and computes one in back quotes.
fn unquoted(value: &str) -> Result<&str, FieldError> {
    let within = |quote: char| value.strip_prefix(quote)?.strip_suffix(quote);
    if within('`').is_some() {
        return Err(FieldError::new("value", msg::is_not_supported(), None));
    }
    Ok(within('"').or(within('\'')).unwrap_or(value))
}

/// `Auth-Type := Reject`.
fn is_reject(attribute: &str, value: &str) -> bool {
    attribute.eq_ignore_ascii_case("Auth-Type") && value.trim().eq_ignore_ascii_case("Reject")
}

/// Why an attribute is not imported. Without it, users may be able to log in where they could not.
pub(super) fn not_taken_over(attribute: &str, op: &str) -> Message {
    const LIMITS: [&str; 5] = [
        "Login-Time",
        "Simultaneous-Use",
        "Max-",
        "Access-Period",
        "Expire-After",
    ];
    let is_limit = LIMITS
        .iter()
        .any(|name| attribute.to_lowercase().starts_with(&name.to_lowercase()));
    match is_limit || matches!(op, "==" | "!=" | "<" | "<=" | ">" | ">=" | "=~" | "!~" | "=*" | "!*") {
        true => msg::condition_not_imported(quoted(attribute)),
        false => msg::attribute_not_imported(quoted(attribute)),
    }
}

fn is_password(attribute: &str) -> bool {
    const OTHERS: [&str; 8] = [
        "Cleartext-Password",
        "User-Password",
        "Crypt-Password",
        "Password-With-Header",
        "PBKDF2-Password",
        "SHA2-Password",
        "SSHA2-Password",
        "Argon2-Password",
    ];
    let digests = DIGESTS.iter().map(|(name, ..)| *name);
    digests.chain(OTHERS).any(|name| name.eq_ignore_ascii_case(attribute))
}

fn password(attribute: &str, value: &str) -> Result<ImportedPassword, FieldError> {
    if let Some((_, scheme, name, len, salted)) = DIGESTS.iter().find(|(name, ..)| name.eq_ignore_ascii_case(attribute))
    {
        return digest(value, *scheme, name, *len, *salted);
    }
    match attribute.to_ascii_lowercase().as_str() {
        "cleartext-password" | "user-password" => password::clear_or_hashed("value", value),
        "crypt-password" => crypt(value),
        "password-with-header" => with_any_header(value),
        "sha2-password" => sha2(value, ["SHA256", "SHA384", "SHA512"], false),
        "ssha2-password" => sha2(value, ["SSHA256", "SSHA384", "SSHA512"], true),
        "argon2-password" => password::hashed("value", value),
        _ => password::checked("value", PasswordScheme::Pbkdf2, &with_header(value, "PBKDF2")),
    }
}

/// The headers of rlm_pap that other products do not have, with the attribute that has the same content.
const HEADERS: [(&str, &str); 8] = [
    ("base64_md5", "MD5-Password"),
    ("sha2", "SHA2-Password"),
    ("md4", "NT-Password"),
    ("x-nthash", "NT-Password"),
    ("x- orclntv", "NT-Password"),
    ("x- orcllmv", "LM-Password"),
    ("x-pbkdf2", "PBKDF2-Password"),
    ("sha1", "SHA1-Password"),
];

/// A password behind its header in braces, all of which may be in base 64 or hexadecimal. Without a header it is a
/// clear-text password, as in rlm_pap.
fn with_any_header(value: &str) -> Result<ImportedPassword, FieldError> {
    let split = |text: &str| {
        let (name, rest) = text.trim_start().strip_prefix('{')?.split_once('}')?;
        Some((name.to_ascii_lowercase(), Zeroizing::new(rest.to_owned())))
    };
    let decoded = || {
        let bytes = digest_bytes(value)?;
        split(std::str::from_utf8(&bytes).ok()?)
    };
    let Some((name, rest)) = split(value).or_else(decoded) else {
        return password::clear_or_hashed("value", value);
    };
    let digest = DIGESTS
        .iter()
        .find(|(_, _, header, ..)| header.eq_ignore_ascii_case(&name));
    let header = HEADERS.iter().find(|(header, _)| *header == name);
    match (digest, header) {
        (Some((attribute, ..)), _) | (None, Some((_, attribute))) => password(attribute, &rest),
        (None, None) => password::hashed("value", &Zeroizing::new(format!("{{{name}}}{}", rest.as_str()))),
    }
}

fn with_header(value: &str, name: &str) -> Zeroizing<String> {
    let value = value.trim();
    Zeroizing::new(match value.starts_with(['{', '$']) {
        true => value.to_owned(),
        false => format!("{{{name}}}{value}"),
    })
}

/// A hash from crypt(3).
fn crypt(value: &str) -> Result<ImportedPassword, FieldError> {
    let value = value.trim();
    let scheme = password::crypt_scheme(value).unwrap_or(PasswordScheme::Other);
    if scheme == PasswordScheme::Other && !value.starts_with('$') {
        return Err(FieldError::new("value", msg::is_not_a_valid_hash("crypt(3)"), None));
    }
    password::checked("value", scheme, value)
}

/// A digest whose hash function is recognised by its length.
fn sha2(value: &str, names: [&str; 3], salted: bool) -> Result<ImportedPassword, FieldError> {
    let bytes =
        digest_bytes(value).ok_or_else(|| FieldError::new("value", msg::is_not_hexadecimal_or_base64(), None))?;
    let (len, name) = match bytes.len() {
        32..48 => (32, names[0]),
        48..64 => (48, names[1]),
        64.. => (64, names[2]),
        len => {
            return Err(FieldError::new("value", msg::has_short_digest(32, "SHA-2", len), None));
        }
    };
    let scheme = password::scheme(&format!("{{{name}}}")).unwrap_or(PasswordScheme::Other);
    digest(value, scheme, name, len, salted)
}

/// A digest in the form that all other formats use: `{NAME}` and base 64, or hexadecimal for NT and LM.
fn digest(
    value: &str,
    scheme: PasswordScheme,
    name: &str,
    len: usize,
    salted: bool,
) -> Result<ImportedPassword, FieldError> {
    let bytes =
        digest_bytes(value).ok_or_else(|| FieldError::new("value", msg::is_not_hexadecimal_or_base64(), None))?;
    let wrong = match salted {
        true => (bytes.len() <= len).then(|| msg::has_short_digest(len + 1, scheme.name(), bytes.len())),
        false => (bytes.len() != len).then(|| msg::has_wrong_digest_length(len, scheme.name(), bytes.len())),
    };
    if let Some(problem) = wrong {
        return Err(FieldError::new("value", problem, None));
    }
    let text = match scheme {
        PasswordScheme::NtHash | PasswordScheme::LmHash => data_encoding::HEXUPPER.encode(&bytes),
        _ => BASE64.encode(&bytes),
    };
    let text = Zeroizing::new(text);
    password::checked("value", scheme, &Zeroizing::new(format!("{{{name}}}{}", *text)))
}

/// Hexadecimal, with or without `0x`, or base 64; with or without the header in braces.
fn digest_bytes(value: &str) -> Option<Zeroizing<Vec<u8>>> {
    let value = value.trim();
    let value = match value.strip_prefix('{').and_then(|rest| rest.split_once('}')) {
        Some((_, rest)) => rest,
        None => value,
    };
    match value.strip_prefix("0x") {
        Some(digits) => encoding::hex(digits),
        None => encoding::hex(value).or_else(|| encoding::base64(value)),
    }
}

/// The key itself: hexadecimal after `0x`, or else the bytes as they are.
fn totp_key(value: &str, options: &Options) -> Result<Zeroizing<Vec<u8>>, FieldError> {
    match value.strip_prefix("0x") {
        Some(digits) => fields::token_secret("value", SecretAlphabet::Hex, digits, &options.secret_bytes),
        None => fields::checked_secret("value", Zeroizing::new(value.into()), &options.secret_bytes),
    }
}

//! Password hashes: recognised, named and checked for their form, but never computed.
//!
//! Quorate stores Argon2id, and only with parameters for which its hash threads have enough memory. Hashes of the
//! schemes in [`foreign`] are wrapped in it. All others are kept under their scheme's name, so that the caller can say
//! what becomes of them; a hash that cannot be verified is reported.

mod foreign;

use data_encoding::BASE64_NOPAD;
use quorate_message::{FieldError, msg};
use zeroize::Zeroizing;

pub use self::foreign::{ForeignHash, ForeignScheme};
use crate::formats::{encoding, fields::clear_password, model::ImportedPassword};
use crate::limits;

/// Argon2id parameters that Quorate accepts (`quorate-seal` has the same): KiB, passes, bytes of salt and of hash.
const ARGON2_MEMORY_KIB_MAX: u32 = 64 * 1024;
const ARGON2_PASSES_MAX: u32 = 16;
const ARGON2_SALT: usize = 16;
const ARGON2_HASH: usize = 32;

/// A password hash as text, with its scheme. Wiped when dropped.
#[derive(Clone, PartialEq, Eq)]
pub struct PasswordHash {
    /// The scheme.
    pub scheme: PasswordScheme,
    /// The hash as in the file, with the prefix that names the scheme.
    pub text: Zeroizing<String>,
}

/// The parts of an Argon2id hash.
pub struct Argon2id {
    /// Memory in KiB.
    pub memory_kib: u32,
    /// Passes over the memory.
    pub passes: u32,
    /// Parallel lanes.
    pub lanes: u8,
    /// The salt.
    pub salt: [u8; ARGON2_SALT],
    /// The hash.
    pub hash: Zeroizing<[u8; ARGON2_HASH]>,
}

impl Argon2id {
    /// The hash as text, as other products take it: `$argon2id$v=19$…`.
    #[must_use]
    pub fn hash(&self) -> PasswordHash {
        let (memory_kib, passes, lanes) = (self.memory_kib, self.passes, self.lanes);
        let salt = BASE64_NOPAD.encode(&self.salt);
        let tag = Zeroizing::new(BASE64_NOPAD.encode(&self.hash[..]));
        let text = format!("$argon2id$v=19$m={memory_kib},t={passes},p={lanes}${salt}${}", *tag);
        PasswordHash {
            scheme: PasswordScheme::Argon2id,
            text: Zeroizing::new(text),
        }
    }
}

/// The schemes that are recognised.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum PasswordScheme {
    /// `$argon2id$` (RFC 9106).
    Argon2id,
    /// `$argon2i$`, `$argon2d$`.
    Argon2Other,
    /// `$2a$`, `$2b$`, `$2y$`.
    Bcrypt,
    /// `$2x$`: bcrypt of old PHP versions, with their bug.
    BcryptX,
    /// `$y$`.
    Yescrypt,
    /// `$gy$`: yescrypt inside an HMAC with GOST R 34.11-2012.
    GostYescrypt,
    /// `$7$`, `$scrypt$`.
    Scrypt,
    /// `$6$`.
    Sha512Crypt,
    /// `$5$`.
    Sha256Crypt,
    /// `$1$`, `$apr1$`.
    Md5Crypt,
    /// The 13 characters of traditional crypt(3).
    DesCrypt,
    /// `$pbkdf2-…$`, `{PBKDF2…}`.
    Pbkdf2,
    /// `{SSHA}`.
    SaltedSha1,
    /// `{SHA}`.
    Sha1,
    /// `{SSHA256}`.
    SaltedSha256,
    /// `{SHA256}`.
    Sha256,
    /// `{SSHA384}`, `{SHA384}`.
    Sha384,
    /// `{SSHA512}`.
    SaltedSha512,
    /// `{SHA512}`.
    Sha512,
    /// `{SMD5}`.
    SaltedMd5,
    /// `{MD5}`.
    Md5,
    /// `{NT}`: MD4 of the password in UTF-16, as MS-CHAP needs it.
    NtHash,
    /// `{LANMAN}`.
    LmHash,
    /// Another `{…}` or `$…$`.
    Other,
}

impl PasswordScheme {
    /// The name for reports.
    #[must_use]
    pub fn name(self) -> &'static str {
        match self {
            PasswordScheme::Argon2id => "Argon2id",
            PasswordScheme::Argon2Other => "Argon2i or Argon2d",
            PasswordScheme::Bcrypt => "bcrypt",
            PasswordScheme::BcryptX => "$2x$ bcrypt",
            PasswordScheme::Yescrypt => "yescrypt",
            PasswordScheme::GostYescrypt => "gost-yescrypt",
            PasswordScheme::Scrypt => "scrypt",
            PasswordScheme::Sha512Crypt => "SHA-512 crypt",
            PasswordScheme::Sha256Crypt => "SHA-256 crypt",
            PasswordScheme::Md5Crypt => "MD5 crypt",
            PasswordScheme::DesCrypt => "DES crypt",
            PasswordScheme::Pbkdf2 => "PBKDF2",
            PasswordScheme::SaltedSha1 => "{SSHA}",
            PasswordScheme::Sha1 => "{SHA}",
            PasswordScheme::SaltedSha256 => "{SSHA256}",
            PasswordScheme::Sha256 => "{SHA256}",
            PasswordScheme::Sha384 => "{SSHA384} or {SHA384}",
            PasswordScheme::SaltedSha512 => "{SSHA512}",
            PasswordScheme::Sha512 => "{SHA512}",
            PasswordScheme::SaltedMd5 => "{SMD5}",
            PasswordScheme::Md5 => "{MD5}",
            PasswordScheme::NtHash => "NT",
            PasswordScheme::LmHash => "LM",
            PasswordScheme::Other => "unknown",
        }
    }
}

impl PasswordHash {
    /// Whether Quorate can check a password against it.
    #[must_use]
    pub fn is_verifiable(&self) -> bool {
        self.argon2id().is_some() || self.foreign().is_some()
    }

    /// Whether most passwords can be recovered from it, because it is a single round of a fast function.
    #[must_use]
    pub fn is_weak(&self) -> bool {
        match self.scheme {
            PasswordScheme::SaltedSha1
            | PasswordScheme::Sha1
            | PasswordScheme::SaltedSha256
            | PasswordScheme::Sha256
            | PasswordScheme::Sha384
            | PasswordScheme::SaltedSha512
            | PasswordScheme::Sha512
            | PasswordScheme::SaltedMd5
            | PasswordScheme::Md5
            | PasswordScheme::NtHash
            | PasswordScheme::LmHash
            | PasswordScheme::Md5Crypt
            | PasswordScheme::DesCrypt => true,
            PasswordScheme::Argon2id
            | PasswordScheme::Argon2Other
            | PasswordScheme::Bcrypt
            | PasswordScheme::BcryptX
            | PasswordScheme::Yescrypt
            | PasswordScheme::GostYescrypt
            | PasswordScheme::Scrypt
            | PasswordScheme::Sha512Crypt
            | PasswordScheme::Sha256Crypt
            | PasswordScheme::Pbkdf2
            | PasswordScheme::Other => false,
        }
    }

    /// The parts of a hash that Quorate can wrap; `None` for any other, and for one that would cost too much.
    #[must_use]
    pub fn foreign(&self) -> Option<ForeignHash> {
        foreign::read(self.scheme, unwrapped(&self.text)).filter(ForeignHash::is_within_bounds)
    }

    /// The parts of an Argon2id hash that can be verified; `None` for any other.
    #[must_use]
    pub fn argon2id(&self) -> Option<Argon2id> {
        let mut parts = unwrapped(&self.text).strip_prefix("$argon2id$v=19$")?.split('$');
        let (parameters, salt, hash) = (parts.next()?, parts.next()?, parts.next()?);
        let [memory_kib, passes, lanes] = argon2_parameters(parameters)?;
        let salt = Zeroizing::new(BASE64_NOPAD.decode(salt.as_bytes()).ok()?);
        let hash = Zeroizing::new(BASE64_NOPAD.decode(hash.as_bytes()).ok()?);
        let lanes = u8::try_from(lanes).ok()?;
        let sound = parts.next().is_none()
            && lanes > 0
            && (8 * u32::from(lanes)..=ARGON2_MEMORY_KIB_MAX).contains(&memory_kib)
            && (1..=ARGON2_PASSES_MAX).contains(&passes);
        sound.then_some(Argon2id {
            memory_kib,
            passes,
            lanes,
            salt: salt[..].try_into().ok()?,
            hash: Zeroizing::new(hash[..].try_into().ok()?),
        })
    }
}

/// `m=19456,t=2,p=1`, in this order.
fn argon2_parameters(text: &str) -> Option<[u32; 3]> {
    let mut values = text.split(',');
    let mut value = |name: &str| values.next()?.strip_prefix(name)?.strip_prefix('=')?.parse().ok();
    let parameters = [value("m")?, value("t")?, value("p")?];
    values.next().is_none().then_some(parameters)
}

/// Reads the content of a directory's password attribute or a `password_hash` column: a hash with its prefix, an NT
/// hash, or a clear-text password that is marked as such.
///
/// # Errors
/// [`FieldError`] if the text names no scheme, or does not have the form of the scheme it names.
pub(crate) fn hashed(field: &'static str, text: &str) -> Result<ImportedPassword, FieldError> {
    let text = text.trim();
    if let Some(clear) = braced(text, "CLEARTEXT").or_else(|| braced(text, "CLEAR")) {
        return clear_password(field, clear).map(ImportedPassword::Clear);
    }
    let scheme = scheme(text).ok_or_else(|| FieldError::new(field, msg::names_no_hash_scheme("{…}, $…$"), None))?;
    checked(field, scheme, text)
}

/// Reads what stands where a clear-text password is expected. The form of a hash is taken as one, whatever the column
/// is called: otherwise its text would log the user in.
pub(crate) fn clear_or_hashed(field: &'static str, text: &str) -> Result<ImportedPassword, FieldError> {
    match has_form_of_hash(text.trim()) {
        true => hashed(field, text),
        false => clear_password(field, text).map(ImportedPassword::Clear),
    }
}

/// `{SCHEME}…` or `$id$…`: with a scheme that is known in braces, or else with as much behind it as the shortest hash
/// has.
fn has_form_of_hash(text: &str) -> bool {
    let braced = text.strip_prefix('{').and_then(|rest| rest.split_once('}'));
    let modular = || text.strip_prefix('$').and_then(|rest| rest.split_once('$'));
    let Some((id, rest)) = braced.or_else(modular) else {
        return false;
    };
    let mut schemes = BRACED
        .iter()
        .map(|(scheme, _)| scheme)
        .chain(&WRAPPERS)
        .chain(&["CLEARTEXT", "CLEAR"]);
    let is_known = braced.is_some() && schemes.any(|scheme| scheme.eq_ignore_ascii_case(id));
    let is_id_symbol = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.+".contains(&byte);
    let is_id = !id.is_empty() && id.bytes().all(is_id_symbol);
    is_known || is_id && rest.len() >= HASH_SYMBOLS && rest.bytes().all(|byte| byte.is_ascii_graphic())
}

/// Symbols of the shortest hash behind its id: salt and digest of MD5 crypt.
const HASH_SYMBOLS: usize = 22;

/// Checks a hash whose scheme is already known.
pub(crate) fn checked(field: &'static str, scheme: PasswordScheme, text: &str) -> Result<ImportedPassword, FieldError> {
    if text.len() > limits::HASH_BYTES {
        return Err(FieldError::new(field, msg::is_longer_than(limits::HASH_BYTES), None));
    }
    if !is_well_formed(scheme, text) {
        return Err(FieldError::new(field, msg::is_not_a_valid_hash(scheme.name()), None));
    }
    Ok(ImportedPassword::Hash(PasswordHash {
        scheme,
        text: Zeroizing::new(text.to_owned()),
    }))
}

/// The text after `{NAME}`, whose case does not matter.
pub(crate) fn braced<'t>(text: &'t str, name: &str) -> Option<&'t str> {
    let (found, rest) = text.strip_prefix('{')?.split_once('}')?;
    found.eq_ignore_ascii_case(name).then_some(rest)
}

/// What directories put in front of hashes that name their own scheme.
const WRAPPERS: [&str; 3] = ["CRYPT", "ARGON2", "BCRYPT"];

/// A crypt(3) hash without the braces that directories put in front of it.
fn unwrapped(text: &str) -> &str {
    WRAPPERS
        .iter()
        .find_map(|wrapper| braced(text, wrapper))
        .unwrap_or(text)
}

/// Prefixes of modular crypt formats.
const CRYPT: [(&str, PasswordScheme); 16] = [
    ("$argon2id$", PasswordScheme::Argon2id),
    ("$argon2i$", PasswordScheme::Argon2Other),
    ("$argon2d$", PasswordScheme::Argon2Other),
    ("$2a$", PasswordScheme::Bcrypt),
    ("$2b$", PasswordScheme::Bcrypt),
    ("$2x$", PasswordScheme::BcryptX),
    ("$2y$", PasswordScheme::Bcrypt),
    ("$y$", PasswordScheme::Yescrypt),
    ("$gy$", PasswordScheme::GostYescrypt),
    ("$7$", PasswordScheme::Scrypt),
    ("$scrypt$", PasswordScheme::Scrypt),
    ("$6$", PasswordScheme::Sha512Crypt),
    ("$5$", PasswordScheme::Sha256Crypt),
    ("$1$", PasswordScheme::Md5Crypt),
    ("$apr1$", PasswordScheme::Md5Crypt),
    ("$pbkdf2", PasswordScheme::Pbkdf2),
];

/// Names in braces, as in OpenLDAP and similar servers.
const BRACED: [(&str, PasswordScheme); 19] = [
    ("SSHA", PasswordScheme::SaltedSha1),
    ("SHA", PasswordScheme::Sha1),
    ("SSHA256", PasswordScheme::SaltedSha256),
    ("SHA256", PasswordScheme::Sha256),
    ("SSHA384", PasswordScheme::Sha384),
    ("SHA384", PasswordScheme::Sha384),
    ("SSHA512", PasswordScheme::SaltedSha512),
    ("SHA512", PasswordScheme::Sha512),
    ("SMD5", PasswordScheme::SaltedMd5),
    ("MD5", PasswordScheme::Md5),
    ("NT", PasswordScheme::NtHash),
    ("NTHASH", PasswordScheme::NtHash),
    ("LANMAN", PasswordScheme::LmHash),
    ("PBKDF2", PasswordScheme::Pbkdf2),
    ("PBKDF2-SHA1", PasswordScheme::Pbkdf2),
    ("PBKDF2-SHA256", PasswordScheme::Pbkdf2),
    ("PBKDF2-SHA512", PasswordScheme::Pbkdf2),
    ("PBKDF2_SHA256", PasswordScheme::Pbkdf2),
    ("SASL", PasswordScheme::Other),
];

/// The scheme that is named at the start of a text.
pub(crate) fn scheme(text: &str) -> Option<PasswordScheme> {
    let inner = unwrapped(text);
    if inner.len() < text.len() {
        return Some(crypt_scheme(inner).unwrap_or(PasswordScheme::Other));
    }
    if let Some((name, _)) = text.strip_prefix('{').and_then(|rest| rest.split_once('}')) {
        let known = BRACED.iter().find(|(known, _)| known.eq_ignore_ascii_case(name));
        return Some(known.map_or(PasswordScheme::Other, |(_, scheme)| *scheme));
    }
    text.starts_with('$')
        .then(|| crypt_scheme(text).unwrap_or(PasswordScheme::Other))
}

/// The scheme of a hash from crypt(3).
pub(crate) fn crypt_scheme(text: &str) -> Option<PasswordScheme> {
    let known = CRYPT.iter().find(|(prefix, _)| text.starts_with(prefix));
    known.map(|(_, scheme)| *scheme).or_else(|| {
        let traditional = text.len() == 13 && text.bytes().all(is_crypt_symbol);
        traditional.then_some(PasswordScheme::DesCrypt)
    })
}

fn is_well_formed(scheme: PasswordScheme, text: &str) -> bool {
    let inner = unwrapped(text);
    let digest = |len: usize, salted: bool| has_digest(inner, len, salted);
    match scheme {
        PasswordScheme::Bcrypt
        | PasswordScheme::Yescrypt
        | PasswordScheme::Md5Crypt
        | PasswordScheme::Sha512Crypt
        | PasswordScheme::Sha256Crypt => foreign::read(scheme, inner).is_some(),
        PasswordScheme::BcryptX => inner.len() == 60 && inner.bytes().skip(7).all(is_crypt_symbol),
        PasswordScheme::Argon2id | PasswordScheme::Argon2Other => inner.split('$').count() == 6,
        PasswordScheme::SaltedSha1 => digest(20, true),
        PasswordScheme::Sha1 => digest(20, false),
        PasswordScheme::SaltedSha256 => digest(32, true),
        PasswordScheme::Sha256 => digest(32, false),
        PasswordScheme::Sha384 => digest(48, true) || digest(48, false),
        PasswordScheme::SaltedSha512 => digest(64, true),
        PasswordScheme::Sha512 => digest(64, false),
        PasswordScheme::SaltedMd5 => digest(16, true),
        PasswordScheme::Md5 => digest(16, false),
        PasswordScheme::NtHash | PasswordScheme::LmHash => {
            let digits = inner.rsplit('}').next().unwrap_or_default();
            encoding::hex(digits).is_some_and(|bytes| bytes.len() == 16)
        }
        PasswordScheme::DesCrypt => inner.len() == 13,
        PasswordScheme::GostYescrypt => inner.split('$').count() == 5,
        PasswordScheme::Scrypt | PasswordScheme::Pbkdf2 => inner.split('$').count() >= 4 || inner.starts_with('{'),
        PasswordScheme::Other => true,
    }
}

/// `{NAME}` and base 64 of a digest, followed by a salt of at least one byte or by none.
fn has_digest(text: &str, len: usize, salted: bool) -> bool {
    let Some((_, digest)) = text.split_once('}') else {
        return false;
    };
    encoding::base64(digest).is_some_and(|bytes| if salted { bytes.len() > len } else { bytes.len() == len })
}

fn is_crypt_symbol(symbol: u8) -> bool {
    symbol.is_ascii_alphanumeric() || matches!(symbol, b'.' | b'/')
}

#[cfg(test)]
mod tests {
    use super::*;

    fn named(text: &str) -> Result<(&'static str, bool), String> {
        match hashed("password", text) {
            Ok(ImportedPassword::Hash(hash)) => Ok((hash.scheme.name(), hash.is_verifiable())),
            Ok(ImportedPassword::Clear(_)) => Ok(("clear", true)),
            Err(wrong) => Err(wrong.problem.to_string()),
        }
    }

    #[test]
    fn schemes_are_recognised_by_their_prefix() {
        for (text, name, taken) in [
            ("{SSHA}MTIzNDU2Nzg5MDEyMzQ1Njc4OTBzYWx0", "{SSHA}", true),
            ("{ssha}MTIzNDU2Nzg5MDEyMzQ1Njc4OTBzYWx0", "{SSHA}", true),
            ("{SHA}MTIzNDU2Nzg5MDEyMzQ1Njc4OTA=", "{SHA}", true),
            ("{CRYPT}abcdefghijklm", "DES crypt", false),
            (
                "$2y$10$abcdefghijklmnopqrstuuABCDEFGHIJKLMNOPQRSTUVWXYZ01234",
                "bcrypt",
                true,
            ),
            (
                "$2x$10$abcdefghijklmnopqrstuuABCDEFGHIJKLMNOPQRSTUVWXYZ01234",
                "$2x$ bcrypt",
                false,
            ),
            ("{NT}0CB6948805F797BF2A82807973B89537", "NT", true),
            ("{LANMAN}0CB6948805F797BF2A82807973B89537", "LM", false),
            ("{PBKDF2-SHA256}10000$salt$hash", "PBKDF2", false),
            ("{SASL}alice@example.org", "unknown", false),
            (
                "$gy$j9T$F5Jx5fExrKuPp53xLKQ..1$eS89RFY1Tp2NFIuOBEbp/3EDTVwHMH2b.uif9DOu1y4",
                "gost-yescrypt",
                false,
            ),
            (
                "$argon2i$v=19$m=8,t=1,p=1$c2FsdHNhbHQ$aGFzaA",
                "Argon2i or Argon2d",
                false,
            ),
        ] {
            assert_eq!(named(text), Ok((name, taken)), "{text}");
        }
        assert_eq!(named("{CLEARTEXT}correct horse"), Ok(("clear", true)));
    }

    #[test]
    fn a_hash_is_a_hash_in_any_column() {
        let read = |text: &str| match clear_or_hashed("password", text) {
            Ok(ImportedPassword::Clear(clear)) => clear.to_string(),
            Ok(ImportedPassword::Hash(hash)) => hash.scheme.name().to_owned(),
            Err(wrong) => wrong.problem.to_string(),
        };
        for (text, right) in [
            ("{SSHA}MTIzNDU2Nzg5MDEyMzQ1Njc4OTBzYWx0", "{SSHA}"),
            ("$1$saltsalt$J8rj8qRpt1PF8F3u8BnJ31", "MD5 crypt"),
            ("$P$B55D6LjfHDkINU5wF.v2BuuzO0/XPk/", "unknown"),
            ("{SHA}MTIz", "is not a valid {SHA} hash"),
            ("{SM3}MTIzNDU2Nzg5MDEyMzQ1Njc4OTA=", "unknown"),
            ("$ecret$of mine", "$ecret$of mine"),
            ("{curly} braces", "{curly} braces"),
            ("$$$", "$$$"),
            (" a b ", " a b "),
        ] {
            assert_eq!(read(text), right, "{text}");
        }
    }

    #[test]
    fn argon2id_is_verifiable_within_bounds() {
        let (salt, hash) = ("A".repeat(21) + "Q", "A".repeat(43));
        let text = |m: u32, t: u32, p: u32| format!("$argon2id$v=19$m={m},t={t},p={p}${salt}${hash}");
        assert_eq!(named(&text(19_456, 2, 1)), Ok(("Argon2id", true)));
        let Ok(ImportedPassword::Hash(hash)) = hashed("password", &format!("{{ARGON2}}{}", text(19_456, 2, 1))) else {
            panic!("a hash");
        };
        let back = hash.argon2id().expect("its parts").hash();
        assert!(*back.text == text(19_456, 2, 1), "it is written as it was read");
        for beyond in [
            text(1 << 20, 2, 1),
            text(19_456, 17, 1),
            text(19_456, 2, 0),
            text(7, 1, 1),
        ] {
            assert_eq!(named(&beyond), Ok(("Argon2id", false)), "{beyond}");
        }
        assert_eq!(
            named("$argon2id$v=16$m=8,t=1,p=1$c2FsdA$aGFzaA"),
            Ok(("Argon2id", false))
        );
    }

    #[test]
    fn a_malformed_hash_is_refused() {
        for text in [
            "{SSHA}c2hvcnQ=",
            "{SHA}!!!!",
            "$2y$10$short",
            "{NT}12",
            "$argon2id$",
            "secret",
            "",
            "{MD5}",
        ] {
            assert!(named(text).is_err(), "{text}");
        }
        assert!(named(&("{OTHER}".to_owned() + &"x".repeat(600))).is_err());
    }
}

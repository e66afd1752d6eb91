//! Text format for secrets that programs store: a prefix for the purpose, an ID to find the record by, and 32 random
//! bytes.
//!
//! ```text
//! qat1-<16 hex digits of the id>-<52 characters of base 32: 32 random bytes>
//! ```

use data_encoding::BASE32_NOPAD;
use quorate_core::otp::base32;
use zeroize::Zeroizing;

/// Length of the secret half in bytes.
pub(crate) const SECRET_BYTES: usize = 32;

/// Formats an ID and a secret.
pub(crate) fn text(prefix: &str, id: u64, secret: &[u8; SECRET_BYTES]) -> Zeroizing<String> {
    Zeroizing::new(format!("{prefix}-{id:016x}-{}", *base32(secret)))
}

/// Parses the ID and the secret half. `None` for anything that [`text`] did not write with this prefix.
pub(crate) fn parse(prefix: &str, text: &str) -> Option<(u64, Zeroizing<Vec<u8>>)> {
    let mut parts = text.splitn(3, '-');
    let (found, id, secret) = (parts.next()?, parts.next()?, parts.next()?);
    let well_formed = found == prefix && id.len() == 16 && id.bytes().all(|digit| digit.is_ascii_hexdigit());
    let id = well_formed.then(|| u64::from_str_radix(id, 16).ok()).flatten()?;
    let secret = Zeroizing::new(secret.to_ascii_uppercase());
    let secret = Zeroizing::new(BASE32_NOPAD.decode(secret.as_bytes()).ok()?);
    (secret.len() == SECRET_BYTES).then_some((id, secret))
}

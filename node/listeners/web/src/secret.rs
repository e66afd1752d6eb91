//! Converts secrets between the API and the use cases.

use data_encoding::BASE32_NOPAD;
use quorate_api::Confidential;
use quorate_message::msg;
use zeroize::Zeroizing;

use crate::failure::Failure;

/// Converts a secret for the use cases.
pub(crate) fn clear(secret: &Confidential) -> Zeroizing<String> {
    Zeroizing::new(secret.expose().to_owned())
}

/// Converts a secret for a response, which is the only one to show it.
pub(crate) fn shown(secret: &Zeroizing<String>) -> Confidential {
    Confidential::new(secret.as_str())
}

/// Parses a seed that someone typed or exported: Base32 (RFC 4648 section 6) in upper or lower case, with or without
/// padding, optionally in groups.
///
/// # Errors
/// `invalid`, naming `field`.
pub(crate) fn seed(field: &str, text: &Confidential) -> Result<Zeroizing<Vec<u8>>, Failure> {
    let mut plain = Zeroizing::new(text.expose().to_ascii_uppercase());
    plain.retain(|c| !matches!(c, ' ' | '-' | '='));
    match BASE32_NOPAD.decode(plain.as_bytes()) {
        Ok(seed) => Ok(Zeroizing::new(seed)),
        Err(_) => Err(Failure::field(field, msg::is_not_base32(), msg::use_base32())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_seed_is_read_as_people_write_it() {
        for text in ["MZXW6YTBOI", "mzxw 6ytb oi", "MZXW-6YTB-OI======"] {
            assert_eq!(seed("seed", &text.into()).expect("a seed").as_slice(), b"foobar");
        }
        let failure = seed("token.secret_base32", &"MZXW6YT8".into()).expect_err("8 is no base32 digit");
        assert_eq!(failure.problem.errors[0].field, "token.secret_base32");
        assert!(!format!("{failure:?}").contains("MZXW6"), "the seed is not repeated");
    }
}

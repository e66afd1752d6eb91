//! User-Password: hidden with the shared secret in blocks of 16 octets (RFC 2865 §5.2).
//!
//! The sender pads the password with NULs to a whole block and does not transmit its length. Trailing NULs are
//! therefore removed, and a password cannot end in one. Older versions of pam_radius and some switches leave other
//! bytes after the first NUL.

use zeroize::Zeroizing;

use crate::attribute::AttributeType;
use crate::hidden::decrypt;
use crate::limits::PASSWORD_MAX_BYTES;
use crate::packet::Packet;
use crate::signature::{Authenticator, SharedSecret};

/// The password in an attribute value; `None` unless its length is 16, 32, … 128 octets. A wrong secret yields noise:
/// only the Message-Authenticator proves that the secret is right.
pub(crate) fn reveal(hidden: &[u8], secret: &SharedSecret, request: &Authenticator) -> Option<Zeroizing<Vec<u8>>> {
    let mut password = decrypt(hidden, secret, request).filter(|padded| padded.len() <= PASSWORD_MAX_BYTES)?;
    let length = password
        .iter()
        .rposition(|&octet| octet != 0)
        .map_or(0, |last| last + 1);
    password.truncate(length);
    Some(password)
}

/// What was typed: the text before the first NUL. Noise that starts with a NUL must not pass for an empty field.
pub(crate) fn terminated(mut password: Zeroizing<Vec<u8>>) -> Zeroizing<Vec<u8>> {
    if let Some(end @ 1..) = password.iter().position(|&octet| octet == 0) {
        password.truncate(end);
    }
    password
}

/// How much a revealed password looks like something that was typed. A wrong secret yields text once in about a million
/// times.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Legibility {
    /// It has control characters.
    Noise,
    /// It may be text in an old 8-bit encoding. One in ten short passwords looks like that under a wrong secret.
    EightBit,
    /// Text, then a NUL and whatever the device had left in its buffer.
    Terminated,
    /// UTF-8 without control characters, then padding.
    Text,
}

impl Packet<'_> {
    /// How the User-Password reads under this secret; `None` if there is none of valid length.
    pub fn legibility(&self, secret: &SharedSecret) -> Option<Legibility> {
        let hidden = self.first(AttributeType::USER_PASSWORD)?;
        let password = reveal(hidden, secret, &self.authenticator())?;
        let is_text = |bytes: &[u8]| std::str::from_utf8(bytes).is_ok_and(|text| !text.contains(char::is_control));
        // Noise often has a NUL after a letter or two, but hardly ever after as many as a code has.
        let before_nul = password.split(|octet| *octet == 0).next().unwrap_or_default();
        Some(if is_text(&password) {
            Legibility::Text
        } else if before_nul.len() >= 6 && is_text(before_nul) {
            Legibility::Terminated
        } else if password.iter().any(u8::is_ascii_control) {
            Legibility::Noise
        } else {
            Legibility::EightBit
        })
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use radius::core::avp::AVP;

    use super::*;

    /// As another implementation hides it.
    fn hide(password: &[u8], secret: &[u8], request: &Authenticator) -> Vec<u8> {
        AVP::from_user_password(2, password, secret, request)
            .unwrap()
            .encode_bytes()
    }

    /// RFC 2865 §7.1.
    #[test]
    fn the_example_of_rfc_2865_is_revealed() {
        let request = 0x0f40_3f94_7397_8057_bd83_d5cb_98f4_227a_u128.to_be_bytes();
        let hidden = 0x0dbe_708d_93d4_13ce_3196_e43f_782a_0aee_u128.to_be_bytes();
        let revealed = reveal(&hidden, &SharedSecret::new(b"xyzzy5461"), &request);
        assert_eq!(&revealed.unwrap()[..], b"arctangent");
    }

    #[test]
    fn a_password_ends_at_its_first_nul_unless_that_empties_it() {
        for (sent, typed) in [(&b"abc\0\0Qz\x11"[..], &b"abc"[..]), (b"\0abc", b"\0abc")] {
            let revealed = reveal(&hide(sent, b"s", &[7; 16]), &SharedSecret::new(b"s"), &[7; 16]);
            assert_eq!(&terminated(revealed.unwrap())[..], typed);
        }
    }

    #[test]
    fn lengths_outside_the_rfc_are_refused() {
        let secret = SharedSecret::new(b"s");
        for bytes in [0, 1, 15, 17, 127, 129, 144, 253] {
            assert!(reveal(&vec![0; bytes], &secret, &[7; 16]).is_none(), "{bytes}");
        }
    }

    proptest! {
        #[test]
        fn what_another_implementation_hides_is_revealed(
            password in proptest::collection::vec(any::<u8>(), 0..=128),
            secret in proptest::collection::vec(any::<u8>(), 1..80),
            request: [u8; 16],
        ) {
            let hidden = hide(&password, &secret, &request);
            let kept = password.iter().rposition(|&it| it != 0).map_or(0, |last| last + 1);
            let revealed = reveal(&hidden, &SharedSecret::new(&secret), &request);
            prop_assert_eq!(&revealed.unwrap()[..], &password[..kept]);
        }
    }
}

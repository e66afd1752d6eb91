//! Makes an outer identity readable. strongSwan sends an IKE identity as it is on the wire, so an address, a
//! distinguished name and a key ID arrive in binary form (RFC 7296, section 3.5).
//!
//! This is only for display: a login is checked with the name as it was received.
//!
//! Caveat: User-Name does not state its type. An address whose bytes are all ordinary characters is shown as those.

use std::net::{Ipv4Addr, Ipv6Addr};

use data_encoding::HEXLOWER;
use quorate_tls_profile::distinguished_name;

use crate::clients::received::{as_received, received_text};

/// `stored` is what [`received_text`] has made of the identity. The result has no control characters.
#[must_use]
pub fn readable_identity(stored: &str) -> String {
    // Bytes that happen to be UTF-8 were stored unchanged.
    let converted = as_received(stored.as_bytes());
    let converted = Some(&converted[..]).filter(|bytes| received_text(bytes) == stored);
    let readings = || converted.into_iter().chain([stored.as_bytes()]);
    // Some devices end a name with NUL.
    let name = stored.trim_end_matches('\0');
    let is_binary = name.contains(|it: char| it.is_control() && it != '\0');
    let is_ordinary = |it: char| it.is_alphanumeric() || it.is_ascii_graphic() || it == ' ';
    let decode = |bytes: &[u8]| match (<[u8; 4]>::try_from(bytes), <[u8; 16]>::try_from(bytes)) {
        (Ok(four), _) if !name.chars().all(is_ordinary) => Some(Ipv4Addr::from(four).to_string()),
        (_, Ok(sixteen)) if is_binary => Some(Ipv6Addr::from(sixteen).to_string()),
        _ => None,
    };
    let decoded = readings().find_map(distinguished_name);
    match decoded.or_else(|| readings().find_map(decode)) {
        Some(text) => text,
        None if is_binary => format!("0x{}", HEXLOWER.encode(converted.unwrap_or(stored.as_bytes()))),
        None => stored.replace('\0', "\u{fffd}"),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn binary_identities_are_decoded_and_names_stay() {
        for (received, shown) in [
            (&[192, 168, 100, 50][..], "192.168.100.50"),
            (&[10, 0, 0, 1], "10.0.0.1"),
            (&[195, 169, 1, 1], "195.169.1.1"),
            (b"\x20\x01\x0d\xb8\0\0\0\0\0\0\0\0\0\0\0\x07", "2001:db8::7"),
            (b"\x30\x0f\x31\x0d\x30\x0b\x06\x03\x55\x04\x03\x0c\x04carl", "CN=carl"),
            (b"\x01\x02\x03\x04\xff", "0x01020304ff"),
            (b"boss", "boss"),
            (b"J\xfcrg", "Jürg"),
            (b"bob\0", "bob\u{fffd}"),
            (b"anna@example.org", "anna@example.org"),
        ] {
            assert_eq!(readable_identity(&received_text(received)), shown);
        }
    }
}

//! Values that are hidden with the shared secret: the cipher of RFC 2865 §5.2, and its salted form for session keys
//! (RFC 2548 §2.4.2) and Tunnel-Password (RFC 2868 §3.5).

use zeroize::Zeroizing;

use crate::attribute::AttributeType;
use crate::microsoft::{CHAP_KEYS, RECEIVE_KEY, SEND_KEY, VENDOR};
use crate::signature::{Authenticator, SharedSecret};

const BLOCK: usize = 16;

/// How the value of a reply's attribute is hidden.
#[derive(Clone, Copy)]
pub(crate) enum Hiding {
    /// Like User-Password.
    Unsalted,
    /// After a tag, which stays readable, come a salt and the hidden length and value.
    Salted { tag_bytes: usize },
}

/// The salts of one packet, which must all differ.
#[derive(Clone, Debug, Default)]
pub(crate) struct Salts(Vec<u16>);

impl Hiding {
    /// Returns `None` for an attribute that is sent as it is.
    pub(crate) fn of(vendor: u32, kind: u8) -> Option<Self> {
        match (vendor, kind) {
            (0, kind) if kind == AttributeType::TUNNEL_PASSWORD.0 => Some(Self::Salted { tag_bytes: 1 }),
            (VENDOR, SEND_KEY | RECEIVE_KEY) => Some(Self::Salted { tag_bytes: 0 }),
            (VENDOR, CHAP_KEYS) => Some(Self::Unsalted),
            _ => None,
        }
    }

    pub(crate) fn hide(
        self,
        value: &[u8],
        salts: &mut Salts,
        secret: &SharedSecret,
        request: &Authenticator,
    ) -> Vec<u8> {
        let Self::Salted { tag_bytes } = self else {
            return encrypt(value, secret, request);
        };
        let (tag, value) = value.split_at(tag_bytes.min(value.len()));
        let salt = salts.next(value, secret, request);
        // A longer value does not fit into an attribute, so the reply is never encoded.
        let length = u8::try_from(value.len()).unwrap_or(u8::MAX);
        let plain = Zeroizing::new([&[length], value].concat());
        [tag, &salt, &encrypt(&plain, secret, &[&request[..], &salt].concat())].concat()
    }

    /// Returns `None` if the lengths are inconsistent.
    pub(crate) fn reveal(
        self,
        value: &[u8],
        secret: &SharedSecret,
        request: &Authenticator,
    ) -> Option<Zeroizing<Vec<u8>>> {
        let Self::Salted { tag_bytes } = self else {
            return decrypt(value, secret, request);
        };
        let (tag, value) = value.split_at_checked(tag_bytes)?;
        let (salt, hidden) = value.split_at_checked(2)?;
        let plain = decrypt(hidden, secret, &[request, salt].concat())?;
        let (&length, padded) = plain.split_first()?;
        Some(Zeroizing::new([tag, padded.get(..usize::from(length))?].concat()))
    }
}

impl Salts {
    /// A salt's first bit must be set. The others depend on the value, so that another value in a second reply to the
    /// same request gets another key stream.
    fn next(&mut self, value: &[u8], secret: &SharedSecret, request: &Authenticator) -> [u8; 2] {
        let digest = secret.hiding_block(&Zeroizing::new([b"salt", value, request].concat()));
        let mut salt = u16::from_be_bytes([digest[0] | 0x80, digest[1]]);
        while self.0.contains(&salt) {
            salt = salt.wrapping_add(1) | 0x8000;
        }
        self.0.push(salt);
        salt.to_be_bytes()
    }
}

/// Pads a value with zeros to one or more whole blocks, and hides it.
pub(crate) fn encrypt(plain: &[u8], secret: &SharedSecret, seed: &[u8]) -> Vec<u8> {
    let mut hidden = vec![0; plain.len().max(1).next_multiple_of(BLOCK)];
    hidden[..plain.len()].copy_from_slice(plain);
    let mut previous = seed;
    for block in hidden.as_chunks_mut().0 {
        xor(block, &secret.hiding_block(previous));
        previous = block;
    }
    hidden
}

/// The value with its padding; `None` unless it has one or more whole blocks.
pub(crate) fn decrypt(hidden: &[u8], secret: &SharedSecret, seed: &[u8]) -> Option<Zeroizing<Vec<u8>>> {
    if hidden.is_empty() || !hidden.len().is_multiple_of(BLOCK) {
        return None;
    }
    let mut plain = Zeroizing::new(hidden.to_vec());
    let mut previous = seed;
    for (block, cipher) in plain.as_chunks_mut().0.iter_mut().zip(hidden.as_chunks::<BLOCK>().0) {
        xor(block, &secret.hiding_block(previous));
        previous = cipher;
    }
    Some(plain)
}

fn xor(block: &mut [u8; BLOCK], mask: &[u8; BLOCK]) {
    for (octet, mask) in block.iter_mut().zip(mask) {
        *octet ^= mask;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_salts_of_a_packet_differ_even_for_equal_values_and_start_with_a_set_bit() {
        let secret = SharedSecret::new(b"s");
        for octet in 0..=u8::MAX {
            let mut salts = Salts::default();
            let [send, receive] = [(); 2].map(|()| salts.next(&[octet; 32], &secret, &[7; 16]));
            assert!(send != receive && send[0] >= 0x80 && receive[0] >= 0x80);
        }
    }

    #[test]
    fn a_tagged_value_of_any_length_is_revealed_unless_it_is_cut_off() {
        let (secret, hiding) = (SharedSecret::new(b"s"), Hiding::Salted { tag_bytes: 1 });
        for length in 1..=240 {
            let value: Vec<u8> = (1..=length).collect();
            let hidden = hiding.hide(&value, &mut Salts::default(), &secret, &[7; 16]);
            assert_eq!(*hiding.reveal(&hidden, &secret, &[7; 16]).unwrap(), value);
            assert!(
                hiding
                    .reveal(&hidden[..hidden.len() - BLOCK], &secret, &[7; 16])
                    .is_none()
            );
        }
    }
}

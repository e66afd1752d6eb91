//! MS-MPPE-Send-Key and MS-MPPE-Recv-Key: session keys, hidden with the shared secret (RFC 2548 §2.4.2 and §2.4.3).

use crate::password::{BLOCK, xor};
use crate::signature::{Authenticator, SharedSecret};

/// Microsoft's enterprise number.
pub(crate) const MICROSOFT: u32 = 311;

/// The vendor type of MS-MPPE-Send-Key.
pub(crate) const SEND_KEY: u8 = 16;

/// The vendor type of MS-MPPE-Recv-Key.
pub(crate) const RECEIVE_KEY: u8 = 17;

/// The salt for a key. Its first bit must be set, and it must be unique within the packet, which the last bit of the
/// vendor type ensures. The other bits depend on the key, so that other keys for the same request get another key
/// stream.
pub(crate) fn salt(vendor_type: u8, key: &[u8], secret: &SharedSecret) -> [u8; 2] {
    let digest = secret.hiding_block(key);
    [digest[0] | 0x80, digest[1] & !1 | vendor_type & 1]
}

/// The attribute's value: the salt, then length, key and padding, hidden in blocks of 16 octets.
pub(crate) fn hide(key: &[u8], salt: [u8; 2], secret: &SharedSecret, request: &Authenticator) -> Vec<u8> {
    // Allocated once and hidden in place, so that no copy of the key stays behind.
    let mut value = vec![0; salt.len() + (1 + key.len()).next_multiple_of(BLOCK)];
    let (head, blocks) = value.split_at_mut(salt.len());
    head.copy_from_slice(&salt);
    // A key this long does not fit into an attribute, so the reply is never encoded.
    blocks[0] = u8::try_from(key.len()).unwrap_or(u8::MAX);
    blocks[1..=key.len()].copy_from_slice(key);
    let mut mask = secret.hiding_block(&[&request[..], &salt].concat());
    for block in blocks.chunks_exact_mut(BLOCK) {
        xor(block, &mask);
        mask = secret.hiding_block(block);
    }
    value
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_salts_of_a_packet_differ_even_for_equal_keys_and_begin_with_a_set_bit() {
        let secret = SharedSecret::new(b"s");
        for octet in 0..=u8::MAX {
            let [send, receive] = [SEND_KEY, RECEIVE_KEY].map(|kind| salt(kind, &[octet; 32], &secret));
            assert!(send != receive && send[0] >= 0x80 && receive[0] >= 0x80);
        }
    }
}

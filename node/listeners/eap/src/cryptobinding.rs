//! PEAP's proof that the tunnel and the inner method end at the same two parties (MS-PEAP §3.1.5.5).

use hmac::{Hmac, KeyInit, Mac};
use sha1::Sha1;
use zeroize::Zeroizing;

use crate::method::Keys;
use crate::packet::PEAP;

/// The type of the Cryptobinding TLV.
pub(crate) const TLV: u8 = 12;

const VALUE_BYTES: u8 = 56;
const REQUEST: u8 = 0;
const RESPONSE: u8 = 1;
const MAC_BYTES: usize = 20;
const IPMK_BYTES: usize = 40;

/// The intermediate key (IPMK), followed by the key of the compound MAC (CMK).
pub(crate) struct Binding(Zeroizing<[u8; IPMK_BYTES + MAC_BYTES]>);

impl Binding {
    /// An inner method without keys, such as GTC, contributes zeros.
    pub(crate) fn new(tunnel_key: &[u8; 128], inner: Option<&Keys>) -> Self {
        let [receive, send] = inner.map_or([&[0; 16][..]; 2], |keys| [&keys.receive[..], &keys.send[..]]);
        Self(expand(
            &tunnel_key[..IPMK_BYTES],
            &[b"Inner Methods Compound Keys", receive, send],
        ))
    }

    /// A resumed session has no inner method.
    pub(crate) fn resumed(tunnel_key: &[u8; 128]) -> Self {
        Self(Zeroizing::new(std::array::from_fn(|place| tunnel_key[place])))
    }

    /// The server's TLV.
    pub(crate) fn request(&self, nonce: &[u8; 32]) -> Vec<u8> {
        let mut tlv = [&[0, TLV, 0, VALUE_BYTES, 0, 0, 0, REQUEST], &nonce[..]].concat();
        tlv.extend(self.compound_mac(&tlv).finalize().into_bytes());
        tlv
    }

    /// Checks the supplicant's TLV in constant time.
    pub(crate) fn verify(&self, tlv: &[u8]) -> bool {
        tlv.split_last_chunk::<MAC_BYTES>().is_some_and(|(head, mac)| {
            matches!(head, [_, _, 0, VALUE_BYTES, _, 0, 0, RESPONSE, ..])
                && self.compound_mac(head).verify_slice(mac).is_ok()
        })
    }

    /// The compound session key, which replaces the tunnel's.
    pub(crate) fn keys(&self) -> Keys {
        Keys::from_material(&*expand::<64>(
            &self.0[..IPMK_BYTES],
            &[b"Session Key Generating Function\0"],
        ))
    }

    /// `head` is a TLV up to its MAC.
    fn compound_mac(&self, head: &[u8]) -> Hmac<Sha1> {
        keyed(&self.0[IPMK_BYTES..])
            .chain_update(head)
            .chain_update([0; MAC_BYTES])
            .chain_update([PEAP])
    }
}

/// The PRF+ of PEAPv0.
fn expand<const N: usize>(key: &[u8], seed: &[&[u8]]) -> Zeroizing<[u8; N]> {
    let mut output = Zeroizing::new([0; N]);
    let mut previous: &[u8] = &[];
    for (block, counter) in output.chunks_mut(MAC_BYTES).zip(1..) {
        let mac = seed.iter().fold(keyed(key).chain_update(previous), Mac::chain_update);
        block.copy_from_slice(&mac.chain_update([counter, 0, 0]).finalize().into_bytes()[..block.len()]);
        previous = block;
    }
    output
}

fn keyed(key: &[u8]) -> Hmac<Sha1> {
    Hmac::new_from_slice(key).expect("invariant: HMAC takes keys of any length")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_response_with_the_keys_of_both_tunnel_and_inner_method_verifies() {
        let binding = |tunnel, inner| Binding::new(&[tunnel; 128], Some(&Keys::new(&[inner; 16], &[inner; 16])));
        let request = binding(1, 2).request(&[3; 32]);
        let mut response = request[..40].to_vec();
        response[7] = RESPONSE;
        response.extend(binding(1, 2).compound_mac(&response).finalize().into_bytes());
        assert!(binding(1, 2).verify(&response));
        assert!(!binding(9, 2).verify(&response));
        assert!(!binding(1, 9).verify(&response));
        assert!(!binding(1, 2).verify(&request), "the request was sent back");
        assert!(!binding(1, 2).verify(&response[..59]));
    }
}

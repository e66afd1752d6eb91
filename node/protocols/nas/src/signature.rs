//! The Message-Authenticator (RFC 3579 §3.2): HMAC-MD5 over the packet, with its own 16 octets set to zero and, in a
//! reply, the authenticator of the request in the header.

use hmac::{Hmac, KeyInit, Mac};
use md5::Md5;
use radius::core::rfc2869::MESSAGE_AUTHENTICATOR_TYPE;

const HEADER: usize = 20;

/// Signs a request whose first attribute is an empty Message-Authenticator.
pub(crate) fn sign(request: &mut [u8], secret: &[u8]) {
    let signature = mac(request, secret).finalize().into_bytes();
    request[HEADER + 2..HEADER + 18].copy_from_slice(&signature);
}

/// Whether a reply is signed for this request: `None` if it has no Message-Authenticator. Both were decoded before.
pub(crate) fn is_valid(reply: &[u8], request: &[u8], secret: &[u8]) -> Option<bool> {
    let at = position(reply)?;
    let Some(received) = reply.get(at..at + 16).filter(|_| reply[at - 1] == 18) else {
        return Some(false);
    };
    let mut signed = reply.to_vec();
    signed[4..HEADER].copy_from_slice(&request[4..HEADER]);
    signed[at..at + 16].fill(0);
    Some(mac(&signed, secret).verify_slice(received).is_ok())
}

fn mac(packet: &[u8], secret: &[u8]) -> Hmac<Md5> {
    let mac = Hmac::<Md5>::new_from_slice(secret).expect("invariant: HMAC takes a key of any length");
    mac.chain_update(packet)
}

/// Where the value of the first Message-Authenticator begins. Attribute lengths were checked when it was decoded.
fn position(packet: &[u8]) -> Option<usize> {
    let mut at = HEADER;
    while let [kind, length, ..] = packet.get(at..)? {
        if *kind == MESSAGE_AUTHENTICATOR_TYPE {
            return Some(at + 2);
        }
        at += usize::from(*length);
    }
    None
}

//! The two proofs of the shared secret: Message-Authenticator and Response Authenticator.
//!
//! All constant-time comparisons of this crate are in this module.

use std::fmt;

use hmac::{Hmac, KeyInit, Mac};
use md5::{Digest, Md5};
use subtle::ConstantTimeEq;
use zeroize::Zeroizing;

use crate::limits::PACKET_MIN_BYTES;
use crate::packet::{Code, Packet};

/// The 16 octets in the packet header: random in a request, a digest in a reply (RFC 2865 §3).
pub type Authenticator = [u8; 16];

/// The secret shared with one NAS, prepared for signing.
///
/// The HMAC key schedule is computed once, which saves two of the five MD5 blocks of an ordinary request from a
/// client's second packet on. Wiped on drop; `Debug` does not show it.
#[derive(Clone)]
pub struct SharedSecret {
    octets: Zeroizing<Box<[u8]>>,
    keyed: Hmac<Md5>,
}

impl SharedSecret {
    /// Takes the secret as configured on both sides. An empty secret works but protects nothing; the configuration must
    /// reject it.
    pub fn new(octets: &[u8]) -> Self {
        let keyed = Hmac::new_from_slice(octets).expect("invariant: HMAC takes keys of any length");
        Self {
            octets: Zeroizing::new(octets.into()),
            keyed,
        }
    }

    /// The fixed secret of packets inside a RadSec connection (RFC 6614 §2.3).
    pub fn radsec() -> Self {
        Self::new(b"radsec")
    }

    /// MD5(secret ‖ block): the key stream that hides User-Password (RFC 2865 §5.2) and session keys.
    pub(crate) fn hiding_block(&self, block: &[u8]) -> Zeroizing<[u8; 16]> {
        Zeroizing::new(
            Md5::new()
                .chain_update(&self.octets)
                .chain_update(block)
                .finalize()
                .into(),
        )
    }
}

impl fmt::Debug for SharedSecret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("SharedSecret(…)")
    }
}

/// The result of checking a packet's Message-Authenticator with one secret.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[must_use]
pub enum MessageAuthenticator {
    /// Created by someone who knows the secret.
    Valid,
    /// Created with another secret, or modified in transit.
    Wrong,
    /// Not present: nothing is known about the sender.
    Absent,
}

impl Packet<'_> {
    /// Verifies a request's Message-Authenticator (RFC 3579 §3.2): HMAC-MD5 over the packet, with the attribute's 16
    /// octets set to zero.
    pub fn message_authenticator(&self, secret: &SharedSecret) -> MessageAuthenticator {
        self.message_authenticator_for(secret, &self.authenticator())
    }

    /// Whether this is an Accounting-Request whose Request Authenticator matches the secret (RFC 2866 §3).
    pub fn is_signed_accounting_request(&self, secret: &SharedSecret) -> bool {
        self.code() == Code::AccountingRequest && self.has_digest(secret, &[0; 16])
    }

    /// Whether the authenticator is the digest of the packet with `request` in its place.
    pub(crate) fn has_digest(&self, secret: &SharedSecret, request: &Authenticator) -> bool {
        let expected = response_authenticator(self.bytes(), secret, request);
        expected[..].ct_eq(&self.authenticator()).into()
    }

    pub(crate) fn message_authenticator_for(
        &self,
        secret: &SharedSecret,
        request: &Authenticator,
    ) -> MessageAuthenticator {
        let Some(at) = self.message_authenticator_at else {
            return MessageAuthenticator::Absent;
        };
        let expected = message_authenticator(self.bytes(), at, secret, request);
        if bool::from(expected[..].ct_eq(&self.bytes()[at..at + 16])) {
            MessageAuthenticator::Valid
        } else {
            MessageAuthenticator::Wrong
        }
    }
}

/// HMAC-MD5 over `packet`, with `authenticator` in its header and the 16 octets at `at` set to zero.
pub(crate) fn message_authenticator(
    packet: &[u8],
    at: usize,
    secret: &SharedSecret,
    authenticator: &Authenticator,
) -> [u8; 16] {
    let mut mac = secret.keyed.clone();
    mac.update(&packet[..4]);
    mac.update(authenticator);
    mac.update(&packet[PACKET_MIN_BYTES..at]);
    mac.update(&[0; 16]);
    mac.update(&packet[at + 16..]);
    mac.finalize().into_bytes().into()
}

/// MD5(Code ‖ Identifier ‖ Length ‖ Request Authenticator ‖ Attributes ‖ Secret), RFC 2865 §3.
pub(crate) fn response_authenticator(reply: &[u8], secret: &SharedSecret, request: &Authenticator) -> Authenticator {
    Md5::new()
        .chain_update(&reply[..4])
        .chain_update(request)
        .chain_update(&reply[PACKET_MIN_BYTES..])
        .chain_update(&secret.octets)
        .finalize()
        .into()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The test vectors of RFC 2104, which are also the first of RFC 2202: the underlying digest is HMAC-MD5.
    #[test]
    fn the_keyed_digest_is_hmac_md5_of_rfc_2104() {
        let cases: [(&[u8], &[u8], u128); 3] = [
            (&[0x0b; 16], b"Hi There", 0x9294_727a_3638_bb1c_13f4_8ef8_158b_fc9d),
            (
                b"Jefe",
                b"what do ya want for nothing?",
                0x750c_783e_6ab0_b503_eaa8_6e31_0a5d_b738,
            ),
            (&[0xaa; 16], &[0xdd; 50], 0x56be_3452_1d14_4c88_dbb8_c733_f0e8_b3f6),
        ];
        for (key, text, digest) in cases {
            let mut mac = SharedSecret::new(key).keyed;
            mac.update(text);
            assert_eq!(u128::from_be_bytes(mac.finalize().into_bytes().into()), digest);
        }
    }

    #[test]
    fn a_secret_never_prints_itself() {
        assert_eq!(format!("{:?}", SharedSecret::new(b"xyzzy5461")), "SharedSecret(…)");
    }
}

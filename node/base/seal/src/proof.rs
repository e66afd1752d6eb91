//! Keyed digests of what people type.
//!
//! The digest of a challenge's answer recognises the same answer when a NAS repeats it under a new Identifier and
//! Authenticator. It is keyed because a plain hash does not protect a six-digit code.
//!
//! A login may be repeated across a rotation. So a digest under another key that is not retired is preferred if the
//! caller remembers it (`is_known`). An empty ring yields zeros; its node judges no login.

use hmac::{Hmac, Mac};
use sha2::Sha256;

use crate::key_ring::{DerivedKey, KeyId, KeyRing};

impl KeyRing {
    /// The first 128 bits of HMAC-SHA-256 over conversation, client and answer. With the key that sealed the
    /// challenge, all nodes compute the same digest, also during a rotation.
    #[must_use]
    pub fn digest_proof(&self, key: KeyId, conversation: &[u8; 16], client: u64, answer: &[u8]) -> [u8; 16] {
        let Some(key) = self.by_id(key) else { return [0; 16] };
        let mut mac = key.proof.clone();
        mac.update(conversation);
        mac.update(&client.to_be_bytes());
        mac.update(answer);
        half(mac)
    }

    /// The first 128 bits of HMAC-SHA-256 over client and content of a login that did not arrive as a datagram of its
    /// own. Keyed because the content includes the password: with a plain hash in the log, anyone with a copy of the
    /// disk could run a dictionary attack.
    #[must_use]
    pub fn digest_login(&self, client: u64, content: &[u8], is_known: impl Fn([u8; 16]) -> bool) -> [u8; 16] {
        self.known_or_current(is_known, |key| {
            let mut mac = key.login.clone();
            mac.update(&client.to_be_bytes());
            mac.update(content);
            half(mac)
        })
    }

    /// The first 128 bits of HMAC-SHA-256 over what stays the same when a NAS sends a login again under a new
    /// Identifier and Authenticator, such as the name, what was typed, and the session. Keyed like the others: the log
    /// must not hold anything from which a code could be guessed.
    #[must_use]
    pub fn digest_attempt(&self, client: u64, parts: &[&[u8]], is_known: impl Fn([u8; 16]) -> bool) -> [u8; 16] {
        self.known_or_current(is_known, |key| {
            let mut mac = key.attempt.clone();
            mac.update(&client.to_be_bytes());
            for part in parts {
                mac.update(&(part.len() as u64).to_be_bytes());
                mac.update(part);
            }
            half(mac)
        })
    }

    fn known_or_current(
        &self,
        is_known: impl Fn([u8; 16]) -> bool,
        digest: impl Fn(&DerivedKey) -> [u8; 16],
    ) -> [u8; 16] {
        let Some(current) = self.current() else { return [0; 16] };
        let is_other = |other: &&DerivedKey| other.key.id != current.key.id && !self.is_retired(other.key.id);
        let mut others = self.derived().filter(is_other).map(&digest);
        others.find(|other| is_known(*other)).unwrap_or_else(|| digest(current))
    }
}

fn half(mac: Hmac<Sha256>) -> [u8; 16] {
    let full = mac.finalize().into_bytes();
    *full.first_chunk().expect("invariant: SHA-256 gives more than 16 bytes")
}

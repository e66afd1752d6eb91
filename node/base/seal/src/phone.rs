//! Proof of the secret that a phone enrols with.

use hmac::{Hmac, KeyInit, Mac};
use sha2::Sha256;

/// HMAC-SHA-256 over the text that the phone signs: proves that it has the enrolment secret.
#[must_use]
pub fn enrolment_proof(secret: &[u8], text: &[u8]) -> [u8; 32] {
    let mut mac = Hmac::<Sha256>::new_from_slice(secret).expect("invariant: HMAC takes a key of any length");
    mac.update(text);
    mac.finalize().into_bytes().into()
}

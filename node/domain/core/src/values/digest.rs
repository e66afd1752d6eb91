//! Digests that identify data which is too long to store.

use sha2::{Digest, Sha256};

/// The first half of a SHA-256 over these parts. `purpose` separates it from digests for other purposes. Every part
/// except the last must have a fixed length.
pub(crate) fn digest_16(purpose: &[u8], parts: &[&[u8]]) -> [u8; 16] {
    let mut hash = Sha256::new();
    hash.update(purpose);
    hash.update([0]);
    parts.iter().for_each(|part| hash.update(part));
    let digest: [u8; 32] = hash.finalize().into();
    let mut half = [0; 16];
    half.copy_from_slice(&digest[..16]);
    half
}

//! Signatures of phones. They use P-256, which the secure hardware of phones supports, and which browsers can store
//! without ever revealing the key.

use ring::signature::{ECDSA_P256_SHA256_FIXED, UnparsedPublicKey};

/// Length of a phone's public key in bytes: an uncompressed point (SEC 1 section 2.3.3).
pub(crate) const PHONE_KEY_BYTES: usize = 65;

/// Used if there is no key. Any point would do; this one is well known: the generator of the curve (SEC 2 section
/// 2.4.2). A signature for it proves nothing.
const NOBODY: [u8; PHONE_KEY_BYTES] = [
    0x04, 0x6b, 0x17, 0xd1, 0xf2, 0xe1, 0x2c, 0x42, 0x47, 0xf8, 0xbc, 0xe6, 0xe5, 0x63, 0xa4, 0x40, 0xf2, 0x77, 0x03,
    0x7d, 0x81, 0x2d, 0xeb, 0x33, 0xa0, 0xf4, 0xa1, 0x39, 0x45, 0xd8, 0x98, 0xc2, 0x96, 0x4f, 0xe3, 0x42, 0xe2, 0xfe,
    0x1a, 0x7f, 0x9b, 0x8e, 0xe7, 0xeb, 0x4a, 0x7c, 0x0f, 0x9e, 0x16, 0x2b, 0xce, 0x33, 0x57, 0x6b, 0x31, 0x5e, 0xce,
    0xcb, 0xb6, 0x40, 0x68, 0x37, 0xbf, 0x51, 0xf5,
];

/// Whether a phone has signed this text: ECDSA with SHA-256, with the signature as two 32-byte numbers (IEEE P1363), as
/// browsers produce it. Without a key, the result is false after the same work.
pub(crate) fn has_phone_signed(key: Option<&[u8]>, text: &[u8], signature: &[u8]) -> bool {
    let verified = UnparsedPublicKey::new(&ECDSA_P256_SHA256_FIXED, key.unwrap_or(&NOBODY)).verify(text, signature);
    verified.is_ok() && key.is_some()
}

//! The limits of this crate, each with its reason.

/// The length of a passkey's credential ID (WebAuthn, section 7.1).
pub const CREDENTIAL_ID_BYTES: std::ops::RangeInclusive<usize> = 1..=1_023;

/// RSA keys of passkeys have 2,048 to 8,192 bits: shorter ones are weak, longer ones slow.
pub const RSA_MODULUS_BYTES: std::ops::RangeInclusive<usize> = 256..=1_024;

/// The largest map in a passkey's answer, its key, has five members. Each is compared with all before it.
pub const PASSKEY_MAP_MEMBERS: u64 = 16;

/// Certificates in an attestation. The longest known chains have four.
pub const CHAIN_CERTIFICATES: usize = 8;

//! All limits of this crate, each with its reason.

/// Length of an XChaCha20 nonce in bytes: long enough to be chosen at random without risk of repetition.
pub const NONCE_LEN: usize = 24;

/// Length in bytes of the salt of a text that is sealed in blocks: a nonce minus the block number (8) and the
/// last-block flag (1). Long enough to be chosen at random without risk of repetition.
pub const BLOCK_SALT_LEN: usize = NONCE_LEN - 8 - 1;

/// Length of a Poly1305 tag in bytes.
pub const TAG_LEN: usize = 16;

/// Length in bytes of the key ID in front of every sealed value.
pub const KEY_ID_LEN: usize = 4;

/// Bytes that sealing adds to a plaintext.
pub const SEAL_OVERHEAD: usize = KEY_ID_LEN + NONCE_LEN + TAG_LEN;

/// Length of an application key in bytes.
pub const KEY_LEN: usize = 32;

/// Most keys in one ring. Former keys stay for the backups that they sealed: this is sixteen years of quarterly
/// rotations, and still fits into the answer to a joining node.
pub const MAX_KEYS: usize = 64;

/// Longest State attribute: RFC 2865 section 5.24 allows one, and the value of an attribute holds at most 253 bytes.
pub const MAX_STATE_ATTRIBUTE_LEN: usize = 253;

/// Argon2id work memory in KiB (19 MiB): OWASP's first choice for password storage, with two passes and one lane.
pub const ARGON2_MEMORY_KIB: u32 = 19 * 1024;

/// Argon2id passes over that memory.
pub const ARGON2_PASSES: u32 = 2;

/// Argon2id lanes: one thread computes one hash; logins run in parallel instead.
pub const ARGON2_LANES: u32 = 1;

/// Most work memory that a stored verifier may ask for, in KiB. 64 MiB per hash thread still fits on a small node, so
/// the parameters can be raised once without upgrading first.
pub const MAX_ARGON2_MEMORY_KIB: u32 = 64 * 1024;

/// Most passes that a stored verifier may ask for: with more, a login would take longer than its NAS waits.
pub const MAX_ARGON2_PASSES: u32 = 16;

/// Length of a password salt in bytes: RFC 9106 section 3.1 recommends 16.
pub const SALT_LEN: usize = 16;

/// Length of an Argon2 tag in bytes.
pub const PASSWORD_HASH_LEN: usize = 32;

/// Argon2id passes over [`MAX_ARGON2_MEMORY_KIB`] for a passphrase: about half a second, once per start.
pub const PASSPHRASE_PASSES: u32 = 4;

/// Highest bcrypt cost (binary logarithm of the rounds) accepted from another product.
///
/// This and the following limits allow about half a second of one core, some twenty times the cost of one of our own
/// passwords. The numbers come from imported files, and every login pays for them until the password has been right
/// once.
pub const MAX_BCRYPT_COST: u32 = 13;

/// Most PBKDF2 iterations with SHA-1 and SHA-256: above OWASP's recommendation and Django's default.
pub const MAX_PBKDF2_ROUNDS: u32 = 1_000_000;

/// Most PBKDF2 iterations with SHA-512, which cost five times as much on processors with instructions for the others.
pub const MAX_PBKDF2_SHA512_ROUNDS: u32 = 500_000;

/// Most rounds of SHA-2 crypt: passlib writes 656,000, everyone else 5,000. The work grows with the length of the
/// password; the longest one that can be typed takes a second.
pub const MAX_SHA_CRYPT_ROUNDS: u32 = 700_000;

/// Highest binary logarithm of yescrypt's N, in blocks of 4 KiB: 64 MiB, as [`MAX_ARGON2_MEMORY_KIB`]. Distributions
/// write 12.
pub const MAX_YESCRYPT_LOG2_N: u32 = 14;

/// Longest salt of another product, in bytes. The longest in use has 64 (389 Directory Server).
pub const MAX_FOREIGN_SALT_LEN: usize = 64;

/// Longest password that is compared with another product's hash, in bytes: what RADIUS carries (RFC 2865 section 5.2).
/// The work of SHA-2 crypt grows with the square of the length.
pub const MAX_FOREIGN_PASSWORD_LEN: usize = 128;

/// Bytes of a password that bcrypt reads, without the terminating NUL.
pub const BCRYPT_PASSWORD_LEN: usize = 72;

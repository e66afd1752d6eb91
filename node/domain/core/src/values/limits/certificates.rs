//! Limits of certificates and revocation lists.

/// Bytes of the CAs of a CAPTCHA profile or a client: a chain of several certificates.
pub const CA_PEM_BYTES: usize = 16_384;

/// Bytes of a certificate.
pub const CERTIFICATE_BYTES: usize = 16_384;

/// Certificate authorities in the life of a cluster: one a month for forty years. Each keeps half a kilobyte.
pub const AUTHORITIES: usize = 500;

/// Changes of the CA that a machine can miss. Agents verify at most six certificates between a node's and a trusted
/// one.
pub const ENDORSEMENTS: usize = 5;

/// The revocation lists that a TLS profile stores as PEM: about 2,000 entries. They share one command with its
/// certificates. Larger ones are stored in blocks.
pub const CRL_PEM_BYTES: usize = 160 * 1024;

/// The complete lists that a TLS profile stores in blocks: more than it can have CAs. Each can have a delta list.
pub const CRLS: usize = 32;

/// Serial numbers in one block, which then fills half a command.
pub const BLOCK_SERIALS: usize = 16_384;

/// The blocks of one list: a million entries, which is more than the largest file can have.
pub const CRL_BLOCKS: usize = 64;

/// Serial numbers in all blocks. They take 64 MiB in memory and in every snapshot.
pub const STORED_SERIALS: usize = 8 << 20;

/// How long a new block is kept without a list that refers to it: much longer than a request can take.
pub const UNUSED_BLOCK_MS: u64 = 10 * 60_000;

/// Bytes of the extension with a list's distribution point: an LDAP URL and several others.
pub const CRL_SCOPE_BYTES: usize = 2_048;

/// Bytes of the URL of a revocation list. It contains the name of a CA, percent-encoded.
pub const CRL_URL_BYTES: usize = 512;

/// Bytes of the encoded message about a failed download.
pub const CRL_PROBLEM_BYTES: usize = 2_048;

/// Seconds between two downloads of a revocation list. Many lists are valid for only a day.
pub const CRL_REFRESH_S: std::ops::RangeInclusive<u32> = 1..=86_400;

/// Often enough for a CA that publishes its next list an hour before the previous one expires.
pub const DEFAULT_CRL_REFRESH_S: u32 = 900;

//! Limits on messages and metadata.

/// A message after it is inflated. A signed request with its certificate has about 4 KiB.
pub const MESSAGE_BYTES: usize = 64 * 1024;

/// A metadata file. AD FS exports up to 100 KiB; the aggregates of federations are far larger and are not supported.
pub const METADATA_BYTES: usize = 512 * 1024;

/// The standard allows 80 bytes, but real SPs send over 1,000. It travels in the address of the sign-in page.
pub const RELAY_STATE_BYTES: usize = 3_072;

/// The ID of a message. Salesforce sends 224 characters.
pub const ID_BYTES: usize = 512;

/// The NameID in a request's `Subject`. The standard allows 256 characters for opaque ones. It travels in the address
/// of the sign-in page.
pub const SUBJECT_BYTES: usize = 512;

/// Levels of elements. Real documents have about 10, and canonicalisation is recursive.
pub const DEPTH: usize = 32;

/// Attributes of one element, which the parser compares pairwise.
pub const ATTRIBUTES: usize = 100;

/// How much canonicalisation may enlarge a document by repeating namespace declarations.
pub const CANONICAL_GROWTH: usize = 8;

/// How far an SP's clock may be behind, in ms.
pub const CLOCK_SKEW_MS: u64 = 60_000;

/// How long an assertion can be presented, in ms.
pub const ASSERTION_MS: u64 = 300_000;

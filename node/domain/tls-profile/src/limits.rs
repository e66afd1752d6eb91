//! Lifetimes and sizes.

const DAY_S: u64 = 86_400;

/// A new CA has to be installed on every device, so it should outlast them all.
pub(crate) const CA_LIFETIME_S: u64 = 30 * 365 * DAY_S;

/// Apple's limit for the certificates of TLS servers.
pub const APPLE_LIFETIME_S: u64 = 825 * DAY_S;

/// The lifetime of a generated certificate, just below [`APPLE_LIFETIME_S`].
pub(crate) const LIFETIME_S: u64 = 820 * DAY_S;

/// Renewals are rare, because a device that pinned the certificate instead of the CA asks its user again.
pub(crate) const RENEWAL_INTERVAL_S: u64 = 730 * DAY_S;

/// A device that is not online yet may have a slow clock, or the wrong time zone.
pub(crate) const BACKDATING_S: u64 = 2 * DAY_S;

/// A revocation list is overdue in the last twentieth of its lifetime. CAs publish the next list only shortly before
/// the end, so an earlier warning would appear although nothing is wrong.
pub(crate) const OVERDUE_DIVISOR: u64 = 20;

/// The longest that a downloaded list is overdue before it expires. By default, AD CS publishes the next one at most
/// 12 hours before that.
pub(crate) const OVERDUE_DOWNLOAD_S: u64 = 6 * 3_600;

/// A list that lasts longer is usually signed by hand at an offline CA, which takes days to arrange.
pub(crate) const AUTOMATIC_LIST_S: u64 = 100 * DAY_S;

/// The URLs that are tried for one delta list. CAs name one or two web servers.
pub(crate) const DELTA_URLS: usize = 4;

/// The PEM blocks of one file. Each certificate or list is compared with each CA.
pub(crate) const BLOCKS: usize = 32;

/// The characters of a common name (RFC 5280, appendix A.1).
pub(crate) const COMMON_NAME_CHARS: usize = 64;

/// The extensions of a revocation list that are read. Lists have about five.
pub(crate) const LIST_EXTENSIONS: usize = 64;

/// The certificates of a chain below its trust anchor, as in webpki.
pub(crate) const CHAIN_LENGTH: usize = 7;

/// The sizes of RSA keys that ring verifies.
pub(crate) const RSA_BITS: std::ops::RangeInclusive<usize> = 2_048..=8_192;

/// The characters of an unknown OID in a message. It can come from anyone's certificate.
pub(crate) const OID_CHARS: usize = 64;

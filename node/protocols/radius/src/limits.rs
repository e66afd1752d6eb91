//! The limits of this crate, each with its reason.

use std::time::Duration;

/// Octets of a packet header: code, identifier, length, authenticator (RFC 2865 §3).
pub const PACKET_MIN_BYTES: usize = 20;

/// Octets of the longest valid packet (RFC 2865 §3).
pub const PACKET_MAX_BYTES: usize = 4096;

/// Octets of the longest attribute value: the length octet includes itself and the type (RFC 2865 §5).
pub const VALUE_MAX_BYTES: usize = 253;

/// Attributes in one packet. 4096 octets could hold 2,038 empty ones, which only an attacker sends; FreeRADIUS has the
/// same limit (`max_attributes`).
pub const ATTRIBUTES_MAX: usize = 200;

/// Octets of the longest User-Password, both hidden and plain (RFC 2865 §5.2).
pub const PASSWORD_MAX_BYTES: usize = 128;

/// How long retransmissions are recognised after the first copy arrived: as long as a login can wait for its user's
/// phone (two minutes), and a little longer. The replicated fingerprint recognises later copies.
pub const DUPLICATE_LIFETIME: Duration = Duration::from_secs(130);

/// Requests cached at once; the oldest is removed first. At 5,000 requests a second on one node, this covers 13 s,
/// several ordinary retransmission intervals, in about 15 MB. Requests removed early are still recognised by the
/// replicated fingerprint, so the limit costs a commit, never correctness.
pub const DUPLICATES_MAX: usize = 65_536;

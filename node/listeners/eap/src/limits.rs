//! The limits of this crate, each with its reason.

/// The longest EAP packet that carries TLS data to a supplicant. With its RADIUS attributes, it crosses common tunnels
/// without IP fragments, which some networks drop.
pub const PACKET_MAX_BYTES: usize = 1_000;

/// Packets are never cut shorter than this: the lowest valid Framed-MTU (RFC 2865 §5.12), less the EAPOL header.
pub const PACKET_MIN_BYTES: usize = 60;

/// The longest reassembled TLS message from a supplicant. A chain of five RSA-4096 certificates needs a third of it.
pub const MESSAGE_MAX_BYTES: usize = 32 * 1024;

/// Round trips in one conversation. Most authenticators give up at 50, but small fragments can need more.
pub const ROUNDS_MAX: u8 = 200;

/// The longest identity, which has to fit into User-Name.
pub const IDENTITY_MAX_BYTES: usize = 253;

/// The longest password or answer to a prompt. It is the same as for PAP (RFC 2865 §5.2).
pub const PASSWORD_MAX_BYTES: usize = 128;

/// An estimate of a TLS connection's memory apart from its messages: state, keys and a read buffer of 4 KB.
pub const CONNECTION_BYTES: usize = 8 * 1024;

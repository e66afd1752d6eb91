//! The limits of this crate, each with its reason.

/// Size of a binary header of the PROXY protocol. The addresses take 36 bytes; balancers add some hundred of their own.
pub const PROXY_HEADER_BYTES: usize = 4_096;

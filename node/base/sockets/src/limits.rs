//! The limits of this crate, each with its reason.

use std::time::Duration;

/// Addresses tried for one host. The domain name of an Active Directory stands for all of its controllers; behind more
/// addresses than this is a load balancer, whose other addresses are no better.
pub const ADDRESSES: usize = 8;

/// How long an attempt to connect runs alone before the next address is tried too (RFC 8305, section 5).
pub const HEAD_START: Duration = Duration::from_millis(250);

/// TCP connections that may wait to be accepted: a burst of a second. The kernel may allow fewer.
pub const BACKLOG: i32 = 1_024;

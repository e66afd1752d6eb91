//! Every limit of this crate, each with its reason.

use std::time::Duration;

/// For a staggered request to all nodes together. A user without a network waits this long for an offline logon.
pub const TOTAL: Duration = Duration::from_secs(3);

/// Silence after which the next node is asked as well. A healthy node on another continent responds in less.
pub const STAGGER: Duration = Duration::from_millis(500);

/// All nodes are asked within this time, however many there are, so that the last one has time to respond.
pub const ALL_STARTED: Duration = Duration::from_secs(2);

/// For TCP and TLS together, when nodes are asked in turn. A dead node delays each login that tries it by this much.
pub const CONNECT: Duration = Duration::from_secs(3);

/// For one request, when nodes are asked in turn. A node gives up after ten seconds.
pub const RESPONSE: Duration = Duration::from_secs(15);

/// A login fits into a buffer of this size, which therefore never grows and leaves no copy of a password behind.
pub const REQUEST_BUFFER_BYTES: usize = 16 * 1024;

/// The longest response lists the users of a terminal server.
pub const RESPONSE_BYTES: usize = 256 * 1024;

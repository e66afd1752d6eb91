//! Limits of an import, with reasons.

use std::time::Duration;

/// Bytes of rows in one request of an import: half of what a node accepts.
pub const IMPORT_PAGE_BYTES: usize = quorate_api::limits::BODY_MAX_BYTES / 2;

/// Passwords in one request of an import. They take 30 to 40 ms each, one after the other. A request that misses its
/// ten seconds ends the whole import, so there must be room for a node that is twenty times slower under load.
pub const IMPORT_PAGE_HASHES: usize = 10;

/// How often the commit of an import is retried while the node has no quorum or does not answer: for about a minute,
/// longer than any failover.
pub const IMPORT_ORDERS: u32 = 8;

/// Pause before each of these retries.
pub const IMPORT_PAUSE: Duration = Duration::from_secs(1);

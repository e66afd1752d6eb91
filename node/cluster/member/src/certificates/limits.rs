//! Limits for the renewal of a node's certificate, with reasons.

use std::time::Duration;

/// The age at which a certificate is renewed, in ms. Whenever a node is switched off, it has 29 days left.
pub const RENEW_AFTER_MS: u64 = 86_400_000;

/// How often the certificate is checked: a node that was just unsealed may be waiting for it.
pub const CHECK: Duration = Duration::from_secs(1);

/// Time for another node's answer: a round trip between continents, and a few flushes.
pub const PEER: Duration = Duration::from_secs(1);

/// How long a node that is asked waits for the entries that the asking one has: a few heartbeats.
pub const CATCH_UP: Duration = Duration::from_millis(300);

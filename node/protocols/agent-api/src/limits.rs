//! Limits that agents have to know.

use std::time::Duration;

/// Logons in one check-in. Each becomes an audit record, and the rest can follow in the next check-in.
pub const REPORTED_LOGONS: usize = 50;
/// Offline users in one check-in: more than share any laptop.
pub const OFFLINE_USERS: usize = 200;
/// The pause before an agent asks again for a login that waits. Faster polling uses up the machine's rate limit.
pub const POLL_INTERVAL: Duration = Duration::from_secs(1);

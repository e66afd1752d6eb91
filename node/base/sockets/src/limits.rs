//! The limits of this crate, each with its reason.

use std::time::Duration;

/// Addresses tried for one host. The domain name of an Active Directory stands for all of its controllers; behind more
/// addresses than this is a load balancer, whose other addresses are no better.
pub const ADDRESSES: usize = 8;

/// How long an attempt to connect runs alone before the next address is tried too (RFC 8305, section 5).
pub const HEAD_START: Duration = Duration::from_millis(250);

/// TCP connections that may wait to be accepted: a burst of a second. The kernel may allow fewer.
pub const BACKLOG: i32 = 1_024;

/// Names in the cache, which also limits the threads that wait for a dead name server. Configured names always fit.
pub const NAMES: usize = 1_024;

/// How often the cache looks for names that are due. That reads only memory.
pub const NAME_CHECK: Duration = Duration::from_secs(1);

/// How often each name is resolved again, so that a server that has moved is found within a minute.
pub const NAME_REFRESH: Duration = Duration::from_secs(30);

/// The same for a name that is being used, because its caller may be retrying a server that has moved.
pub const NAME_REFRESH_IN_USE: Duration = Duration::from_secs(2);

/// How long a name that is not configured stays after its last use: longer than a weekend.
pub const UNUSED_NAME: Duration = Duration::from_secs(4 * 24 * 3_600);

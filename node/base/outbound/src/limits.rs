//! The limits of this crate, each with its reason.

use std::time::Duration;

/// Bytes of a file with certificates or a key: a bundle of all public CAs has a quarter of a megabyte.
pub const PEM_BYTES: u64 = 4 * 1024 * 1024;

/// How long the system's CAs are kept in memory. Reading them takes some milliseconds, and a new one is used soon.
pub const SYSTEM_AUTHORITIES_FRESH: Duration = Duration::from_secs(60);

/// Host names and addresses of a certificate that are shown.
pub const NAMES: usize = 32;

/// Bytes of an HTTP response's head. Hyper needs at least 8 KB; cookies and policies of large sites reach 10 KB.
pub const HEAD_BYTES: usize = 64 * 1024;

/// Bytes of a proxy's response to CONNECT.
pub const PROXY_HEAD_BYTES: usize = 8 * 1024;

/// Proxy passwords whose refusals are remembered. A site has a few, and each change of one adds another.
pub const PROXY_ACCOUNTS: usize = 256;

/// How long a server may take to start its response, including the connection. One that hangs is then tried again
/// within a minute.
pub const RESPONSE: Duration = Duration::from_secs(30);

/// A request that is given up after this time counts as a failure. No caller's deadline is shorter, so one that is given
/// up sooner was cancelled.
pub const ABANDONED: Duration = Duration::from_secs(3);

/// Servers of one kind whose health is recorded. Users choose push hosts, and a network can have many devices.
pub const SERVERS_PER_KIND: usize = 1_024;

/// How long a single failure is reported if no request follows: not long enough for the built-in alert.
pub const ONE_FAILURE_REPORTED: Duration = Duration::from_secs(90);

/// How long anything else is reported. A server that is rarely needed may have been repaired since.
pub const HEALTH_REPORTED: Duration = Duration::from_secs(900);

/// For so long after a server has accepted our password, further logins there need not take turns.
pub const ACCOUNT_PROVEN: Duration = Duration::from_secs(2);

//! Limits of clients, accounting and machines.

use std::time::Duration;

use quorate_pacing::Rate;

/// Length of a RADIUS shared secret in characters. With fewer than six, one captured packet is enough to find it in
/// seconds; RFC 2865 section 3 recommends sixteen; no device accepts more than 128.
pub const SECRET_CHARS: std::ops::RangeInclusive<usize> = 6..=128;

/// Random bytes in a generated shared secret: 120 bits, or 24 characters of base 32.
pub const GENERATED_SECRET_BYTES: usize = 15;

/// Clients whose opened secrets are cached per node: enough for every client of a large site, at 200 bytes each.
pub const CACHED_CLIENTS: usize = 65_536;

/// Addresses that a listener prefers: more than a site has servers with a Duo plugin. Each connection searches them.
pub(crate) const PREFERRED_ADDRESSES: usize = 256;

/// A client gets a warning if its device waits less than this for a push approval, in ms. Users need about that long to
/// find and unlock their phone.
pub(crate) const PUSH_TIMEOUT_ADVISED_MS: u64 = 30_000;

/// Local users whose passwords are examined for a client's warnings. Its page must stay fast with a million users.
pub(crate) const NT_HASH_SAMPLE: usize = 1_000;

/// Accounting reports that wait for the log: less than a second's worth. Devices send the others again.
pub const ACCOUNTING_QUEUE: usize = 4_096;

/// The pause after each batch of accounting reports, which leaves the log to logins.
pub const ACCOUNTING_PAUSE: Duration = Duration::from_millis(20);

/// Requests of one machine to one node: enough for an AD FS farm at which a hundred users wait for their phones.
pub const MACHINE_REQUESTS: Rate = Rate::per_second(50).with_burst(200);

/// How long an agent's request waits for a quorum. The agent has three seconds for all nodes.
pub const AGENT_QUORUM: Duration = Duration::from_millis(1_500);

/// Bytes of an agent's version that are kept: a version number and a product name.
pub const AGENT_VERSION_BYTES: usize = 64;

/// Lifetime of a machine token. Tokens stay in deployment scripts, which should be renewed at least once a year.
pub const MACHINE_TOKEN_LIFETIME_S_MAX: u64 = 366 * 86_400;

/// The part of a listener's places that strangers can take from idle authenticated connections, as a divisor. With fewer,
/// new connections would displace each other before their handshakes end.
pub const STRANGERS_SHARE: usize = 4;

/// How long a listener is reported after it was last full: the time that it takes an operator to look.
pub const FULL_LISTENER_SHOWN: std::time::Duration = std::time::Duration::from_secs(300);

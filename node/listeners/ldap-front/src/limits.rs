//! The limits of the LDAP front end, each with its reason.

use std::time::Duration;

/// Open connections. Each can have another one to a directory.
pub(crate) const CONNECTIONS: usize = 2_048;

/// Open connections of one client, so that an application that leaks them leaves room for the others.
pub(crate) const CONNECTIONS_PER_CLIENT: usize = 512;

/// The size of a request. A filter that lists several hundred groups fits.
pub(crate) const REQUEST_BYTES: usize = 64 * 1024;

/// The size of one entry from a directory. A group with 50,000 members fits.
pub(crate) const ENTRY_BYTES: usize = 4 * 1024 * 1024;

/// The nesting of a filter. Real ones have fewer than ten levels, and each costs stack here and in the directory.
pub(crate) const FILTER_DEPTH: usize = 32;

/// How long a connection that has not bound may take for its next request.
pub(crate) const ANONYMOUS_IDLE: Duration = Duration::from_secs(30);

/// How long a connection that has bound may be idle. Pools are set up for this default of Active Directory.
pub(crate) const IDLE: Duration = Duration::from_secs(900);

/// The time for a TLS handshake, or for the other side to take one message.
pub(crate) const TRANSFER: Duration = Duration::from_secs(30);

/// The time to resolve a name or to bind at a directory, including the failover between its controllers.
pub(crate) const DIRECTORY: Duration = Duration::from_secs(8);

/// How long the bind of a service account waits for a quorum: enough for an election, and short enough for the
/// application to try another node.
pub(crate) const QUORUM: Duration = Duration::from_secs(3);

/// How long a directory may be silent during a search. Active Directory gives up after the same time.
pub(crate) const SEARCH_SILENCE: Duration = Duration::from_secs(120);

/// How long a node that stops waits for requests in progress: as long as a login without a push can take.
pub(crate) const STOP: Duration = quorate_app::limits::LOGIN_DEADLINE;

/// The pause after an error in `accept`, which is usually a lack of file descriptors.
pub(crate) const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

/// The time between two log lines about rejected connections, because anyone can cause them.
pub(crate) const LOG_INTERVAL: Duration = Duration::from_secs(10);

/// How many accepted binds of service accounts a node remembers: one for each server of each application.
pub(crate) const ACCEPTED_EXEMPT_BINDS: usize = 10_000;

/// How long the names of a client's service accounts are cached: short enough for someone who has just renamed one.
pub(crate) const EXEMPT_ACCOUNTS_FRESH: Duration = Duration::from_secs(30);

/// The time for a peer to return the next part of an answer. A request that takes longer continues in another part, so
/// this only decides how soon a dead peer is noticed.
pub(crate) const PEER_PART: Duration = Duration::from_secs(5);

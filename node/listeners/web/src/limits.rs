//! Limits that protect the server. Those that clients can rely on are in `quorate_api::limits`.

use std::time::Duration;

/// Connections of the TLS listener. Each takes about 50 KB of buffers, and twice that with the largest head, so at
/// most 50 MB in total. Administrators, scripts, probes and a load balancer need far fewer. Preferred addresses have
/// as many again, and so do connections that have yet to send their PROXY header.
pub const CONNECTIONS: usize = 512;

/// Connections from one address, or from one /64 of IPv6: most of them, because behind a load balancer everybody has
/// the same address, but not all, so that a single client cannot lock others out.
pub const CONNECTIONS_PER_ADDRESS: usize = 384;

/// Further connections while all others have a request in progress: enough for the health checks and scrapes of a moment.
pub const SPARE_CONNECTIONS: usize = 32;

/// Connections of the Unix socket; only root opens them.
pub const UNIX_CONNECTIONS: usize = 64;

/// Time for a TLS handshake: three round trips, even over a very bad link.
pub const HANDSHAKE: Duration = Duration::from_secs(5);

/// Time for the head of a request, and so also how long a connection may be idle between two. AWS's load balancers and
/// nginx keep an idle connection for 60 s, and a request fails if the node closes it at the moment it is reused. Slow
/// clients cannot use this to keep others out: when the listener is full, they are the first to make room.
pub const HEAD: Duration = Duration::from_secs(75);

/// Time for the body of a request of up to [`quorate_api::limits::BODY_MAX_BYTES`].
pub const BODY: Duration = Duration::from_secs(15);

/// Size of a body sent without an API token, in bytes: what a phone signs contains up to five names of 253 bytes each,
/// plus their JSON escapes.
pub const OPEN_BODY_BYTES: usize = 8 * 1024;

/// Headers in a request. Browsers send about 20, but a reverse proxy passes on all that it accepts for its application,
/// and adds some. Recent versions of nginx accept 1,000.
pub const HEADERS: usize = 1_024;

/// Size of the read buffer, and so of a request's head, in bytes. nginx accepts 33 KiB by default, and a proxy that asks
/// about such a request may repeat its URL of up to 8 KiB.
pub const HEAD_BYTES: usize = 64 * 1024;

/// Time for processing a request: the same as for a login, after which its outcome is unknown.
pub const REQUEST: Duration = Duration::from_secs(10);

/// Time for the barrier of `/readyz`: below the timeout of common probes (HAProxy 2 s, systemd and Kubernetes at least
/// 1 s), so that a probe gets "not ready" instead of no response. A link whose round trips need more raises it.
pub const READY: Duration = Duration::from_millis(900);

/// How long a request waits until a quorum has confirmed this node's state: an election, and time to catch up.
pub const CONFIRM_STATE: Duration = Duration::from_secs(3);

/// How long a result of `/readyz` is reused. Anyone can request it, and each check costs the quorum a round trip, so
/// there are at most five per second.
pub const READY_REUSE: Duration = Duration::from_millis(200);

/// Maximum age of a connection. Without it, a peer that stops reading would occupy its slot forever.
pub const LIFETIME: Duration = Duration::from_secs(900);

/// Time to finish the current request when a connection has reached its maximum age: the longest request, which waits
/// for audit records, plus time for the response.
pub const LINGER: Duration = Duration::from_secs(quorate_api::limits::FOLLOW_WAIT_MAX_S + 10);

/// Time to finish pending requests when the server stops.
pub const DRAIN: Duration = Duration::from_secs(5);

/// Pause after `accept` has failed, most likely for lack of file descriptors; retrying at once would spin.
pub const ACCEPT_PAUSE: Duration = Duration::from_millis(100);

/// Time for a search of the audit without the help of an index. The response says how far it got, and the next request
/// continues there.
pub const AUDIT_SCAN: Duration = Duration::from_secs(6);

/// Requests without a valid token that one address can send before its responses are delayed: enough for a script with
/// a wrong token, and for the person who fixes it.
pub const UNAUTHORIZED_BURST: u32 = 20;

/// The same in the long run, per second.
pub const UNAUTHORIZED_PER_SECOND: u32 = 1;

/// Addresses whose number of such requests is remembered (1 MB). Any others share one counter.
pub const UNAUTHORIZED_ADDRESSES: usize = 16_384;

/// How long such a response is delayed: a client with a wrong token notices, and whoever waits for the responses tries
/// few tokens.
pub const UNAUTHORIZED_DELAY: Duration = Duration::from_secs(2);

/// Bytes of a request's path in the log. The longest real paths contain one user name; a request can have 64 KB.
pub const LOGGED_PATH_BYTES: usize = 320;

/// Log lines for anonymous requests that a node writes at once, and as many warnings: enough to follow a problem.
pub const ANONYMOUS_LINES_BURST: u32 = 100;

/// The same in the long run, per second. A flood then writes less than 100 MB a day.
pub const ANONYMOUS_LINES_PER_SECOND: u32 = 1;

/// How long browsers insist on a trusted certificate, in seconds: 180 days. That protects users who rarely sign in, and
/// does not bind a host name for years.
pub(crate) const STRICT_TRANSPORT_S: u32 = 180 * 86_400;

/// Threads that answer staff. Pages take milliseconds, and a second thread lets them pass one that takes long.
pub const STAFF_WORKERS: usize = 2;

/// Threads for the long computations of staff, such as searches of all users; further ones wait. Exports, evidence and
/// backups can occupy six of them, and need others themselves.
pub const STAFF_BLOCKING_THREADS: usize = 12;

/// Exports that collect their rows at the same time. Each occupies a thread.
pub(crate) const EXPORTS: usize = 2;

/// Exports that collect their rows or are being sent. Each holds a list of the whole site.
pub(crate) const EXPORTS_IN_MEMORY: usize = 8;

/// One user's share of those, so that a browser that stops reading holds up no one else.
pub(crate) const EXPORTS_PER_USER: usize = 2;

/// How long another export waits for its turn. Load balancers close a request after 20 to 60 s of silence.
pub(crate) const EXPORT_WAIT: Duration = Duration::from_secs(15);

/// Exports of evidence at the same time. Each occupies a thread, and keeps the state as it was at the start.
pub(crate) const EVIDENCE_EXPORTS: usize = 2;

/// After this time, such an export reads no more records, so that it ends within [`LIFETIME`] and can say so.
pub(crate) const EVIDENCE: Duration = Duration::from_secs(600);

/// The longest time in which it sends nothing. Load balancers close a download after 20 to 60 s of silence.
pub(crate) const EVIDENCE_SILENCE: Duration = Duration::from_secs(5);

/// Bytes that it holds back to break such a silence: enough for more than [`LIFETIME`].
pub(crate) const EVIDENCE_HELD_BYTES: usize = 512;

/// Size at which one of its lists continues in another file, in bytes: about 100,000 rows, which any spreadsheet opens.
/// Three such files are filled at a time.
pub(crate) const EVIDENCE_FILE_BYTES: usize = 16 << 20;

/// Rows of each list on its page: about one printed sheet.
pub(crate) const EVIDENCE_ROWS: usize = 50;

/// Backups that can be sent at the same time. Each occupies a thread, and keeps the state as it was at the start.
pub(crate) const BACKUPS: usize = 2;

/// Chunks of a backup, of 64 KiB each, that are buffered for the connection.
pub(crate) const BACKUP_CHUNKS: usize = 4;

/// Users examined for one page of a list filtered by enrolment. This takes some tens of milliseconds, even if few of
/// them match.
pub(crate) const USERS_SCANNED: usize = 50_000;

/// Tokens examined for one page of unused ones: some hundred milliseconds.
pub(crate) const TOKENS_SCANNED: usize = 50_000;

/// The time over which logins a second are averaged, in ms: steady to read, and an outage shows at once.
pub const RATE_WINDOW_MS: u64 = 10_000;

/// How long a failure counts as recent, in ms: the time it takes a user to call.
pub const RECENT_FAILURES_MS: u64 = 300_000;

/// Kinds of recent failures in one list: what fits on a screen below the nodes.
pub const RECENT_FAILURES: usize = 5;

/// Time for a response to an agent, which gives up after three seconds, including the connection and the handshake.
pub const AGENT_RESPONSE: Duration = Duration::from_secs(2);

/// Size of a machine's request, in bytes: a full check-in with long names.
pub const AGENT_BODY_BYTES: usize = 128 * 1024;

/// How long the entries of a configuration may take to stage. Some generate RSA keys or fetch metadata.
pub const PLANNING: Duration = Duration::from_secs(60);

/// Users that a warning of lockouts names. Proxies often allow only 4 KiB for all headers of a response.
pub const LOCKOUTS_IN_HEADER: usize = 3;

/// Mistakes that are reported for one configuration. Finding each unknown key takes another pass over its entry, and a
/// file with more mistakes is probably the wrong file.
pub const MISTAKES: usize = 100;

/// How long the response to a change waits for the holders of read leases: an election and two leases.
pub const LEASE_HOLDERS: Duration = Duration::from_secs(5);

/// The days of the audit log in which the uses of exceptions are counted: long enough for monthly jobs.
pub(crate) const EXCEPTION_USES_DAYS: u64 = 30;

/// How long that count may take. The list of exceptions is then shown without it.
pub(crate) const EXCEPTION_USES_WAIT: Duration = Duration::from_secs(5);

//! Limits of RADIUS accounting and of sessions on a network.

use super::DAY_MS;

/// Accounting reports in one command. The largest report has about 1.5 KB, so a batch fits into
/// [`super::COMMAND_BYTES`].
pub const ACCOUNTING_REPORTS: usize = 128;

/// RADIUS sessions that are kept, typically 700 bytes each with their indexes.
pub const RADIUS_SESSIONS: usize = 200_000;

/// RADIUS sessions of one client. Accounting-On reads all of them in one command.
pub const RADIUS_SESSIONS_PER_CLIENT: usize = 50_000;

/// How long an active session is kept without a report, in ms. Some devices send an update only once a day.
pub const SILENT_SESSION_MS: u64 = 3 * DAY_MS;

/// For how long after the end of a session a report counts as a retransmission, in ms.
pub const LATE_REPORT_MS: u64 = 60_000;

/// How long a session is kept after its end, in ms, to recognise reports that were queued on the device.
pub const ENDED_SESSION_MS: u64 = 600_000;

/// How long a session is kept after a disconnect, in ms, so that an administrator can see the result.
pub const DISCONNECTED_SESSION_MS: u64 = DAY_MS;

/// The pauses between unanswered Disconnect-Requests, in ms. Together they outlast a short network outage.
pub const DISCONNECT_PAUSES_MS: [u64; 5] = [2_000, 10_000, 60_000, 300_000, 900_000];

/// Network sessions of one user: several devices, each at a few clients.
pub const NETWORK_SESSIONS_PER_USER: usize = 16;

/// Network sessions in all: three devices for everyone at a large university. A session with PEAP takes about 500
/// bytes.
pub const NETWORK_SESSIONS: usize = 300_000;

/// Bytes of a sealed TLS session. With EAP-TLS, it contains the device's certificate chain.
pub const TLS_SESSION_BYTES: usize = 6_144;

/// Password delays that the MAC addresses of one user share at a client. More would allow more guesses, and with fewer,
/// a device with an outdated password would often delay the user's other devices.
pub const STATION_DELAYS: u8 = 16;

/// MAC addresses that have a password delay of their own, because their user has logged in from them. As many as there
/// are network sessions.
pub const KNOWN_STATIONS: usize = NETWORK_SESSIONS;

/// How long after its last login a MAC address is known, in ms: longer than most holidays.
pub const KNOWN_STATION_MS: u64 = 30 * DAY_MS;

/// Rows that tell which user is behind an outer EAP name. A login writes up to two.
pub const OUTER_NAMES: usize = 2 * RADIUS_SESSIONS;

/// How long such a row is kept, in ms. A device that roams with cached keys starts new sessions without a login.
pub const OUTER_NAME_MS: u64 = DAY_MS;

//! The limits of the identity provider.

use std::time::Duration;

use quorate_core::limits::DAY_MS;
use quorate_pacing::Rate;

/// How long a sign-in page can stay open in a tab.
pub const REQUEST_MS: u64 = DAY_MS;

/// How old a hint of Entra ID may be. Entra gives up after five to ten minutes.
pub const ENTRA_HINT_MS: u64 = 600_000;

/// How far the time of a SAML request for the second factor may be from this node's. A browser brings it at once.
pub const SECOND_FACTOR_REQUEST_MS: u64 = 300_000;

/// How long the user then has for the second factor, with either protocol: enough to install an app and enrol it.
pub const SECOND_FACTOR_MS: u64 = 900_000;

/// How long such a request is remembered after it has expired. A full table refuses the tickets that expire first, so
/// these must outlast those of CAPTCHAs, with which strangers can fill it.
pub const SPENT_REQUEST_MS: u64 = 3_600_000;

/// The life of an authorization code. It allows for a notice that the user reads before continuing.
pub const CODE_MS: u64 = 120_000;

/// The longest outage that excuses a late retry of a refresh.
pub const OUTAGE_MS: u64 = 3_600_000;

/// For this long after a commit, a node proposes a refresh without first checking that it has a quorum.
pub const RECENT_COMMIT: Duration = Duration::from_millis(50);

/// The state of a logout request, which has to fit into a cookie.
pub const LOGOUT_STATE_BYTES: usize = 1_536;

/// How far the time of a signed SAML logout request may be from this node's. It is remembered for as long.
pub const LOGOUT_REQUEST_MS: u64 = 600_000;

/// The sessions that one SAML logout request can cover: as many as a user can have. They have to fit into a cookie.
pub const LOGOUT_SESSIONS: usize = quorate_core::limits::SESSIONS_PER_USER;

/// How long a device should wait between two polls, in seconds.
pub const DEVICE_INTERVAL_S: u64 = 5;

/// Polls of one device beyond this get `slow_down`.
pub const DEVICE_POLLS: Rate = Rate::per_second(1).with_burst(2);

/// What one address can cause without signing in, of each of these: records of rejections, waiting devices, guesses at
/// a device's code, and signed error messages.
pub const PER_SOURCE: Rate = Rate::per_second(1).with_burst(60);

/// Devices that one client can start at a node. A public client's ID is no secret, and must not fill the table.
pub const DEVICES_PER_CLIENT: Rate = Rate::per_second(5).with_burst(1_000);

/// Signed client assertions and logout requests at a node. Each is remembered for up to two hours, in a table that
/// CAPTCHAs also need.
pub const ASSERTIONS_PER_CLIENT: Rate = Rate::per_second(30).with_burst(10_000);

/// Tokens and assertions that one user can get for one client at a node. Each costs a log entry and a signature.
/// The same applies to the tokens that a client gets for itself.
pub const ISSUES_PER_USER: Rate = Rate::per_second(5).with_burst(300);

/// Records of rejections for all addresses together. The metrics count the rest.
pub const REJECTION_RECORDS: Rate = Rate::per_second(10).with_burst(300);

/// Addresses and devices that have a rate limit of their own, and as many users and clients.
pub const RATE_KEYS: usize = 50_000;

/// A node records one token of each agent in this time, because an agent can get thousands a second.
pub const AGENT_RECORD_MS: u64 = 60_000;

/// A new key is published for this long before it is used, because Entra ID asks for two days.
pub const KEY_OVERLAP_MS: u64 = 2 * DAY_MS;

/// The validity of self-signed certificates. Replacing one means manual work at most service providers.
pub const CERTIFICATE_DAYS: u32 = 3_650;

/// How long the keys at a client's URL are cached, and how soon an unknown signature has them fetched again.
pub const KEY_SET_MS: u64 = 3_600_000;
pub const KEY_SET_RETRY_MS: u64 = 10_000;

/// For so long after a failed refresh, tokens with known keys do not wait for the next one.
pub const KEY_SET_FAILURE_MS: u64 = 60_000;

/// How long a token with a known key waits for the refresh of the keys. A healthy server answers sooner.
pub const KEY_SET_WAIT: Duration = Duration::from_secs(1);

/// For one request to a client's URL.
pub const PEER_DEADLINE: Duration = Duration::from_secs(5);

/// Between two refreshes of a service provider's metadata.
pub const METADATA_INTERVAL: Duration = Duration::from_secs(3_600);

/// Between two looks at the queue of logout messages, and at the quorum.
pub const KEEPER_INTERVAL: Duration = Duration::from_millis(500);

/// The same while it cannot be downloaded, so that a repaired server is in use again within a minute.
pub const METADATA_RETRY: Duration = Duration::from_secs(30);

/// Logout messages that are under way at the same time, in all and to one client.
pub const LOGOUTS_AT_ONCE: usize = 64;
pub const LOGOUTS_PER_CLIENT: usize = 8;

/// How long a logout message is retried, with growing pauses.
pub const LOGOUT_PATIENCE_MS: u64 = 3_600_000;

/// The life of a logout token, as OpenID recommends it.
pub const LOGOUT_TOKEN_S: u64 = 120;

/// A preview warns above this size: Google Workspace refuses more, and cookies soon overflow.
pub const ATTRIBUTES_WARNING_BYTES: usize = 2_000;

/// The index of identities is rebuilt when it has doubled and grown by this many rows, which drops the values that users
/// have given up.
pub const STALE_IDENTITIES: usize = 10_000;

/// RSA signatures that may wait for a thread: about a second's work for one processor.
pub const SIGNATURES_WAITING: usize = 1_024;

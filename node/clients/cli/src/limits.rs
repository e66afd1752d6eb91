//! Limits of the command line, each with its reason.

use std::time::Duration;

/// Between two questions about a drain: too short for a person to notice.
pub const DRAIN_POLL: Duration = Duration::from_millis(100);

/// A node answers a change within 10 s or reports that the outcome is unknown; following the audit waits up to 30 s for
/// the next record. No valid request takes longer.
pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(45);

/// Time for a node to accept a connection. One that takes longer does not come, and another address may answer.
pub const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

/// Reading a whole audit takes a node 4 s per million records on one processor, so minutes for several years of them.
pub const VERIFY_TIMEOUT: Duration = Duration::from_secs(840);

/// A page of 1,000 records is about 1 MB; a larger answer does not come from one of our nodes.
pub const ANSWER_MAX_BYTES: usize = 16 * 1024 * 1024;

/// A synchronisation runs at the pace of the directory: about a minute for 100,000 people. Shorter than a connection
/// may live (15 minutes).
pub const SYNC_TIMEOUT: Duration = Duration::from_secs(840);

/// Pause between two polls of a phone: too short to notice, long enough for a node with many phones.
pub const PHONE_PAUSE: Duration = Duration::from_millis(500);

/// The longest secret that is read from a file or from standard input, in bytes. Longer ones are refused.
pub const KEY_FILE_BYTES: usize = 4_096;

/// The longest file with settings, certificates or the text of a message: more than the API accepts for any of them.
pub const TEXT_FILE_BYTES: usize = 4 * 1024 * 1024;

/// Pause between two pictures of `status --watch`. Each costs every node one report.
pub const WATCH_PAUSE: Duration = Duration::from_secs(1);

/// How long the live view and `doctor` wait for one answer. Even a node without a quorum needs less than half of it.
pub const LOOK_TIMEOUT: Duration = Duration::from_secs(10);

/// How long `policy weakest` waits: longer than the 70 seconds that a node waits for its search.
pub const WEAKEST_TIMEOUT: Duration = Duration::from_secs(80);

pub const DAY_MS: u64 = 86_400_000;

/// When to warn about a certificate if its node does not say. Every automatic renewal is overdue by then.
pub const EXPIRY_NOTICE_MS: u64 = 14 * DAY_MS;

/// How often `address-source refresh` asks whether the nodes have finished.
pub const ADDRESS_REFRESH_POLL: Duration = Duration::from_millis(250);
/// How long it waits for them: the slowest download that a node accepts, and the slowest copy.
pub const ADDRESS_REFRESH_TIMEOUT: Duration = quorate_core::limits::ADDRESS_FETCH_DEADLINE.saturating_mul(2);

/// Similar changes that a plan shows in full, and clients that a warning names. More would bury the differences.
pub const PLAN_DETAILS: usize = 10;

/// A node takes up to a minute to plan a configuration, and then examines its effect on users or applies it.
pub const CONFIGURATION_TIMEOUT: Duration = Duration::from_secs(120);

/// The names that are compared with a mistyped one: a single page, so that the error is not delayed.
pub const GUESSED_NAMES: usize = 1_000;

/// From this share of time spent waiting for a resource, it is named as the one that a starved node lacks. An idle
/// machine stays below 1 %.
pub const PRESSURE_PERCENT: u8 = 10;

/// The clients that `policy weakest` names for one cause: about one line.
pub const CLIENTS_OF_CAUSE: usize = 8;

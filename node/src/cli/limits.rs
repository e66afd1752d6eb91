//! Limits of the commands that run or repair a node, each with its reason.

use std::time::Duration;

use quorate_cli::limits::DAY_MS;

/// For systemd to take a notification. The thread that waits also serves logins.
pub const NOTIFY_TIMEOUT: Duration = Duration::from_secs(1);

/// systemd suggests two. With four, a node may stall for three quarters of the period before it is killed.
pub const PULSES_PER_WATCHDOG_PERIOD: u32 = 4;

/// How often `key rotate` asks how far the rotation is; the node counts all secrets for each answer.
pub const KEY_POLL: Duration = Duration::from_secs(1);

/// Ten times the largest key file, which leaves room for comments.
pub const KEY_RING_BYTES: usize = 64 << 10;

/// Size of a signing request, or of a node's certificate with two CAs, in bytes. They have less than a kilobyte each.
pub const CERTIFICATES_BYTES: usize = 16 << 10;

/// A backup of a million users is about 1 GB; a node closes connections that are older than 15 minutes.
pub const BACKUP_TIMEOUT: Duration = Duration::from_secs(840);

/// Users of the demo in one import, with a token each: two fifths of the rows that a node holds for one import.
pub const CROWD_PER_IMPORT: usize = 50_000;

/// Flushes that `doctor` times: enough for a median, too few to delay logins.
pub const FLUSHES: usize = 15;

/// A lookup that takes longer has waited for a dead name server, as every new connection between nodes will.
pub const SLOW_LOOKUP: Duration = Duration::from_secs(1);

/// UDP payloads between nodes: from what QUIC needs (RFC 9000 section 14) to the largest that is tried.
pub const DATAGRAM_BYTES: std::ops::RangeInclusive<u32> = 1_200..=1_452;

/// The search for a path's MTU ends when its steps are under 20 bytes, so it may stay two steps short.
pub const MTU_SLACK_BYTES: u32 = 40;

/// Log lines in a support bundle: about 1 MB, which passes as an attachment.
pub const SUPPORT_LOG_LINES: usize = 10_000;

/// Doctor does not read larger files in its search for keys. A key file with all 64 keys is a tenth of this.
pub const KEY_SEARCH_BYTES: u64 = 64 << 10;

/// How long before the audit fills a disk `doctor` warns: enough time to order a larger one.
pub const DISK_WARNING_MS: u64 = 30 * DAY_MS;

/// `doctor` suggests local reads from this round trip on, in milliseconds. It is well above that of a busy LAN, and a
/// page with many requests is then noticeably slower.
pub const DISTANT_MS: f64 = 10.0;

//! Limits of a node that serves without a quorum.

use std::ops::RangeInclusive;
use std::time::Duration;

/// How long after the start of its first outage a node serves in isolation at the earliest. After this long without any
/// quorum, it also answers other requests with 503 at once.
pub const ISOLATION_AFTER: Duration = Duration::from_secs(30);

/// How long the outages must have lasted by then, together. Devices' retries bridge most of a shorter time.
pub const OUTAGES_IN_TOTAL: Duration = Duration::from_secs(15);

/// A shorter outage does not count: an election takes less, even between distant sites, and devices retry for longer.
/// A node that was isolated recently continues after this time.
pub const SHORTEST_OUTAGE: Duration = Duration::from_secs(5);

/// A shorter success does not end an outage: on a bad link, a single answer counts as success for about 3 s.
pub const OUTAGE_GAP: Duration = Duration::from_secs(5);

/// How long the link has to be good before a node returns, after one, two, and more outages. A return that does not
/// last costs about 20 s of logins, which is less than a tenth of the last time.
pub const RETURN_AFTER: [Duration; 3] = [
    Duration::from_secs(10),
    Duration::from_secs(120),
    Duration::from_secs(300),
];

/// How long after that outages are forgotten. A link that fails less often loses less than a tenth of the logins to
/// [`ISOLATION_AFTER`].
pub const OUTAGE_MEMORY: Duration = Duration::from_secs(240);

/// How many times as long as its last rebuild a fork waits for the next, unless an administrator has made a change.
pub const REBUILD_REST: u32 = 20;

/// How often a node looks at its quorum and its allowance.
pub const ISOLATION_TICK: Duration = Duration::from_millis(250);

/// How often an allowance is renewed. An isolation can be this much shorter than the client allows.
pub const ISOLATION_RENEWAL: Duration = Duration::from_secs(60);

/// How often a node without an allowance reads all clients at most. An import makes many changes in a row.
pub const ISOLATION_TERMS_CHECK: Duration = Duration::from_secs(1);

/// How long the response to a change waits for running nodes to confirm it, besides the round trips: the commits of
/// two confirmations, on a poor line.
pub const UNHEARD_WAIT: Duration = Duration::from_secs(3);

/// How old a renewal is when its node counts as cut off, even if it answers probes: after two missed renewals.
pub const ISOLATION_RENEWAL_OVERDUE: Duration = Duration::from_secs(150);

/// How long the findings of a return raise an alarm: until the next morning, and less than the daily reminder.
pub const ISOLATION_FINDINGS_MS: u64 = 12 * 3_600_000;

/// How long a renewal or a part of the journal may take to be committed, besides the round trips. Logins wait for the
/// last part.
pub const ISOLATION_COMMIT: Duration = Duration::from_secs(2);

/// How often an isolated node writes the time to its disk.
pub const ISOLATION_TIME_NOTE_MS: u64 = 10_000;

/// How far the clock may be behind the latest time that the node has seen: the usual tolerance between nodes.
pub const ISOLATION_CLOCK_SLACK_MS: u64 = 5_000;

/// The size of the journal, which is also in memory: about 300,000 logins. Accounting stops at half of it.
pub const JOURNAL_BYTES: u64 = 128 << 20;

/// The part of the journal in one command. It grows while parts cross the link quickly. The smallest goes there and
/// back within [`ISOLATION_COMMIT`] at 32 kbit/s.
pub const JOURNAL_PART_BYTES: RangeInclusive<usize> = 2 << 10..=64 << 10;

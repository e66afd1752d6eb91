//! Limits of a node that serves without a quorum.

use std::time::Duration;

/// How long a node has no quorum before it serves in isolation, and answers other requests with 503 at once. An
/// election takes a few seconds at most, even between distant sites.
pub const ISOLATION_AFTER: Duration = Duration::from_secs(30);

/// How long a node that was isolated looks for a quorum after a restart, before it continues.
pub const ISOLATION_RESUMES_AFTER: Duration = Duration::from_secs(5);

/// How often a node looks at its quorum and its allowance.
pub const ISOLATION_TICK: Duration = Duration::from_millis(250);

/// How often an allowance is renewed. An isolation can be this much shorter than the client allows.
pub const ISOLATION_RENEWAL: Duration = Duration::from_secs(60);

/// How often a node confirms at most that it has heard of changes. An import makes many in a row.
pub const ISOLATION_CONFIRMATION: Duration = Duration::from_secs(1);

/// How long the response to a change waits for running nodes to confirm it, besides the round trips: the pause between
/// two confirmations, and their commits.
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

/// The part of the journal in one command, so that it crosses a slow link within its time.
pub const JOURNAL_BATCH_BYTES: usize = 64 << 10;

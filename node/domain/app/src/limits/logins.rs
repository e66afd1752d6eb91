//! Limits of logins, and of the rejects that they cause.

use std::time::Duration;

use quorate_pacing::Rate;

/// Latest time for a reply to a login, counted from the arrival of its packet: the core refuses older verdicts
/// (`quorate_core::limits::JUDGEMENT_MS`), and a NAS has given up by then.
pub const LOGIN_DEADLINE: Duration = Duration::from_secs(10);

/// How often a login is evaluated if the state changes in the meantime. Each time requires an administrative change to
/// the very objects that the login depends on; four in ten seconds are no coincidence. Without a reply, the NAS asks
/// again.
pub const EVALUATIONS_PER_LOGIN: u32 = 4;

/// Rejected logins that one user address may pass on to directories through one client. Each gets a log entry, so the
/// rate is the same as for other rejects.
pub const DIRECTORY_GUESSES: Rate = Rate::per_second(REJECTS_PER_SECOND).with_burst(REJECT_BURST);

/// Longest time for which the reject of a local user imitates the default directory, however slow that is: it occupies
/// a task.
pub const DIRECTORY_DELAY_MAX: Duration = Duration::from_secs(1);

/// Longest time for which a reject imitates an upstream. Servers delay rejects by one second, and devices repeat a
/// request after three.
pub const REJECT_TIME_MAX: Duration = Duration::from_millis(2_500);

/// How long the answer to an exempt bind or a proxied login waits for its audit record. An election fits into it. After
/// that, the login is counted in the next summary.
pub const RELAYED_RECORD: Duration = Duration::from_secs(2);

/// Burst of rejects that are committed for one client and source: a company's Monday morning through one gateway.
pub const REJECT_BURST: u32 = 500;

/// Sustained rate of rejects that are committed for one client and source, per second: far above what users mistype,
/// and less than 1 GB of log a month.
pub const REJECTS_PER_SECOND: u32 = 10;

/// Refused codes of one client for which a node looks for a phone with a wrong clock. Each costs as much as several
/// logins, so in a flood the others are just wrong codes.
pub const CLOCK_SEARCHES: Rate = Rate::per_second(10).with_burst(100);

/// How long verdicts may wait for the log before new logins do: a third of a device's usual timeout.
pub const BACKLOG_TIME: Duration = Duration::from_secs(1);

/// So many verdicts may always wait, because a node that was idle does not know its speed. A sixteenth of a processor
/// commits them in time.
pub const BACKLOG_MIN: usize = 256;

/// With fewer waiting verdicts, no login is dropped without having waited: a tenth of a second's work on two processors.
pub const BACKLOG_EXCESS_MIN: usize = 1_024;

/// Answers to the challenges of one user that an overloaded node takes while it drops new logins.
pub const ANSWERS_IN_OVERLOAD: Rate = Rate::per_minute(20).with_burst(4);

/// Pairs of client and source whose budget is tracked. If there are more, idle ones are removed; if none is idle, all
/// new pairs share one budget.
pub const BUDGETS: usize = 16_384;

/// Summaries of local rejects per interval and node; further sources share one per client. Each is a log entry, and a
/// flood from many addresses must not fill the log.
pub const SUMMARIES: usize = 256;

/// How often rejects beyond the budget are summarised in one audit record per client and source.
pub const SUMMARY_INTERVAL: Duration = Duration::from_secs(10);

/// Delay of a local reject before any commit has been measured.
pub const COMMIT_DELAY_FIRST: Duration = Duration::from_millis(5);

/// Longest delay of a local reject, however slow commits are: it occupies a task.
pub const COMMIT_DELAY_MAX: Duration = Duration::from_secs(1);

/// Most bytes that can be typed in a login over the API: as many as RADIUS carries (RFC 2865 section 5.2), so that the
/// same input works both ways.
pub const TYPED_BYTES: usize = 128;

/// Length of an idempotency key in bytes: long enough to rule out collisions, with room for any common format.
pub const IDEMPOTENCY_KEY_BYTES: std::ops::RangeInclusive<usize> = 16..=128;

/// Length of the value by which an application recognises a browser. A shorter one could be guessed.
pub const DEVICE_COOKIE_BYTES: std::ops::RangeInclusive<usize> = 16..=256;

/// Buffer size for the digest of such a login, with all fields at their maximum, so that the buffer does not leave
/// copies of the password behind when it grows.
pub const API_LOGIN_BYTES: usize = 4_096;

/// Users whose unfinished login a node remembers at least. It keeps at most twice as many, in about 15 MB.
pub const UNFINISHED_LOGINS: usize = 50_000;

/// Users whose open step-ups a node remembers, to audit those that get no answer. One step-up takes under 1 kB.
pub const USERS_WITH_STEP_UPS: usize = 20_000;

/// The open step-ups of one user that a node remembers. More would say nothing new, and let a thief grow the audit log.
pub const STEP_UPS_PER_USER: usize = 4;

/// How often a node looks for step-ups that have expired.
pub const STEP_UP_POLL: Duration = Duration::from_secs(5);

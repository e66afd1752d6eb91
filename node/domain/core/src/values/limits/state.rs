//! Limits of commands and of the replicated state as a whole.

use super::{DAY_MS, HOUR_MS};

/// Administrative requests whose answer is remembered at once, so that a repeated proposal is harmless.
pub const ANSWERS: usize = 100_000;

/// Expired rows removed with each command. A command adds at most two rows that expire, so tables shrink under load,
/// and no command has to clear a backlog.
pub const PRUNED_PER_COMMAND: usize = 8;

/// How long the answer to an administrative request is remembered, in ms.
pub const ANSWER_MEMORY_MS: u64 = 120_000;

/// Changes in one administrative command. A log entry is at most 256 KB, and the smallest change is about 40 bytes.
pub const CHANGES_PER_COMMAND: usize = 4_096;

/// Minimum time between the replacements of two damaged nodes, in ms: long enough for an operator to hear of the first.
pub const REPLACEMENT_INTERVAL_MS: u64 = 3_600_000;

/// API tokens, join tokens, applications and nodes, each: they are administered by hand.
pub const HAND_MADE: usize = 10_000;

/// Bytes of any name, in UTF-8. A RADIUS attribute holds 253 (RFC 2865, section 5).
pub const NAME_BYTES: usize = 253;

/// Bytes of a sealed field. The largest one is the CA key.
pub const SEALED_BYTES: usize = 4_096;

/// How often the audit remembers that time was turned back; each takes wrong clocks on most nodes. Beyond that, a
/// search by time may miss records around the oldest one.
pub const TIMES_TURNED_BACK: usize = 256;

/// How often the leader notes the running time, in ms. Several notes can fail before the gap looks like a jump.
pub const RUNNING_TIME_STEP_MS: u64 = 10 * 60_000;

/// A longer gap between two entries is a jump, in ms. Restarting all nodes takes less, and deleting this much too early
/// does little harm.
pub const TIME_JUMP_MS: u64 = HOUR_MS;

/// The running time for which a jump pauses deletion by age, in ms: enough to read the alert and correct the clocks.
pub const DELETION_PAUSE_MS: u64 = DAY_MS;

/// Jumps with a pause of their own: enough for a cluster that runs one hour a day. Further ones extend the last pause.
pub(crate) const TIME_JUMPS: usize = 32;

/// Bytes of one command; the log entry that holds it is limited to 256 KB.
pub const COMMAND_BYTES: usize = 256 * 1024;

/// Pending changes at once: each is checked against every other change, and no one keeps more than a handful in mind.
pub const PENDING: usize = 16;

/// Bytes of the previous values that a pending configuration keeps. They are one row in every snapshot.
pub const UNDO_BYTES: usize = 16 * COMMAND_BYTES;

/// How long a change may wait for its confirmation, in ms: from a second, which is for programs, to a day. To observe
/// logins for longer, confirm the change and undo it later.
pub const CONFIRM_WITHIN_MS: std::ops::RangeInclusive<u64> = 1_000..=DAY_MS;

/// Rows in a leaf of a large table before it is split in sixteen: a search reads half of them, and a change copies all.
/// With fewer, most leaves would hold a single row.
pub(crate) const TABLE_LEAF_ROWS: usize = 24;

/// Commands that are decoded and prefetched together: more than a processor can wait for at once, and few enough that
/// what they need is still in its cache when their turn comes.
pub const PREFETCHED_COMMANDS: usize = 32;

/// Users in one run of the list by name before it is halved. A new name copies up to 4 KiB, and a million users need
/// only a few thousand runs.
pub(crate) const NAME_RUN_USERS: usize = 500;

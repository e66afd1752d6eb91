//! The limits of this crate, each with its reason.

use std::time::Duration;

/// Bytes of a block: large enough that the tags hardly matter, small enough to hold several in memory.
pub const BLOCK_BYTES: usize = 64 * 1024;

/// Longest part of a record, in bytes. The longest row of a state, a user or a directory, has about 20 KB. Whoever has
/// the key could write longer ones, and must not be able to make us allocate memory for data that does not exist.
pub const PART_BYTES: usize = 16 * 1024 * 1024;

/// Pause before a first backup that nobody has configured. One of a cluster in its first second would be empty, and
/// would yet end the warning for a day. Whoever has configured backups learns at once whether they work.
pub const FIRST_DELAY: Duration = Duration::from_secs(600);

/// Pause after a failed backup: a full disk or a missing quorum is rarely fixed sooner.
pub const RETRY_DELAY: Duration = Duration::from_secs(600);

/// How long a place may take to list its backups. A network share or a bucket that takes longer has probably hung.
pub const LISTING: Duration = Duration::from_secs(15);

/// How often a place that could not be listed is tried again, so that it is in use within a minute of its repair.
pub const PLACE_RETRY: Duration = Duration::from_secs(15);

/// When to stop waiting for an operation, in case a new one would succeed. It exceeds every timeout of S3.
pub const ABANDON: Duration = Duration::from_secs(4 * TRANSFER.as_secs());

/// Threads that may hang at one place. Each can hold a copy of the state.
pub const ABANDONED_THREADS: usize = 4;

/// Pause between checks whether the node has reached a quorum after its start.
pub const QUORUM_POLL: Duration = Duration::from_secs(1);

/// How often the settings and the clock are checked: an administrator who has changed them is waiting for the result.
pub const CHECK: Duration = Duration::from_secs(1);

/// A backup leaves this many of the node's disk reserves free: with less than one, the node would step aside.
pub const RESERVES: u64 = 2;

/// For each address of an S3 server: several lost packets.
pub const CONNECT: Duration = Duration::from_secs(10);

/// For a request to S3 that carries no backup.
pub const REQUEST: Duration = Duration::from_secs(60);

/// For one that does: a gigabyte at 5 Mbit/s.
pub const TRANSFER: Duration = Duration::from_secs(1_800);

/// Tells a slow line from a server that hangs: 64 kbit/s.
pub const SLOWEST_UPLOAD_BYTES_PER_S: u64 = 8_000;

/// The largest backup in S3. It is held in memory, and the smallest machine has four times as much.
pub const OBJECT_BYTES: usize = 2 << 30;

/// The longest other response: a page of a listing has 1,000 keys of at most 1,024 bytes.
pub const RESPONSE_BYTES: usize = 4 << 20;

/// Pages of a listing: a hundred nodes that each keep as many backups as they can.
pub const PAGES: usize = 100;

/// How much of a server's explanation is shown: two lines.
pub const EXPLANATION_CHARS: usize = 160;

//! Every limit of this crate, each with its reason.

use std::time::Duration;

/// How long counts are kept, in hours: two years, with a leap day.
pub const HOURS_KEPT: u64 = 731 * 24;

/// How often last uses and active users older than [`HOURS_KEPT`] are dropped: daily, because all their rows are read.
pub const PRUNE_EVERY_MS: u64 = 24 * 3_600_000;

/// Size of all counts by hour, in bytes. A client that is used every hour takes about 30 bytes an hour, 500 KB in two
/// years: room for 500 such clients. With more of them, the oldest hours are dropped early. It also limits the memory:
/// sled may keep in memory whatever was read or written, whatever its cache setting.
pub const HOURS_BYTES: u64 = 256 << 20;

/// Hours that one batch drops at most, so that a batch stays short after a node was off for long.
pub const HOURS_DROPPED: usize = 1_000;

/// sled's cache, in bytes. Only a hint to it (see [`HOURS_BYTES`]): small, because a node's memory belongs to logins.
pub const CACHE_BYTES: u64 = 256 * 1024;

/// How often sled writes and syncs what is new, in milliseconds. What a crash takes away is counted again, so this only
/// has to be rare enough not to compete with the log for the disk.
pub const FLUSH_MS: u64 = 10_000;

/// Rows over which the last uses of tokens are spread, and those of clients. Fewer rows need less memory and are
/// listed faster, smaller ones are written faster: with a million tokens, a row has 1,200 bytes.
pub const USE_ROWS: u64 = 16_384;

/// Rows of last uses or active users in one batch. Until a batch ends, sled keeps about 4 KB for each row in it.
pub const BATCH_ROWS: usize = 512;

/// How long new records are gathered before they are counted together.
pub const GATHER: Duration = Duration::from_secs(1);

/// Audit segments that are counted together at most: a tenth of a second of work.
pub const SEGMENTS_PER_BATCH: u64 = 32;

/// How often the newest counts are written. Writing all [`USE_ROWS`] takes up to half a second.
pub const WRITE_EVERY: Duration = Duration::from_secs(60);

/// Last uses and active users from which they are written sooner: about 20 MB, or those of 330,000 users. Each write
/// rewrites nearly all rows, so a lower limit would repeat that every few seconds under full load.
pub const UNWRITTEN_USES: usize = 1_000_000;

/// Pause while this node fetches missing audit records from others.
pub const FETCHING: Duration = Duration::from_secs(5);

/// How long the check of an existing store may take. Reading the largest one takes seconds.
pub const EXAMINATION: Duration = Duration::from_secs(60);

/// The longest pause before the store is made again once more. The first time there is none; if it keeps failing, the
/// disk is full or broken.
pub const RETRY_MAX: Duration = Duration::from_secs(600);

/// How long to wait for a quorum before asking again how far the audit reaches.
pub const BARRIER: Duration = Duration::from_secs(10);

/// Months for which active users are reported: two years, and the current month.
pub const MONTHS_REPORTED: usize = 25;

/// Records whose users and tokens are read ahead together: more than a processor can wait for at once.
pub const PREFETCHED_RECORDS: usize = 32;

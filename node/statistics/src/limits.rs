//! Every limit of this crate, each with its reason.

use std::time::Duration;

/// How long counts are kept, in hours: two years, with a leap day.
pub const HOURS_KEPT: u64 = 731 * 24;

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

/// How long new records are gathered before they are counted together: a burst of logins is one small write.
pub const GATHER: Duration = Duration::from_secs(1);

/// The same as a multiple of the time that counting them takes, so that it takes a twentieth of one processor.
pub const RESTS: u32 = 20;

/// The same at most, which is how far a dashboard lags under the greatest load.
pub const GATHER_MAX: Duration = Duration::from_secs(10);

/// Audit segments that are counted in one batch. Writing a row costs more than a login does, and a batch writes each of
/// the [`USE_ROWS`] only once. Until then it holds 30 bytes for each token that was used.
pub const SEGMENTS_PER_BATCH: u64 = 32;

/// Pause while this node fetches missing audit records from others.
pub const FETCHING: Duration = Duration::from_secs(5);

/// How long the check of an existing store may take. Reading the largest one takes seconds.
pub const EXAMINATION: Duration = Duration::from_secs(60);

/// The longest pause before the store is made again once more. The first time there is none; if it keeps failing, the
/// disk is full or broken.
pub const RETRY_MAX: Duration = Duration::from_secs(600);

/// How long to wait for a quorum before asking again how far the audit reaches.
pub const BARRIER: Duration = Duration::from_secs(10);

//! Every limit of this crate, each with its reason.

use std::time::Duration;

/// How long a peer may take to send a piece of an audit segment, in ms: three megabytes over a slow line.
pub const SEGMENT_FETCH_MS: u64 = 5_000;

/// Bytes of a segment in one answer: a frame between nodes holds at most 4 MiB. Most segments are one piece.
pub const SEGMENT_PIECE_BYTES: usize = 3 << 20;

/// Largest segment that is fetched: 8,192 records of the largest size.
pub const SEGMENT_BYTES: usize = 8_192 * (16_384 + 8) + 76;

/// Pause before asking again for a missing segment that no node had: a node may be down, or may not have fetched the
/// segment itself yet.
pub const FETCH_AGAIN: Duration = Duration::from_secs(5);

/// How long a node with a full disk waits for a barrier, in ms: one round trip and an election. It accepts no entries,
/// so waiting longer would not let it catch up.
pub const FULL_BARRIER_MS: u64 = 900;

/// How often the archive is checked while there is nothing to do. The repair of newly found damage starts within this
/// time.
pub const CARE_INTERVAL: Duration = Duration::from_secs(1);

/// How often every segment on disk is read and checked: often enough that not all copies of one decay unnoticed, seldom
/// enough that reading years of them costs nothing.
pub const CHECK_INTERVAL: Duration = Duration::from_secs(24 * 3600);

/// Number of index files that are merged into one: half a million records in one file of a few megabytes. A search over
/// ten million records opens twenty of these, and fewer than this number of files not yet merged.
#[cfg(not(test))]
pub const SEGMENTS_PER_MERGE: u64 = 64;

/// Few, so that a test reaches a merge.
#[cfg(test)]
pub const SEGMENTS_PER_MERGE: u64 = 2;

/// How long a node may take to judge a login that was passed to it, in milliseconds, before another one is asked: two
/// such attempts fit into the life of a login.
pub const PASSED_LOGIN_MS: u64 = 4_000;

/// Most verdicts of one entry for which readers are kept waiting: a few milliseconds.
pub const IN_PLACE_COMMANDS: usize = 1_024;

/// Records of a snapshot that one thread decodes: a few milliseconds of work, far more than starting the thread takes.
pub const DECODED_RECORDS: usize = 8_192;

/// Most threads that decode a snapshot. The thread that reads it cannot keep more of them busy.
pub const DECODING_THREADS: usize = 8;

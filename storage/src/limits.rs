//! Every size, count and interval of this crate, with the reason for its value.

use std::time::Duration;

/// Size at which a log chunk is closed. The engine keeps all entries of the open chunk in memory, and purged entries
/// free their disk space one chunk at a time: small enough for both, large enough that the extra fsync of a rotation is
/// negligible among thousands.
pub const LOG_CHUNK_BYTES: usize = 16 << 20;

/// Records written at a time to fill a chunk: 40 KB, for which an append waits less than for its own flush.
pub const LOG_FILLERS: usize = 1_024;

/// Bytes of entries kept in memory besides the open chunk. Followers that keep up read only the open chunk; one that
/// lags is served from the page cache.
pub const LOG_CACHE_BYTES: usize = 4 << 20;

/// Buffer with which the engine replays a chunk on opening; its own default of 64 MiB is larger
/// than a chunk.
pub const LOG_READ_BUFFER_BYTES: usize = 1 << 20;

/// Largest payload of one log entry. Consensus already limits batches to 256 KiB; this limit only keeps a flipped bit
/// from making us allocate gigabytes.
pub const LOG_PAYLOAD_BYTES: usize = 64 << 20;

/// Shortest time between two writes of the watermark while flushes follow each other. It limits the second stream of
/// fsyncs to 20/s, which commits would wait behind. What lies past the watermark is still checked record by
/// record; only damage to the very last one could pass for a torn write.
pub const WATERMARK_INTERVAL: Duration = Duration::from_millis(50);

/// Bytes of one watermark slot: a whole page, so that a torn write to one slot cannot touch the other.
pub const WATERMARK_SLOT_BYTES: u64 = 4096;

/// Payload of a full snapshot block: large enough that the 12 bytes of header are negligible, small enough that damage
/// is located closely.
pub const SNAPSHOT_BLOCK_BYTES: usize = 64 << 10;

/// Largest record or metadata in a snapshot; keeps a damaged length from making us allocate gigabytes.
pub const SNAPSHOT_RECORD_BYTES: usize = 64 << 20;

/// Largest audit segment. 8,192 records of a few hundred bytes are about 2 MiB.
pub const SEGMENT_BYTES: usize = 256 << 20;

/// Size of a page of posting lists: what a search for a rare key reads from a file. Larger pages make common keys
/// cheaper to search and rare ones more expensive.
pub const POSTING_PAGE_BYTES: usize = 8 << 10;

/// Largest page that is read, so that a damaged length cannot make us allocate more.
pub const POSTING_PAGES_BYTES: usize = 2 * POSTING_PAGE_BYTES;

/// Largest size of an identity file; anything larger is not one.
pub const IDENTITY_BYTES: u64 = 4096;

/// Besides the reserve, its size divided by this must stay free, and twice as much before the reserve is taken again:
/// at 20,000 logins a second, the log grows by less than 10 MB between two checks.
pub const RESERVE_BESIDE_SHARE: u64 = 4;

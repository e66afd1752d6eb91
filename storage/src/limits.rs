//! Every size, count and interval of this crate, with the reason for its value.

use std::time::Duration;

/// Size at which a log chunk is closed. Opening reads a chunk as a whole, and purged entries free their disk space one
/// chunk at a time: small enough for both, large enough that the extra fsyncs of a rotation are negligible.
pub const LOG_CHUNK_BYTES: usize = 16 << 20;

/// Bytes of the newest entries that are kept in memory: more than half a second of the highest load. A follower that
/// lags further is served from the page cache.
pub const LOG_CACHE_BYTES: usize = 4 << 20;

/// Zeros that are written ahead at the end of the log: room for 200 lone logins, and one request to the disk.
pub const LOG_PADDING_BYTES: usize = 64 << 10;

/// Largest write that zeros follow. Few larger ones would fit into them, and every byte would be written twice.
pub const LOG_PADDED_WRITE_BYTES: usize = LOG_PADDING_BYTES / 4;

/// Memory that a record gets in addition to its payload: enough for a commit and the entry of a lone login after it.
pub const LOG_RECORD_BYTES: usize = 512;

/// Flushes that may wait for the disk before a writer is blocked. Consensus has only a few under way.
pub const LOG_FLUSHES_WAITING: usize = 1_024;

/// Largest payload of one log entry, far above the batches of consensus. Release 0.1 takes more for damage.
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

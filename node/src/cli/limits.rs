//! Limits of the command line, each with its reason.

use std::time::Duration;

/// A node answers a change within 10 s or reports that the outcome is unknown; following the audit waits up to 30 s for
/// the next record. No valid request takes longer.
pub const REQUEST_TIMEOUT: Duration = Duration::from_secs(45);

/// Time for a node to accept a connection. One that takes longer does not come, and another address may answer.
pub const CONNECT_TIMEOUT: Duration = Duration::from_secs(10);

/// Reading a whole audit takes a node 4 s per million records on one processor, so minutes for several years of them.
pub const VERIFY_TIMEOUT: Duration = Duration::from_secs(840);

/// A page of 1,000 records is about 1 MB; a larger answer does not come from one of our nodes.
pub const ANSWER_MAX_BYTES: usize = 16 * 1024 * 1024;

/// A synchronisation runs at the pace of the directory: about a minute for 100,000 people. Shorter than a connection
/// may live (15 minutes).
pub const SYNC_TIMEOUT: Duration = Duration::from_secs(840);

/// A backup of a million users is about 1 GB; a node closes connections that are older than 15 minutes.
pub const BACKUP_TIMEOUT: Duration = Duration::from_secs(840);

/// Pause between two polls of a phone: too short to notice, long enough for a node with many phones.
pub const PHONE_PAUSE: Duration = Duration::from_millis(500);

/// The longest secret that is read from a file or from standard input, in bytes. Longer ones are refused.
pub const KEY_FILE_BYTES: usize = 4_096;

/// Users of the demo in one import, with a token each: two fifths of the rows that a node holds for one import.
pub const CROWD_PER_IMPORT: usize = 50_000;

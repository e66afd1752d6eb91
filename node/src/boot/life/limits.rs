//! How long a start and a stop may take.

use std::time::Duration;

/// How long a starting node waits for the lock of its data directory: enough for a child of a killed node to start its
/// program on a busy machine, and short enough that a second node in the same directory is reported promptly.
pub const LOCK_RELEASE: Duration = Duration::from_secs(2);

/// Pause between attempts to take that lock, which is usually free within milliseconds.
pub const LOCK_RETRY: Duration = Duration::from_millis(20);

/// How long a stopping node tries to write its last summaries of rejects: enough for an election and a few hundred
/// commits, and short, because the quorum may be gone.
pub const SUMMARIES_AT_STOP: Duration = Duration::from_secs(3);

/// For all that follows the wait for balancers. The steps' own limits add up to 33 s, and the rest is for the disk.
/// With the longest wait, this stays below the 90 s after which systemd kills a service.
pub const STOP: Duration = Duration::from_secs(45);

/// How long a removed node continues the requests in progress: enough to answer the `quorate leave` that removed it.
pub const ANSWERS_AFTER_REMOVAL: Duration = Duration::from_secs(1);

//! Opens the data directory of a node that may have been killed a moment ago.

use std::path::Path;

use quorate_storage::{DataDir, DataDirError};
use tokio::time::{Instant, sleep};

use crate::boot::life::limits::{LOCK_RELEASE, LOCK_RETRY};
use crate::boot::stopped::is_being_read;

/// Waits briefly if the directory is locked. Between fork and exec, a child process shares the node's locks and
/// sockets, so they can outlive a node that is killed at that moment. Waits for as long as a backup or an export
/// reads the directory.
pub(super) async fn open(path: &Path) -> Result<DataDir, DataDirError> {
    let mut deadline = Instant::now() + LOCK_RELEASE;
    loop {
        if is_being_read(path) {
            deadline = Instant::now() + LOCK_RELEASE;
        }
        match DataDir::open(path) {
            Err(DataDirError::Locked { .. }) if Instant::now() < deadline => sleep(LOCK_RETRY).await,
            opened => return opened,
        }
    }
}

#[cfg(test)]
mod tests {
    use quorate_storage::Identity;

    use super::*;

    const NODE: Identity = Identity {
        cluster_id: [7; 16],
        node_id: 1,
    };

    #[tokio::test]
    async fn a_start_waits_for_a_lock_that_is_released() {
        let folder = tempfile::tempdir().unwrap();
        let held = DataDir::create(folder.path(), NODE).unwrap();
        // The first attempt is made before the lock is released.
        let (opened, ()) = tokio::join!(biased; open(folder.path()), async move { drop(held) });
        assert_eq!(opened.unwrap().identity(), NODE);
    }

    #[tokio::test(start_paused = true)]
    async fn a_start_waits_for_a_long_backup() {
        let folder = tempfile::tempdir().unwrap();
        let held = DataDir::create(folder.path(), NODE).unwrap();
        let reading = std::fs::File::open(folder.path()).unwrap();
        reading.lock().unwrap();
        let backup = async move {
            sleep(3 * LOCK_RELEASE).await;
            drop(held);
        };
        assert!(tokio::join!(open(folder.path()), backup).0.is_ok());
    }

    #[tokio::test(start_paused = true)]
    async fn a_start_gives_up_on_a_lock_that_stays() {
        let folder = tempfile::tempdir().unwrap();
        let _held = DataDir::create(folder.path(), NODE).unwrap();
        assert!(matches!(open(folder.path()).await, Err(DataDirError::Locked { .. })));
    }
}

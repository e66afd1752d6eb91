//! Opens the data directory of a node that may have been killed a moment ago.

use std::path::Path;

use quorate_storage::{DataDir, DataDirError};
use tokio::time::{Instant, sleep};

use crate::boot::life::limits::{LOCK_RELEASE, LOCK_RETRY};

/// Waits briefly if the directory is locked. Between fork and exec, a child process shares the node's locks and
/// sockets, so they can outlive a node that is killed at that moment.
pub(super) async fn open(path: &Path) -> Result<DataDir, DataDirError> {
    let deadline = Instant::now() + LOCK_RELEASE;
    loop {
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
    async fn a_start_gives_up_on_a_lock_that_stays() {
        let folder = tempfile::tempdir().unwrap();
        let _held = DataDir::create(folder.path(), NODE).unwrap();
        assert!(matches!(open(folder.path()).await, Err(DataDirError::Locked { .. })));
    }
}

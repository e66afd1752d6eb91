//! Scheduled synchronisation of directories. The leader runs it. A new leader synchronises every directory again, which
//! is harmless: users that have not changed stay as they are.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use quorate_app::{Administrator, SyncOrder};
use quorate_core::{Directory, DirectoryId, Revision};
use quorate_raft::{Raft, Role};
use tokio::time::{Instant, sleep};

/// How often to check whether a synchronisation is due.
const POLL_INTERVAL: Duration = Duration::from_secs(10);

/// When each directory was last synchronised, and at which revision of its settings.
type LastSync = BTreeMap<DirectoryId, (Revision, Instant)>;

/// Why the last synchronisation of a directory failed, with its name.
pub type SyncFailures = Arc<Mutex<BTreeMap<DirectoryId, String>>>;

/// Never returns.
pub async fn synchronise(raft: Raft, administrator: Arc<Administrator>, failures: SyncFailures) {
    let mut last = LastSync::new();
    loop {
        sleep(POLL_INTERVAL).await;
        if raft.status().role != Role::Leader {
            last.clear();
            failures.lock().clear();
            continue;
        }
        let state = administrator.state();
        let is_scheduled = |it: &Arc<Directory>| it.enabled && administrator.sync_interval(it).is_some();
        failures
            .lock()
            .retain(|id, _| state.directory(*id).is_some_and(is_scheduled));
        for directory in state.directories().filter(|directory| directory.enabled) {
            if is_due(&last, directory, administrator.sync_interval(directory)) {
                last.insert(directory.id, (directory.revision, Instant::now()));
                synchronise_directory(&administrator, directory, &failures).await;
            }
        }
    }
}

fn is_due(last: &LastSync, directory: &Directory, interval: Option<Duration>) -> bool {
    let Some(interval) = interval else { return false };
    match last.get(&directory.id) {
        Some((revision, at)) if *revision == directory.revision => at.elapsed() >= interval,
        Some(_) | None => true,
    }
}

async fn synchronise_directory(administrator: &Administrator, directory: &Directory, failures: &SyncFailures) {
    let name = &directory.name;
    let result = administrator.sync_directory(directory, SyncOrder::default()).await;
    failures.lock().remove(&directory.id);
    match result {
        Ok(report) => tracing::info!(
            directory = %name, seen = report.seen, created = report.created, updated = report.updated,
            gone = report.gone,
            refused = report.refused.len(), "directory synchronised"
        ),
        Err(error) => {
            failures.lock().insert(directory.id, format!("{name}: {error}"));
            tracing::warn!(directory = %name, %error, "cannot synchronise a directory; retrying at the next interval")
        }
    }
}

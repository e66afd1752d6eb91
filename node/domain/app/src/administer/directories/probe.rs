//! Finds out whether directories answer now, for pages that must not rely on a request made long ago.

use std::sync::Arc;

use quorate_core::{Directory, DirectoryId};
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout};

use super::UserDirectories;
use crate::administer::nodes::Health;
use crate::limits;
use crate::ports::{Directories, DirectoryRefused};

/// It does not matter whether a user has this name.
const ANY_NAME: &str = "quorate-health-check";

impl UserDirectories {
    /// Searches each of these directories if it is enabled, which updates this node's view of its controllers.
    pub async fn probe_each(&self, ids: &[DirectoryId]) {
        let state = self.submitter.state();
        let mut probes = JoinSet::new();
        for directory in state.directories().filter(|it| it.enabled && ids.contains(&it.id)) {
            probes.spawn(probe(self.directories.clone(), directory.clone(), ANY_NAME.into()));
        }
        probes.join_all().await;
    }
}

/// A slow lookup continues in the background, so the next page knows its result.
pub(crate) async fn probe(
    directories: Arc<dyn Directories>,
    directory: Arc<Directory>,
    name: String,
) -> (DirectoryId, Health) {
    let (id, controllers) = (directory.id, directories.standing(&directory).controllers);
    let deadline = Instant::now() + limits::LOGIN_DEADLINE;
    let lookup = tokio::spawn(async move { directories.find(&directory, &name, deadline).await });
    let health = match timeout(limits::DIAGNOSIS_DEADLINE, lookup).await {
        Ok(Ok(Ok(_) | Err(DirectoryRefused::Wrong | DirectoryRefused::NotFound | DirectoryRefused::Account(_)))) => {
            Health::Up
        }
        Ok(Ok(Err(DirectoryRefused::Down(_)))) => Health::Down,
        _ if controllers.iter().all(|(_, is_well, _)| !is_well) => Health::Down,
        _ => Health::Untried,
    };
    (id, health)
}

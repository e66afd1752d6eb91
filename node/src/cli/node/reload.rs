//! SIGHUP: reads the configuration again, and says in the log and to systemd what came of it.

use std::sync::Arc;

use tokio::signal::unix::Signal;

use super::{
    log::{ANSWER, Log},
    systemd,
};
use crate::{
    boot::{Remote, needs_restart},
    config::Config,
};

pub(super) struct Reloader {
    pub(super) started_with: Config,
    pub(super) log: Log,
    pub(super) node: Arc<Remote>,
}

impl Reloader {
    /// Sends no `RELOADING=1`: the `READY=1` that has to follow it would be untrue while the node starts or stops.
    pub(super) async fn follow(self, mut hangups: Signal) {
        while hangups.recv().await.is_some() {
            let status = match self.reload().await {
                Ok(left) if left.is_empty() => {
                    tracing::info!(target: ANSWER, "configuration reloaded");
                    "Reloaded".to_owned()
                }
                Ok(left) => {
                    let left = left.join(", ");
                    tracing::warn!(target: ANSWER, "configuration reloaded; restart the node to apply {left}");
                    format!("Reloaded; restart to apply {left}")
                }
                Err(why) => {
                    tracing::error!(target: ANSWER, "configuration not reloaded, nothing changed: {why}");
                    "Reload failed, nothing changed; see the log".to_owned()
                }
            };
            systemd::notify(&format!("STATUS={status}"));
        }
    }

    /// Returns the changed settings that need a restart.
    async fn reload(&self) -> Result<Vec<String>, String> {
        let config = Config::load(self.started_with.file.as_deref()).map_err(|error| error.to_string())?;
        let reloaded = self.node.reload(config.clone()).await;
        reloaded.map_err(|error| error.to_string())?;
        self.log.set_level(config.log.level);
        Ok(needs_restart(&self.started_with, &config))
    }
}

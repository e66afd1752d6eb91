//! Lets conversations finish when their owner is drained or stopped, because no other node can continue them.

use std::sync::atomic::Ordering;
use std::time::Duration;

use quorate_app::{Drain, DrainStage};
use tokio::time::{Instant, sleep};

use super::Eap;
use crate::limits::{EAP_DRAIN, EAP_POLL, EAP_STOP};

impl Eap {
    /// Makes the last step of every drain wait for the conversations. Never returns.
    pub(crate) async fn delay_drains(&self, drain: &Drain) {
        let mut stages = drain.stages();
        loop {
            let in_progress = drain.note_login();
            let _ = stages.wait_for(|stage| *stage == DrainStage::Finishing).await;
            tokio::select! {
                () = self.wait_for_conversations(EAP_DRAIN) => {}
                _ = stages.changed() => {}
            }
            drop(in_progress);
            let _ = stages.wait_for(|stage| *stage != DrainStage::Finishing).await;
        }
    }

    /// Opens no more conversations, so that devices try another node, and waits for the existing ones.
    pub(crate) async fn close(&self) {
        self.is_closed.store(true, Ordering::Relaxed);
        self.wait_for_conversations(EAP_STOP).await;
    }

    /// Later conversations do not count: a NAS may never stop sending.
    async fn wait_for_conversations(&self, limit: Duration) {
        let (mut keys, deadline) = (self.table.lock().keys(), Instant::now() + limit);
        keys.retain(|key| self.table.lock().is_live(*key));
        if !keys.is_empty() {
            tracing::info!(count = keys.len(), "waiting up to {limit:?} for EAP conversations");
        }
        for key in keys {
            while self.table.lock().is_live(key) && Instant::now() < deadline {
                sleep(EAP_POLL).await;
            }
        }
    }
}

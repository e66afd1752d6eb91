//! Deletes the past from this node's files: every entry so far, and every snapshot but a new one.

use std::time::Duration;

use crate::limits;
use crate::shared::Shared;

/// Returns when that is done; none if the log or consensus has stopped.
pub(crate) async fn erase_history(shared: &Shared) -> Option<()> {
    let log = shared.log.clone();
    shared.waiting.run(move || log.close_chunk()).await.ok()?;
    let mut end = shared.log.last()?.index;
    while shared.log.purged().is_none_or(|purged| purged.index < end) {
        tokio::time::sleep(Duration::from_millis(limits::ERASE_STEP_MS)).await;
        // A new leader may have cut off the last entries.
        end = end.min(shared.log.last()?.index);
        let metrics = shared.metrics(Clone::clone);
        if metrics.snapshot.is_some_and(|snapshot| snapshot.index >= end) {
            shared.engine.trigger().purge_log(end).await.ok()?;
        } else if metrics.last_applied.is_some_and(|applied| applied.index >= end) {
            shared.engine.trigger().snapshot().await.ok()?;
        }
    }
    Some(())
}

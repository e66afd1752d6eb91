//! Lets concurrent requests share one confirmation by the quorum.

use std::sync::atomic::{AtomicU64, Ordering::SeqCst};

use tokio::sync::Mutex;
use tokio::time::{Instant, timeout_at};

use crate::ports::Replica;

#[derive(Default)]
pub(crate) struct SharedBarrier {
    /// How many barriers were started.
    started: AtomicU64,
    /// The number of the last one that succeeded. It is locked while a barrier is under way.
    confirmed: Mutex<u64>,
}

impl SharedBarrier {
    /// Whether this node has applied everything that was committed before the call. Only a barrier that started after
    /// the call can show that.
    pub(crate) async fn pass(&self, replica: &dyn Replica, deadline: Instant) -> bool {
        let earlier = self.started.load(SeqCst);
        let Ok(mut confirmed) = timeout_at(deadline, self.confirmed.lock()).await else {
            return false;
        };
        if *confirmed <= earlier {
            let number = self.started.fetch_add(1, SeqCst) + 1;
            if replica.barrier(deadline).await.is_ok() {
                *confirmed = number;
            }
        }
        *confirmed > earlier
    }
}

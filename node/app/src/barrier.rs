//! Lets concurrent requests share one confirmation by the quorum.

use std::sync::atomic::{AtomicU64, Ordering::SeqCst};
use std::time::Duration;

use tokio::sync::Mutex;
use tokio::time::{Instant, sleep_until, timeout_at};

/// A barrier costs more than most requests. After one that served this many, the next starts no sooner than
/// [`BUSY_INTERVAL`] later, so that more requests share it.
const BUSY_REQUESTS: u64 = 4;
const BUSY_INTERVAL: Duration = Duration::from_millis(1);

#[derive(Default)]
pub(crate) struct SharedBarrier {
    /// How many requests have arrived.
    arrived: AtomicU64,
    /// Locked while a barrier is under way.
    progress: Mutex<Progress>,
}

#[derive(Default)]
struct Progress {
    /// How many requests had arrived when the last successful barrier started.
    confirmed: u64,
    next_start: Option<Instant>,
}

impl SharedBarrier {
    /// Whether this node has applied everything that was committed before the call. Only a barrier that started after
    /// the call can show that.
    pub(crate) async fn pass(&self, barrier: impl Future<Output = bool>, deadline: Instant) -> bool {
        let earlier = self.arrived.fetch_add(1, SeqCst);
        let Ok(mut progress) = timeout_at(deadline, self.progress.lock()).await else {
            return false;
        };
        if progress.confirmed <= earlier {
            if let Some(start) = progress.next_start {
                sleep_until(start).await;
            }
            let (arrived, started) = (self.arrived.load(SeqCst), Instant::now());
            if barrier.await {
                progress.next_start = (arrived - progress.confirmed >= BUSY_REQUESTS).then(|| started + BUSY_INTERVAL);
                progress.confirmed = arrived;
            }
        }
        progress.confirmed > earlier
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_request_shares_only_a_barrier_that_started_after_it() {
        let shared = SharedBarrier::default();
        let pass = |succeeds| {
            let barrier = async move {
                tokio::time::sleep(BUSY_INTERVAL).await;
                succeeds
            };
            shared.pass(barrier, Instant::now() + Duration::from_secs(1))
        };
        // The first barrier is under way when the other three requests arrive.
        let passed = tokio::join!(biased; pass(true), pass(false), pass(true), pass(false));
        assert_eq!(passed, (true, false, true, true));
    }
}

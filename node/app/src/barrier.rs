//! Lets concurrent requests share one confirmation by the quorum.

use std::time::Duration;

use tokio::sync::{Mutex, watch};
use tokio::time::{Instant, timeout_at};

/// A barrier costs more than most requests. After one that served at least this many, the next waits until as many
/// new requests have arrived as it served, but no longer than [`BUSY_WAIT`].
const BUSY_REQUESTS: u64 = 4;
const BUSY_WAIT: Duration = Duration::from_millis(1);

#[derive(Default)]
pub(crate) struct SharedBarrier {
    /// How many requests have arrived.
    arrived: watch::Sender<u64>,
    /// Locked while a barrier is under way.
    progress: Mutex<Progress>,
}

#[derive(Default)]
struct Progress {
    /// How many requests had arrived when the last successful barrier started.
    confirmed: u64,
    /// The count of arrivals that the next barrier waits for, and until when.
    awaited: Option<(u64, Instant)>,
}

impl SharedBarrier {
    /// Whether this node has applied everything that was committed before the call. Only a barrier that started after
    /// the call can show that.
    pub(crate) async fn pass(&self, barrier: impl Future<Output = bool>, deadline: Instant) -> bool {
        let mut number = 0;
        self.arrived.send_modify(|arrived| {
            *arrived += 1;
            number = *arrived;
        });
        let Ok(mut progress) = timeout_at(deadline, self.progress.lock()).await else {
            return false;
        };
        if progress.confirmed < number {
            if let Some((count, until)) = progress.awaited.take() {
                let _ = timeout_at(until, self.arrived.subscribe().wait_for(|arrived| *arrived >= count)).await;
            }
            let served = *self.arrived.borrow() - progress.confirmed;
            if barrier.await {
                progress.confirmed += served;
                progress.awaited =
                    (served >= BUSY_REQUESTS).then(|| (*self.arrived.borrow() + served, Instant::now() + BUSY_WAIT));
            }
        }
        progress.confirmed >= number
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
                tokio::time::sleep(BUSY_WAIT).await;
                succeeds
            };
            shared.pass(barrier, Instant::now() + Duration::from_secs(1))
        };
        // The first barrier is under way when the other three requests arrive.
        let passed = tokio::join!(biased; pass(true), pass(false), pass(true), pass(false));
        assert_eq!(passed, (true, false, true, true));
    }
}

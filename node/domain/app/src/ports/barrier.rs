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
    arrivals: watch::Sender<Arrivals>,
    /// Locked while a barrier is under way.
    progress: Mutex<Progress>,
}

#[derive(Default)]
struct Arrivals {
    /// How many requests have arrived.
    count: u64,
    /// The count that the next barrier waits for. Only the request that reaches it wakes the one that is waiting.
    awaited: u64,
}

#[derive(Default)]
struct Progress {
    /// How many requests had arrived when the last successful barrier started.
    confirmed: u64,
    /// Until when the next barrier waits for more requests.
    waits_until: Option<Instant>,
}

impl SharedBarrier {
    /// Whether this node has applied everything that was committed before the call. Only a barrier that started after
    /// the call can show that.
    pub(crate) async fn pass(&self, barrier: impl Future<Output = bool>, deadline: Instant) -> bool {
        let mut number = 0;
        self.arrivals.send_if_modified(|arrivals| {
            arrivals.count += 1;
            number = arrivals.count;
            number == arrivals.awaited
        });
        let Ok(mut progress) = timeout_at(deadline, self.progress.lock()).await else {
            return false;
        };
        if progress.confirmed < number {
            if let Some(until) = progress.waits_until.take() {
                let _ = timeout_at(until, self.arrivals.subscribe().wait_for(|it| it.count >= it.awaited)).await;
            }
            let served = self.arrivals.borrow().count - progress.confirmed;
            if barrier.await {
                progress.confirmed += served;
                progress.waits_until = (served >= BUSY_REQUESTS).then(|| Instant::now() + BUSY_WAIT);
                self.arrivals.send_modify(|it| it.awaited = it.count + served);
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

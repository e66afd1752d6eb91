//! The bulkhead of one directory limits running and queued operations. A controller that accepts connections and never
//! answers fills only this one.

use std::sync::atomic::{AtomicU64, Ordering};

use tokio::{
    sync::{Semaphore, SemaphorePermit},
    time::{Instant, timeout_at},
};

use crate::limits::WAITING_PER_WIDTH;

pub(crate) struct Bulkhead {
    width: usize,
    waiting_most: usize,
    /// Permits for running and queued operations.
    inside: Semaphore,
    /// Permits for running operations.
    working: Semaphore,
    refused: AtomicU64,
}

/// Held while an operation runs.
pub(crate) struct Slot<'a> {
    _inside: SemaphorePermit<'a>,
    _working: SemaphorePermit<'a>,
}

/// Why an operation may not run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum NoSlot {
    /// The queue is full.
    Full,
    /// No slot became free before the deadline.
    TimedOut,
}

/// Load of a directory's bulkhead.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Load {
    /// Running operations.
    pub working: usize,
    /// Queued operations.
    pub waiting: usize,
    /// How many operations may run at once.
    pub width: usize,
    /// Operations refused since the start because the queue was full.
    pub refused_total: u64,
}

impl Bulkhead {
    pub(crate) fn new(width: usize) -> Self {
        let waiting_most = width * WAITING_PER_WIDTH;
        Self {
            width,
            waiting_most,
            inside: Semaphore::new(width + waiting_most),
            working: Semaphore::new(width),
            refused: AtomicU64::new(0),
        }
    }

    /// Waits for a slot, in order of arrival.
    pub(crate) async fn enter(&self, deadline: Instant) -> Result<Slot<'_>, NoSlot> {
        let inside = self.inside.try_acquire().map_err(|_| {
            self.refused.fetch_add(1, Ordering::Relaxed);
            NoSlot::Full
        })?;
        // The semaphore is never closed, so the wait ends with a permit or at the deadline.
        match timeout_at(deadline, self.working.acquire()).await {
            Ok(Ok(working)) => Ok(Slot {
                _inside: inside,
                _working: working,
            }),
            Ok(Err(_)) | Err(_) => Err(NoSlot::TimedOut),
        }
    }

    pub(crate) fn load(&self) -> Load {
        let working = self.width - self.working.available_permits();
        let inside = self.width + self.waiting_most - self.inside.available_permits();
        Load {
            working,
            waiting: inside.saturating_sub(working),
            width: self.width,
            refused_total: self.refused.load(Ordering::Relaxed),
        }
    }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use futures_util::future::join_all;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn operations_beyond_the_queue_are_refused_at_once() {
        let bulkhead = Bulkhead::new(1);
        let deadline = Instant::now() + Duration::from_secs(5);
        let slot = bulkhead.enter(deadline).await.ok();
        let mut waiting = join_all((0..WAITING_PER_WIDTH).map(|_| bulkhead.enter(deadline)));
        tokio::select! {
            biased;
            _ = &mut waiting => panic!("no slot was free"),
            () = tokio::task::yield_now() => {}
        }
        assert_eq!(bulkhead.load().waiting, WAITING_PER_WIDTH);
        assert_eq!(bulkhead.enter(deadline).await.err(), Some(NoSlot::Full));
        assert_eq!(bulkhead.load().refused_total, 1);
        assert!(waiting.await.iter().all(|slot| matches!(slot, Err(NoSlot::TimedOut))));
        assert_eq!(Instant::now(), deadline);
        drop(slot);
        assert_eq!((bulkhead.load().working, bulkhead.load().waiting), (0, 0));
        assert!(bulkhead.enter(deadline + Duration::from_secs(1)).await.is_ok());
    }
}

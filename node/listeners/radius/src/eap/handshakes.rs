//! Runs the public-key operations of TLS handshakes on threads of their own, at most one for each core. The threads
//! that serve other logins therefore never wait for a signature, and keep at least half of the processor time.

use std::num::NonZeroUsize;
use std::sync::Arc;
use std::thread::available_parallelism;

use quorate_core::ClientId;
use tokio::sync::Semaphore;
use tokio::task::spawn_blocking;

use super::lanes::Lanes;
use crate::limits::EAP_HANDSHAKES_PER_CLIENT;

pub(super) struct Handshakes {
    threads: Semaphore,
    /// Only the first handshakes of each client wait for a thread, so that clients take turns.
    lanes: Lanes<ClientId>,
}

impl Handshakes {
    pub(super) fn new() -> Self {
        let cores = available_parallelism().map_or(1, NonZeroUsize::get);
        Self {
            threads: Semaphore::new(cores),
            lanes: Lanes::new(cores),
        }
    }

    /// `None` if too many handshakes of this client are waiting.
    pub(super) async fn run<T: Send + 'static>(
        &self,
        client: ClientId,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Option<T> {
        let lane = self.lanes.of(client);
        if Arc::strong_count(&lane) > EAP_HANDSHAKES_PER_CLIENT {
            return None;
        }
        let _turn = lane.acquire().await.ok()?;
        let _thread = self.threads.acquire().await.ok()?;
        spawn_blocking(work).await.ok()
    }
}

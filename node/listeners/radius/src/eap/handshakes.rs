//! Runs the public-key operations of TLS handshakes on threads of their own, at most one for each core. The threads
//! that serve other logins therefore never wait for a signature, and keep at least half of the processor time.

use std::num::NonZeroUsize;
use std::thread::available_parallelism;
use std::time::Duration;

use quorate_core::Client;
use quorate_queue::{Bounds, Gate, Ticket};
use tokio::task::spawn_blocking;
use tokio::time::Instant;

use crate::limits::{EAP_HANDSHAKES, EAP_HANDSHAKES_PER_CLIENT};

pub(super) struct Handshakes(Gate);

impl Handshakes {
    pub(super) fn new() -> Self {
        let cores = available_parallelism().map_or(1, NonZeroUsize::get);
        let bounds = Bounds {
            per_client: EAP_HANDSHAKES_PER_CLIENT,
            ..Bounds::total(EAP_HANDSHAKES)
        };
        Self(Gate::new(cores..=cores, bounds))
    }

    pub(super) fn is_crowded(&self, client: &Client) -> bool {
        let timeout = Duration::from_millis(client.retry_timeout_ms.into());
        self.0.is_crowded(client.id.0, timeout)
    }

    /// `None` if the work has had no turn by the deadline.
    pub(super) async fn run<T: Send + 'static>(
        &self,
        ticket: Ticket,
        deadline: Instant,
        work: impl FnOnce() -> T + Send + 'static,
    ) -> Option<T> {
        let turn = self.0.enter_as(ticket, deadline).await.ok()?;
        // The turn ends on that thread, so that the next one need not wait for this task.
        let work = move || {
            let _turn = turn;
            work()
        };
        spawn_blocking(work).await.ok()
    }
}

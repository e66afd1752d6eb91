//! The NAS behind an EAP login that waits. Its retransmissions count, whichever node receives them.

use std::time::Duration;

use parking_lot::Mutex;
use quorate_app::WaitingNas;
use tokio::time::Instant;

/// The copies of a conversation's current packet.
pub(super) struct Copies(Mutex<Times>);

struct Times {
    latest: Instant,
    longest_gap: Duration,
    held_until: Option<Instant>,
}

impl Copies {
    pub(super) fn new(received: Instant) -> Self {
        Self(Mutex::new(Times {
            latest: received,
            longest_gap: Duration::ZERO,
            held_until: None,
        }))
    }

    /// Starts again with the next packet.
    pub(super) fn reset(&self, received: Instant) {
        *self.0.lock() = Self::new(received).0.into_inner();
    }

    /// Noting the same copy again changes nothing.
    pub(super) fn note(&self, received: Instant) {
        let mut times = self.0.lock();
        times.longest_gap = times.longest_gap.max(received.saturating_duration_since(times.latest));
        times.latest = times.latest.max(received);
    }

    pub(super) fn held_until(&self) -> Option<Instant> {
        self.0.lock().held_until
    }
}

impl WaitingNas for Copies {
    fn longest_gap(&self) -> Duration {
        let times = self.0.lock();
        times.longest_gap.max(times.latest.elapsed())
    }

    fn last_copy(&self) -> Option<Instant> {
        Some(self.0.lock().latest)
    }

    fn hold_until(&self, until: Instant) {
        self.0.lock().held_until = Some(until);
    }
}

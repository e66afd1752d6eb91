//! When a peer that refuses entries or snapshots is sent them again. Heartbeats continue meanwhile.

use std::time::Duration;

use quorate_pacing::Backoff;
use tokio::time::Instant;

use crate::limits;

/// The refusals in a row of one peer.
#[derive(Default)]
pub struct Refusals {
    count: u32,
    /// The end of the pause, and the connection that it applies to. A peer that has restarted has another.
    paused: Option<(Instant, Option<u64>)>,
}

impl Refusals {
    pub fn note(&mut self, connection: Option<u64>) {
        self.count = self.count.saturating_add(1);
        if let Some(earlier) = self.count.checked_sub(limits::QUICK_RETRIES) {
            let [first, longest] = [limits::RECONNECT_MS, limits::REFUSED_PAUSE_MAX_MS].map(Duration::from_millis);
            self.paused = Some((Instant::now() + Backoff::new(first, longest).nth(earlier), connection));
        }
    }

    pub fn is_paused(&mut self, connection: Option<u64>) -> bool {
        if self.paused.is_some_and(|(_, refused_on)| refused_on != connection) {
            *self = Self::default();
        }
        self.paused.is_some_and(|(until, _)| Instant::now() < until)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn a_peer_that_refuses_for_an_hour_is_seldom_asked_until_it_restarts() {
        let (mut refusals, mut attempts) = (Refusals::default(), 0);
        for _ in 0..36_000 {
            if !refusals.is_paused(Some(1)) {
                attempts += 1;
                refusals.note(Some(1));
            }
            tokio::time::advance(Duration::from_millis(100)).await;
        }
        assert!((120..150).contains(&attempts), "{attempts}");
        assert!(refusals.is_paused(Some(1)) && !refusals.is_paused(Some(2)));
    }
}

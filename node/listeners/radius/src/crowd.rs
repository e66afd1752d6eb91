//! Overload detection: more logins arrive than are processed, so each waits for those before it.
//!
//! A queue that grows to its limit does not help: by the time a login leaves it, the NAS has retransmitted or given up,
//! and the work was wasted. As in CoDel (RFC 8289 §3), the *fastest* login within a window distinguishes a standing
//! queue from a burst: logins that wait for a slow password hash or a slow directory are not the fastest ones.

use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

use crate::limits::{OVERLOAD_LATENCY, OVERLOAD_MIN_LOGINS, OVERLOAD_WINDOW};

pub(crate) struct OverloadDetector {
    windows: Mutex<Windows>,
}

struct Windows {
    begun: Instant,
    /// Duration of the fastest accepted login in this window.
    quickest: Option<Duration>,
    /// The same for the last window that had any.
    before: Duration,
}

impl OverloadDetector {
    pub(crate) fn new(now: Instant) -> Self {
        let windows = Windows {
            begun: now,
            quickest: None,
            before: Duration::ZERO,
        };
        Self {
            windows: Mutex::new(windows),
        }
    }

    /// Records an accepted login and its duration. Rejected ones do not count: some are decided without waiting for
    /// anything.
    pub(crate) fn accepted(&self, took: Duration, now: Instant) {
        let mut windows = self.windows.lock();
        windows.rotate(now);
        windows.quickest = Some(windows.quickest.map_or(took, |quickest| quickest.min(took)));
    }

    /// Whether another login would only delay all of them, with `in_flight` logins in progress.
    pub(crate) fn is_overloaded(&self, in_flight: usize, now: Instant) -> bool {
        if in_flight < OVERLOAD_MIN_LOGINS {
            return false;
        }
        let mut windows = self.windows.lock();
        windows.rotate(now);
        windows.before > OVERLOAD_LATENCY
    }
}

impl Windows {
    fn rotate(&mut self, now: Instant) {
        let age = now.saturating_duration_since(self.begun);
        if age < OVERLOAD_WINDOW {
            return;
        }
        match self.quickest.take() {
            Some(quickest) => self.before = quickest,
            // No login was accepted for a while, so the state is unknown: a leader may have failed, or the night may
            // have passed.
            None if age > 2 * OVERLOAD_LATENCY => self.before = Duration::ZERO,
            None => return,
        }
        self.begun = now;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SLOW: Duration = Duration::from_millis(900);
    const QUICK: Duration = Duration::from_millis(9);

    /// A detector, and a function that returns the time after a number of windows.
    fn detector() -> (OverloadDetector, impl Fn(u32) -> Instant) {
        let begun = Instant::now();
        (OverloadDetector::new(begun), move |windows| {
            begun + OVERLOAD_WINDOW * windows
        })
    }

    #[test]
    fn an_overload_is_when_even_the_fastest_login_is_slow() {
        let (detector, at) = detector();
        detector.accepted(SLOW, at(0));
        assert!(
            !detector.is_overloaded(OVERLOAD_MIN_LOGINS, at(0)),
            "the window has not ended"
        );
        assert!(detector.is_overloaded(OVERLOAD_MIN_LOGINS, at(1)));
        assert!(
            !detector.is_overloaded(OVERLOAD_MIN_LOGINS - 1, at(1)),
            "too few logins for an overload"
        );
        detector.accepted(SLOW, at(1));
        detector.accepted(QUICK, at(1));
        assert!(
            !detector.is_overloaded(OVERLOAD_MIN_LOGINS, at(2)),
            "one login was fast"
        );
    }

    #[test]
    fn a_few_slow_logins_are_no_overload() {
        let (detector, at) = detector();
        for window in 0..20 {
            (0..100).for_each(|_| detector.accepted(SLOW, at(window)));
            detector.accepted(QUICK, at(window));
            assert!(!detector.is_overloaded(100 * OVERLOAD_MIN_LOGINS, at(window)));
        }
    }

    #[test]
    fn the_state_is_reset_when_no_login_is_accepted_for_a_while() {
        let (detector, at) = detector();
        detector.accepted(SLOW, at(0));
        assert!(detector.is_overloaded(OVERLOAD_MIN_LOGINS, at(1)));
        assert!(detector.is_overloaded(OVERLOAD_MIN_LOGINS, at(2)));
        assert!(!detector.is_overloaded(OVERLOAD_MIN_LOGINS, at(1) + 3 * OVERLOAD_LATENCY));
    }
}

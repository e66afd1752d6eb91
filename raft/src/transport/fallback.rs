//! Which protocol a link tries first, and when it returns from TCP to UDP.

use std::time::Duration;

use quorate_pacing::Backoff;

use crate::limits;
use crate::ports::Route;

const STEADY: Backoff = Backoff::new(limits::UDP_STEADY, limits::UDP_STEADY_MAX);

/// What the connections to one peer have shown.
#[derive(Default)]
pub struct Fallback {
    /// Whether the last connection was a tunnel.
    pub was_tunnel: bool,
    /// Connections over UDP in a row that fell silent soon. Some firewalls pass a handshake, and then block QUIC.
    brief_connections: u32,
    /// How often the link has returned to UDP since that last worked for long.
    returns: u32,
}

impl Fallback {
    /// For the next connection.
    pub fn route(&self) -> Route {
        match self.was_tunnel || self.brief_connections >= limits::BRIEF_UDP_CONNECTIONS {
            true => Route::Tcp,
            false => Route::Any,
        }
    }

    /// How long UDP has to work beside a tunnel.
    pub fn steady_time(&self) -> Duration {
        STEADY.nth(self.returns)
    }

    /// Records that no protocol has got through, so the peer itself was probably away.
    pub fn note_failure(&mut self) {
        (self.was_tunnel, self.brief_connections) = (false, 0);
    }

    pub fn note_return(&mut self) {
        self.returns = self.returns.saturating_add(1);
    }

    /// Records the end of a connection that has answered for `worked`.
    pub fn note_end(&mut self, route: Route, worked: Duration, fell_silent: bool) {
        self.was_tunnel = route != Route::Udp;
        if self.was_tunnel {
            return;
        }
        if worked >= limits::UDP_STEADY_MAX {
            self.returns = 0;
        }
        self.brief_connections = match fell_silent && worked < limits::UDP_STEADY {
            true => self.brief_connections.saturating_add(1),
            false => 0,
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn udp_that_only_passes_handshakes_is_avoided_but_a_peer_that_keeps_crashing_is_not() {
        let mut fallback = Fallback::default();
        for _ in 0..3 {
            fallback.note_end(Route::Udp, Duration::ZERO, true);
            assert_eq!(fallback.route(), Route::Any);
            fallback.note_failure();
        }
        (0..2).for_each(|_| fallback.note_end(Route::Udp, Duration::ZERO, true));
        assert_eq!(fallback.route(), Route::Tcp);
    }

    #[test]
    fn udp_that_comes_and_goes_has_to_work_for_longer_each_time() {
        let mut fallback = Fallback::default();
        let times = [30, 30, 30, 600].map(|worked_s| {
            fallback.note_return();
            fallback.note_end(Route::Udp, Duration::from_secs(worked_s), true);
            fallback.steady_time().as_secs()
        });
        assert_eq!(times, [20, 40, 80, 10]);
    }
}

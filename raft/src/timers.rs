//! How long to wait for other nodes, given the round trip that was measured to them.
//!
//! The configured times are lower bounds. They decide on a LAN, and the round trip decides between distant sites.
//! Safety depends on none of these times.

use std::time::Duration;

use crate::{Config, limits};

/// The configured times.
#[derive(Clone, Copy, Debug)]
pub struct Timers {
    /// The interval of heartbeats, at any distance.
    pub heartbeat: Duration,
    election_min: Duration,
    election_max: Duration,
    pipeline: usize,
}

impl Timers {
    pub fn of(config: &Config) -> Self {
        Self {
            heartbeat: Duration::from_millis(config.heartbeat_ms),
            election_min: Duration::from_millis(config.election_min_ms),
            election_max: Duration::from_millis(config.election_max_ms),
            pipeline: config.pipeline,
        }
    }

    /// The deadline of a small request. It allows for one retransmission and a flush.
    pub fn answer(&self, round_trip: Duration) -> Duration {
        self.election_min + 2 * round_trip
    }

    /// How long a leader may be silent before it is replaced. After a lost packet, QUIC can pause for two round trips.
    pub fn lease(&self, round_trip: Duration) -> Duration {
        self.election_max.max(4 * round_trip)
    }

    /// The range within which nodes start their elections. One election should be over before the next one starts.
    pub fn spread(&self, round_trip: Duration) -> Duration {
        (self.election_max - self.election_min).max(2 * round_trip)
    }

    /// How long a peer that does not answer still counts as reachable.
    pub fn reach(&self, round_trip: Duration) -> Duration {
        self.election_min + self.lease(round_trip)
    }

    /// How long commands are gathered at most after a batch was sent.
    pub fn gather(&self, round_trip: Duration) -> Duration {
        Duration::from_millis(limits::GATHER_MS).max(round_trip / limits::BATCHES_PER_ROUND_TRIP)
    }

    /// How many batches may be in flight, so that none waits for the round trip of another. A forwarded batch takes two
    /// round trips, and the third is for delays.
    pub fn window(&self, round_trip: Duration) -> usize {
        self.pipeline + (3 * round_trip).div_duration_f32(self.gather(round_trip)) as usize
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_configured_times_decide_on_a_lan_and_the_round_trip_between_sites() {
        let timers = Timers::of(&Config::default());
        let (lan, wan) = (Duration::from_micros(300), Duration::from_millis(300));
        assert_eq!(timers.lease(lan), Duration::from_millis(limits::ELECTION_MAX_MS));
        assert_eq!(timers.window(lan), limits::PIPELINE);
        assert!(timers.answer(wan) > wan && timers.lease(wan) > timers.answer(wan));
        assert!(timers.gather(wan) * timers.window(wan) as u32 > 2 * wan);
    }

    #[test]
    fn batches_leave_streams_for_other_requests_at_any_distance() {
        let window = Timers::of(&Config::default()).window(Duration::from_secs(60));
        assert!(2 * window < limits::MAX_STREAMS as usize);
    }
}

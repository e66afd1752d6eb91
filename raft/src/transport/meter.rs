//! The round trip and the loss on the way to one peer.

use std::collections::VecDeque;
use std::time::Duration;

use crate::limits;
use crate::ports::Datagrams;

/// What the last probes have measured.
#[derive(Default)]
pub struct Meter {
    /// The newest first.
    round_trips: VecDeque<Duration>,
    recent: Duration,
    datagrams: Option<Datagrams>,
    /// Sums in which older packets count less and less.
    sent: f64,
    lost: f64,
}

impl Meter {
    pub fn note_round_trip(&mut self, round_trip: Duration) {
        self.round_trips.push_front(round_trip);
        self.round_trips.truncate(limits::SHOWN_PROBES);
        self.recent = self.median_of(limits::RECENT_PROBES);
    }

    /// Takes the counts of the connection, once for each probe.
    pub fn note_datagrams(&mut self, now: Datagrams) {
        let before = self.datagrams.replace(now).unwrap_or_default();
        let kept = 1.0 - 1.0 / f64::from(limits::LOSS_PROBES);
        self.sent = self.sent * kept + now.sent.saturating_sub(before.sent) as f64;
        self.lost = self.lost * kept + now.lost.saturating_sub(before.lost) as f64;
    }

    /// Starts counting again, from the given counts. What is lost before that says nothing about the link: the packets
    /// to a peer that has stopped, or the handshake with one that has not started yet.
    pub fn count_from(&mut self, datagrams: Option<Datagrams>) {
        (self.datagrams, self.sent, self.lost) = (datagrams, 0.0, 0.0);
    }

    /// The round trip that sets the timers; zero before the first probe.
    pub fn recent(&self) -> Duration {
        self.recent
    }

    /// The round trip that operators see.
    pub fn typical(&self) -> Duration {
        self.median_of(limits::SHOWN_PROBES)
    }

    /// The round trip without retransmissions; zero before the first probe.
    pub fn shortest(&self) -> Duration {
        self.round_trips.iter().min().copied().unwrap_or_default()
    }

    /// One lost packet among the first few does not count as heavy loss.
    pub fn loss_permille(&self) -> u16 {
        (1_000.0 * self.lost / self.sent.max(f64::from(limits::LOSS_PROBES)))
            .round()
            .min(1_000.0) as u16
    }

    pub fn datagram_bytes(&self) -> Option<u16> {
        self.datagrams?.largest_bytes
    }

    fn median_of(&self, newest: usize) -> Duration {
        let mut buffer = [Duration::ZERO; limits::SHOWN_PROBES];
        let sorted = &mut buffer[..newest.min(self.round_trips.len())];
        for (slot, round_trip) in sorted.iter_mut().zip(&self.round_trips) {
            *slot = *round_trip;
        }
        sorted.sort_unstable();
        sorted.get(sorted.len() / 2).copied().unwrap_or_default()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn timers_follow_a_jump_in_both_directions_but_not_one_slow_probe() {
        let mut meter = Meter::default();
        let recent = [1, 1, 1, 900, 1, 1, 300, 300, 300, 1, 1].map(|ms| {
            meter.note_round_trip(Duration::from_millis(ms));
            meter.recent().as_millis()
        });
        assert_eq!(recent, [1, 1, 1, 1, 1, 1, 1, 300, 300, 300, 1]);
    }

    #[test]
    fn loss_is_that_of_the_last_half_minute() {
        let mut meter = Meter::default();
        let mut counts = Datagrams::default();
        let mut run = |probes, lost| {
            for _ in 0..probes {
                (counts.sent, counts.lost) = (counts.sent + 50, counts.lost + lost);
                meter.note_datagrams(counts);
            }
            meter.loss_permille()
        };
        assert_eq!(run(100, 1), 20);
        assert_eq!(run(5 * limits::LOSS_PROBES, 0), 0);
    }
}

//! QUIC's usual congestion control, CUBIC, with a window that never falls below [`limits::MIN_WINDOW_BYTES`].
//!
//! That window is four seconds of a 64 kbit/s line. So a paced connection gives it up while it loses many packets.

use std::any::Any;
use std::sync::Arc;
use std::time::Instant;

use quinn::congestion::{Controller, ControllerFactory, CubicConfig};
use quinn_proto::RttEstimator;

use crate::limits;

pub struct CubicWithFloor {
    pub yields_to_loss: bool,
}

impl ControllerFactory for CubicWithFloor {
    fn build(self: Arc<Self>, now: Instant, current_mtu: u16) -> Box<dyn Controller> {
        let mut cubic = CubicConfig::default();
        cubic.initial_window(limits::INITIAL_WINDOW_BYTES);
        Box::new(Floored {
            cubic: Arc::new(cubic).build(now, current_mtu),
            losses: self.yields_to_loss.then(Losses::default),
        })
    }
}

struct Floored {
    cubic: Box<dyn Controller>,
    /// None if the floor always holds.
    losses: Option<Losses>,
}

/// Recent bytes whose fate is known. Older ones count less and less.
#[derive(Clone, Copy, Default)]
struct Losses {
    all: u64,
    lost: u64,
}

impl Losses {
    fn note(&mut self, acknowledged: u64, lost: u64) {
        self.all += acknowledged + lost;
        self.lost += lost;
        if self.all > limits::CONGESTION_SAMPLE_BYTES {
            (self.all, self.lost) = (self.all / 2, self.lost / 2);
        }
    }

    fn are_heavy(self) -> bool {
        100 * self.lost > limits::CONGESTED_PERCENT * self.all
    }
}

impl Controller for Floored {
    fn window(&self) -> u64 {
        match self.losses.is_some_and(Losses::are_heavy) {
            true => self.cubic.window(),
            false => self.cubic.window().max(limits::MIN_WINDOW_BYTES),
        }
    }

    fn on_sent(&mut self, now: Instant, bytes: u64, last_packet: u64) {
        self.cubic.on_sent(now, bytes, last_packet);
    }

    fn on_ack(&mut self, now: Instant, sent: Instant, bytes: u64, app_limited: bool, rtt: &RttEstimator) {
        self.losses.iter_mut().for_each(|it| it.note(bytes, 0));
        self.cubic.on_ack(now, sent, bytes, app_limited, rtt);
    }

    fn on_end_acks(&mut self, now: Instant, in_flight: u64, app_limited: bool, largest_acked: Option<u64>) {
        self.cubic.on_end_acks(now, in_flight, app_limited, largest_acked);
    }

    fn on_congestion_event(&mut self, now: Instant, sent: Instant, is_persistent: bool, lost_bytes: u64) {
        self.losses.iter_mut().for_each(|it| it.note(0, lost_bytes));
        self.cubic.on_congestion_event(now, sent, is_persistent, lost_bytes);
    }

    fn on_mtu_update(&mut self, mtu: u16) {
        self.cubic.on_mtu_update(mtu);
    }

    fn clone_box(&self) -> Box<dyn Controller> {
        Box::new(Self {
            cubic: self.cubic.clone_box(),
            losses: self.losses,
        })
    }

    fn initial_window(&self) -> u64 {
        self.cubic.initial_window()
    }

    fn into_any(self: Box<Self>) -> Box<dyn Any> {
        self
    }
}

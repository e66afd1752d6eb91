//! QUIC's usual congestion control, CUBIC, with a window that never falls below [`limits::MIN_WINDOW_BYTES`].
//!
//! That window is four seconds of a 64 kbit/s line. So a paced connection gives it up while it loses many packets. It
//! also watches the delay, because a router with a large buffer loses nothing, and holds up every probe instead.

use std::any::Any;
use std::sync::Arc;
use std::time::{Duration, Instant};

use quinn::congestion::{Controller, ControllerFactory, CubicConfig};
use quinn_proto::RttEstimator;

use crate::limits;

pub struct CubicWithFloor {
    pub is_paced: bool,
}

impl ControllerFactory for CubicWithFloor {
    fn build(self: Arc<Self>, now: Instant, current_mtu: u16) -> Box<dyn Controller> {
        let mut cubic = CubicConfig::default();
        cubic.initial_window(limits::INITIAL_WINDOW_BYTES);
        Box::new(Floored {
            cubic: Arc::new(cubic).build(now, current_mtu),
            line: self.is_paced.then_some(Line {
                all: 0,
                lost: 0,
                ceiling: limits::PACED_WINDOW_BYTES,
            }),
        })
    }
}

struct Floored {
    cubic: Box<dyn Controller>,
    /// Only for a paced connection.
    line: Option<Line>,
}

/// What is known about a line that may be narrow.
#[derive(Clone, Copy)]
struct Line {
    /// Recent bytes whose fate is known, and those of them that were lost. Older ones count less and less.
    all: u64,
    lost: u64,
    /// The window at which packets do not queue for long.
    ceiling: u64,
}

impl Line {
    /// Doubles the ceiling in each round trip without a queue, and halves it in each with one.
    fn note_delay(&mut self, queued: Duration, bytes: u64, is_app_limited: bool) {
        if queued > Duration::from_millis(limits::PACED_QUEUE_MS) {
            self.ceiling = self.ceiling.saturating_sub(bytes / 2).max(limits::PACED_WINDOW_BYTES);
        } else if !is_app_limited {
            self.ceiling = (self.ceiling + bytes).min(limits::CONNECTION_WINDOW_BYTES.into());
        }
    }

    fn note(&mut self, acknowledged: u64, lost: u64) {
        self.all += acknowledged + lost;
        self.lost += lost;
        if self.all > limits::CONGESTION_SAMPLE_BYTES {
            (self.all, self.lost) = (self.all / 2, self.lost / 2);
        }
    }

    fn is_congested(self) -> bool {
        100 * self.lost > limits::CONGESTED_PERCENT * self.all
    }
}

impl Controller for Floored {
    fn window(&self) -> u64 {
        let floored = self.cubic.window().max(limits::MIN_WINDOW_BYTES);
        match self.line {
            None => floored,
            Some(line) if line.is_congested() => self.cubic.window().min(line.ceiling),
            Some(line) => floored.min(line.ceiling),
        }
    }

    fn on_sent(&mut self, now: Instant, bytes: u64, last_packet: u64) {
        self.cubic.on_sent(now, bytes, last_packet);
    }

    fn on_ack(&mut self, now: Instant, sent: Instant, bytes: u64, app_limited: bool, rtt: &RttEstimator) {
        if let Some(line) = &mut self.line {
            line.note(bytes, 0);
            line.note_delay(
                now.saturating_duration_since(sent).saturating_sub(rtt.min()),
                bytes,
                app_limited,
            );
        }
        self.cubic.on_ack(now, sent, bytes, app_limited, rtt);
    }

    fn on_end_acks(&mut self, now: Instant, in_flight: u64, app_limited: bool, largest_acked: Option<u64>) {
        self.cubic.on_end_acks(now, in_flight, app_limited, largest_acked);
    }

    fn on_congestion_event(&mut self, now: Instant, sent: Instant, is_persistent: bool, lost_bytes: u64) {
        self.line.iter_mut().for_each(|it| it.note(0, lost_bytes));
        self.cubic.on_congestion_event(now, sent, is_persistent, lost_bytes);
    }

    fn on_mtu_update(&mut self, mtu: u16) {
        self.cubic.on_mtu_update(mtu);
    }

    fn clone_box(&self) -> Box<dyn Controller> {
        Box::new(Self {
            cubic: self.cubic.clone_box(),
            line: self.line,
        })
    }

    fn initial_window(&self) -> u64 {
        self.cubic.initial_window()
    }

    fn into_any(self: Box<Self>) -> Box<dyn Any> {
        self
    }
}

//! How much a path may cost while nothing happens.
//!
//! Voters have to notice a failure within a fraction of a second. A replica does not, and its line may be narrow or
//! metered. Pacing only sends less: every answer that the engine sees comes from the peer.

use std::time::Duration;

use crate::limits;

/// How often the two ends of a connection talk while they are idle.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Pace {
    /// Neither end is a paced replica.
    Full,
    /// Between a paced replica and a voter.
    Slow,
    /// Between a paced replica and another node without a vote.
    Rare,
}

impl Pace {
    pub(crate) fn probe_interval(self) -> Duration {
        Duration::from_millis(match self {
            Pace::Full => limits::PROBE_MS,
            Pace::Slow => limits::PACED_PROBE_MS,
            Pace::Rare => limits::RARE_PROBE_MS,
        })
    }

    /// A connection without any sign of life for this long is closed. A paced one survives a lost probe.
    #[must_use]
    pub fn idle_timeout(self) -> Duration {
        match self {
            Pace::Full => Duration::from_millis(limits::IDLE_TIMEOUT_MS),
            Pace::Slow | Pace::Rare => self.probe_interval() * 5 / 2,
        }
    }

    /// The interval of QUIC's own keep-alive. On a paced connection, a probe usually comes first.
    pub(crate) fn keep_alive(self) -> Duration {
        match self {
            Pace::Full => Duration::from_millis(limits::KEEP_ALIVE_MS),
            Pace::Slow | Pace::Rare => self.idle_timeout() / 2,
        }
    }

    /// A connection is replaced once its probes have failed for this long.
    pub(crate) fn failing_timeout(self) -> Duration {
        match self {
            Pace::Full => Duration::from_millis(limits::FAILING_CONNECTION_MS),
            Pace::Slow | Pace::Rare => self.probe_interval() * limits::FAILING_PACED_PROBES,
        }
    }

    /// The time limit for a handshake.
    #[must_use]
    pub fn connect_timeout(self) -> Duration {
        Duration::from_millis(match self {
            Pace::Full => limits::CONNECT_TIMEOUT_MS,
            Pace::Slow | Pace::Rare => limits::PACED_CONNECT_TIMEOUT_MS,
        })
    }

    /// How long a handshake over UDP is alone before one over TCP starts.
    pub(crate) fn udp_head_start(self) -> Duration {
        Duration::from_millis(match self {
            Pace::Full => limits::UDP_HEAD_START_MS,
            Pace::Slow | Pace::Rare => limits::PACED_UDP_HEAD_START_MS,
        })
    }

    /// The longest pause between attempts to connect. At full pace, they cost less than a working connection.
    pub(crate) fn longest_reconnect_pause(self) -> Duration {
        match self {
            Pace::Full => Duration::from_millis(limits::RECONNECT_MS),
            Pace::Slow | Pace::Rare => self.probe_interval() * limits::PACED_RECONNECT_PROBES,
        }
    }

    /// How much longer a request of this size may take than the round trip suggests.
    pub(crate) fn time_for(self, bytes: usize) -> Duration {
        match self {
            Pace::Full => Duration::ZERO,
            Pace::Slow | Pace::Rare => {
                let sending = Duration::from_secs(bytes as u64) / limits::PACED_BYTES_PER_SECOND;
                Duration::from_millis(limits::PACED_HEARTBEAT_MS) + sending
            }
        }
    }
}

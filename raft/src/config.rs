//! Consensus settings. The defaults suit any distance, because the times grow with the measured round trips.

use std::collections::BTreeMap;
use std::net::SocketAddr;

use quorate_outbound::Proxy;

use crate::errors::StartError;
use crate::{Rank, limits};

/// Consensus settings. All nodes of a cluster should use the same heartbeat and election times.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Config {
    /// The leader's heartbeat interval, in milliseconds.
    pub heartbeat_ms: u64,
    /// The least time that a node waits for an answer, or for the candidate that it voted for, in milliseconds.
    pub election_min_ms: u64,
    /// A leader's shortest lease, in milliseconds. A node that has not heard the leader for a lease campaigns, after a
    /// further delay of at most the difference between the two election times.
    pub election_max_ms: u64,
    /// Tolerance between this node's wall clock and the cluster's time, in milliseconds. Beyond it, the node verifies no
    /// time-based codes, and leads only while no other node can.
    pub clock_tolerance_ms: u64,
    /// A snapshot is built when the log has grown by this many bytes since the last.
    pub snapshot_log_bytes: u64,
    /// Entries kept behind the snapshot for peers that lag a little.
    pub keep_entries: u64,
    /// Nodes compare digests of their states after each entry whose index is a multiple of this. All nodes should use
    /// the same value.
    pub digest_every: u64,
    /// How much this node should lead.
    pub rank: Rank,
    /// Most batches in flight at once on a LAN. Longer round trips allow more.
    pub pipeline: usize,
    /// Where to reach members, by name, instead of the addresses in the membership. For a cluster that has moved.
    pub peer_addresses: BTreeMap<String, String>,
}

impl Default for Config {
    fn default() -> Self {
        Self {
            heartbeat_ms: limits::HEARTBEAT_MS,
            election_min_ms: limits::ELECTION_MIN_MS,
            election_max_ms: limits::ELECTION_MAX_MS,
            clock_tolerance_ms: limits::CLOCK_TOLERANCE_MS,
            snapshot_log_bytes: limits::SNAPSHOT_LOG_BYTES,
            keep_entries: limits::KEEP_ENTRIES,
            digest_every: limits::DIGEST_EVERY,
            rank: Rank::Ordinary,
            pipeline: limits::PIPELINE,
            peer_addresses: BTreeMap::new(),
        }
    }
}

impl Config {
    /// # Errors
    /// When the settings contradict each other or are out of range.
    pub(crate) fn check(&self) -> Result<(), StartError> {
        let any_is_zero = self.heartbeat_ms == 0 || self.digest_every == 0 || self.pipeline == 0;
        let problem = if any_is_zero {
            "heartbeat, pipeline and digest interval must be at least 1"
        } else if self.election_min_ms < 2 * self.heartbeat_ms {
            "the minimum election time must be at least two heartbeats"
        } else if self.election_max_ms <= self.election_min_ms {
            "the maximum election time must exceed the minimum"
        } else {
            return Ok(());
        };
        Err(StartError::Config(problem.to_owned()))
    }
}

/// How a node reaches the others, and is reached by them.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Connectivity {
    /// The cluster port for UDP. None for a replica that only dials out, which needs TCP.
    pub listen: Option<SocketAddr>,
    /// None if TCP is turned off.
    pub tcp: Option<Tcp>,
}

impl Connectivity {
    /// Where the node accepts tunnels.
    #[must_use]
    pub fn tcp_ports(&self) -> &[SocketAddr] {
        self.tcp.as_ref().map_or(&[], |tcp| &tcp.listen)
    }
}

/// How a node uses TCP where UDP does not get through.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Tcp {
    /// Where it accepts tunnels.
    pub listen: Vec<SocketAddr>,
    /// A port that is tried at other nodes besides that of their address.
    pub second_port: Option<u16>,
    /// An HTTP proxy for all tunnels that it dials.
    pub proxy: Option<Proxy>,
}

//! What nodes tell each other about themselves. Voters do so ten times a second.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use quorate_storage::LogId;
use serde::{Deserialize, Serialize};
use tokio::time::Instant;

use super::path::Heard;
use super::peers::Peers;
use super::wire::{Response, if_told};
use crate::barrier::{self, Confirmed};
use crate::digest::StateDigest;
use crate::health::Vitals;
use crate::progress::{self, Blocked};
use crate::shared::Shared;
use crate::status::{LinkState, LinkStatus, Standing};
use crate::{Rank, learned, rank};

/// The answer to a probe, as it travels.
#[derive(Debug, Serialize, Deserialize)]
#[cfg_attr(test, derive(Default))]
pub struct ProbeAnswer {
    leader: Option<u64>,
    committed: Option<LogId>,
    wall_ms: u64,
    disk_in_order: bool,
    digest: Option<StateDigest>,
    #[serde(deserialize_with = "if_told")]
    pub rank: Rank,
    /// Releases before 0.3 do not tell.
    #[serde(deserialize_with = "if_told")]
    disk_short: bool,
    #[serde(deserialize_with = "if_told")]
    details: Option<Details>,
    #[serde(deserialize_with = "if_told")]
    progress: Option<Progress>,
    #[serde(deserialize_with = "if_told")]
    vitals: Option<Vitals>,
    /// Left out by a node that uses only UDP. A field after this one would need it sent always.
    #[serde(deserialize_with = "if_told", skip_serializing_if = "Option::is_none")]
    tunnels: Option<Box<Tunnels>>,
}

/// What a node tells about its links over TCP.
#[derive(Debug, Serialize, Deserialize)]
pub struct Tunnels {
    /// The members that it calls through a tunnel.
    pub to: Vec<u64>,
    /// Its second connection to each member whose link is returning to UDP.
    spare_connections: BTreeMap<u64, u64>,
}

impl Tunnels {
    fn of(peers: &Peers) -> Option<Self> {
        let (to, spare_connections) = (peers.tunnelled(), peers.each(|heard| heard.spare_connection));
        if to.is_empty() && spare_connections.is_empty() {
            return None;
        }
        Some(Self { to, spare_connections })
    }
}

/// What a node tells since release 0.4. One that tells it also understands the requests of that release.
#[derive(Debug, Serialize, Deserialize)]
pub struct Details {
    /// The connections that the node has opened, by member. All of them, because the probe may come through a relay.
    pub connections: BTreeMap<u64, u64>,
    /// Its links to the members that it reaches.
    pub links: Vec<LinkStatus>,
    /// From a leader that can commit: what a quorum has confirmed.
    pub confirmed: Option<Confirmed>,
    /// Whether its history conflicts with the leader's.
    pub in_conflict: bool,
}

/// What a node tells since release 0.5. One that tells it also understands the requests of that release.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct Progress {
    /// Why it cannot commit.
    pub blocked: Option<Blocked>,
    /// It knows the memberships up to this entry.
    pub informed: Option<LogId>,
    /// Whether its state says that its path to the sender of the probe is paced.
    pub is_paced: bool,
}

/// The answer to a probe of `caller`. The tail is what the application tells about itself.
pub fn answer(shared: &Shared, caller: u64) -> (Response, Vec<Bytes>) {
    let disk = shared.disk.standing();
    let answer = ProbeAnswer {
        leader: shared.leader(),
        committed: shared.committed(),
        wall_ms: shared.fence.wall_ms(),
        disk_in_order: disk.in_order(),
        digest: shared.digests.own(),
        rank: rank::told(shared),
        disk_short: disk.short,
        details: Some(Details {
            connections: shared.peers.each(Heard::connection),
            links: shared.peers.links(),
            confirmed: barrier::confirmed_here(shared),
            in_conflict: shared.gate.standing() == Standing::InConflict,
        }),
        progress: Some(Progress {
            blocked: progress::blocked(shared),
            informed: learned::informed(shared),
            is_paced: shared.peers.of(caller, |heard| Some(heard.is_paced)) == Some(true),
        }),
        vitals: Some(Vitals::of(shared)),
        tunnels: Tunnels::of(&shared.peers).map(Box::new),
    };
    (Response::Probe(answer), vec![shared.introduction.clone()])
}

/// A probe that was answered.
#[derive(Clone, Debug)]
pub struct ProbeResult {
    /// When it was sent. Everything in it is at least this recent.
    pub asked: Instant,
    pub round_trip: Duration,
    pub leader: Option<u64>,
    pub committed: Option<LogId>,
    /// Whether the peer's disk allows it to lead.
    pub disk_in_order: bool,
    /// Whether only the reserve is left on its disk.
    pub disk_short: bool,
    /// The newest digest of its state.
    pub digest: Option<StateDigest>,
    pub rank: Rank,
    /// What it tells about its application. Release 0.1 tells nothing.
    pub introduction: Bytes,
    /// None from a release before 0.4.
    pub details: Option<Arc<Details>>,
    progress: Option<Progress>,
    /// None from a release before 0.6.
    pub vitals: Option<Vitals>,
    pub tunnels: Option<Arc<Tunnels>>,
    /// Its wall clock at `asked`, in ms since 1970, accurate to half a round trip.
    wall_ms: u64,
}

impl ProbeResult {
    /// For an answer that arrives now.
    pub fn new(asked: Instant, answer: ProbeAnswer, introduction: Bytes) -> Self {
        let round_trip = asked.elapsed();
        let half_ms = u64::try_from(round_trip.as_millis() / 2).unwrap_or(u64::MAX);
        Self {
            asked,
            round_trip,
            leader: answer.leader,
            committed: answer.committed,
            disk_in_order: answer.disk_in_order,
            disk_short: answer.disk_short,
            digest: answer.digest,
            rank: answer.rank,
            introduction,
            details: answer.details.map(Arc::new),
            progress: answer.progress,
            vitals: answer.vitals,
            tunnels: answer.tunnels.map(Arc::from),
            wall_ms: answer.wall_ms.saturating_sub(half_ms),
        }
    }

    /// The time since the answer arrived.
    pub fn age(&self) -> Duration {
        self.asked.elapsed().saturating_sub(self.round_trip)
    }

    /// The peer's wall clock now, in ms since 1970, extrapolated by our monotonic clock: our wall clock may have been
    /// set meanwhile.
    pub fn wall_now_ms(&self) -> u64 {
        let passed_ms = u64::try_from(self.asked.elapsed().as_millis()).unwrap_or(u64::MAX);
        self.wall_ms.saturating_add(passed_ms)
    }

    /// None from a release before 0.5.
    pub fn progress(&self) -> Option<Progress> {
        self.progress
    }

    /// Why the peer cannot commit, if it has said so.
    pub fn blocked(&self) -> Option<Blocked> {
        self.progress?.blocked
    }

    /// Whether the peer has named this connection to `member` as its own.
    pub fn names(&self, member: u64, connection: u64) -> bool {
        let used = self.details.as_ref().and_then(|it| it.connections.get(&member));
        let spare = self.tunnels.as_ref().and_then(|it| it.spare_connections.get(&member));
        used == Some(&connection) || spare == Some(&connection)
    }

    /// Whether the peer's own link to `member` works.
    pub fn reaches(&self, member: u64) -> bool {
        let is_working = |link: &LinkStatus| link.to == member && matches!(link.state, LinkState::Working { .. });
        self.links().iter().any(is_working)
    }

    /// The peer's own links.
    pub fn links(&self) -> &[LinkStatus] {
        self.details.as_ref().map_or(&[], |details| &details.links)
    }
}

//! Connections to the other members, kept open in advance.
//!
//! One task per peer connects, probes and reconnects. A caller never opens a connection itself but uses the live one,
//! because a heartbeat has 60 ms and a handshake on a busy machine may take longer. The probes also show who is
//! reachable *in both directions*, which matters for elections ([`crate::standing`]).

use std::collections::BTreeMap;
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use parking_lot::{Mutex, RwLock};
use quorate_storage::{LogId, SnapshotFile};
use tokio::sync::watch;
use tokio::task::JoinHandle;
use tokio::time::{Instant, timeout};

use super::wire::{self, Request, Response};
use crate::digest::StateDigest;
use crate::ports::{CallError, Link, Network};
use crate::{NodeInfo, Rank, absence, limits, previous_cluster};

/// The result of a peer's last probe.
#[derive(Clone, Debug)]
pub struct ProbeResult {
    pub at: Instant,
    pub round_trip: Duration,
    datagram_bytes: Option<u16>,
    pub leader: Option<u64>,
    pub committed: Option<LogId>,
    /// Whether its disk allows it to lead.
    pub disk_in_order: bool,
    /// Whether only the reserve is left on its disk.
    pub disk_short: bool,
    /// The newest digest of its state.
    pub digest: Option<StateDigest>,
    pub rank: Rank,
    /// What it tells about its application.
    pub introduction: Bytes,
    /// Its wall clock at `at`, in ms since 1970, accurate to half a round trip.
    wall_ms: u64,
}

impl ProbeResult {
    /// Its wall clock now, in ms since 1970, extrapolated by our monotonic clock: our wall clock may have been set
    /// meanwhile.
    pub fn wall_now_ms(&self) -> u64 {
        let passed_ms = u64::try_from(self.at.elapsed().as_millis()).unwrap_or(u64::MAX);
        self.wall_ms.saturating_add(passed_ms)
    }
}

struct Peer {
    info: NodeInfo,
    link: watch::Receiver<Option<Arc<dyn Link>>>,
    seen: Arc<Mutex<Option<ProbeResult>>>,
    keeper: JoinHandle<()>,
    known_since: Instant,
    /// How long other nodes had missed it by then.
    missed_before: Duration,
}

impl Drop for Peer {
    fn drop(&mut self) {
        self.keeper.abort();
        if let Some(link) = self.link.borrow().as_ref() {
            link.close();
        }
    }
}

/// All peers of this node.
pub struct Peers {
    id: u64,
    network: Arc<dyn Network>,
    peers: RwLock<BTreeMap<u64, Peer>>,
    farewell: Arc<OnceLock<String>>,
}

impl Peers {
    pub fn new(id: u64, network: Arc<dyn Network>) -> Self {
        Self {
            id,
            network,
            peers: RwLock::default(),
            farewell: Arc::default(),
        }
    }

    /// Keeps connections to exactly these nodes (except this one). Must run on the runtime.
    pub fn keep(&self, nodes: &BTreeMap<u64, NodeInfo>) {
        let mut peers = self.peers.write();
        peers.retain(|id, peer| nodes.get(id).is_some_and(|info| info.cluster == peer.info.cluster));
        for (id, info) in nodes {
            if *id != self.id && !peers.contains_key(id) {
                peers.insert(*id, self.peer(*id, info.clone()));
            }
        }
    }

    /// Adds one peer if it is not known yet.
    pub fn introduce(&self, id: u64, info: &NodeInfo) {
        if id != self.id {
            self.peers
                .write()
                .entry(id)
                .or_insert_with(|| self.peer(id, info.clone()));
        }
    }

    fn peer(&self, id: u64, info: NodeInfo) -> Peer {
        let (sender, link) = watch::channel(None);
        let seen = Arc::new(Mutex::new(None));
        let dialer = Dialer {
            network: self.network.clone(),
            peer: id,
            name: info.name.clone(),
            farewell: self.farewell.clone(),
            address: info.cluster.clone(),
        };
        let keeper = tokio::spawn(keep_connected(dialer, sender, seen.clone()));
        Peer {
            info,
            link,
            seen,
            keeper,
            known_since: Instant::now(),
            missed_before: Duration::ZERO,
        }
    }

    pub fn known(&self) -> Vec<u64> {
        self.peers.read().keys().copied().collect()
    }

    /// The last probe of each peer that has ever answered.
    pub fn seen(&self) -> BTreeMap<u64, ProbeResult> {
        let peers = self.peers.read();
        peers
            .iter()
            .filter_map(|(id, peer)| Some((*id, peer.seen.lock().clone()?)))
            .collect()
    }

    /// The last probes of the peers that answered within `time`.
    pub fn seen_within(&self, time: Duration) -> BTreeMap<u64, ProbeResult> {
        let mut seen = self.seen();
        seen.retain(|_, seen| seen.at.elapsed() < time);
        seen
    }

    /// Whether one of them has said that it is a witness.
    pub fn has_witness(&self) -> bool {
        let is_witness = |peer: &Peer| peer.seen.lock().as_ref().is_some_and(|seen| seen.rank == Rank::Witness);
        self.peers.read().values().any(is_witness)
    }

    /// The peers that this node has not heard for `time`, and how long each has been silent.
    pub fn silent_for(&self, time: Duration) -> BTreeMap<u64, Duration> {
        let silence = |(id, peer): (&u64, &Peer)| {
            let (own, before) = match &*peer.seen.lock() {
                Some(seen) => (seen.at.elapsed(), Duration::ZERO),
                None => (peer.known_since.elapsed(), peer.missed_before),
            };
            (own >= time).then_some((*id, own.saturating_add(before)))
        };
        self.peers.read().iter().filter_map(silence).collect()
    }

    /// Notes how long another node has missed these peers. It counts for those that this node has never heard.
    pub fn backdate(&self, silences: &BTreeMap<u64, Duration>) {
        for (id, peer) in self.peers.write().iter_mut() {
            let silence = silences.get(id).copied().unwrap_or_default();
            let before = silence.saturating_sub(peer.known_since.elapsed());
            peer.missed_before = peer.missed_before.max(before);
        }
    }

    /// See [`Link::datagram_bytes`].
    pub fn datagram_bytes(&self) -> BTreeMap<u64, u16> {
        let size = |(id, peer): (&u64, &Peer)| Some((*id, peer.seen.lock().as_ref()?.datagram_bytes?));
        self.peers.read().iter().filter_map(size).collect()
    }

    /// Why this node has to stop, if one of them has said that it is no member any more.
    pub fn farewell(&self) -> Option<&str> {
        self.farewell.get().map(String::as_str)
    }

    /// Sends one request and awaits its answer for at most `patience`.
    ///
    /// # Errors
    /// See [`CallError`].
    pub async fn call(
        &self,
        node: u64,
        request: &Request,
        tail: &mut [Bytes],
        patience: Duration,
    ) -> Result<(Response, Bytes), CallError> {
        let deadline = Instant::now() + patience;
        let link = self.link(node, deadline).await?;
        match tokio::time::timeout_at(deadline, exchange(&*link, request, tail)).await {
            Ok(answer) => answer,
            Err(_) => Err(CallError::Lost("no answer in time".into())),
        }
    }

    async fn link(&self, node: u64, deadline: Instant) -> Result<Arc<dyn Link>, CallError> {
        let mut watch = match self.peers.read().get(&node) {
            Some(peer) => peer.link.clone(),
            None => return Err(CallError::NotSent("not a known node".into())),
        };
        let live = tokio::time::timeout_at(deadline, watch.wait_for(Option::is_some)).await;
        match live {
            Ok(Ok(link)) => link.clone().ok_or_else(|| CallError::NotSent("no connection".into())),
            Ok(Err(_)) => Err(CallError::NotSent("no longer a peer".into())),
            Err(_) => Err(CallError::NotSent("no connection".into())),
        }
    }

    /// Sends a request with a snapshot's bytes after it, on its own connection.
    ///
    /// # Errors
    /// A description, when the node is unknown, cannot be reached or does not answer.
    pub async fn send_file(&self, node: u64, request: &Request, file: &SnapshotFile) -> Result<Response, String> {
        let address = match self.peers.read().get(&node) {
            Some(peer) => peer.info.cluster.clone(),
            None => return Err("not a known node".into()),
        };
        let link = self.network.connect(node, &address).await?;
        let answer = link.exchange_with_file(wire::encode_head(request), file).await;
        link.close();
        let (response, _) = wire::decode(&answer?).map_err(|e| e.to_string())?;
        Ok(response)
    }

    /// Forgets all peers and closes their connections.
    pub fn clear(&self) {
        self.peers.write().clear();
    }
}

async fn exchange(link: &dyn Link, request: &Request, tail: &mut [Bytes]) -> Result<(Response, Bytes), CallError> {
    let mut frame = vec![wire::encode_head(request)];
    frame.extend(tail.iter_mut().map(std::mem::take));
    let answer = link.exchange(frame).await?;
    wire::decode(&answer).map_err(|error| CallError::Lost(error.to_string()))
}

struct Dialer {
    network: Arc<dyn Network>,
    peer: u64,
    name: String,
    farewell: Arc<OnceLock<String>>,
    address: String,
}

/// Connects, probes until the connection breaks, and starts again.
async fn keep_connected(
    dialer: Dialer,
    sender: watch::Sender<Option<Arc<dyn Link>>>,
    seen: Arc<Mutex<Option<ProbeResult>>>,
) {
    let mut was_refused = false;
    let mut problem = String::new();
    loop {
        match dialer.network.connect(dialer.peer, &dialer.address).await {
            Ok(link) => {
                tracing::debug!(peer = dialer.peer, "connected");
                problem.clear();
                sender.send_replace(Some(link.clone()));
                let reason = probe_until_closed(&*link, &seen).await;
                sender.send_replace(None);
                tracing::debug!(peer = dialer.peer, %reason, "disconnected");
                // Believed only here, where the peer has shown its certificate.
                if reason.contains(absence::REMOVED) {
                    dialer
                        .farewell
                        .get_or_init(|| match reason.contains(previous_cluster::RECOVERED) {
                            true => previous_cluster::farewell(&dialer.name),
                            false => absence::FAREWELL.to_owned(),
                        });
                    return;
                }
                if reason.contains(absence::STRANGER) {
                    if !std::mem::replace(&mut was_refused, true) {
                        tracing::warn!(peer = dialer.peer, "a peer refuses this node, as it does a removed one");
                    }
                    tokio::time::sleep(Duration::from_millis(limits::REFUSED_PAUSE_MS)).await;
                }
            }
            Err(error) => {
                // Logged once per problem: a dead peer must not fill the log.
                if error != problem {
                    tracing::info!(peer = dialer.peer, address = %dialer.address, %error, "cannot connect");
                    problem = error;
                }
            }
        }
        tokio::time::sleep(Duration::from_millis(limits::RECONNECT_MS)).await;
    }
}

async fn probe_until_closed(link: &dyn Link, seen: &Mutex<Option<ProbeResult>>) -> String {
    let mut ticks = tokio::time::interval(Duration::from_millis(limits::PROBE_MS));
    ticks.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
    loop {
        tokio::select! {
            reason = link.closed() => return reason,
            _ = ticks.tick() => {}
        }
        let asked = Instant::now();
        let answer = exchange(link, &Request::Probe, &mut []);
        let answer = timeout(Duration::from_millis(limits::PROBE_TIMEOUT_MS), answer).await;
        if let Ok(Ok((
            Response::Probe {
                leader,
                committed,
                wall_ms,
                disk_in_order,
                digest,
                rank,
                disk_short,
            },
            introduction,
        ))) = answer
        {
            let round_trip = asked.elapsed();
            let half_ms = u64::try_from(round_trip.as_millis() / 2).unwrap_or(u64::MAX);
            // As of the request, not the answer: only that is certain.
            *seen.lock() = Some(ProbeResult {
                at: asked,
                datagram_bytes: link.datagram_bytes(),
                round_trip,
                leader,
                committed,
                disk_in_order,
                disk_short,
                digest,
                rank,
                introduction,
                wall_ms: wall_ms.saturating_sub(half_ms),
            });
        }
    }
}

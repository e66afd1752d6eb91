//! The other members: how to reach each, and what it said last.
//!
//! Connections are opened in advance ([`super::dialer`]), so a request never waits for a handshake. A peer *answers* if
//! a recent probe on its own link came back, which shows that the link works in both directions. Elections count only
//! such peers. A peer is *reachable* if it answers, or if a probe came back through a [relay](super::relay).

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

use bytes::Bytes;
use parking_lot::RwLock;
use quorate_storage::{LogId, SnapshotFile};
use tokio::task::JoinHandle;
use tokio::time::{Instant, timeout_at};

use super::dialer::Dialer;
use super::path::{Heard, LedBy, OwnRole, Path, Weight};
use super::probe::ProbeResult;
use super::relay;
use super::wire::{self, Request, Response};
use crate::ports::{CallError, Link, Network, Pace, Route};
use crate::status::LinkStatus;
use crate::timers::Timers;
use crate::{Config, NodeInfo, Rank, limits};

/// All peers of this node.
pub struct Peers {
    id: u64,
    network: Arc<dyn Network>,
    pub timers: Timers,
    /// See [`Config::peer_addresses`].
    addresses: BTreeMap<String, String>,
    peers: RwLock<BTreeMap<u64, Peer>>,
    farewell: Arc<OnceLock<String>>,
}

struct Peer {
    address: String,
    path: Arc<Path>,
    dialer: JoinHandle<()>,
    known_since: Instant,
    /// How long other nodes had missed it by then.
    missed_before: Duration,
}

impl Drop for Peer {
    fn drop(&mut self) {
        self.dialer.abort();
        if let Some(link) = self.path.link() {
            link.close();
        }
    }
}

impl Peers {
    pub fn new(id: u64, network: Arc<dyn Network>, config: &Config) -> Self {
        Self {
            id,
            network,
            timers: Timers::of(config),
            addresses: config.peer_addresses.clone(),
            peers: RwLock::default(),
            farewell: Arc::default(),
        }
    }

    /// Keeps connections to exactly these nodes (except this one). Must run on the runtime.
    pub fn keep(&self, nodes: &BTreeMap<u64, NodeInfo>) {
        let is_current = |id: &u64, peer: &mut Peer| nodes.get(id).map(|it| self.address_of(it)) == Some(&peer.address);
        self.peers.write().retain(is_current);
        for name in self
            .addresses
            .keys()
            .filter(|name| nodes.values().all(|it| it.name != **name))
        {
            tracing::warn!(
                name,
                "cluster.peer_addresses names a node that is not a member at present"
            );
        }
        nodes.iter().for_each(|(id, info)| self.introduce(*id, info));
    }

    /// Records which members have no vote, which of those are paced replicas, what this node is, and who leads.
    pub fn note_roles(&self, learners: &BTreeSet<u64>, paced: &BTreeSet<u64>, own: OwnRole, leader: Option<u64>) {
        for (id, peer) in self.peers.read().iter() {
            let mut heard = peer.path.heard();
            heard.weight = match (learners.contains(id), own == OwnRole::Learner) {
                (false, _) => Weight::Voter,
                (true, false) => Weight::Learner,
                (true, true) => Weight::BetweenLearners,
            };
            heard.is_paced = paced.contains(id) || paced.contains(&self.id);
            heard.own_role = own;
            heard.led_by = match leader {
                None => LedBy::NoOne,
                Some(leader) if leader == *id => LedBy::ThePeer,
                Some(_) => LedBy::Another,
            };
        }
    }

    /// Records how long this node needs to notice an answer.
    pub fn note_own_delay(&self, delay: Duration) {
        for peer in self.peers.read().values() {
            peer.path.heard().own_delay = delay;
        }
    }

    pub fn pace(&self, node: u64) -> Pace {
        self.of(node, |heard| Some(heard.pace())).unwrap_or(Pace::Full)
    }

    pub fn weight(&self, node: u64) -> Weight {
        self.of(node, |heard| Some(heard.weight)).unwrap_or(Weight::Voter)
    }

    /// See [`Heard::is_poor`].
    pub fn is_poor(&self, node: u64) -> bool {
        self.of(node, |heard| Some(heard.is_poor())) == Some(true)
    }

    /// Adds one peer if it is not known yet.
    pub fn introduce(&self, id: u64, info: &NodeInfo) {
        if id != self.id {
            self.peers.write().entry(id).or_insert_with(|| self.peer(id, info));
        }
    }

    /// Whether this node calls a peer at the address of this record.
    pub fn calls_at(&self, id: u64, info: &NodeInfo) -> bool {
        (self.peers.read().get(&id)).is_some_and(|peer| peer.address == *self.address_of(info))
    }

    fn address_of<'a>(&'a self, info: &'a NodeInfo) -> &'a String {
        if info.is_outbound_only() {
            return &info.cluster;
        }
        self.addresses.get(&info.name).unwrap_or(&info.cluster)
    }

    /// See [`NodeInfo::is_outbound_only`].
    pub fn is_outbound_only(&self, node: u64) -> bool {
        self.peers.read().get(&node).is_some_and(|peer| peer.address.is_empty())
    }

    /// Where this node calls the voters.
    pub fn addresses_of_voters(&self) -> BTreeSet<String> {
        let peers = self.peers.read();
        let voters = peers.values().filter(|peer| peer.path.heard().weight == Weight::Voter);
        voters.map(|peer| peer.address.clone()).collect()
    }

    /// The peers that this node calls through a tunnel.
    pub fn tunnelled(&self) -> Vec<u64> {
        let tunnels = self.each(|heard| heard.route.filter(|route| *route != Route::Udp));
        tunnels.into_keys().collect()
    }

    fn peer(&self, id: u64, info: &NodeInfo) -> Peer {
        let (address, path) = (self.address_of(info), Arc::new(Path::new(self.timers)));
        let dialer = Dialer {
            network: self.network.clone(),
            peer: id,
            name: info.name.clone(),
            address: address.clone(),
            path: path.clone(),
            farewell: self.farewell.clone(),
        };
        Peer {
            address: address.clone(),
            path,
            dialer: tokio::spawn(dialer.run()),
            known_since: Instant::now(),
            missed_before: Duration::ZERO,
        }
    }

    /// Forgets all peers and closes their connections.
    pub fn clear(&self) {
        self.peers.write().clear();
    }

    pub fn known(&self) -> Vec<u64> {
        self.peers.read().keys().copied().collect()
    }

    pub fn path(&self, node: u64) -> Option<Arc<Path>> {
        self.peers.read().get(&node).map(|peer| peer.path.clone())
    }

    /// Reads something about one peer.
    pub fn of<T>(&self, node: u64, read: impl FnOnce(&Heard) -> Option<T>) -> Option<T> {
        read(&self.peers.read().get(&node)?.path.heard())
    }

    /// Reads something about each peer.
    pub fn each<T>(&self, read: impl Fn(&Heard) -> Option<T>) -> BTreeMap<u64, T> {
        let peers = self.peers.read();
        let found = peers.iter().map(|(id, peer)| Some((*id, read(&peer.path.heard())?)));
        // `collect` would first copy them into a vector, to sort them.
        let mut all = BTreeMap::new();
        all.extend(found.flatten());
        all
    }

    /// The last probe of each peer that has ever answered.
    pub fn seen(&self) -> BTreeMap<u64, ProbeResult> {
        self.each(|heard| heard.direct().cloned())
    }

    /// The last probes of the peers that answer.
    pub fn answering(&self) -> BTreeMap<u64, ProbeResult> {
        self.each(|heard| heard.answering().cloned())
    }

    /// The same without those that are probed too rarely to say anything about their present links.
    pub fn closely_answering(&self) -> BTreeMap<u64, ProbeResult> {
        self.each(|heard| heard.answering().filter(|_| heard.pace() != Pace::Rare).cloned())
    }

    /// The last probes of the peers that answer, directly or through a relay.
    pub fn reachable(&self) -> BTreeMap<u64, ProbeResult> {
        self.each(|heard| heard.reachable().cloned())
    }

    /// The round trip to a peer; zero if it was never measured.
    pub fn round_trip(&self, node: u64) -> Duration {
        self.of(node, |heard| Some(heard.round_trip())).unwrap_or_default()
    }

    /// The longest round trip to a voter that is reachable. No election or commit waits for a learner.
    pub fn farthest(&self) -> Duration {
        let round_trip = |peer: &Peer| {
            let heard = peer.path.heard();
            let counts = heard.weight == Weight::Voter && heard.reachable().is_some();
            counts.then(|| heard.round_trip())
        };
        self.peers
            .read()
            .values()
            .filter_map(round_trip)
            .max()
            .unwrap_or_default()
    }

    /// The longest recent flush of a voter that is reachable. No election or commit waits for a stalled disk.
    pub fn longest_flush(&self) -> Duration {
        let flush = |peer: &Peer| {
            let heard = peer.path.heard();
            let counts = heard.weight == Weight::Voter && heard.reachable()?.disk_in_order;
            counts.then(|| heard.longest_flush())
        };
        self.peers.read().values().filter_map(flush).max().unwrap_or_default()
    }

    /// The deadline of a small request to a peer.
    pub fn patience(&self, node: u64) -> Duration {
        self.timers.answer(self.round_trip(node))
    }

    /// The deadline of a small request that may have to wait, also on the narrow line of a replica.
    pub fn long_patience(&self, node: u64) -> Duration {
        self.timers.reach(self.round_trip(node)) + self.pace(node).time_for(0)
    }

    /// The newest entry that any peer has called committed.
    pub fn highest_committed(&self) -> Option<LogId> {
        let committed = |peer: &Peer| peer.path.heard().latest()?.committed;
        self.peers.read().values().filter_map(committed).max()
    }

    /// Whether one of them has said that it is a witness.
    pub fn has_witness(&self) -> bool {
        let is_witness = |peer: &Peer| peer.path.heard().latest().is_some_and(|it| it.rank == Rank::Witness);
        self.peers.read().values().any(is_witness)
    }

    /// Whether a peer has shown that it runs release 0.4 or a later one.
    pub fn is_current(&self, node: u64) -> bool {
        self.of(node, |heard| heard.latest()?.details.as_ref().map(drop))
            .is_some()
    }

    /// This node's links to the peers that are reachable. Nothing depends on those between learners.
    pub fn links(&self) -> Vec<LinkStatus> {
        let link = |(to, peer): (&u64, &Peer)| {
            let heard = peer.path.heard();
            let state = heard.link_state().filter(|_| heard.weight != Weight::BetweenLearners)?;
            Some(LinkStatus {
                from: self.id,
                to: *to,
                state,
            })
        };
        self.peers.read().iter().filter_map(link).collect()
    }

    /// The peers that this node has not reached for `time` or longer, and how long each has been silent. A learner
    /// need not reach another learner, and relies on the voters that do.
    pub fn silent_for(&self, time: Duration) -> BTreeMap<u64, Duration> {
        let voters = self.each(|heard| heard.reachable().filter(|_| heard.weight == Weight::Voter).cloned());
        let is_reached = |id: u64| {
            voters
                .values()
                .any(|probe| probe.links().iter().any(|link| link.to == id))
        };
        let silence = |(id, peer): (&u64, &Peer)| {
            let heard = peer.path.heard();
            if heard.weight == Weight::BetweenLearners && is_reached(*id) {
                return None;
            }
            let (own, before) = match heard.latest() {
                Some(seen) => (seen.age(), Duration::ZERO),
                None => (peer.known_since.elapsed(), peer.missed_before),
            };
            (own >= time.max(heard.reach())).then_some((*id, own.saturating_add(before)))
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

    /// Why this node has to stop, if one of them has said that it is no member any more, or a clone.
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
        let route = timeout_at(deadline, self.route(node, request.may_be_relayed())).await;
        let (link, is_relay) = route.map_err(|_| CallError::NotSent("no connection".into()))??;
        let answer = async {
            match is_relay {
                false => exchange(&*link, request, tail).await,
                true => Box::pin(relay::exchange(&*link, node, request, tail, patience)).await,
            }
        };
        let answer = timeout_at(deadline, answer).await;
        answer.unwrap_or_else(|_| Err(CallError::Lost("no answer in time".into())))
    }

    /// Waits for a link on which to send to `node`, and says whether it leads to a relay.
    async fn route(&self, node: u64, may_relay: bool) -> Result<(Arc<dyn Link>, bool), CallError> {
        loop {
            let path = self
                .path(node)
                .ok_or_else(|| CallError::NotSent("not a known node".into()))?;
            let relay = path.heard().relay().filter(|_| may_relay);
            if let Some(link) = relay.and_then(|relay| self.path(relay)?.link()) {
                return Ok((link, true));
            }
            if let Some(link) = path.link() {
                return Ok((link, false));
            }
            let until = Instant::now() + Duration::from_millis(limits::ROUTE_CHECK_MS);
            let _ = timeout_at(until, path.linked()).await;
        }
    }

    /// Sends a request with a snapshot's bytes from `offset` on after it, on its own connection.
    ///
    /// # Errors
    /// A description, when the node is unknown, cannot be reached or does not answer.
    pub async fn send_file(
        &self,
        node: u64,
        request: &Request,
        file: &SnapshotFile,
        offset: u64,
    ) -> Result<Response, String> {
        let address = self.peers.read().get(&node).map(|peer| peer.address.clone());
        let address = address.ok_or("not a known node")?;
        let route = self.of(node, |heard| heard.route).unwrap_or(Route::Any);
        let link = self.network.connect(node, &address, self.pace(node), route).await?;
        let answer = link.exchange_with_file(wire::encode_head(request), file, offset).await;
        link.close();
        let (response, _) = wire::decode(&answer?).map_err(|e| e.to_string())?;
        Ok(response)
    }
}

/// Sends one request on a link, and waits for its answer.
///
/// # Errors
/// See [`CallError`].
pub async fn exchange(link: &dyn Link, request: &Request, tail: &mut [Bytes]) -> Result<(Response, Bytes), CallError> {
    let answer = link.exchange(wire::frame(request, tail)).await?;
    wire::decode(&answer).map_err(|error| CallError::Lost(error.to_string()))
}

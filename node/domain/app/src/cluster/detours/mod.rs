//! Detours: a node that alone cannot reach a directory, an upstream or a message gateway lets a peer do that work.
//!
//! A request that is slow or fails makes its route suspect. The node then probes the route, has its peers probe theirs,
//! and chooses (`choice`). Probes carry no user's password and wait in no queue of requests, so load alone starts no
//! detour. The choice is made before a request is sent, and only the outside request is passed on: the node that
//! received a login still evaluates it.
//!
//! A peer uses only its own route, so there are no loops. A request goes to a second peer only if the first has said
//! that it did nothing. Releases up to 0.5 answer no probe, and are never chosen.
//!
//! Caveat: a password that was on its way when the route failed is not sent again, so its login gets no answer.

mod answer;
mod choice;
mod compare;
mod parked;
#[cfg(test)]
mod tests;
mod wire;

use std::collections::BTreeMap;
use std::pin::pin;
use std::sync::{Arc, Weak};
use std::time::Duration;

use async_trait::async_trait;
use minicbor::{Decode, Encode};
use parking_lot::Mutex;
use quorate_core::{DirectoryId, GatewayId, NodeId, Revision, State, UpstreamId};
use quorate_pacing::ServiceKind;
use tokio::sync::{Notify, Semaphore};
use tokio::time::{Instant, timeout, timeout_at};

pub use self::choice::{Extent, Trouble};
use self::compare::Route;
pub use self::parked::{Parked, Ticket};
pub use self::wire::Wiped;
pub(crate) use self::wire::encoded_len;
use self::wire::{About, DECLINED, Question};
use crate::limits::{self, RoutePace};
pub use crate::ports::RouteHealth;
use crate::{Drain, Replica};

/// Port for the peers that take work from this node: the same that take logins while its clock is wrong.
#[async_trait]
pub trait Forwarding: Send + Sync + 'static {
    /// The other voters that answer, whose clocks are right, and that may see secrets.
    fn peers(&self) -> Vec<NodeId>;

    /// What [`Detours::answer`] returns on that node; none if it does not in time.
    async fn forward(&self, peer: NodeId, question: &[u8], deadline: Instant) -> Option<Wiped>;
}

/// Uses this node's own route for a peer. It must not pass the work on.
#[async_trait]
pub trait OwnRoute: Send + Sync + 'static {
    /// Tests the route without a user's password or a message. None if that is not possible at the moment.
    async fn probe(&self, _service: Outside) -> Option<RouteHealth> {
        None
    }

    /// Returns the encoded result. None only if nothing was sent to the service.
    async fn perform(&self, service: Outside, work: &[u8], deadline: Instant) -> Option<Wiped>;
}

/// A service to which every node has a route of its own.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub enum Outside {
    #[n(0)]
    Directory(#[n(0)] DirectoryId),
    /// A directory together with Netlogon, which uses other ports.
    #[n(1)]
    Netlogon(#[n(0)] DirectoryId),
    #[n(2)]
    Upstream(#[n(0)] UpstreamId),
    #[n(3)]
    Gateway(#[n(0)] GatewayId),
}

/// The part of a node that understands a piece of work.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
#[cbor(index_only)]
pub enum Connector {
    #[n(0)]
    Directories,
    #[n(1)]
    Upstreams,
    #[n(2)]
    Gateways,
    #[n(3)]
    LdapFront,
}

/// What became of work that was offered to a peer.
pub enum Passed<T> {
    /// This peer did it.
    Done(NodeId, T),
    /// There is no result, and the work may have been done. It must not be repeated.
    Lost,
    /// No peer did anything, so the work is this node's.
    Kept,
}

/// A service for which a node uses a peer.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Detour {
    pub kind: ServiceKind,
    pub name: String,
    /// How long a probe waits for the service.
    pub patience: Duration,
    /// The name of the peer.
    pub through: String,
    /// Whether the peer is known to reach the service.
    pub is_proven: bool,
    /// None while the own route is good again, but not yet trusted.
    pub trouble: Option<Trouble>,
}

/// The routes of one node.
pub struct Detours {
    replica: Arc<dyn Replica>,
    forwarding: Arc<dyn Forwarding>,
    drain: Arc<Drain>,
    connectors: Mutex<BTreeMap<Connector, Weak<dyn OwnRoute>>>,
    /// Those that have been suspect, or that a peer has asked about.
    routes: Mutex<BTreeMap<Outside, Arc<Route>>>,
    /// The detours of other nodes, and until when they count.
    sick_peers: Mutex<BTreeMap<(NodeId, Outside), Instant>>,
    requests: Semaphore,
    suspicion: Notify,
    pub parked: Parked,
}

impl Detours {
    /// `replica` is the cluster's, also during an isolation.
    pub fn new(replica: Arc<dyn Replica>, forwarding: Arc<dyn Forwarding>, drain: Arc<Drain>) -> Arc<Self> {
        Arc::new(Self {
            replica,
            forwarding,
            drain,
            connectors: Mutex::default(),
            routes: Mutex::default(),
            sick_peers: Mutex::default(),
            requests: Semaphore::new(limits::DETOUR_REQUESTS),
            suspicion: Notify::new(),
            parked: Parked::default(),
        })
    }

    /// Has `route` do this kind of work, for as long as it exists.
    pub fn connect(&self, connector: Connector, route: &Arc<impl OwnRoute>) {
        let route = Arc::downgrade(route);
        self.connectors.lock().insert(connector, route);
    }

    pub fn state(&self) -> Arc<State> {
        self.replica.state()
    }

    /// The peers that do this service's work, the best first. Empty while the node uses its own route.
    pub fn peers_for(&self, service: Outside) -> Vec<NodeId> {
        let Some(route) = self.routes.lock().get(&service).cloned() else {
            return Vec::new();
        };
        let mut chosen = route.known.lock().choice.peers.clone();
        if !chosen.is_empty() {
            let present = self.forwarding.peers();
            chosen.retain(|peer| present.contains(peer));
        }
        chosen
    }

    /// Has one peer do the work, if this node is on a detour.
    pub async fn pass_on<T: for<'a> Decode<'a, ()>>(
        &self,
        (connector, service): (Connector, Outside),
        work: &(impl Encode<()> + Sync),
        deadline: Instant,
    ) -> Passed<T> {
        for peer in self.peers_for(service) {
            match self.pass_to(peer, (connector, service), work, deadline).await {
                // It may have restarted without its key.
                Passed::Kept => self.route(service).ask_last(peer),
                passed => return passed,
            }
        }
        Passed::Kept
    }

    /// Has this peer continue work that it has begun.
    pub async fn pass_to<T: for<'a> Decode<'a, ()>>(
        &self,
        peer: NodeId,
        (connector, service): (Connector, Outside),
        work: &(impl Encode<()> + Sync),
        deadline: Instant,
    ) -> Passed<T> {
        let route = self.route(service);
        // The peer needs most of the time, or it would take a slow service for one that is down.
        let until = deadline - deadline.saturating_duration_since(Instant::now()) / 2;
        let room = async { (route.requests.enter(until).await, self.requests.acquire().await) };
        // Overload is no reason to try a route that is known to be sick.
        let Ok((Ok(turn), _place)) = timeout_at(until, room).await else {
            return Passed::Lost;
        };
        // The peer gives up first, so that this node learns why.
        let left = deadline.saturating_duration_since(Instant::now());
        let about = About::Work {
            connector,
            work: Wiped::encoded(work),
            patience: left - (self.replica.round_trip() + limits::DETOUR_ANSWER_MARGIN).min(left / 2),
            waited: turn.waited(),
        };
        let Some(question) = self.question(service, about) else {
            return Passed::Kept;
        };
        let Some(answer) = self.forwarding.forward(peer, &question.0, deadline).await else {
            route.ask_last(peer);
            return Passed::Lost;
        };
        if *answer.0 == DECLINED {
            return Passed::Kept;
        }
        minicbor::decode(&answer.0).map_or(Passed::Lost, |result| Passed::Done(peer, result))
    }

    /// Runs a request on the own route, and suspects the route if the request is slow.
    pub async fn watch<T>(&self, service: Outside, request: impl Future<Output = T>) -> T {
        let mut request = pin!(request);
        if let Ok(result) = timeout(service.pace().suspect_after, &mut request).await {
            return result;
        }
        self.suspect(service);
        request.await
    }

    /// The detours of this node.
    pub fn own(&self) -> Vec<Detour> {
        let (state, routes) = (self.state(), self.routes.lock().clone());
        let detour = |(service, route): (Outside, Arc<Route>)| {
            let peer = *self.peers_for(service).first()?;
            let known = route.known.lock();
            Some(Detour {
                kind: service.kind(),
                name: service.settings(&state)?.0.to_owned(),
                patience: service.pace().patience,
                through: state.node(peer)?.name.to_string(),
                is_proven: known.choice.is_proven,
                trouble: known.choice.trouble,
            })
        };
        routes.into_iter().filter_map(detour).collect()
    }

    /// The detours of all nodes that this one knows of: the node's name, and the kind and name of the service.
    pub fn in_cluster(&self) -> Vec<(String, ServiceKind, String)> {
        let (state, node) = (self.state(), self.replica.status().node);
        let mut own = Vec::from_iter(self.routes.lock().keys().map(|service| (node, *service)));
        own.retain(|(_, service)| !self.peers_for(*service).is_empty());
        let others = Vec::from_iter(self.sick_peers.lock().keys().copied());
        let named = |(node, service): (NodeId, Outside)| {
            let name = service.settings(&state)?.0.to_owned();
            Some((state.node(node)?.name.to_string(), service.kind(), name))
        };
        own.into_iter().chain(others).filter_map(named).collect()
    }

    /// None if the service is disabled or deleted.
    fn question(&self, service: Outside, about: About) -> Option<Wiped> {
        let state = self.state();
        Some(Wiped::encoded(&Question {
            service,
            revision: service.settings(&state)?.1,
            known: (state.revision(), *self.replica.applied().borrow()),
            about,
        }))
    }

    fn route(&self, service: Outside) -> Arc<Route> {
        self.routes.lock().entry(service).or_default().clone()
    }

    fn connector(&self, connector: Connector) -> Option<Arc<dyn OwnRoute>> {
        self.connectors.lock().get(&connector)?.upgrade()
    }
}

impl Outside {
    #[must_use]
    pub fn pace(self) -> RoutePace {
        match self {
            Self::Directory(_) | Self::Netlogon(_) => limits::DIRECTORY_PACE,
            Self::Upstream(_) => limits::UPSTREAM_PACE,
            Self::Gateway(_) => limits::GATEWAY_PACE,
        }
    }

    fn kind(self) -> ServiceKind {
        match self {
            Self::Directory(_) | Self::Netlogon(_) => ServiceKind::Directory,
            Self::Upstream(_) => ServiceKind::Upstream,
            Self::Gateway(_) => ServiceKind::Gateway,
        }
    }

    /// The connector that probes it.
    fn connector(self) -> Connector {
        match self {
            Self::Directory(_) | Self::Netlogon(_) => Connector::Directories,
            Self::Upstream(_) => Connector::Upstreams,
            Self::Gateway(_) => Connector::Gateways,
        }
    }

    /// Its name and revision, if it is enabled.
    fn settings(self, state: &State) -> Option<(&str, Revision)> {
        let (is_enabled, name, revision): (bool, &str, _) = match self {
            Self::Directory(id) | Self::Netlogon(id) => {
                let directory = state.directory(id)?;
                (directory.enabled, &directory.name, directory.revision)
            }
            Self::Upstream(id) => {
                let upstream = state.upstream(id)?;
                (upstream.enabled, &upstream.name, upstream.revision)
            }
            Self::Gateway(id) => {
                let gateway = state.gateway(id)?;
                (gateway.enabled, &gateway.name, gateway.revision)
            }
        };
        is_enabled.then_some((name, revision))
    }
}

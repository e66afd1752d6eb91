//! Sends Access-Requests to the servers of an upstream in turn, and recognises those that come back.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use futures_util::stream::{FuturesUnordered, StreamExt};
use parking_lot::Mutex;
use quorate_app::detours::{Connector, Detours, RouteHealth};
use quorate_app::nodes::Connection;
use quorate_app::{Replica, TlsProfiles, upstream_secret};
use quorate_core::{Revision, State, Upstream, UpstreamId};
use quorate_queue::{Bounds, Gate};
use quorate_radius::{AttributeType, Packet, ReceivedReply, Request, SharedSecret};
use quorate_seal::KeyRing;
use quorate_tls_profile::Tls;
use tokio::time::Instant;

use crate::server::{Server, Transport};
use crate::{Metrics, SendError, limits};

/// This node's client for all upstreams.
pub struct UpstreamClient {
    replica: Arc<dyn Replica>,
    pub(crate) detours: Arc<Detours>,
    keys: Arc<KeyRing>,
    profiles: TlsProfiles,
    metrics: Metrics,
    groups: Mutex<HashMap<UpstreamId, Arc<Group>>>,
}

/// A reply, and the server that sent it.
pub struct Answered {
    pub reply: ReceivedReply,
    /// The server's position in the upstream, as it is written in a State.
    pub(crate) server: u8,
}

/// The servers of an upstream. A change to the upstream or its TLS profile replaces them, and so their connections.
struct Group {
    revision: Revision,
    tls: Option<Arc<Tls>>,
    transport: Transport,
    servers: Vec<Server>,
    turns: Gate,
}

impl Answered {
    /// What continues the conversation on any node: the server's position, and then the State that it sent.
    pub fn conversation(&self) -> Vec<u8> {
        [
            &[self.server],
            self.reply.first(AttributeType::STATE).unwrap_or_default(),
        ]
        .concat()
    }
}

/// A server's position as a letter. Some devices end a State at its first zero.
fn letter(position: u8) -> u8 {
    b'A'.saturating_add(position)
}

fn turns_at(upstream: &Upstream) -> Gate {
    let most = limits::OUTSTANDING_MAX * upstream.servers.len().max(1);
    // A server that waits for users' phones is slow without being busy.
    let waits_for_users = Duration::from_millis(upstream.timeout_ms.into()) > quorate_app::limits::LOGIN_DEADLINE;
    let least = if waits_for_users {
        most
    } else {
        limits::OUTSTANDING_UNDER_OVERLOAD
    };
    Gate::new(least..=most, Bounds::total(limits::WAITING_MAX))
}

impl UpstreamClient {
    pub fn new(replica: Arc<dyn Replica>, detours: &Arc<Detours>, keys: Arc<KeyRing>, metrics: Metrics) -> Arc<Self> {
        let client = Arc::new(Self {
            replica,
            detours: detours.clone(),
            profiles: TlsProfiles::new(Arc::clone(&keys)),
            keys,
            metrics,
            groups: Mutex::default(),
        });
        detours.connect(Connector::Upstreams, &client);
        client
    }

    /// [`Self::ask`] on this node's own route.
    pub(crate) async fn ask_here(
        &self,
        upstream: &Upstream,
        mut request: Request,
        conversation: Option<&[u8]>,
        deadline: Instant,
    ) -> Result<Answered, SendError> {
        let group = self.group(upstream).ok_or(SendError::Unusable)?;
        // A turn at the last moment would use up a code, and make the server look silent.
        let reserve = crate::limits::TURN_RESERVE.min(deadline.saturating_duration_since(Instant::now()) / 2);
        let _turn = group
            .turns
            .enter(deadline - reserve)
            .await
            .map_err(|_| SendError::Busy)?;
        request = request.attribute(AttributeType::PROXY_STATE, &marker(&self.replica.state()));
        let mut servers = Vec::from_iter((0..=u8::MAX).zip(&group.servers));
        if let Some((own, state)) = conversation.and_then(<[u8]>::split_first) {
            servers.retain(|(position, _)| [*position, letter(*position)].contains(own));
            if !state.is_empty() {
                request = request.attribute(AttributeType::STATE, state);
            }
        }
        let timeout = Duration::from_millis(upstream.timeout_ms.into());
        let mut failure = SendError::Timeout;
        while !servers.is_empty() && Instant::now() < deadline {
            let now = Instant::now();
            let next = (0..servers.len()).min_by_key(|at| servers[*at].1.rank(now));
            let (position, server) = servers.remove(next.unwrap_or(0));
            let result = server
                .exchange(&group.transport, &request, deadline.min(now + timeout))
                .await;
            self.metrics
                .record(&upstream.name, &server.name, &result, now.elapsed());
            match result {
                Ok(reply) => {
                    return Ok(Answered {
                        reply,
                        // Nodes of earlier releases read only the number.
                        server: match self.replica.state().level() >= quorate_core::Level::FOURTH {
                            true => letter(position),
                            false => position,
                        },
                    });
                }
                Err(error) => failure = error,
            }
        }
        Err(failure)
    }

    /// The best route to any server. `None` if this node cannot use the upstream's secret or TLS profile.
    pub(crate) async fn probe_servers(&self, upstream: &Upstream, deadline: Instant) -> Option<RouteHealth> {
        let group = self.group(upstream)?;
        let mut probes =
            FuturesUnordered::from_iter(group.servers.iter().map(|it| it.probe(&group.transport, deadline)));
        let mut best = RouteHealth::Fails;
        while let Some(health) = probes.next().await {
            best = match (best, health) {
                (_, RouteHealth::Answers(_)) => return Some(health),
                (RouteHealth::Presumed(one), RouteHealth::Presumed(other)) => RouteHealth::Presumed(one.min(other)),
                (RouteHealth::Presumed(_), _) | (_, RouteHealth::Fails) => best,
                _ => health,
            };
        }
        Some(best)
    }

    /// Whether a node of this cluster has already sent this request to an upstream.
    pub fn has_sent(&self, request: &Packet<'_>) -> bool {
        let mut states = request.all(AttributeType::PROXY_STATE);
        states.any(|state| state == marker(&self.replica.state()))
    }

    /// The servers of the upstreams that this node has used since their last change.
    pub fn connections(&self) -> Vec<(UpstreamId, Vec<Connection>)> {
        let (state, groups) = (self.replica.state(), self.groups.lock());
        let used = state.upstreams().filter_map(|upstream| {
            let group = groups.get(&upstream.id).filter(|it| it.revision == upstream.revision)?;
            Some((upstream.id, group.servers.iter().map(Server::report).collect()))
        });
        used.collect()
    }

    fn group(&self, upstream: &Upstream) -> Option<Arc<Group>> {
        let state = self.replica.state();
        let tls = match upstream.radsec_profile {
            _ if !upstream.enabled => return None,
            Some(profile) => Some(self.profiles.get(&state, profile)?),
            None => None,
        };
        let mut groups = self.groups.lock();
        if let Some(group) = groups.get(&upstream.id)
            && group.revision == upstream.revision
            && group.tls.as_ref().map(Arc::as_ptr) == tls.as_ref().map(Arc::as_ptr)
        {
            return Some(Arc::clone(group));
        }
        let group = Arc::new(Group {
            revision: upstream.revision,
            transport: self.transport(upstream, tls.as_deref())?,
            tls,
            servers: upstream.servers.iter().map(|name| Server::new(name)).collect(),
            turns: turns_at(upstream),
        });
        groups.retain(|id, _| state.upstream(*id).is_some());
        groups.insert(upstream.id, Arc::clone(&group));
        Some(group)
    }

    fn transport(&self, upstream: &Upstream, tls: Option<&Tls>) -> Option<Transport> {
        Some(match tls {
            Some(tls) => Transport::RadSec {
                connector: tls.client_config()?.into(),
                name: upstream.radsec_name.clone(),
            },
            None => Transport::Udp {
                secret: Box::new(SharedSecret::new(&upstream_secret(&self.keys, upstream).ok()?)),
                must_be_signed: upstream.require_message_authenticator,
            },
        })
    }
}

/// The Proxy-State in every request from this cluster. Half of the cluster's ID is enough to tell clusters apart.
fn marker(state: &State) -> Vec<u8> {
    let id = state.cluster().map_or([0; 16], |cluster| cluster.id);
    [b"quorate", &id[..8]].concat()
}

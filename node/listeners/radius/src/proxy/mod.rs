//! Proxying by realm (RFC 2865 §2.3): another server decides the login, and only its audit record enters the log.
//!
//! The State of a challenge names the server that sent it, so any node can pass on the next packet.
//!
//! Caveat: if the NAS repeats a request at another node, the upstream receives it as a new request.

mod translate;

use std::sync::Arc;

use quorate_app::{Authenticator, Directories, ProxyRoute, Replica, received_text};
use quorate_core::audit::{RelayedEntry, RelayedKind};
use quorate_core::gate::{Basis, admit};
use quorate_core::{Client, Level, Reason, Verdict, plan::LoginContext};
use quorate_queue::{Precedence, Ticket, on_behalf_of};
use quorate_radius::{AccessRequest, AttributeType, Code, Packet, Protocol, Reply};
use quorate_upstream::{SendError, UpstreamClient};
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::Instant;

use crate::accounting::name_without_code;
use crate::clients::Sender;
use crate::drops::{DropReason, Line};
use crate::held::Held;
use crate::intake::{Intake, attributes};
use crate::judge::{AccessAccept, InFlight, Pending, ReturnPath};
use crate::limits::PROXY_WITHIN;
use crate::port::Logins;

/// What proxying needs from the rest of the node.
pub struct Proxy {
    replica: Arc<dyn Replica>,
    directories: Arc<dyn Directories>,
    pub upstreams: Arc<UpstreamClient>,
    authenticator: Arc<Authenticator>,
    started: Instant,
    /// Warnings that anyone can cause.
    loops: Line,
    own_users: Line,
}

/// A request that is not a login of this cluster.
pub(crate) struct Proxied {
    proxy: Arc<Proxy>,
    packet: Vec<u8>,
    /// `None` if the request is one of our own that has come back.
    route: Option<ProxyRoute>,
}

/// Why a proxied request gets no reply.
enum Unanswered {
    Upstream(SendError),
    /// This node is isolated, and could not write the result to its journal.
    Unrecorded,
}

impl Proxy {
    pub fn new(
        replica: Arc<dyn Replica>,
        directories: Arc<dyn Directories>,
        upstreams: Arc<UpstreamClient>,
        authenticator: Arc<Authenticator>,
    ) -> Self {
        Self {
            replica,
            directories,
            upstreams,
            authenticator,
            started: Instant::now(),
            loops: Line::default(),
            own_users: Line::default(),
        }
    }

    /// Returns `None` for a request that this cluster decides itself.
    pub(crate) fn claim(
        self: &Arc<Self>,
        packet: &Packet<'_>,
        request: &AccessRequest,
        sender: &Sender,
    ) -> Option<Proxied> {
        let route = if self.upstreams.has_sent(packet) {
            None
        } else {
            Some(self.route(packet, request, sender)?)
        };
        Some(Proxied {
            proxy: Arc::clone(self),
            packet: packet.bytes().to_vec(),
            route,
        })
    }

    fn route(&self, packet: &Packet<'_>, request: &AccessRequest, sender: &Sender) -> Option<ProxyRoute> {
        let may_proxy = !sender.keeps_local && !sender.client.radius().proxy_to.is_empty();
        if !may_proxy || request.protocol == Protocol::Absent || translate::continues_local_login(request) {
            return None;
        }
        // Otherwise anyone could put their own realm into a captured request, and have its password sent to them.
        let is_authentic = sender.signed || sender.client.radius().radsec.is_some();
        let state = self.replica.state();
        // A request from a blocked network is rejected and audited like any other login.
        ProxyRoute::find(&state, &sender.client, &request.user_name)
            .filter(|_| is_authentic && !is_blocked(packet, &sender.client, state.level()))
    }
}

impl Proxied {
    /// Gets the reply and sends it.
    pub(crate) async fn relay<L: Logins>(
        self,
        intake: Arc<Intake<L>>,
        request: AccessRequest,
        mut pending: Pending<L>,
        permit: OwnedSemaphorePermit,
        mut back: ReturnPath,
    ) {
        let in_flight = InFlight::enter(&intake.metrics.in_flight, permit);
        let _in_progress = intake.drain.note_login();
        let packet = Packet::decode(&self.packet).expect("invariant: it was decoded before");
        // Without a quorum, this node might not know that the client was disabled.
        if let Some(why) = intake.logins.hindrance_at(back.sender.client.id) {
            return intake.discard_with(DropReason::NotServing, &back.peer, &why);
        }
        let ticket = self.ticket(&request, &back, &pending);
        if on_behalf_of(ticket.clone(), self.may_be_local(&request)).await {
            drop((pending, in_flight));
            back.sender.keeps_local = true;
            return intake.access(&packet, back.sender, back.peer, &back.sink);
        }
        let reply = match &self.route {
            Some(route) => on_behalf_of(ticket, self.reply(route, &intake, &packet, &request, &back)).await,
            None => Ok(self.reject_loop(&intake, &request, &back.sender)),
        };
        let reply = match reply {
            Ok(reply) => reply,
            Err(Unanswered::Upstream(why)) => {
                return intake.discard_with(DropReason::UpstreamUnavailable, &back.peer, &why);
            }
            Err(Unanswered::Unrecorded) => return intake.discard(DropReason::NotServing, &back.peer),
        };
        let datagram: Arc<[u8]> = match reply.encode_signed(&back.reply_to, back.sender.secret()) {
            Ok(datagram) => datagram.into(),
            Err(why) => return intake.discard_with(DropReason::ReplyTooLong, &back.peer, &why),
        };
        // An accept is cached too: the upstream would take a copy for a new request with a code that is used up.
        pending.answer = Some(Arc::clone(&datagram));
        drop(pending);
        intake.send(&datagram, reply.code(), &back.peer, &*back.sink);
    }

    fn ticket<L: Logins>(&self, request: &AccessRequest, back: &ReturnPath, pending: &Pending<L>) -> Ticket {
        let sender = (&*back.sender.client, back.peer.address().ip());
        let user = (&request.user_name[..], request.calling_station_id.as_deref());
        let nas = Arc::new(Held::new(Arc::clone(&pending.intake), pending.key));
        let mut ticket = self
            .proxy
            .authenticator
            .ticket_of(sender, user, Instant::now(), Some(nas));
        // The NAS returns a State only after the upstream has answered an earlier packet.
        if translate::conversation(request).is_some() {
            ticket.precedence = Precedence::Continued;
        }
        ticket
    }

    /// A NAS keeps the name until the next EAP identity, so the directories are not asked for the packets in between.
    async fn may_be_local(&self, request: &AccessRequest) -> bool {
        let is_checked = request.protocol == Protocol::Eap
            && translate::conversation(request).is_some()
            && !translate::is_identity(request);
        match self.route.as_ref().filter(|_| !is_checked) {
            Some(route) => {
                !route
                    .is_foreign(&self.proxy.replica.state(), &*self.proxy.directories)
                    .await
            }
            None => false,
        }
    }

    /// Asks the upstream, and records the result unless it is a challenge.
    async fn reply<L: Logins>(
        &self,
        route: &ProxyRoute,
        intake: &Intake<L>,
        packet: &Packet<'_>,
        request: &AccessRequest,
        back: &ReturnPath,
    ) -> Result<Reply, Unanswered> {
        let upstream = &*route.upstream.name;
        let count = |result: &str| intake.metrics.proxied.with_label_values(&[upstream, result]).inc();
        let (reply, verdict) = self
            .ask(route, packet, request, back)
            .await
            .inspect_err(|_| count("silent"))
            .map_err(Unanswered::Upstream)?;
        let Some(verdict) = verdict else { return Ok(reply) };
        let result = if verdict == Verdict::Accept { "accept" } else { "reject" };
        count(result);
        let entry = RelayedEntry {
            kind: RelayedKind::Proxied(route.upstream.id),
            verdict,
            node: self.proxy.authenticator.node(),
            client: back.sender.client.id,
            source: back.peer.address().ip().to_canonical(),
            name: name_without_code(&request.user_name).into(),
            user: None,
            station: request.calling_station_id.as_deref().map(|it| received_text(it).into()),
            logins: None,
        };
        let recorded = self.proxy.authenticator.record_relayed(entry.clone()).await;
        if recorded.map_err(|_| Unanswered::Unrecorded)? {
            let (client, user, station) = (&*back.sender.client.name, &*entry.name, entry.station.as_deref());
            tracing::info!(client, user, station, upstream, result, "RADIUS login proxied");
        }
        Ok(reply)
    }

    /// The reply for the NAS, with its verdict if it has one.
    async fn ask(
        &self,
        route: &ProxyRoute,
        packet: &Packet<'_>,
        request: &AccessRequest,
        back: &ReturnPath,
    ) -> Result<(Reply, Option<Verdict>), SendError> {
        let reject = |reason| Ok((translate::reject(request), Some(Verdict::Reject(reason))));
        if !route.is_open(&self.proxy.replica.state()) {
            return reject(Reason::UpstreamUnusable);
        }
        let (outgoing, conversation) = (
            translate::request(packet, request, route),
            translate::conversation(request),
        );
        let (upstreams, deadline) = (&self.proxy.upstreams, Instant::now() + PROXY_WITHIN);
        let answered = upstreams.ask(&route.upstream, outgoing, conversation, deadline).await?;
        let state = self.proxy.replica.state();
        let Some(client) = state.client(back.sender.client.id).filter(|it| it.enabled) else {
            return reject(Reason::ClientDisabled);
        };
        if !state.upstream(route.upstream.id).is_some_and(|it| it.enabled) {
            return reject(Reason::UpstreamUnusable);
        }
        let mut names = answered.reply.all(AttributeType::USER_NAME);
        if answered.reply.code == Code::AccessAccept
            && let Some(name) = names.find(|name| route.names_our_user(&state, client, name))
        {
            if let Some(suppressed) = self.proxy.own_users.due(self.proxy.started.elapsed().as_millis()) {
                let (upstream, user) = (&*route.upstream.name, &*name_without_code(name));
                tracing::warn!(
                    upstream,
                    user,
                    suppressed,
                    "proxied login rejected: the upstream accepted one of our own users"
                );
            }
            return reject(Reason::OuterNameMismatch);
        }
        let now_ms = state.stamp().ms;
        let (reply, verdict) = match answered.reply.code {
            Code::AccessAccept => match admit(&state, Basis::Proxied(&LoginContext::of_client(client, now_ms)), now_ms)
                .and_then(|admission| AccessAccept::new(admission, client.id))
            {
                Ok(accept) => (accept.reply(), Some(Verdict::Accept)),
                Err(reason) => return reject(reason),
            },
            Code::AccessChallenge => (translate::challenge(&answered), None),
            _ => (Reply::reject(), Some(Verdict::Reject(Reason::RejectedByUpstream))),
        };
        Ok((translate::reply(reply, &answered, &route.upstream, back)?, verdict))
    }

    fn reject_loop<L: Logins>(&self, intake: &Intake<L>, request: &AccessRequest, sender: &Sender) -> Reply {
        intake.metrics.loops.inc();
        if let Some(suppressed) = self.proxy.loops.due(self.proxy.started.elapsed().as_millis()) {
            let (client, user) = (&*sender.client.name, &*name_without_code(&request.user_name));
            tracing::warn!(
                client,
                user,
                suppressed,
                "RADIUS request rejected: an upstream leads back to this cluster"
            );
        }
        translate::reject(request)
    }
}

/// Whether the user's own address is in one of the client's blocked networks.
fn is_blocked(packet: &Packet<'_>, client: &Client, level: Level) -> bool {
    let context = LoginContext {
        calling_station_id: packet.first(AttributeType::CALLING_STATION_ID),
        attributes: &attributes(packet),
        ..LoginContext::of_client(client, 0)
    };
    context
        .address(level)
        .is_some_and(|address| client.entrance.blocked.iter().any(|it| it.contains(address)))
}

//! From datagram to login: checks every datagram in order of increasing cost.
//!
//! Runs in the socket's loop, so it never waits, and allocates nothing for unknown senders: each garbage datagram costs
//! one pass over its bytes and one lookup by address.

use std::fmt;
use std::net::{IpAddr, SocketAddr};
use std::sync::Arc;

use parking_lot::Mutex;
use quorate_app::{Backlog, Drain, WaitingNas, fingerprint};
use quorate_core::{Attribute, AttributeKind, Cidr, Fingerprint};
use quorate_proxy_header as proxy_header;
use quorate_radius::limits::{DUPLICATE_LIFETIME, DUPLICATES_MAX};
use quorate_radius::{
    AccessRequest, Admission, AttributeType, Code, DuplicateCache, Packet, Protocol, Reply, ReplyCode, ReplyTo,
};
use strum::IntoEnumIterator;
use tokio::sync::{OwnedSemaphorePermit, Semaphore};
use tokio::time::Instant;

use crate::accounting::RadiusAccounting;
use crate::advice::AdviceLog;
use crate::carried::LeftOutLog;
use crate::clients::{self, Sender};
use crate::credential::take_credential;
use crate::crowd::Pace;
use crate::drops::{DropLog, DropReason};
use crate::eap::{Eap, EapRequest};
use crate::held::Held;
use crate::judge::{self, Pending, ReturnPath};
use crate::metrics::Metrics;
use crate::port::{Candidate, Logins};
use crate::proxy::Proxy;
use crate::recent::RecentDrops;
use crate::server::Config;
use crate::session::session;
use crate::sink::ReplySink;
use crate::socket::Peer;

/// Identifies a retransmission: the same packet from the same address and port (RFC 5080 §2.2.2).
pub(crate) type DuplicateKey = (SocketAddr, Fingerprint);

/// State shared by all sockets.
pub(crate) struct Intake<L> {
    pub(crate) logins: L,
    pub(crate) metrics: Metrics,
    pub(crate) duplicates: Mutex<DuplicateCache<DuplicateKey>>,
    in_flight: Arc<Semaphore>,
    in_flight_max: usize,
    drop_log: DropLog,
    drops: Arc<RecentDrops>,
    proxies: Vec<Cidr>,
    realm_proxy: Option<Arc<Proxy>>,
    pub(crate) accounting: Option<Arc<RadiusAccounting>>,
    pub(crate) drain: Arc<Drain>,
    pub(crate) advice_log: AdviceLog,
    pub(crate) left_out: LeftOutLog,
}

impl<L: Logins> Intake<L> {
    pub(crate) fn new(logins: L, metrics: Metrics, config: Config) -> Self {
        let in_flight_max = config.in_flight_max.max(1);
        metrics
            .in_flight_max
            .set(i64::try_from(in_flight_max).unwrap_or(i64::MAX));
        Self {
            logins,
            metrics,
            duplicates: Mutex::new(DuplicateCache::new(DUPLICATES_MAX, DUPLICATE_LIFETIME)),
            in_flight: Arc::new(Semaphore::new(in_flight_max)),
            in_flight_max,
            drop_log: DropLog::new(),
            drops: config.drops,
            proxies: config.proxies,
            realm_proxy: config.realm_proxy,
            accounting: config.accounting,
            drain: config.drain,
            advice_log: AdviceLog::default(),
            left_out: LeftOutLog::new(),
        }
    }

    /// Waits until no login is in progress.
    pub(crate) async fn idle(&self) {
        let all = u32::try_from(self.in_flight_max).unwrap_or(u32::MAX);
        // Fails only if the semaphore is closed, which never happens.
        let _ = self.in_flight.acquire_many(all).await;
    }

    /// Handles one datagram: answers it at once, starts processing the login, or drops it.
    pub(crate) fn take(self: &Arc<Self>, datagram: &[u8], peer: Peer, sink: &Arc<dyn ReplySink>, pace: &mut Pace) {
        let from = peer.address();
        if !self.is_balancer(from.ip()) {
            return self.take_packet(datagram, peer, sink, pace);
        }
        // The header is required. A balancer that adds none would pass on headers that its clients wrote.
        match proxy_header::split(datagram, from) {
            Some((origin, packet)) => self.take_packet(packet, peer.on_behalf_of(origin), sink, pace),
            None => self.discard_with(
                DropReason::ProxyHeader,
                &peer,
                &"it is listed, but sent no valid PROXY header",
            ),
        }
    }

    /// Whether this sender has to start with a PROXY header.
    pub(crate) fn is_balancer(&self, source: IpAddr) -> bool {
        self.proxies.iter().any(|network| network.contains(source))
    }

    fn take_packet(self: &Arc<Self>, datagram: &[u8], peer: Peer, sink: &Arc<dyn ReplySink>, pace: &mut Pace) {
        let packet = match Packet::decode(datagram) {
            Ok(packet) => packet,
            Err(_) if datagram.starts_with(b"PROXY ") || datagram.starts_with(&proxy_header::SIGNATURE) => {
                return self.discard_with(
                    DropReason::ProxyHeader,
                    &peer,
                    &"it sent a PROXY header, but is not listed",
                );
            }
            Err(why) => return self.discard_with(DropReason::Malformed, &peer, &why),
        };
        // A sealed node cannot open the clients' secrets.
        let mut candidates = match self.logins.is_sealed() {
            true => Vec::new(),
            false => self.logins.candidates(peer.address().ip()),
        };
        candidates.retain(|it| it.client.radius().radsec.is_none());
        if pace.skips_new_logins() && self.is_new_login(&packet, &candidates, &peer) {
            pace.note_skipped();
            self.metrics.request(packet.code());
            return self.discard(DropReason::Crowded, &peer);
        }
        if let Err(reason) = self.dispatch(packet, candidates, peer, sink) {
            self.discard(reason, &peer);
        }
    }

    /// Its signature is not checked. A retransmission is not new: it shows that its device still waits.
    fn is_new_login(&self, packet: &Packet<'_>, candidates: &[Candidate], peer: &Peer) -> bool {
        let is_copy = |candidate: &Candidate| {
            let key = (peer.address(), fingerprint(candidate.client.id, packet.bytes()));
            self.duplicates.lock().last_copy(&key).is_some()
        };
        begins_login(packet) && !candidates.is_empty() && !candidates.iter().any(is_copy)
    }

    /// Handles a packet from either transport. `candidates` are the clients that may have sent it over that transport.
    ///
    /// # Errors
    /// The packet is not from one of them, or its type is not served. The caller counts it.
    pub(crate) fn dispatch(
        self: &Arc<Self>,
        packet: Packet<'_>,
        candidates: Vec<Candidate>,
        peer: Peer,
        sink: &Arc<dyn ReplySink>,
    ) -> Result<(), DropReason> {
        self.metrics.request(packet.code());
        let is_served = match packet.code() {
            Code::AccessRequest => sink.takes_logins(),
            Code::AccountingRequest => self.accounting.is_some(),
            code => code == Code::StatusServer,
        };
        if !is_served {
            return Err(DropReason::UnsupportedCode);
        }
        if self.logins.is_sealed() {
            let why = self.logins.hindrance().unwrap_or_default();
            self.discard_with(DropReason::NotServing, &peer, &why);
            return Ok(());
        }
        let sender = clients::identify(candidates, &packet, peer.address().ip())?;
        match packet.code() {
            Code::StatusServer => self.status(&packet, &sender, &peer, &**sink),
            Code::AccountingRequest => self.account(&packet, &sender, peer, sink),
            _ => self.access(&packet, sender, peer, sink),
        }
        Ok(())
    }

    /// Status-Server (RFC 5997 §3): answered only if it is signed and this node can process logins.
    fn status(&self, packet: &Packet<'_>, sender: &Sender, peer: &Peer, sink: &dyn ReplySink) {
        if !sender.signed {
            return self.discard(DropReason::MissingMessageAuthenticator, peer);
        }
        if let Some(why) = self.logins.hindrance_at(sender.client.id) {
            return self.discard_with(DropReason::NotServing, peer, &why);
        }
        if !self.drain.promise() {
            return self.discard_with(DropReason::NotServing, peer, &"this node is drained or stopping");
        }
        if !sink.takes_logins() {
            return self.accounting_status(packet, sender, peer, sink);
        }
        self.reply(&Reply::accept(), &ReplyTo::of(packet), sender, peer, sink);
    }

    pub(crate) fn access(self: &Arc<Self>, packet: &Packet<'_>, sender: Sender, peer: Peer, sink: &Arc<dyn ReplySink>) {
        tracing::trace!(target: "quorate::path", "received");
        let received = Instant::now();
        let fingerprint = fingerprint(sender.client.id, packet.bytes());
        let key = (peer.address(), fingerprint);
        let admission = self.duplicates.lock().admit(key, received.into_std());
        match admission {
            Admission::InFlight => return self.discard(DropReason::Duplicate, &peer),
            // A proxied accept is void once its client is disabled.
            Admission::Answered(datagram) if !sender.client.enabled && reply_code(&datagram) == ReplyCode::Accept => {}
            Admission::Answered(datagram) => return self.repeat(&datagram, &peer, &**sink),
            Admission::New => {}
        }
        let pending = Pending::new(Arc::clone(self), key);
        let is_overloaded = self.logins.backlog() == Backlog::Excessive;
        if is_overloaded && begins_login(packet) {
            return self.discard(DropReason::Crowded, &peer);
        }
        let request = match AccessRequest::parse(packet, sender.secret()) {
            Ok(request) => request,
            Err(why) if why.is_answered() => {
                tracing::debug!(source = %peer.address(), "RADIUS request rejected: {why}");
                return self.reply(&Reply::reject(), &ReplyTo::of(packet), &sender, &peer, &**sink);
            }
            Err(why) => return self.discard_with(DropReason::InvalidRequest, &peer, &why),
        };
        let Some(permit) = self.permit() else {
            return self.discard(DropReason::QueueFull, &peer);
        };
        let proxy = self.realm_proxy.as_ref();
        if let Some(proxied) = proxy.and_then(|proxy| proxy.claim(packet, &request, &sender)) {
            let back = ReturnPath {
                sender,
                reply_to: request.reply_to.clone(),
                peer,
                sink: Arc::clone(sink),
            };
            tokio::spawn(proxied.relay(Arc::clone(self), request, pending, permit, back));
            return;
        }
        if request.protocol == Protocol::Eap
            && let Some(eap) = self.logins.eap().filter(|_| Eap::serves(&sender.client))
        {
            if begins_login(packet) && eap.is_crowded(&sender.client) {
                return self.discard(DropReason::Crowded, &peer);
            }
            let request = Arc::new(EapRequest {
                secret: sender.secret().clone(),
                client: sender.client,
                packet: packet.bytes().to_vec().into(),
                parsed: request,
                source: peer.address().ip(),
                received,
            });
            tokio::spawn(eap.serve(request, pending, permit, (peer, Arc::clone(sink))));
            return;
        }
        let reply_to = request.reply_to.clone();
        let held = Arc::new(Held::new(Arc::clone(self), key));
        let login = self.login(request, packet, &sender, (fingerprint, received), &held);
        if is_overloaded && !self.logins.follows_verified_factor(&login) {
            return self.discard(DropReason::Crowded, &peer);
        }
        // Judged only if the password is wrong as the first secret reveals it. It needs a fingerprint of its own: the
        // log remembers the verdict on the other.
        let second = sender.alternative().and_then(|sender| {
            let request = AccessRequest::parse(packet, sender.secret()).ok()?;
            let fingerprint = fingerprint_of_second(&sender, packet);
            let login = self.login(request, packet, &sender, (fingerprint, received), &held);
            Some((Box::new(login), sender))
        });
        let return_path = ReturnPath {
            sender,
            reply_to,
            peer,
            sink: Arc::clone(sink),
        };
        tokio::spawn(judge::judge(
            (Box::new(login), second),
            pending,
            permit,
            held,
            return_path,
        ));
    }

    fn login(
        self: &Arc<Self>,
        mut request: AccessRequest,
        packet: &Packet<'_>,
        sender: &Sender,
        (fingerprint, received): (Fingerprint, Instant),
        held: &Arc<Held<L>>,
    ) -> quorate_app::AccessRequest {
        let (credential, network) = take_credential(&mut request, &sender.client);
        quorate_app::AccessRequest {
            client: Arc::clone(&sender.client),
            user_name: request.user_name,
            credential,
            state: request.state,
            source: held.source(),
            calling_station_id: request.calling_station_id,
            nas_identifier: request.nas_identifier,
            attributes: attributes(packet),
            fingerprint,
            session: session(packet),
            nas: Some(Arc::clone(held) as Arc<dyn WaitingNas>),
            received,
            received_ms: self.logins.now_ms(),
            browser: None,
            seen_browser: None,
            network,
        }
    }

    fn permit(&self) -> Option<OwnedSemaphorePermit> {
        Arc::clone(&self.in_flight).try_acquire_owned().ok()
    }

    /// Repeats the earlier reply.
    fn repeat(&self, datagram: &[u8], peer: &Peer, sink: &dyn ReplySink) {
        match sink.send(datagram, peer) {
            Ok(()) => self.metrics.repeated(reply_code(datagram)),
            Err(why) => self.discard_with(DropReason::SendFailed, peer, &why),
        }
    }

    /// Signs and sends a reply that needed no login decision.
    fn reply(&self, reply: &Reply, to: &ReplyTo, sender: &Sender, peer: &Peer, sink: &dyn ReplySink) {
        match reply.encode_signed(to, sender.secret()) {
            Ok(datagram) => self.send(&datagram, reply.code(), peer, sink),
            Err(why) => self.discard_with(DropReason::ReplyTooLong, peer, &why),
        }
    }

    pub(crate) fn send(&self, datagram: &[u8], code: ReplyCode, peer: &Peer, sink: &dyn ReplySink) {
        match sink.send(datagram, peer) {
            Ok(()) => self.metrics.replied(code),
            Err(why) => self.discard_with(DropReason::SendFailed, peer, &why),
        }
    }

    pub(crate) fn discard(&self, reason: DropReason, peer: &Peer) {
        self.metrics.dropped(reason);
        self.drop_log.note(reason, &peer.address(), None);
        self.drops.note(reason, peer.address().ip(), self.logins.now_ms());
    }

    pub(crate) fn discard_with(&self, reason: DropReason, peer: &Peer, why: &dyn fmt::Display) {
        self.metrics.dropped(reason);
        self.drop_log.note(reason, &peer.address(), Some(why));
        self.drops.note(reason, peer.address().ip(), self.logins.now_ms());
    }
}

/// Overload drops these first. To drop a later packet of a conversation would waste the work on the earlier ones.
fn begins_login(packet: &Packet<'_>) -> bool {
    packet.code() == Code::AccessRequest && packet.first(AttributeType::STATE).is_none()
}

/// Identifies a packet as its client's second secret reveals it.
fn fingerprint_of_second(sender: &Sender, packet: &Packet<'_>) -> Fingerprint {
    fingerprint(sender.client.id, &[packet.bytes(), b"second secret"].concat())
}

/// The attributes that rules may refer to. If one occurs more than once, the first counts.
pub(crate) fn attributes(packet: &Packet<'_>) -> Vec<Attribute> {
    let listed = AttributeKind::iter().filter(|kind| kind.is_listed());
    let found = |kind: AttributeKind| {
        let value = packet.first(AttributeType(kind.number()))?.into();
        Some(Attribute { kind, value })
    };
    listed.filter_map(found).collect()
}

/// The type of a reply that this server encoded.
pub(crate) fn reply_code(datagram: &[u8]) -> ReplyCode {
    match datagram.first().copied().map(Code::from) {
        Some(Code::AccessAccept) => ReplyCode::Accept,
        Some(Code::AccessChallenge) => ReplyCode::Challenge,
        _ => ReplyCode::Reject,
    }
}

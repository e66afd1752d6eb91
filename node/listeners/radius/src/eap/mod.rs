//! EAP over RADIUS (RFC 3579) in a cluster. `quorate-eap` has the methods; this module keeps their conversations.
//!
//! A TLS connection cannot be sealed into State, so a conversation stays in the memory of the node that received its
//! first packet: its *owner*. State names the owner (`state.rs`), and other nodes forward packets there (`forward.rs`).
//! The owner keeps a bounded table (`table.rs`) of dialogues (`dialogue.rs`), each of which answers retransmissions
//! and has its logins evaluated. ADR 0065 gives the reasons.
//!
//! Caveats:
//! - A conversation ends with its owner. The next packet is rejected, and the supplicant starts again.
//!   A drain or a stop therefore waits for conversations (`leaving.rs`).
//! - Rules see the attributes of a conversation's first packet.

mod copies;
mod dialogue;
mod forward;
mod handshakes;
mod lanes;
mod leaving;
mod metrics;
mod owner;
mod replies;
mod request;
mod state;
mod table;

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::Mutex;
use prometheus::Registry;
use quorate_app::jobs::Job;
use quorate_app::{Entropy, TlsProfiles};
use quorate_core::{Client, NodeId};
use tokio::sync::OwnedSemaphorePermit;
use tokio::time::sleep;

pub use self::forward::EapOwners;
use self::forward::Forwarder;
use self::handshakes::Handshakes;
use self::metrics::EapMetrics;
use self::owner::Slot;
pub(crate) use self::request::EapRequest;
use self::state::EapState;
use self::table::Table;
use crate::advice::AdviceLog;
use crate::carried::LeftOutLog;
use crate::drops::DropReason;
use crate::intake::reply_code;
use crate::judge::{InFlight, Pending};
use crate::limits::{EAP_ELECTION, EAP_LOGIN_IDLE, EAP_POLL, EAP_TABLE_BYTES};
use crate::sink::ReplySink;
use crate::socket::Peer;
use crate::{AppLogins, Logins, Metrics};

/// What EAP needs from the rest of the node.
pub struct EapDeps {
    pub node: NodeId,
    pub logins: AppLogins,
    pub profiles: Arc<TlsProfiles>,
    pub entropy: Arc<dyn Entropy>,
    /// Reaches [`Eap::answer`] on the other full nodes.
    pub peers: Arc<dyn EapOwners>,
    /// The listener's metrics, which count EAP logins with all others.
    pub metrics: Metrics,
}

/// The EAP conversations of one node.
pub struct Eap {
    deps: EapDeps,
    table: Mutex<Table<Slot>>,
    handshakes: Handshakes,
    forwarder: Forwarder,
    metrics: EapMetrics,
    advice_log: AdviceLog,
    left_out: LeftOutLog,
    /// Whether the node is about to close its ports.
    is_closed: AtomicBool,
}

/// The result of presenting a packet to its conversation.
enum Outcome {
    /// The signed reply.
    Reply(Vec<u8>),
    /// The conversation is busy, usually with this packet or a copy of it.
    Busy,
    /// The owner cannot be reached or does not have the conversation.
    Lost,
    Dropped(DropReason),
}

impl Eap {
    /// Creates an empty table, and a task that expires its conversations until it is dropped.
    ///
    /// # Errors
    /// The registry already has the metrics of EAP.
    pub fn start(deps: EapDeps, registry: &Registry) -> Result<Arc<Self>, prometheus::Error> {
        let eap = Arc::new(Self {
            table: Mutex::new(Table::new(EAP_TABLE_BYTES)),
            handshakes: Handshakes::new(),
            forwarder: Forwarder::new(deps.peers.clone()),
            metrics: EapMetrics::register(registry)?,
            advice_log: AdviceLog::default(),
            left_out: LeftOutLog::new(),
            is_closed: AtomicBool::new(false),
            deps,
        });
        tokio::spawn(Job::Sessions.watch(Self::expire(Arc::downgrade(&eap))));
        Ok(eap)
    }

    /// Whether the client allows any EAP method.
    pub(crate) fn serves(client: &Client) -> bool {
        client.radius().methods.iter().any(|method| method.is_eap())
    }

    /// Whether a new conversation of this client would come too late to its handshake.
    pub(crate) fn is_crowded(&self, client: &Client) -> bool {
        self.handshakes.is_crowded(client)
    }

    /// Processes one packet from a NAS, and sends the reply if there is one.
    pub(crate) async fn serve<L: Logins>(
        self: Arc<Self>,
        request: Arc<EapRequest>,
        pending: Pending<L>,
        permit: OwnedSemaphorePermit,
        (peer, sink): (Peer, Arc<dyn ReplySink>),
    ) {
        let intake = Arc::clone(&pending.intake);
        let _in_flight = InFlight::enter(&intake.metrics.in_flight, permit);
        let _in_progress = intake.drain.note_login();
        // Copies of later packets go to their conversation, which has the last reply and needs to know of them.
        let pending = request.state().is_none().then_some(pending);
        if pending.is_some()
            && let Some(why) = self.lasting_hindrance(&request).await
        {
            return intake.discard_with(DropReason::NotServing, &peer, &why);
        }
        match self.respond(&request).await {
            Ok(reply) => {
                if let Some(mut pending) = pending {
                    pending.answer = Some(reply.as_slice().into());
                }
                intake.send(&reply, reply_code(&reply), &peer, &*sink);
            }
            Err(reason) => intake.discard(reason, &peer),
        }
    }

    /// Why this node must not open a conversation. It would be silent only on the last packet, which no other node can
    /// answer, so the NAS would never fail over.
    async fn lasting_hindrance(&self, request: &EapRequest) -> Option<String> {
        loop {
            let why = self.deps.logins.hindrance_at(request.client.id)?;
            if request.received.elapsed() >= EAP_ELECTION {
                return Some(why);
            }
            sleep(EAP_POLL).await;
        }
    }

    async fn respond(&self, request: &Arc<EapRequest>) -> Result<Vec<u8>, DropReason> {
        if request.state().is_none() && self.is_closed.load(Ordering::Relaxed) {
            return Err(DropReason::NotServing);
        }
        let state = request.state().map_or_else(|| Some(self.open(request)), EapState::read);
        while request.received.elapsed() < EAP_LOGIN_IDLE {
            let outcome = match state {
                Some(state) if state.owner == self.deps.node => self.present(state, request).await,
                Some(state) => {
                    self.metrics.forwarded.inc();
                    self.forwarder.present(state.owner, request).await
                }
                None => Outcome::Lost,
            };
            match outcome {
                Outcome::Reply(reply) => return Ok(reply),
                Outcome::Busy => sleep(EAP_POLL).await,
                Outcome::Lost => return Box::pin(self.reject_lost(request)).await,
                Outcome::Dropped(reason) => return Err(reason),
            }
        }
        Err(DropReason::Late)
    }
}

//! Forwards packets to the owners of their conversations, which return signed replies.
//!
//! These requests share a connection's streams with Raft, so they are few and short. An owner that needs longer, as for
//! a push, answers that it is busy, and the other node asks again.
//!
//! An owner that does not answer in time may be dead or only overloaded. The probes between the nodes tell which,
//! because they do not wait behind logins.

use std::net::{IpAddr, Ipv6Addr};
use std::sync::Arc;
use std::time::Duration;

use quorate_app::nodes::Peers;
use quorate_core::{Client, ClientId, NodeId};
use quorate_radius::{AccessRequest, MessageAuthenticator, Packet, SharedSecret};
use tokio::time::{Instant, timeout};
use zeroize::Zeroizing;

use super::lanes::Lanes;
use super::state::EapState;
use super::{Eap, EapRequest, Outcome};
use crate::Logins;
use crate::drops::DropReason;
use crate::limits::{EAP_FORWARDED_PER_NODE, EAP_OWNER_PATIENCE, EAP_OWNER_SILENCE, EAP_POLL};

/// Answers of one byte. An empty answer means that the conversation is lost, and a longer one is the reply.
const BUSY: u8 = 1;
const DUPLICATE: u8 = 2;
const NO_VERDICT: u8 = 3;

/// The other full nodes, as the owners of conversations.
pub trait EapOwners: Peers {
    /// Whether this node has heard from `owner` within `time`, on the link that forwarded packets take.
    fn has_answered_within(&self, owner: NodeId, time: Duration) -> bool;
}

pub(super) struct Forwarder {
    peers: Arc<dyn EapOwners>,
    streams: Lanes<NodeId>,
}

impl Forwarder {
    pub(super) fn new(peers: Arc<dyn EapOwners>) -> Self {
        Self {
            peers,
            streams: Lanes::new(EAP_FORWARDED_PER_NODE),
        }
    }

    pub(super) async fn present(&self, owner: NodeId, request: &EapRequest) -> Outcome {
        let streams = self.streams.of(owner);
        let Ok(_stream) = timeout(EAP_OWNER_PATIENCE, streams.acquire()).await else {
            return Outcome::Dropped(DropReason::Crowded);
        };
        let deadline = Instant::now() + EAP_OWNER_PATIENCE;
        self.ask(owner, &pack(request), deadline).await
    }

    async fn ask(&self, owner: NodeId, question: &[u8], deadline: Instant) -> Outcome {
        let Some(answer) = self.peers.ask(owner, question, deadline).await else {
            return match self.peers.has_answered_within(owner, EAP_OWNER_SILENCE) {
                // The owner still has the conversation, so a retransmission can continue it.
                true => Outcome::Dropped(DropReason::NoVerdict),
                false => Outcome::Lost,
            };
        };
        match answer[..] {
            [] => Outcome::Lost,
            [BUSY] => Outcome::Busy,
            [DUPLICATE] => Outcome::Dropped(DropReason::Duplicate),
            [_] => Outcome::Dropped(DropReason::NoVerdict),
            _ => Outcome::Reply(answer),
        }
    }
}

/// The client, the source address, the packet's age in ms, and the packet.
fn pack(request: &EapRequest) -> Zeroizing<Vec<u8>> {
    let source = match request.source {
        IpAddr::V4(address) => address.to_ipv6_mapped(),
        IpAddr::V6(address) => address,
    };
    let age_ms = u32::try_from(request.received.elapsed().as_millis()).unwrap_or(u32::MAX);
    [
        &request.client.id.0.to_be_bytes()[..],
        &source.octets(),
        &age_ms.to_be_bytes(),
        &request.packet,
    ]
    .concat()
    .into()
}

impl Eap {
    /// Answers another node that has received a packet of one of this node's conversations.
    pub async fn answer(self: Arc<Self>, question: &[u8]) -> Vec<u8> {
        let Some((state, request)) = self.unpack(question) else {
            return Vec::new();
        };
        let processing = tokio::spawn(async move { self.present(state, &request).await });
        match timeout(EAP_POLL, processing).await {
            Ok(Ok(Outcome::Reply(reply))) => reply,
            Ok(Ok(Outcome::Busy)) | Err(_) => vec![BUSY],
            Ok(Ok(Outcome::Dropped(DropReason::Duplicate))) => vec![DUPLICATE],
            Ok(Ok(Outcome::Dropped(_))) => vec![NO_VERDICT],
            Ok(Ok(Outcome::Lost) | Err(_)) => Vec::new(),
        }
    }

    fn unpack(&self, question: &[u8]) -> Option<(EapState, Arc<EapRequest>)> {
        let (client, rest) = question.split_first_chunk()?;
        let (source, rest) = rest.split_first_chunk::<16>()?;
        let (age_ms, packet) = rest.split_first_chunk()?;
        let client = Arc::clone(
            self.deps
                .logins
                .replica
                .state()
                .client(ClientId(u64::from_be_bytes(*client)))?,
        );
        let (source, packet) = (Ipv6Addr::from(*source).to_canonical(), Packet::decode(packet).ok()?);
        let secret = self.secret_of(&client, source, &packet)?;
        let request = EapRequest {
            parsed: AccessRequest::parse(&packet, &secret).ok()?,
            packet: packet.bytes().to_vec().into(),
            received: Instant::now().checked_sub(Duration::from_millis(u32::from_be_bytes(*age_ms).into()))?,
            client,
            secret,
            source,
        };
        Some((EapState::read(request.state()?)?, Arc::new(request)))
    }

    fn secret_of(&self, client: &Client, source: IpAddr, packet: &Packet<'_>) -> Option<SharedSecret> {
        if client.radius().radsec.is_some() {
            return Some(SharedSecret::radsec());
        }
        let candidates = self.deps.logins.candidates(source);
        let mut secrets = candidates.iter().find(|it| it.client.id == client.id)?.secrets.iter();
        secrets
            .find(|secret| packet.message_authenticator(secret) == MessageAuthenticator::Valid)
            .cloned()
    }
}

#[cfg(test)]
mod tests {
    use async_trait::async_trait;

    use super::*;

    struct Owner {
        answer: Option<Vec<u8>>,
        is_alive: bool,
    }

    #[async_trait]
    impl Peers for Owner {
        async fn ask(&self, _node: NodeId, _question: &[u8], _deadline: Instant) -> Option<Vec<u8>> {
            self.answer.clone()
        }
    }

    impl EapOwners for Owner {
        fn has_answered_within(&self, _owner: NodeId, _time: Duration) -> bool {
            self.is_alive
        }
    }

    async fn outcome(answer: Option<Vec<u8>>, is_alive: bool) -> Outcome {
        let forwarder = Forwarder::new(Arc::new(Owner { answer, is_alive }));
        forwarder.ask(NodeId(2), b"packet", Instant::now()).await
    }

    #[tokio::test]
    async fn a_conversation_is_lost_only_if_its_owner_says_so_or_is_unreachable() {
        assert!(matches!(
            outcome(None, true).await,
            Outcome::Dropped(DropReason::NoVerdict)
        ));
        assert!(matches!(outcome(None, false).await, Outcome::Lost));
        assert!(matches!(outcome(Some(Vec::new()), true).await, Outcome::Lost));
    }
}

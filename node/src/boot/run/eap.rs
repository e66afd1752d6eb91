//! Connects the EAP conversations of this node to those of the other nodes.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use quorate_app::nodes::Peers;
use quorate_core::NodeId;
use quorate_member::SystemEntropy;
use quorate_monitoring::metrics::Metrics;
use quorate_net::{Eap, EapDeps, EapOwners};
use quorate_raft::{PeerService, Raft};
use quorate_replica::{Published, Topic};
use tokio::time::Instant;

use super::{UseCases, wiring};
use crate::boot::BootError;
use crate::boot::stack::Stack;

pub(super) fn start(
    parts: &UseCases,
    stack: &Stack,
    metrics: &Metrics,
    listener: &quorate_net::Metrics,
) -> Result<Arc<Eap>, BootError> {
    let deps = EapDeps {
        node: parts.node,
        logins: wiring::logins(parts),
        profiles: parts.tls_profiles.clone(),
        entropy: Arc::new(SystemEntropy),
        peers: Arc::new(Asking(stack.raft.clone(), stack.published.clone())),
        metrics: listener.clone(),
    };
    let eap = Eap::start(deps, &metrics.registry)?;
    stack.answers.serve(Topic::Eap, Arc::new(Answering(eap.clone())));
    Ok(eap)
}

struct Asking(Raft, Arc<Published>);

#[async_trait]
impl Peers for Asking {
    async fn ask(&self, node: NodeId, question: &[u8], deadline: Instant) -> Option<Vec<u8>> {
        // The node comes from the packet, which may carry a password that a witness must not see.
        if !self.1.state().is_full_node(node) {
            return None;
        }
        self.0
            .ask(node.0, Topic::Eap.question(question), deadline)
            .await
            .map(Vec::from)
    }
}

impl EapOwners for Asking {
    fn has_answered_within(&self, owner: NodeId, time: Duration) -> bool {
        self.1.state().is_full_node(owner) && self.0.has_answered_within(owner.0, time)
    }
}

struct Answering(Arc<Eap>);

#[async_trait]
impl PeerService for Answering {
    async fn answer(&self, _from: u64, request: Bytes) -> Bytes {
        self.0.clone().answer(&request).await.into()
    }
}

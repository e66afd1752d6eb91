//! What the care of the application key needs from consensus.

use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;
use quorate_app::Deps;
use quorate_app::keys::{KeyPort, KeyStore, Keys};
use quorate_core::NodeId;
use quorate_raft::{PeerService, Raft};
use tokio::time::Instant;

use crate::answers::{PeerAnswers, Topic};

/// Connects a node's keys to the other nodes, in both directions.
pub fn connect_keys(deps: &Deps, store: Arc<dyn KeyStore>, raft: &Raft, answers: &PeerAnswers) -> Arc<Keys> {
    let keys = Arc::new(Keys::new(deps, store, Arc::new(Port(raft.clone()))));
    answers.serve(Topic::Keys, Arc::new(Service(keys.clone())));
    keys
}

struct Port(Raft);

#[async_trait]
impl KeyPort for Port {
    async fn ask(&self, node: NodeId, question: &[u8], deadline: Instant) -> Option<Vec<u8>> {
        let answer = self.0.ask(node.0, Topic::Keys.question(question), deadline).await;
        answer.map(Vec::from)
    }

    async fn erase_history(&self) -> bool {
        self.0.erase_history().await
    }
}

struct Service(Arc<Keys>);

#[async_trait]
impl PeerService for Service {
    async fn answer(&self, _from: u64, request: Bytes) -> Bytes {
        self.0.answer(&request).await.into()
    }
}

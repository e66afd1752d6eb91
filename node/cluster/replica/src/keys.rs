//! What the care of the application key needs from consensus.

use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;
use quorate_app::Deps;
use quorate_app::keys::{KeyPort, KeyStore, Keys};
use quorate_core::NodeId;
use quorate_raft::{PeerService, Raft};
use quorate_seal::{AddKeyError, KeyRing};
use tokio::time::Instant;

use crate::answers::{PeerAnswers, Topic};
use crate::published::Published;

/// Connects a node's keys to the other nodes, in both directions.
pub fn connect_keys(
    deps: &Deps,
    store: Arc<dyn KeyStore>,
    raft: &Raft,
    published: &Arc<Published>,
    answers: &PeerAnswers,
) -> Arc<Keys> {
    let port = Port {
        raft: raft.clone(),
        published: published.clone(),
    };
    let keys = Arc::new(Keys::new(deps, store, Arc::new(port)));
    answers.serve(Topic::Keys, Arc::new(Service(keys.clone())));
    keys
}

struct Port {
    raft: Raft,
    published: Arc<Published>,
}

#[async_trait]
impl KeyPort for Port {
    async fn ask(&self, node: NodeId, question: &[u8], deadline: Instant) -> Option<Vec<u8>> {
        let answer = self.raft.ask(node.0, Topic::Keys.question(question), deadline).await;
        answer.map(Vec::from)
    }

    async fn erase_history(&self) -> bool {
        self.raft.erase_history().await
    }

    fn unseal(&self, keys: &KeyRing) -> Result<(), AddKeyError> {
        self.published.unseal(keys)
    }
}

struct Service(Arc<Keys>);

#[async_trait]
impl PeerService for Service {
    async fn answer(&self, _from: u64, request: Bytes) -> Bytes {
        self.0.answer(&request).await.into()
    }
}

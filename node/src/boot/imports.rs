//! Connects the imports of this node's console to those of the other nodes.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use quorate_console::{ImportPeers, Imports};
use quorate_core::NodeId;
use quorate_raft::{PeerService, Raft};
use quorate_replica::{Published, Topic};
use tokio::time::Instant;

use super::stack::Stack;

/// Time for an answer. The other node waits up to a second for its work to end, and may be busy hashing passwords.
const ANSWER: Duration = Duration::from_secs(4);

pub fn connect(stack: &Stack) -> Arc<Imports> {
    let peers = Asking(stack.raft.clone(), stack.published.clone());
    let imports = Arc::new(Imports::new(Box::new(peers)));
    stack.answers.serve(Topic::Import, Arc::new(Answering(imports.clone())));
    imports
}

struct Asking(Raft, Arc<Published>);

#[async_trait]
impl ImportPeers for Asking {
    async fn ask(&self, node: NodeId, question: &[u8]) -> Option<Vec<u8>> {
        // A question may carry the passphrase of a file.
        if !self.1.state().is_full_node(node) {
            return None;
        }
        let (question, deadline) = (Topic::Import.question(question), Instant::now() + ANSWER);
        self.0.ask(node.0, question, deadline).await.map(Vec::from)
    }
}

struct Answering(Arc<Imports>);

#[async_trait]
impl PeerService for Answering {
    async fn answer(&self, _from: u64, request: Bytes) -> Bytes {
        self.0.answer(&request).await.into()
    }
}

//! Witnesses: members that vote and store the log, but have no application key.
//!
//! A file in the data directory marks a node as a witness. The other nodes rely on the replicated state instead, so
//! deleting that file gives a witness no access to secrets.

use std::path::Path;
use std::sync::Arc;

use async_trait::async_trait;
use bytes::Bytes;
use quorate_app::nodes::Nodes;
use quorate_core::NodeId;
use quorate_raft::PeerService;
use quorate_replica::{Published, Topic};

use crate::{MemberError, identity};

const MARK: &str = "witness";

/// What a witness may ask the other members. No answer on these topics has a secret in it.
const OPEN_TO_WITNESSES: &[Topic] = &[Topic::Segment, Topic::NodeCertificate];

/// Whether this data directory is that of a witness.
pub fn is_witness(data_dir: &Path) -> bool {
    identity::folder(data_dir).join(MARK).exists()
}

/// Marks a new data directory as that of a witness.
pub fn mark(data_dir: &Path) -> Result<(), MemberError> {
    let text = b"This node is a witness. It has no application key.\n";
    identity::write(&identity::folder(data_dir).join(MARK), text, 0o644)
}

/// Answers full nodes on every topic, and all others only on those that are open to witnesses, or about its health.
pub struct Guarded {
    pub answers: Arc<dyn PeerService>,
    pub published: Arc<Published>,
}

#[async_trait]
impl PeerService for Guarded {
    async fn answer(&self, from: u64, request: Bytes) -> Bytes {
        let is_open = OPEN_TO_WITNESSES
            .iter()
            .any(|topic| request.starts_with(&[*topic as u8]));
        let is_health = request
            .strip_prefix(&[Topic::Node as u8])
            .is_some_and(Nodes::asks_for_health);
        if is_open || is_health || self.published.state().is_full_node(NodeId(from)) {
            return self.answers.answer(from, request).await;
        }
        Bytes::new()
    }
}

#[cfg(test)]
mod tests {
    use quorate_core::command::{Genesis, IssueJoinToken, RaiseLevel, SpendJoinToken};
    use quorate_core::{Actor, Command, Fingerprint, JoinTokenId, Level, Stamp, apply};
    use quorate_replica::View;
    use quorate_seal::KeyRing;

    use super::*;

    struct Echo;

    #[async_trait]
    impl PeerService for Echo {
        async fn answer(&self, _from: u64, request: Bytes) -> Bytes {
            request
        }
    }

    /// Node 1 is a full node, and node 2 a witness.
    fn two_members() -> View {
        let (node, token, mut view) = (NodeId(1), JoinTokenId(1), View::empty());
        for command in [
            Command::Genesis(Genesis {
                cluster_id: [1; 16],
                ca_cert: [1].into(),
                ca_key: vec![1].into(),
                node,
                node_name: "one".into(),
                site: "".into(),
                key_digest: [1; 32],
            }),
            Command::RaiseLevel(RaiseLevel {
                actor: None,
                node,
                to: Level::SECOND,
            }),
            Command::IssueJoinToken(IssueJoinToken {
                request: Fingerprint([1; 16]),
                actor: Actor::Root { uid: 0 },
                node,
                id: token,
                secret: vec![1].into(),
                expires_ms: 2,
            }),
            Command::SpendJoinToken(SpendJoinToken {
                token,
                by: node,
                name: "two".into(),
                site: "".into(),
                key_digest: [2; 32],
                witness: true,
                replica: false,
            }),
        ] {
            apply(Arc::make_mut(&mut view.state), Stamp { ms: 1 }, &command.to_bytes()).unwrap();
        }
        assert_eq!(view.state.nodes().count(), 2);
        view
    }

    #[tokio::test]
    async fn only_a_known_full_node_is_answered_about_secrets() {
        let guarded = Guarded {
            answers: Arc::new(Echo),
            published: Arc::new(Published::new(two_members(), Arc::new(KeyRing::empty()))),
        };
        for from in 1..=3 {
            for topic in [
                Topic::Segment,
                Topic::Login,
                Topic::Detour,
                Topic::Certificate,
                Topic::Import,
                Topic::Keys,
            ] {
                let is_answered = !guarded.answer(from, topic.question(b"")).await.is_empty();
                assert_eq!(is_answered, from == 1 || topic == Topic::Segment, "{from}, {topic:?}");
            }
        }
    }
}

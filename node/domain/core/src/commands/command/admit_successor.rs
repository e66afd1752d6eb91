//! Gives a damaged node a new number. Issued by the leader, after the damaged node has proven its identity and the
//! leader has seen a healthy quorum among the others.

use minicbor::{Decode, Encode};

use crate::{
    commands::decide::Decided,
    limits,
    stored::{
        event::{ClusterEvent, Event},
        records::{Cluster, Node, Replacement},
        state::State,
    },
    values::{
        ids::NodeId,
        level::Level,
        outcome::{Outcome, Refusal},
    },
};

/// The holder of this key takes the place of the damaged node once it has caught up. The same key asking again gets the
/// same number. Only one node at a time, and one per hour: if something damages node after node, an operator has to
/// notice.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct AdmitSuccessor {
    /// The node whose log or state is damaged.
    #[n(0)]
    pub damaged: NodeId,
    /// The leader.
    #[n(1)]
    pub by: NodeId,
    /// SHA-256 of the successor's public key.
    #[cbor(n(2), with = "minicbor::bytes")]
    pub key_digest: [u8; 32],
}

impl AdmitSuccessor {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        let cluster = state.cluster().ok_or(Refusal::NotFounded)?;
        let damaged = state.node(self.damaged).ok_or(Refusal::NotFound)?;
        if let Some(last) = blocking_replacement(state, damaged) {
            let same = last.damaged == self.damaged;
            let its_key = state.node(last.successor).map(|node| node.key_digest);
            if same && its_key == Some(self.key_digest) {
                return Ok(Decided::new(Outcome::Node(last.successor), Vec::new()));
            }
            let given_up = state.level() >= Level::SECOND && its_key.is_none();
            let pending = !last.completed && !given_up && state.node(last.damaged).is_some();
            let recent = now_ms < last.admitted_ms.saturating_add(limits::REPLACEMENT_INTERVAL_MS);
            if recent || (pending && !same) {
                return Err(Refusal::NotYet);
            }
        }
        Refusal::LimitReached.unless(state.nodes().count() < limits::HAND_MADE)?;
        let id = cluster.next_node_id;
        let node = Node {
            id,
            admitted_ms: now_ms,
            key_digest: self.key_digest,
            ..(**damaged).clone()
        };
        let mut cluster = Cluster::clone(cluster);
        cluster.next_node_id = NodeId(id.0.checked_add(1).ok_or(Refusal::LimitReached)?);
        let admitted = successor_admitted(cluster, self.damaged, node, self.by, now_ms);
        Ok(Decided::new(Outcome::Node(id), vec![admitted]))
    }
}

/// The last replacement, if it can delay that of `node`. A voter does not wait for the replacement of a replica.
pub(super) fn blocking_replacement(state: &State, node: &Node) -> Option<Replacement> {
    let last = state.cluster()?.replacement?;
    let is_of_replica = [last.damaged, last.successor]
        .into_iter()
        .any(|id| state.is_replica(id));
    (node.replica || !is_of_replica).then_some(last)
}

/// Starts the replacement of a damaged or dead node by `node`.
pub(super) fn successor_admitted(mut cluster: Cluster, damaged: NodeId, node: Node, by: NodeId, now_ms: u64) -> Event {
    cluster.replacement = Some(Replacement {
        damaged,
        successor: node.id,
        admitted_ms: now_ms,
        completed: false,
    });
    Event::Cluster(ClusterEvent::SuccessorAdmitted {
        node,
        cluster,
        damaged,
        by,
    })
}

//! Admits a node, once per token. Issued by the node that the joiner contacted, after both have proven that they know
//! the token's secret.

use minicbor::{Decode, Encode};

use crate::{
    commands::decide::Decided,
    limits, names,
    stored::{
        event::{ClusterEvent, Event},
        records::{Cluster, JoinToken, Node},
        state::State,
    },
    values::{
        ids::{JoinTokenId, NodeId},
        outcome::{Field, Outcome, Refusal},
        require::require,
    },
};

/// Admits the holder of this key. The same key asking again gets the same number.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SpendJoinToken {
    #[n(0)]
    pub token: JoinTokenId,
    /// The node that the joiner contacted.
    #[n(1)]
    pub by: NodeId,
    /// The operator's name for the joiner.
    #[n(2)]
    pub name: Box<str>,
    /// The joiner's site; may be empty.
    #[n(3)]
    pub site: Box<str>,
    /// SHA-256 of the joiner's public key.
    #[cbor(n(4), with = "minicbor::bytes")]
    pub key_digest: [u8; 32],
    /// Whether it joins as a witness.
    #[cbor(n(14), skip_if = "crate::values::codec::is_false")]
    pub witness: bool,
    /// Whether it joins as a replica.
    #[cbor(n(15), skip_if = "crate::values::codec::is_false")]
    pub replica: bool,
}

impl SpendJoinToken {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        let cluster = state.cluster().ok_or(Refusal::NotFounded)?;
        let token = state.join_token(self.token).ok_or(Refusal::NotFound)?;
        if let Some(id) = token.spent_by {
            let is_same = |node: &Node| {
                node.key_digest == self.key_digest && (node.witness, node.replica) == (self.witness, self.replica)
            };
            Refusal::Spent.unless(state.node(id).is_some_and(|node| is_same(node)))?;
            return Ok(Decided::new(Outcome::Node(id), Vec::new()));
        }
        Refusal::Expired.unless(now_ms < token.expires_ms)?;
        self.check(state)?;
        let id = cluster.next_node_id;
        let next_node_id = NodeId(id.0.checked_add(1).ok_or(Refusal::LimitReached)?);
        let node = Node {
            id,
            name: self.name.clone(),
            site: self.site.clone(),
            admitted_ms: now_ms,
            key_digest: self.key_digest,
            address: None,
            witness: self.witness,
            replica: self.replica,
        };
        let (mut token, mut cluster) = (JoinToken::clone(token), Cluster::clone(cluster));
        token.spent_by = Some(id);
        cluster.next_node_id = next_node_id;
        let events = vec![Event::Cluster(ClusterEvent::NodeAdmitted {
            node,
            token,
            cluster,
            by: self.by,
        })];
        Ok(Decided::new(Outcome::Node(id), events))
    }

    fn check(&self, state: &State) -> Result<(), Refusal> {
        Refusal::NotAllowed.unless(!(self.witness && self.replica))?;
        require(names::is_name(&self.name), Field::Name)?;
        require(names::is_label(&self.site), Field::Site)?;
        Refusal::NameTaken.unless(state.nodes().all(|node| node.name != self.name))?;
        Refusal::LimitReached.unless(state.nodes().count() < limits::HAND_MADE)
    }
}

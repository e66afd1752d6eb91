//! Records the address at which the other nodes reach a node. Issued by the leader when the membership has another one.
//!
//! Anyone with a copy of a node's disk can move the node while the original is down, so each move is audited.

use minicbor::{Decode, Encode};

use crate::{
    commands::decide::Decided,
    stored::{
        event::{ClusterEvent, Event},
        records::Node,
        state::State,
    },
    values::{ids::NodeId, outcome::Refusal},
};

/// The first address of a node is only stored.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct NoteAddress {
    #[n(0)]
    pub node: NodeId,
    /// `host:port` of its cluster port.
    #[n(1)]
    pub address: Box<str>,
    /// The leader.
    #[n(2)]
    pub by: NodeId,
}

impl NoteAddress {
    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        let mut node = Node::clone(state.node(self.node).ok_or(Refusal::NotFound)?);
        let previous = node.address.replace(self.address.clone());
        let noted = ClusterEvent::AddressNoted {
            moved_from: previous.filter(|previous| *previous != self.address),
            node,
            by: self.by,
        };
        Ok(Decided::done(state.revision(), vec![Event::Cluster(noted)]))
    }
}

//! Chooses the spare that takes a dead node's place. Issued by the leader, which has not heard that node for long.

use minicbor::{Decode, Encode};

use crate::{
    command::admit_successor::{blocking_replacement, successor_admitted},
    commands::decide::Decided,
    limits,
    stored::{
        records::{Cluster, Node},
        state::State,
    },
    values::{
        ids::NodeId,
        outcome::{Outcome, Refusal},
    },
};

/// The spare becomes the dead node's successor, and the rest goes as for a damaged node. Both share the limit of one
/// replacement an hour. One that is still not complete by then has failed, and holds up no other.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ReplaceDeadNode {
    /// The voter that does not answer.
    #[n(0)]
    pub dead: NodeId,
    /// A learner: a witness for a witness, a full node for a full node.
    #[n(1)]
    pub spare: NodeId,
    /// The leader.
    #[n(2)]
    pub by: NodeId,
}

impl ReplaceDeadNode {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        let cluster = state.cluster().ok_or(Refusal::NotFounded)?;
        let dead = state.node(self.dead).ok_or(Refusal::NotFound)?;
        let spare = state.node(self.spare);
        let spare = spare.filter(|spare| spare.id != dead.id && spare.witness == dead.witness && !spare.replica);
        let spare = spare.ok_or(Refusal::NotFound)?;
        let journal_due_ms = (state.allowance(dead.id)).map(|it| it.until_ms().saturating_add(limits::JOURNAL_WAIT_MS));
        Refusal::NotYet.unless(journal_due_ms.is_none_or(|due_ms| due_ms <= state.deletion_time_ms(now_ms)))?;
        let events = match blocking_replacement(state, dead) {
            Some(last) if (last.damaged, last.successor) == (dead.id, spare.id) => Vec::new(),
            Some(last) if now_ms < last.admitted_ms.saturating_add(limits::REPLACEMENT_INTERVAL_MS) => {
                return Err(Refusal::NotYet);
            }
            _ => {
                let (cluster, spare) = (Cluster::clone(cluster), Node::clone(spare));
                vec![successor_admitted(cluster, dead.id, spare, self.by, now_ms)]
            }
        };
        Ok(Decided::new(Outcome::Node(spare.id), events))
    }
}

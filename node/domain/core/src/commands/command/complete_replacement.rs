//! Fences off a damaged node that has been replaced. Issued by the leader once the successor votes and the damaged node
//! no longer does.

use minicbor::{Decode, Encode};

use crate::{
    commands::decide::Decided,
    limits,
    stored::{
        event::{ClusterEvent, Event},
        records::Cluster,
        state::State,
    },
    values::{
        ids::NodeId,
        outcome::{Outcome, Refusal},
    },
};

/// The damaged node's number is never reused, and its certificate is refused.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct CompleteReplacement {
    /// The successor that has taken its place.
    #[n(0)]
    pub successor: NodeId,
    /// The leader.
    #[n(1)]
    pub by: NodeId,
}

impl CompleteReplacement {
    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        let mut cluster = Cluster::clone(state.cluster().ok_or(Refusal::NotFounded)?);
        let last = cluster.replacement.filter(|last| last.successor == self.successor);
        let mut last = last.ok_or(Refusal::NotFound)?;
        let mut events = Vec::new();
        if !last.completed {
            Refusal::LimitReached.unless(cluster.removed.len() < limits::HAND_MADE)?;
            last.completed = true;
            cluster.replacement = Some(last);
            cluster.mark_removed(last.damaged);
            events.push(Event::Cluster(ClusterEvent::ReplacementCompleted {
                damaged: last.damaged,
                successor: last.successor,
                cluster,
                by: self.by,
            }));
        }
        Ok(Decided::new(Outcome::Node(last.successor), events))
    }
}

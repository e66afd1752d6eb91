//! Drops the oldest segments of the audit. Issued by the leader when the retention rule requires it. The rule is
//! checked here, so that no node can cut off more, and every node cuts at the same record.

use minicbor::{Decode, Encode};

use crate::{
    audit::Checkpoint,
    commands::decide::Decided,
    stored::{
        event::{ClusterEvent, Event},
        state::State,
    },
    values::{ids::NodeId, outcome::Refusal},
};

/// Drops everything before a segment. Proposing it again changes nothing.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct PruneAudit {
    /// The node that proposes it.
    #[n(0)]
    pub node: NodeId,
    /// The first segment to keep.
    #[n(1)]
    pub first_segment: u64,
}

impl PruneAudit {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        let audit = state.audit();
        if self.first_segment <= audit.checkpoint().segment {
            return Ok(Decided::done(state.revision(), Vec::new()));
        }
        let first_kept = audit.kept_by(state.retention(), state.deletion_time_ms(now_ms), state.level());
        Refusal::NotAllowed.unless(self.first_segment <= first_kept)?;
        let head = audit.base(self.first_segment).ok_or(Refusal::NotFound)?;
        let (node, segment) = (self.node, self.first_segment);
        let checkpoint = Checkpoint { segment, head };
        let pruned = Event::Cluster(ClusterEvent::AuditPruned { node, checkpoint });
        Ok(Decided::done(state.revision(), vec![pruned]))
    }
}

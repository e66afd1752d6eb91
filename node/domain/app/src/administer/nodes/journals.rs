//! Which nodes may hold the journal of an isolation, so that no one removes them without a warning.

use quorate_core::{NodeId, State};

use super::Survey;
use crate::limits;

impl Survey {
    /// Whether a member may have logins that the cluster has not recorded. A journal outlasts the allowance, so the end
    /// of the allowance does not count.
    #[must_use]
    pub fn may_hold_journal(&self, node: NodeId, state: &State, now_ms: u64) -> bool {
        let mut reports = state.isolation_reports();
        let is_recording = reports.any(|it| it.node == node && it.returned_ms.is_none());
        let surveyed = self.nodes.iter().find(|it| it.member.id == node);
        let serves_all = surveyed.and_then(|it| it.report.as_ref()).is_some_and(|it| it.serves);
        // A node renews its allowance only while its journal is empty.
        let is_overdue =
            |at_ms: u64| u128::from(now_ms.saturating_sub(at_ms)) >= limits::ISOLATION_RENEWAL_OVERDUE.as_millis();
        let allowance = state.allowance(node);
        is_recording || allowance.is_some_and(|it| !serves_all || is_overdue(it.renewed_ms))
    }
}

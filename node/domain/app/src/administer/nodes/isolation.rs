//! What a node can tell about isolation: its own, and that of the nodes that it does not reach.
//!
//! Caveat: a node that is cut off and one that is turned off look the same from here.

use quorate_core::isolation::{Allowance, IsolationReport};
use quorate_core::{NodeId, State};
use tokio::time::{Instant, timeout_at};

use super::Nodes;
use crate::cluster::isolation::IsolationStatus;
use crate::{ClusterStatus, limits};

impl Nodes {
    /// None unless this node is isolated.
    #[must_use]
    pub fn isolation(&self) -> Option<IsolationStatus> {
        self.host.isolator()?.isolation_status()
    }

    /// The nodes that may serve without the changes that were made so far. It waits until the nodes that are running
    /// have confirmed them, and returns at once if no node may serve in isolation.
    pub async fn unheard(&self, now_ms: u64) -> Vec<Allowance> {
        let (mut applied, revision) = (self.replica.applied(), self.replica.state().revision());
        let deadline = Instant::now() + limits::UNHEARD_WAIT + 4 * self.replica.round_trip();
        loop {
            let unheard = Vec::from_iter(self.replica.state().unheard_of(revision, now_ms).cloned());
            let is_settled = unheard.is_empty() || {
                let status = self.replica.status();
                unheard.iter().all(|it| silent_since_ms(&status, it.node).is_some())
            };
            if is_settled || !matches!(timeout_at(deadline, applied.changed()).await, Ok(Ok(()))) {
                return unheard;
            }
        }
    }
}

/// The other nodes that may be serving in isolation. A node without a quorum cannot tell, and finds none.
#[must_use]
pub fn possibly_isolated<'a>(state: &'a State, status: &ClusterStatus, now_ms: u64) -> Vec<&'a Allowance> {
    let is_past =
        |since_ms: u64, time: std::time::Duration| u128::from(now_ms.saturating_sub(since_ms)) >= time.as_millis();
    let is_out_of_touch = |it: &Allowance| {
        // A node can answer probes and still reach no quorum.
        is_past(it.renewed_ms, limits::ISOLATION_RENEWAL_OVERDUE)
            || silent_since_ms(status, it.node).is_some_and(|since_ms| is_past(since_ms, limits::ISOLATION_AFTER))
    };
    let others = state
        .allowances()
        .filter(|it| status.has_quorum && it.node != status.node);
    Vec::from_iter(others.filter(|it| now_ms < it.until_ms() && is_out_of_touch(it)))
}

/// The isolations whose findings still raise an alarm.
pub fn recent_returns(state: &State, now_ms: u64) -> impl Iterator<Item = &IsolationReport> {
    let is_recent = move |at_ms: u64| now_ms.saturating_sub(at_ms) < limits::ISOLATION_FINDINGS_MS;
    state
        .isolation_reports()
        .filter(move |it| it.returned_ms.is_some_and(is_recent))
}

/// Since when a node has not answered. A node that was removed never does.
fn silent_since_ms(status: &ClusterStatus, node: NodeId) -> Option<u64> {
    let member = status.members.iter().find(|member| member.id == node);
    member.map_or(Some(0), |member| member.down_since_ms)
}

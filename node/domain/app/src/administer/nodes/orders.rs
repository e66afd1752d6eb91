//! Carries out the orders for this node, and records each in the audit first.
//!
//! Caveat: an order does not depend on its record, because a cluster without a quorum may need a drain most of all. It is
//! then only in this node's log.

use quorate_core::command::{Maintenance, NodeOrder};
use quorate_core::{Actor, Level, NodeId};
use tokio::time::{Instant, timeout};

use super::{Nodes, OrderError};
use crate::limits;
use crate::ports::{DeadlineExceeded, HandOverError};

impl Nodes {
    /// Begins a drain of this node, or undoes it. The caller has checked the actor's permission.
    pub async fn drain_here(&self, actor: Actor, draining: bool) {
        if draining == self.drain.stage().is_in_service() {
            let order = if draining {
                NodeOrder::Drain
            } else {
                NodeOrder::EndDrain
            };
            self.record(actor, order).await;
        }
        match draining {
            true => self.drain.begin(actor),
            false => self.drain.undo(actor),
        }
    }

    /// Hands over leadership, if this node leads. The caller has checked the actor's permission.
    ///
    /// # Errors
    /// No other voter took over in time.
    pub async fn hand_over_here(&self, actor: Actor, deadline: Instant) -> Result<(), DeadlineExceeded> {
        let status = self.replica.status();
        if status.leader == Some(status.node) {
            tracing::info!(?actor, "handing over leadership at an administrator's request");
            self.record(actor, NodeOrder::HandOver).await;
        }
        self.replica.hand_over(deadline).await
    }

    /// Makes a voter the leader, whichever node leads now. The caller has checked the actor's permission.
    ///
    /// # Errors
    /// [`HandOverError`]. The call can be repeated.
    pub async fn hand_over_to(&self, actor: Actor, node: NodeId, deadline: Instant) -> Result<(), HandOverError> {
        if let Some(leader) = self.replica.leader_id()
            && leader != node
        {
            tracing::info!(
                ?actor,
                to = node.0,
                "asking the leader to hand over at an administrator's request"
            );
            // As for any hand-over, the record names the node that is to give up leadership.
            self.record_for(leader, actor, NodeOrder::HandOver).await;
        }
        self.replica.hand_over_to(node, deadline).await
    }

    pub(super) async fn obey_drain(&self, actor: Actor, draining: bool) -> Result<(), OrderError> {
        self.permit(actor)?;
        self.drain_here(actor, draining).await;
        Ok(())
    }

    pub(super) async fn obey_hand_over(&self, actor: Actor) -> Result<(), OrderError> {
        self.permit(actor)?;
        let handed = self
            .hand_over_here(actor, Instant::now() + limits::HAND_OVER_DEADLINE)
            .await;
        handed.map_err(|_| OrderError::NoSuccessor)
    }

    pub(super) async fn restart_here(&self, actor: Actor) -> Result<(), OrderError> {
        self.permit(actor)?;
        let resilience = self.resilience(limits::HEALTH_DEADLINE).await;
        let allowed = resilience.allows_restart(self.replica.status().node);
        allowed.map_err(|shortfall| OrderError::Needed(Some(shortfall.message())))?;
        self.record(actor, NodeOrder::Restart).await;
        let host = self.host.clone();
        let begun = crate::run_blocking(move || host.restart()).await;
        begun
            .map_err(|_| OrderError::NoAnswer)?
            .map_err(|why| OrderError::WouldNotStart(why.to_string(), Some(why)))?;
        tracing::warn!(?actor, "restarting at an administrator's request");
        Ok(())
    }

    async fn record(&self, actor: Actor, order: NodeOrder) {
        self.record_for(self.replica.status().node, actor, order).await;
    }

    async fn record_for(&self, node: NodeId, actor: Actor, order: NodeOrder) {
        if self.replica.state().level() < Level::FOURTH {
            return;
        }
        let recorded = self.maintain(actor, node, Maintenance::Order(order));
        let patience = limits::ORDER_RECORD + 2 * self.replica.round_trip();
        if !matches!(timeout(patience, recorded).await, Ok(Ok(()))) {
            tracing::warn!(?actor, ?order, "the cluster did not confirm this order's audit record");
        }
    }
}

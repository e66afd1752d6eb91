//! Promotes a replica to a voter, and demotes a voter to a replica.
//!
//! The new role is recorded first. The leader then takes a vote away, or the node asks for one, so a change completes
//! even if the command is interrupted.

use quorate_core::command::Maintenance;
use quorate_core::{Actor, NodeId, Permission};
use quorate_message::msg;
use tokio::time::{Instant, sleep};

use super::{Condition, NodeAction, Nodes, Shortfall};
use crate::{AdminError, Member, MemberKind, limits};

impl Nodes {
    /// Makes a replica a voter, if it is healthy and logins would continue. Returns when that is committed.
    ///
    /// # Errors
    /// [`AdminError`]. The call can be repeated.
    pub async fn promote(&self, actor: Actor, node: NodeId) -> Result<(), AdminError> {
        actor.permit(&self.replica.state(), Permission::ManageCluster)?;
        let resilience = self.confirmed_resilience().await?;
        if self.replica.state().is_replica(node) {
            let status = self.replica.status();
            let member = status.members.iter().find(|member| member.id == node);
            // Only its address tells a voter from its clone.
            if member.is_some_and(Member::is_outbound_only) {
                let hint = msg::open_cluster_port_first();
                return Err(AdminError::field("node", msg::has_no_cluster_port(), hint));
            }
            let health = self.require_health(|member| member.id == node).await;
            let member = member
                .filter(|_| health.is_ok())
                .ok_or_else(|| AdminError::field("node", msg::replica_is_not_ready(), msg::repair_replica_first()))?;
            let after = resilience.with_voter(member, Condition::HEALTHY);
            after.tolerated_failures().map_err(refused)?;
            self.maintain(actor, node, Maintenance::Promote).await?;
        }
        self.until_kind(node, MemberKind::Voter).await
    }

    /// Makes a full node a replica, unless that would stop logins. Returns when that is committed.
    ///
    /// # Errors
    /// [`AdminError`]. The call can be repeated.
    pub async fn demote(&self, actor: Actor, node: NodeId) -> Result<(), AdminError> {
        actor.permit(&self.replica.state(), Permission::ManageCluster)?;
        let resilience = self.confirmed_resilience().await?;
        let state = self.replica.state();
        let record = state.node(node).ok_or(AdminError::NotFound { what: "node" })?;
        if record.witness {
            let hint = msg::only_full_node_can_be_replica();
            return Err(AdminError::field("node", msg::is_a_witness(), hint));
        }
        if !record.replica {
            // For the quorum, a demotion is a removal.
            resilience.after(NodeAction::Remove, node).map_err(refused)?;
            self.maintain(actor, node, Maintenance::Demote).await?;
        }
        self.until_kind(node, MemberKind::Replica).await
    }

    /// A membership shows as soon as it is in the log, so this also waits until the log is applied that far.
    async fn until_kind(&self, node: NodeId, wanted: MemberKind) -> Result<(), AdminError> {
        let deadline = Instant::now() + limits::ROLE_CHANGE_DEADLINE;
        let mut shown_at = None;
        while Instant::now() < deadline {
            let status = self.replica.status();
            let is_shown = match status.members.iter().find(|member| member.id == node) {
                Some(member) => member.kind == wanted && status.transition.is_empty(),
                // It has not started yet, and so has no vote to lose.
                None => wanted == MemberKind::Replica,
            };
            shown_at = is_shown.then(|| shown_at.unwrap_or(status.last_log));
            if shown_at.is_some_and(|index| status.applied >= index) {
                return Ok(());
            }
            sleep(limits::ROLE_CHANGE_CHECK).await;
        }
        Err(AdminError::RoleChangeNotComplete)
    }
}

fn refused(shortfall: Shortfall) -> AdminError {
    AdminError::WouldStopLogins(shortfall.message())
}

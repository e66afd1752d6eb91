//! Maintenance of a machine: the turn to restart, which one node has at a time, upgrades that are sent to it,
//! the orders that administrators give it, and whether its node votes.
//!
//! The turn never expires. A node that does not come back from an update keeps it, so the update reaches no other node.

use minicbor::{Decode, Encode};

use crate::{
    command::Actor,
    commands::decide::Decided,
    stored::{
        event::{ClusterEvent, Event},
        permissions::Permission,
        records::{Node, RestartTurn},
        state::State,
    },
    values::{ids::NodeId, level::Level, outcome::Refusal},
};

/// One step of a machine's maintenance, and its audit record.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Maintain {
    /// On whose behalf.
    #[n(0)]
    pub actor: Actor,
    /// The node whose machine it is.
    #[n(1)]
    pub node: NodeId,
    /// What happens.
    #[n(2)]
    pub step: Maintenance,
}

/// What happens to a machine.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub enum Maintenance {
    /// It takes the turn with this number, which must be the next. The node has seen the others healthy while the turn
    /// was free; if another one has had a turn since, that says nothing any more.
    #[n(0)]
    TakeTurn(#[n(0)] u64),
    /// Its turn with this number ends. A late copy ends no later turn.
    #[n(1)]
    EndTurn(#[n(0)] u64),
    /// It is sent the upgrade file with this SHA-256. Proposing it again adds a second audit record.
    #[n(2)]
    Upgrade(#[cbor(n(0), with = "minicbor::bytes")] [u8; 32]),
    /// It is given this order. Proposing it again adds a second audit record.
    #[n(460)]
    Order(#[n(0)] NodeOrder),
    /// Its node is no longer a replica, and will ask for a vote.
    #[n(530)]
    Promote,
    /// Its node becomes a replica, and the leader will take its vote away.
    #[n(531)]
    Demote,
}

/// What an administrator tells a node to do.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
#[cbor(index_only)]
pub enum NodeOrder {
    #[n(0)]
    Restart,
    #[n(1)]
    Drain,
    #[n(2)]
    EndDrain,
    #[n(3)]
    HandOver,
}

impl Maintain {
    /// See [`crate::Command::required_level`].
    pub(super) fn required_level(&self) -> Level {
        match self.step {
            Maintenance::TakeTurn(_) | Maintenance::EndTurn(_) | Maintenance::Upgrade(_) => Level::SECOND,
            Maintenance::Order(_) | Maintenance::Promote | Maintenance::Demote => Level::FOURTH,
        }
    }

    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        self.actor.permit(state, Permission::ManageCluster)?;
        let node = state.node(self.node).ok_or(Refusal::NotFound)?;
        let turn = state.restart_turn();
        let holds = |number| turn.number == number && turn.holder == Some(self.node);
        let happens = match self.step {
            Maintenance::TakeTurn(number) if holds(number) => false,
            Maintenance::TakeTurn(number) if turn.holder.is_none() && number == turn.number + 1 => true,
            Maintenance::TakeTurn(_) => return Err(Refusal::Conflict),
            Maintenance::EndTurn(number) => holds(number),
            Maintenance::Upgrade(_) | Maintenance::Order(_) => true,
            Maintenance::Promote | Maintenance::Demote if self.replica() == Some(node.replica) => false,
            Maintenance::Promote | Maintenance::Demote => check_role_change(state, node).map(|()| true)?,
        };
        let event = happens.then_some(Event::Cluster(ClusterEvent::Maintained(*self)));
        Ok(Decided::done(state.revision(), event.into_iter().collect()))
    }

    /// The turn after this step, if it changes.
    pub(crate) fn turn(&self) -> Option<RestartTurn> {
        let (number, holder) = match self.step {
            Maintenance::TakeTurn(number) => (number, Some(self.node)),
            Maintenance::EndTurn(number) => (number, None),
            Maintenance::Upgrade(_) | Maintenance::Order(_) | Maintenance::Promote | Maintenance::Demote => {
                return None;
            }
        };
        Some(RestartTurn { number, holder })
    }

    /// Whether the node is a replica after this step, if the step decides that.
    pub(crate) fn replica(&self) -> Option<bool> {
        match self.step {
            Maintenance::Promote => Some(false),
            Maintenance::Demote => Some(true),
            Maintenance::TakeTurn(_) | Maintenance::EndTurn(_) | Maintenance::Upgrade(_) | Maintenance::Order(_) => {
                None
            }
        }
    }

    pub(crate) fn label(&self) -> &'static str {
        match self.step {
            Maintenance::TakeTurn(_) => "restart_turn_taken",
            Maintenance::EndTurn(_) => "restart_turn_ended",
            Maintenance::Upgrade(_) => "upgrade_sent",
            Maintenance::Order(NodeOrder::Restart) => "restart_requested",
            Maintenance::Order(NodeOrder::Drain) => "drain_started",
            Maintenance::Order(NodeOrder::EndDrain) => "drain_ended",
            Maintenance::Order(NodeOrder::HandOver) => "leadership_transfer_requested",
            Maintenance::Promote => "node_promoted",
            Maintenance::Demote => "node_demoted",
        }
    }
}

/// Checks what two commands at the same time could get past the guards of the nodes that propose them.
fn check_role_change(state: &State, node: &Node) -> Result<(), Refusal> {
    Refusal::NotAllowed.unless(!node.witness)?;
    // A successor has inherited its role, and both nodes have the same name until the replacement is complete.
    let pending = state.cluster().and_then(|it| it.replacement).filter(|it| !it.completed);
    let is_replacing = |ends: [NodeId; 2]| ends.contains(&node.id) && ends.iter().all(|id| state.node(*id).is_some());
    Refusal::NotYet.unless(!pending.is_some_and(|it| is_replacing([it.damaged, it.successor])))?;
    let may_lead = |other: &Node| other.id != node.id && !other.witness && !other.replica;
    Refusal::InUse.unless(node.replica || state.nodes().any(|other| may_lead(other)))
}

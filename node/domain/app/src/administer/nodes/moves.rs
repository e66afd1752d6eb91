//! Writes an audit record when a node has moved to another address.

use std::sync::Arc;

use quorate_core::command::NoteAddress;
use quorate_core::{Command, Level, NodeId};
use tokio::time::Instant;

use crate::cluster::jobs;
use crate::{Member, Replica, limits};

/// While this node leads, copies each member's address from the membership into the state. Never returns.
pub async fn audit_moves(replica: Arc<dyn Replica>, own: NodeId) {
    loop {
        jobs::pause(limits::ADDRESS_CHECK).await;
        if replica.leader_id() != Some(own) {
            continue;
        }
        let (status, state) = (replica.status(), replica.state());
        if state.level() < Level::FOURTH {
            continue;
        }
        let is_new = |member: &&Member| {
            let node = state.node(member.id);
            node.is_some_and(|node| node.address.as_deref() != Some(address_of(member)))
        };
        for member in status.members.iter().filter(is_new) {
            let command = Command::NoteAddress(NoteAddress {
                node: member.id,
                address: address_of(member).into(),
                by: own,
            });
            // After a failure, the next check finds the same difference.
            let deadline = Instant::now() + limits::ADMINISTRATION_DEADLINE;
            if replica.propose(&command, deadline).await.is_ok() {
                tracing::info!(
                    name = member.name,
                    address = address_of(member),
                    "recorded a node's address"
                );
            }
        }
    }
}

fn address_of(member: &Member) -> &str {
    if member.is_outbound_only() {
        return "no open port";
    }
    &member.cluster
}

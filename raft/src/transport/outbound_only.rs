//! Replicas without an open port. They dial a tunnel to each member, which calls back through it.
//!
//! Such a replica has no address that could tell it from a clone ([`super::callers`]). Its *seat* takes the address's
//! place: the tunnel through which a member calls it. The seat stays with a tunnel while the process at its end answers.
//! A free seat goes to the process that other members reach, or else to the first that offers a tunnel.
//!
//! Caveat: two processes that start at the same moment may get the seats of different members. So only the leader
//! decides which one is the clone.

use std::convert::Infallible;
use std::sync::Arc;
use std::time::Duration;

use futures_util::future::join_all;
use quinn::Endpoint;
use tokio::sync::mpsc;
use tokio::time::sleep;

use super::path::Weight;
use super::quic::Quic;
use super::{accept, relay};
use crate::ports::Caller;
use crate::shared::Shared;
use crate::{NodeInfo, limits};

/// Gives the seat of a replica without an address to the tunnel of this caller, whenever it is free.
pub async fn offer_tunnel(shared: &Shared, caller: Caller) -> Infallible {
    loop {
        if let Some(path) = shared.peers.path(caller.node)
            && shared.peers.is_outbound_only(caller.node)
            && path.heard().has_free_seat()
            && !is_another_process_reached(shared, caller).await
        {
            path.heard().offer_seat(caller.connection);
        }
        sleep(Duration::from_millis(limits::SEAT_CHECK_MS)).await;
    }
}

/// Whether other members reach the replica now, and it does not name the caller's connection as its own.
async fn is_another_process_reached(shared: &Shared, caller: Caller) -> bool {
    let mut members = shared.peers.closely_answering();
    members.retain(|_, probe| probe.reaches(caller.node));
    let probes = (members.into_keys()).map(|via| relay::probe(shared.peers.clone(), caller.node, via));
    let answers = Vec::from_iter(join_all(probes).await.into_iter().flatten());
    !answers.is_empty() && !answers.iter().any(|probe| probe.names(shared.id, caller.connection))
}

/// On such a replica: answers the calls that come through the tunnels that it has dialled.
pub async fn answer_calls(mut dialled: mpsc::UnboundedReceiver<Endpoint>, network: Arc<Quic>, shared: Arc<Shared>) {
    while let Some(endpoint) = dialled.recv().await {
        tokio::spawn(accept::connections(endpoint, network.clone(), shared.clone()));
    }
}

/// On such a replica: while no voter answers, calls the nodes that have their addresses now. If all voters were replaced
/// while it was away, their successors cannot call it to say so. Never returns.
pub async fn find_new_voters(network: Arc<Quic>, shared: Arc<Shared>) {
    let peers = &shared.peers;
    loop {
        sleep(limits::NEW_VOTERS_CHECK).await;
        if peers.answering().keys().any(|id| peers.weight(*id) == Weight::Voter) {
            continue;
        }
        let look = async |address: String| {
            let id = network.node_at(&address).await?;
            // A removed node still has its certificate, and could tell this one to stop.
            if shared.admission.is_removed(id) {
                return None;
            }
            let info = NodeInfo {
                name: format!("node {id}"),
                cluster: address,
                ..NodeInfo::default()
            };
            peers.introduce(id, &info);
            Some(())
        };
        join_all(peers.addresses_of_voters().into_iter().map(look)).await;
    }
}

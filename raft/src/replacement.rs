//! Replacing a damaged node by a successor: the same machine under a new id.
//!
//! The damaged node's log or state can no longer be trusted, so it must not vote under its id: it may have forgotten
//! what it had acknowledged. Its certificate and key are all it needs to ask for a new id, under which it joins as a
//! node that never acknowledged anything.
//!
//! ```text
//! damaged node, not running                         leader
//!   Succeed {CSR for a new key}, by certificate  →  a member? not answering? a quorum of the others well?
//!                                                   Admission::succeed: a new id, through the log; sign
//!   starts with an empty directory               ←  Successor {id, certificate}
//!   learner, catches up, Change::Promote         →  one joint change: the successor in, the damaged one out
//! ```
//!
//! Until that last step, nothing in the cluster has changed and none of the damaged node's files has been deleted.

use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use tokio::time::{sleep, timeout};

use crate::errors::StartError;
use crate::join::{AdmissionError, Successor};
use crate::membership::{is_joint, not_leader};
use crate::node::Identity;
use crate::ports::{CallError, Network, Pace, Route};
use crate::shared::Shared;
use crate::transport::quic::Quic;
use crate::transport::wire::{self, ChangeDeclined, Request, Response};
use crate::{Connectivity, NodeInfo, limits};

/// Why there is no successor.
#[derive(Debug, thiserror::Error)]
pub enum ReplacementError {
    /// Asking again later may help.
    #[error("{0}")]
    NotNow(String),
    /// The cluster refuses, for this reason.
    #[error("{0}")]
    Refused(String),
    /// This node cannot ask.
    #[error(transparent)]
    Start(#[from] StartError),
}

/// Asks the cluster for a successor of the node that `identity` proves, for the key that `csr_der` (PKCS #10) was made
/// with. Asking again with the same key gets the same answer.
///
/// # Errors
/// See [`ReplacementError`].
pub async fn ask(
    identity: &Identity,
    csr_der: &[u8],
    info: &NodeInfo,
    connectivity: &Connectivity,
    peers: &BTreeMap<u64, NodeInfo>,
) -> Result<Successor, ReplacementError> {
    let network = Quic::for_asking(connectivity, identity.clone())?;
    let answer = ask_through(&network, identity.node_id, csr_der, info, peers).await;
    network.close().await;
    drop(network);
    if let Some(listen) = connectivity.listen {
        until_free(listen).await;
    }
    answer
}

/// QUIC closes its socket in the background, and the successor needs the same port at once.
pub(crate) async fn until_free(listen: SocketAddr) {
    let freeing = async {
        while quorate_sockets::bind_udp(listen).is_err() {
            sleep(Duration::from_millis(limits::CLOSE_PATIENCE_MS)).await;
        }
    };
    let _ = timeout(Duration::from_millis(limits::PORT_RELEASE_MS), freeing).await;
}

async fn ask_through(
    network: &dyn Network,
    damaged: u64,
    csr_der: &[u8],
    info: &NodeInfo,
    peers: &BTreeMap<u64, NodeInfo>,
) -> Result<Successor, ReplacementError> {
    let others = peers
        .iter()
        .filter(|(id, peer)| **id != damaged && !peer.is_outbound_only());
    let mut to_ask: Vec<(u64, String)> = others.map(|(id, peer)| (*id, peer.cluster.clone())).collect();
    let mut asked = BTreeSet::new();
    let mut why = "this node knows no other member".to_owned();
    while let Some((id, address)) = to_ask.pop() {
        if !asked.insert((id, address.clone())) {
            continue;
        }
        let request = Request::Succeed {
            csr_der: csr_der.to_vec(),
            node: info.clone(),
        };
        match ask_one(network, id, &address, &request).await {
            Ok(Ok(successor)) => return Ok(successor),
            Ok(Err(ChangeDeclined::Refused(reason))) => return Err(ReplacementError::Refused(reason)),
            Ok(Err(ChangeDeclined::Busy(reason))) => return Err(ReplacementError::NotNow(reason)),
            Ok(Err(ChangeDeclined::NotLeader(hint))) => {
                why = format!("node {id} is not the leader, and no leader was found");
                to_ask.extend(hint.map(|(id, leader)| (id, leader.cluster)));
            }
            Err(problem) => why = format!("node {id} at {address}: {problem}"),
        }
    }
    Err(ReplacementError::NotNow(why))
}

async fn ask_one(
    network: &dyn Network,
    id: u64,
    address: &str,
    request: &Request,
) -> Result<Result<Successor, ChangeDeclined>, String> {
    let link = network.connect(id, address, Pace::Full, Route::Any).await?;
    let patience = Duration::from_millis(limits::CHANGE_PATIENCE_MS);
    let answer = timeout(patience, link.exchange(vec![wire::encode_head(request)])).await;
    let answer = answer.unwrap_or_else(|_| Err(CallError::Lost("no answer in time".into())));
    match wire::decode(&answer.map_err(|e| e.to_string())?) {
        Ok((Response::Successor(answer), _)) => Ok(answer),
        Ok(_) | Err(_) => Err("invalid answer".into()),
    }
}

/// On the leader: grants a damaged member a successor, if that is safe.
///
/// # Errors
/// See [`ChangeDeclined`].
pub(crate) async fn grant(
    shared: &Arc<Shared>,
    damaged: u64,
    csr_der: &[u8],
    node: &NodeInfo,
) -> Result<Successor, ChangeDeclined> {
    if !shared.leads() {
        return Err(not_leader(shared));
    }
    objection(shared, damaged).map_or(Ok(()), Err)?;
    // The caller may be a damaged clone of a node that is restarting or paused.
    sleep(Pace::Full.connect_timeout()).await;
    objection(shared, damaged).map_or(Ok(()), Err)?;
    let admitted = shared.admission.succeed(damaged, csr_der, node).await;
    if let Ok(successor) = &admitted {
        tracing::warn!(damaged, successor = successor.node_id, "replacing a damaged node");
    }
    admitted.map_err(|error| match error {
        AdmissionError::Unavailable(_) => ChangeDeclined::Busy(error.to_string()),
        AdmissionError::Spent | AdmissionError::Expired | AdmissionError::Refused(_) => {
            ChangeDeclined::Refused(error.to_string())
        }
    })
}

/// Why this node must not get a successor now, if there is a reason.
fn objection(shared: &Shared, damaged: u64) -> Option<ChangeDeclined> {
    let membership = shared.membership();
    if membership.membership().get_node(&damaged).is_none() {
        return Some(ChangeDeclined::Refused(format!(
            "node {damaged} is no longer a member of this cluster"
        )));
    }
    if is_joint(&membership) {
        return Some(ChangeDeclined::Busy(
            "another change of the membership is in progress".into(),
        ));
    }
    let seen = shared.peers.reachable();
    if seen.contains_key(&damaged) {
        return Some(ChangeDeclined::Busy(format!(
            "node {damaged} still answers the cluster's probes; \
             if it was just stopped, wait, else this is a second copy of it"
        )));
    }
    let voters: BTreeSet<u64> = membership.voter_ids().collect();
    let is_well = |id: &u64| {
        let answers_well = seen.get(id).is_some_and(|seen| shared.is_well(seen));
        *id != damaged && (*id == shared.id || answers_well)
    };
    let well = voters.iter().filter(|id| is_well(id)).count();
    if well * 2 <= voters.len() {
        return Some(ChangeDeclined::Busy(format!(
            "no quorum without node {damaged}: only {well} of {} voters in order",
            voters.len()
        )));
    }
    None
}

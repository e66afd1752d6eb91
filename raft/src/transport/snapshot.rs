//! Snapshot transfer: the file as it is, on its own connection.
//!
//! The sender asks how much of the file the receiver has, and sends the rest ([`super::incoming`]).

use std::sync::Arc;
use std::time::Duration;

use quorate_storage::{SnapshotFile, Vote};
use tokio::time::{sleep, timeout};

use super::path::Heard;
use super::peers::Peers;
use super::wire::{Request, Response, SnapshotPart};
use crate::history::Comparer;
use crate::limits;
use crate::shared::Shared;
use crate::types::EngineLogId;

/// Sends a snapshot and waits for the receiver's answer.
///
/// # Errors
/// A description; the engine tries again.
pub async fn send(
    peers: &Peers,
    comparer: &Comparer,
    node: u64,
    vote: Vote,
    file: &SnapshotFile,
) -> Result<Response, String> {
    match peers.of(node, Heard::relay) {
        None => send_directly(peers, comparer, node, vote, file).await,
        Some(relay) => ask_relay(peers, relay, node, vote, file.last().map_or(0, |last| last.index)).await,
    }
}

async fn send_directly(
    peers: &Peers,
    comparer: &Comparer,
    node: u64,
    vote: Vote,
    file: &SnapshotFile,
) -> Result<Response, String> {
    let last = file.last();
    // Only a relay can have such a snapshot. The receiver's engine would take it for a bug, and stop.
    if last.is_some_and(|last| (last.term, last.node) > (vote.term, vote.node)) {
        return Err("the snapshot has entries of a later leader".to_owned());
    }
    comparer.check_receiver(peers, node, vote).await?;
    let (len_bytes, offset) = (file.len_bytes(), ask_offset(peers, node, file).await?);
    tracing::info!(to = node, ?last, bytes = len_bytes, offset, "sending a snapshot");
    let part = Some(SnapshotPart { offset, len_bytes });
    peers
        .send_file(node, &Request::Snapshot { vote, last, part }, file, offset)
        .await
}

/// How many bytes of the file an earlier attempt has delivered.
async fn ask_offset(peers: &Peers, node: u64, file: &SnapshotFile) -> Result<u64, String> {
    if peers.of(node, |heard| heard.direct()?.progress()).is_none() {
        return Ok(0);
    }
    let request = Request::SnapshotOffset {
        last: file.last(),
        len_bytes: file.len_bytes(),
    };
    let patience = peers.long_patience(node);
    match peers
        .call(node, &request, &mut [], patience)
        .await
        .map_err(|error| error.to_string())?
    {
        (Response::Offset(offset), _) => Ok(offset),
        (other, _) => Err(format!("unexpected answer {other:?}")),
    }
}

/// Has a relay send its own snapshot: a snapshot holds only committed entries, so any node's will do.
async fn ask_relay(peers: &Peers, relay: u64, to: u64, vote: Vote, index: u64) -> Result<Response, String> {
    let request = Request::RelaySnapshot { to, vote, index };
    let asking = async {
        let patience = Duration::from_millis(limits::RELAYED_SNAPSHOT_MS);
        peers.call(relay, &request, &mut [], patience).await
    };
    let rerouted = async {
        while peers.of(to, Heard::relay) == Some(relay) {
            sleep(Duration::from_millis(limits::PROBE_MS)).await;
        }
    };
    tokio::select! {
        biased;
        answer = asking => answer.map(|(response, _)| response).map_err(|error| error.to_string()),
        () = rerouted => Err("the route to the node has changed".to_owned()),
    }
}

/// Answers [`Request::RelaySnapshot`].
pub async fn send_for_leader(shared: &Shared, to: u64, vote: Vote, index: u64) -> Response {
    let sending = async {
        let patience = Duration::from_millis(limits::SNAPSHOT_ANSWER_MS);
        let file = timeout(patience, snapshot_reaching(shared, index)).await.ok().flatten();
        let file = file.ok_or("the relay has no snapshot that is new enough")?;
        // A relay that is in conflict with the leader would pass on another history.
        shared.gate.may_follow(vote)?;
        send_directly(&shared.peers, &shared.comparer, to, vote, &file).await
    };
    sending.await.unwrap_or_else(Response::Failed)
}

async fn snapshot_reaching(shared: &Shared, index: u64) -> Option<Arc<SnapshotFile>> {
    let is_reached = |at: Option<EngineLogId>| at.is_some_and(|at| at.index >= index);
    while !shared.metrics(|metrics| is_reached(metrics.snapshot)) {
        if shared.metrics(|metrics| is_reached(metrics.last_applied)) {
            shared.engine.trigger().snapshot().await.ok()?;
        }
        sleep(Duration::from_millis(limits::PROBE_MS)).await;
    }
    Some(shared.engine.get_snapshot().await.ok()??.snapshot)
}

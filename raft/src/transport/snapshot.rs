//! Snapshot transfer: the file as it is, on its own connection.
//!
//! The receiver stores the data and verifies every checksum before it uses any of it. A broken transfer leaves nothing
//! behind and starts again.

use std::io;
use std::sync::Arc;
use std::time::Duration;

use quorate_storage::{Incoming, SnapshotFile, Vote};
use tokio::time::{sleep, timeout};

use super::path::Heard;
use super::peers::Peers;
use super::wire::{Request, Response};
use crate::history::Comparer;
use crate::limits;
use crate::shared::Shared;
use crate::store::as_snapshot;
use crate::types::{EngineLogId, engine_vote, stored_vote};

/// Sends a snapshot and waits until it is installed. Returns the receiver's vote.
///
/// # Errors
/// A description; the engine tries again.
pub async fn send(
    peers: &Peers,
    comparer: &Comparer,
    node: u64,
    vote: Vote,
    file: &SnapshotFile,
) -> Result<Vote, String> {
    let response = match peers.of(node, Heard::relay) {
        None => send_directly(peers, comparer, node, vote, file).await?,
        Some(relay) => ask_relay(peers, relay, node, vote, file.last().map_or(0, |last| last.index)).await?,
    };
    match response {
        Response::Installed(vote) => Ok(vote),
        Response::Failed(problem) => Err(problem),
        other => Err(format!("unexpected answer {other:?}")),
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
    tracing::info!(to = node, ?last, bytes = file.len_bytes(), "sending a snapshot");
    peers.send_file(node, &Request::Snapshot { vote, last }, file).await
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

/// Verifies a snapshot that was received in full, and has the engine install it. Returns this node's vote.
///
/// # Errors
/// A description, for the sender's log.
pub async fn install(incoming: Incoming, vote: Vote, shared: &Shared) -> Result<Vote, String> {
    let file = shared
        .waiting
        .run(move || incoming.adopt().map_err(io::Error::other))
        .await
        .map_err(|e| e.to_string())?;
    tracing::info!(last = ?file.last(), bytes = file.len_bytes(), "received a snapshot");
    let snapshot = as_snapshot(file).map_err(|e| e.to_string())?;
    let installed = shared.engine.install_full_snapshot(engine_vote(vote), snapshot).await;
    installed
        .map(|response| stored_vote(&response.vote))
        .map_err(|e| e.to_string())
}

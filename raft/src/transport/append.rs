//! AppendEntries at the follower.

use std::time::Duration;

use bytes::Bytes;
use openraft::EntryPayload;
use openraft::raft::{AppendEntriesRequest, AppendError};
use quorate_storage::LogId;
use tokio::time::timeout;

use super::wire::{self, Append, Appended, Response};
use crate::shared::Shared;
use crate::standing::is_voter;
use crate::types::{EngineEntry, engine_log_id, engine_vote, stored_log_id, stored_vote};
use crate::{batch, history, limits};

/// Answers a request that may have overtaken the previous one. The engine would take the gap for a conflict, and the
/// leader would search for the end of this log again.
pub async fn answer_in_order(shared: &Shared, append: Append, tail: &Bytes) -> (Response, Vec<Bytes>) {
    let patience = Duration::from_millis(limits::OVERTAKEN_PATIENCE_MS);
    match timeout(patience, until_appended(shared, append.prev)).await {
        Ok(()) => answer(shared, append, tail).await,
        Err(_) => failed("the previous entries have not arrived"),
    }
}

async fn until_appended(shared: &Shared, entry: Option<LogId>) {
    loop {
        let appended = shared.log_gauges.appended.notified();
        if shared.log.last() >= entry {
            return;
        }
        appended.await;
    }
}

pub async fn answer(shared: &Shared, append: Append, tail: &Bytes) -> (Response, Vec<Bytes>) {
    let Ok(payloads) = wire::split(tail, append.entries.iter().map(|(_, length)| *length)) else {
        return failed("the lengths of the entries are wrong");
    };
    let received = || append.entries.iter().map(|(id, _)| *id).zip(&payloads);
    let (ids, own_last) = (received().map(|(id, _)| id), shared.log.last());
    let repeated = received().take_while(|(id, _)| Some(*id) <= own_last);
    let stamped = repeated.filter_map(|(id, payload)| Some((id, batch::stamp_ms(payload)?)));
    let stamped = stamped.chain(append.prev.zip(append.prev_stamp_ms));
    if let Err(why) = history::check_leader(shared, append.vote, append.prev.into_iter().chain(ids), stamped) {
        return failed(why);
    }
    // Without its entries, the request still counts as a heartbeat. Otherwise this node would think it had no leader.
    let is_refused = !append.entries.is_empty() && !shared.disk.admit(tail.len());
    let entries = match decode_entries(&append.entries, payloads) {
        Ok(_) if is_refused => Vec::new(),
        Ok(entries) => entries,
        Err(problem) => return failed(&problem),
    };
    if loses_vote_uncommitted(shared, &append, &entries) {
        return failed("the change that takes this node's vote is not committed yet");
    }
    // Entries of the previous leader may still be on their way to the disk. If the ones that replace them were committed
    // first, openraft 0.10.2 would mistake them for committed ones. This leader's vote is written after them.
    let vote = engine_vote(append.vote);
    let is_vote_durable = shared.engine.watch_vote_progress().get() == Some(vote);
    let commit = append.commit.filter(|_| is_vote_durable);
    let request = AppendEntriesRequest {
        vote,
        prev_log_id: append.prev.map(engine_log_id),
        entries,
        leader_commit: commit.map(engine_log_id),
    };
    // Noted on arrival, because the engine's answer may have to wait for this node's disk.
    if Some(append.vote) >= shared.log.vote() {
        shared.gate.note_leader();
    }
    let answer = match shared.engine.append_entries(request).await {
        Ok(answer) => answer,
        Err(error) => return failed(&error.to_string()),
    };
    match answer {
        Ok(_) if is_refused => failed("there is no space left on this node's disk"),
        // The engine answers a heartbeat without the disk. But a quorum's answers are taken to mean that it can commit.
        Ok(_) if append.entries.is_empty() && shared.disk.is_stuck() => failed("this node's disk has stalled"),
        Ok(_) => (Response::Append(Appended::Success), Vec::new()),
        Err(AppendError::Conflict { hint, .. }) => {
            let ids = hint.map(|hint| Vec::from_iter(hint.log_ids.iter().map(stored_log_id)));
            let tail = ids.iter().map(wire::encode_head).collect();
            (Response::Append(Appended::Conflict), tail)
        }
        Err(AppendError::HigherVote(vote)) => (Response::Append(Appended::HigherVote(stored_vote(&vote))), Vec::new()),
    }
}

/// Whether the leader's newest membership is among these entries, takes this node's vote, and is not committed. If only
/// this node got it before the leader failed, it would no longer campaign, and with the longest log it would not vote
/// for those that still need its vote. The commit does not depend on this node, so the entries can wait.
fn loses_vote_uncommitted(shared: &Shared, append: &Append, entries: &[EngineEntry]) -> bool {
    let mut newest_first = entries.iter().rev().filter_map(|entry| match &entry.payload {
        EntryPayload::Membership(it) => Some((entry.log_id.index, it.voter_ids().any(|id| id == shared.id))),
        EntryPayload::Blank | EntryPayload::Normal(_) => None,
    });
    let Some((index, false)) = newest_first.next() else {
        return false;
    };
    // Otherwise an earlier leader may have given the vote back in a later entry, and this leader may need it.
    let reaches_own_term = (append.last()).is_some_and(|at| (at.term, at.node) == (append.vote.term, append.vote.node));
    let has_voted = (newest_first.next()).map_or_else(|| is_voter(&shared.membership(), shared.id), |(_, votes)| votes);
    reaches_own_term && has_voted && Some(index) > append.commit.map(|at| at.index)
}

fn failed(why: &str) -> (Response, Vec<Bytes>) {
    (Response::Failed(why.to_owned()), Vec::new())
}

fn decode_entries(heads: &[(LogId, u32)], payloads: Vec<Bytes>) -> Result<Vec<EngineEntry>, String> {
    let entries = heads.iter().zip(payloads).map(|((id, _), bytes)| {
        let payload = batch::decode_payload(bytes).map_err(|e| e.to_string())?;
        Ok(EngineEntry {
            log_id: engine_log_id(*id),
            payload,
        })
    });
    entries.collect()
}

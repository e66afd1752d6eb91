//! Notices a leader whose log contradicts what this node has committed.
//!
//! Raft rules that out as long as a majority keeps its disks. It happens if a majority of the machines were reverted to
//! an earlier state while they could not reach this node. The engine would then accept the leader's entries on top of
//! the ones that it has applied. Instead, this node keeps its data, takes no further part, and tells the others in its
//! probes. An operator has to decide which history counts. The intact node may also be the one that wins the next
//! election, and then it is the reverted nodes that stop.
//!
//! A reverted majority may elect the same leader in the same term as before, and use the same log ids for other
//! entries. So the time stamps are compared too: of each entry that arrives for an id that this node has, and of the
//! entry from which a stream of requests continues.
//!
//! Once the leader has purged the entries in question, it sends a snapshot, whose last log id seldom shows a
//! contradiction. So the sender first compares the machines' own records of their histories ([`History`]).
//!
//! Caveat: releases before 0.4 send and take snapshots without that comparison.

use std::sync::Arc;

use bytes::Bytes;
use quorate_storage::{LogId, Vote};

use crate::ports::{Log, Waiting};
use crate::shared::Shared;
use crate::transport::peers::Peers;
use crate::transport::wire::{Request, Response};
use crate::{History, batch};

/// Checks that a leader with this vote, whose log has these entries, may be followed. `stamped` are entries of that log
/// with their [`stamp_of`].
///
/// # Errors
/// Why it may not.
pub fn check_leader(
    shared: &Shared,
    vote: Vote,
    mut entries: impl Iterator<Item = LogId>,
    mut stamped: impl Iterator<Item = (LogId, u64)>,
) -> Result<(), &'static str> {
    shared.gate.may_follow(vote)?;
    let Some(committed) = shared.committed() else {
        return Ok(());
    };
    let own_at = |index| Some(entry_at(&*shared.log, index)?.0);
    let reused = stamped.find(|(id, stamp)| stamp_of(&*shared.log, *id).is_some_and(|own| own != *stamp));
    let foreign = entries.find(|entry| contradicts(*entry, committed, own_at));
    if foreign.is_some() || reused.is_some() {
        note_contradiction(shared, vote);
    }
    shared.gate.may_follow(vote)
}

/// Stops this node from taking part, because the history of the leader with this vote contradicts its own.
pub fn note_contradiction(shared: &Shared, vote: Vote) {
    // A deposed leader may well have other entries. The engine turns it away.
    let is_deposed = |own: Vote| (vote.term, vote.node) < (own.term, own.node);
    if shared.log.vote().is_some_and(is_deposed) {
        return;
    }
    tracing::error!(
        leader = vote.node,
        "the leader's log contradicts entries that this node has applied, probably because some nodes were reverted \
         to a snapshot; this node keeps its data and takes no further part; see `quorate doctor`"
    );
    shared.gate.note_conflict();
}

/// Compares histories before this node sends a snapshot.
#[derive(Clone)]
pub struct Comparer {
    pub history: Option<Arc<dyn History>>,
    pub waiting: Waiting,
}

impl Comparer {
    /// Checks that a snapshot, sent for the leader with this vote, may replace the state of `node`. If it may not, that
    /// node is told.
    ///
    /// # Errors
    /// Why no snapshot may be sent at present.
    pub async fn check_receiver(&self, peers: &Peers, node: u64, vote: Vote) -> Result<(), String> {
        let is_current = peers.of(node, |heard| Some(heard.direct()?.details.is_some()));
        let is_current = is_current.ok_or("the node has not answered a probe yet")?;
        let Some(history) = self.history.clone().filter(|_| is_current) else {
            return Ok(());
        };
        let ask = async |request| {
            let patience = peers.long_patience(node);
            let answer = peers.call(node, &request, &mut [], patience).await;
            answer.map_err(|error| error.to_string())
        };
        let mark = match ask(Request::Mark { vote }).await? {
            (Response::Answer, mark) => mark,
            (other, _) => return Err(format!("unexpected answer {other:?}")),
        };
        let compared = self.waiting.run(move || Ok(history.contradicts(&mark))).await;
        if !compared.map_err(|error| error.to_string())? {
            return Ok(());
        }
        ask(Request::Contradict { vote }).await?;
        tracing::error!(
            node,
            "sent no snapshot, because it would replace another history; see `quorate doctor`"
        );
        Err("the node's history contradicts the leader's".to_owned())
    }
}

/// Answers [`Request::Mark`].
pub fn tell_mark(shared: &Shared, vote: Vote) -> (Response, Vec<Bytes>) {
    let mark = shared.comparer.history.iter().map(|history| history.mark());
    match shared.gate.may_follow(vote) {
        Ok(()) => (Response::Answer, mark.collect()),
        Err(why) => (Response::Failed(why.to_owned()), Vec::new()),
    }
}

/// The entry at this index, if the log still has it.
pub fn entry_at(log: &dyn Log, index: u64) -> Option<(LogId, Bytes)> {
    let entries = log.read(index..index + 1, 0).ok()?;
    entries.into_iter().find(|(id, _)| id.index == index)
}

/// When this entry was proposed, if the log has it and it holds commands.
pub fn stamp_of(log: &dyn Log, entry: LogId) -> Option<u64> {
    let (_, payload) = entry_at(log, entry.index).filter(|(id, _)| *id == entry)?;
    batch::stamp_ms(&payload)
}

/// Whether a log that has `entry` cannot also have `committed`. `own_at` looks into the log that has `committed`.
fn contradicts(entry: LogId, committed: LogId, own_at: impl Fn(u64) -> Option<LogId>) -> bool {
    if entry.index > committed.index {
        return entry < committed;
    }
    let is_same_leader = (entry.term, entry.node) == (committed.term, committed.node);
    !is_same_leader && (entry > committed || own_at(entry.index).is_some_and(|own| own != entry))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_entries_that_cannot_be_in_the_same_log_contradict() {
        let at = |term, index| LogId { term, node: 1, index };
        // Purged up to 4, term 2 up to 7, and term 4 up to 10.
        let own_at = |index| (index > 4).then(|| at(if index <= 7 { 2 } else { 4 }, index));
        for fits in [at(1, 3), at(2, 7), at(4, 8), at(4, 10), at(4, 11), at(5, 11)] {
            assert!(!contradicts(fits, at(4, 10), own_at), "{fits:?}");
        }
        for foreign in [at(5, 3), at(5, 10), at(3, 6), at(2, 8), at(3, 11)] {
            assert!(contradicts(foreign, at(4, 10), own_at), "{foreign:?}");
        }
    }
}

//! Notices a leader whose log contradicts what this node has committed.
//!
//! Raft rules that out as long as a majority keeps its disks. It happens if a majority of the machines were reverted to
//! an earlier state while they could not reach this node. The engine would then accept the leader's entries on top of
//! the ones that it has applied. Instead, this node keeps its data, takes no further part, and tells the others in its
//! probes. An operator has to decide which history counts.
//!
//! Caveat: the comparison needs a leader that still has the entries in question. A snapshot that reaches beyond this
//! node's log shows no contradiction.

use quorate_storage::{LogId, Vote};

use crate::shared::Shared;

/// Checks that a leader with this vote, whose log has these entries, may be followed.
///
/// # Errors
/// Why it may not.
pub fn check_leader(shared: &Shared, vote: Vote, mut entries: impl Iterator<Item = LogId>) -> Result<(), &'static str> {
    shared.gate.may_follow(vote)?;
    #[cfg(feature = "mutants")]
    if quorate_mutants::is_planted(quorate_mutants::Mutant::FollowAnotherHistory) {
        return Ok(());
    }
    // A deposed leader may well have other entries. The engine turns it away.
    let is_current = |committed: &LogId| (vote.term, vote.node) >= (committed.term, committed.node);
    let Some(committed) = shared.committed().filter(is_current) else {
        return Ok(());
    };
    let own_at = |index| Some(shared.log.read(index..index + 1, 0).ok()?.first()?.0).filter(|own| own.index == index);
    if let Some(entry) = entries.find(|entry| contradicts(*entry, committed, own_at)) {
        tracing::error!(
            leader = vote.node,
            index = entry.index,
            "the leader's log contradicts entries that this node has applied, probably because other nodes were \
             reverted to a snapshot; this node keeps its data and takes no further part; see `quorate doctor`"
        );
        shared.gate.note_conflict();
    }
    shared.gate.may_follow(vote)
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

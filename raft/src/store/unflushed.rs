//! Lets a leader write to its disk while the followers write to theirs (Ongaro, "Consensus: bridging theory and
//! practice", §10.2.1).
//!
//! openraft replicates an entry only after it was told that the entry is on the leader's disk. So it is told that at
//! once, and may then count a majority too early. Such a commit has only two ways out of the engine: to the machine,
//! through `save_committed`, and to the followers, in AppendEntries. Both wait here for the flush.
//!
//! A deposed leader acknowledges nothing too early either: it first saves a vote, which is flushed after its entries.
//!
//! The engine cannot learn that such a flush has failed, and would go on leading. So it is stopped from outside.

use std::collections::BTreeSet;
use std::io;

use quorate_storage::LogId;
use tokio::sync::watch;

/// The entries that the engine takes to be on this node's disk, although they are not yet.
#[derive(Default)]
pub struct Unflushed {
    indexes: watch::Sender<BTreeSet<u64>>,
    failure: watch::Sender<Option<String>>,
}

impl Unflushed {
    pub fn begin(&self, index: u64) {
        self.indexes.send_modify(|indexes| _ = indexes.insert(index));
    }

    pub fn end(&self, index: u64, flushed: io::Result<()>) {
        if let Err(error) = flushed {
            let why = format!("cannot write the log: {error}");
            self.failure.send_modify(|first| _ = first.get_or_insert(why));
        }
        self.indexes.send_modify(|indexes| _ = indexes.remove(&index));
    }

    /// Why a flush has failed, if one has.
    pub fn failure(&self) -> Option<String> {
        self.failure.borrow().clone()
    }

    /// Completes when a flush has failed.
    pub async fn failed(&self) {
        let _ = self.failure.subscribe().wait_for(Option::is_some).await;
    }

    /// Waits until the entries up to this one are on disk.
    ///
    /// # Errors
    /// When a flush has failed, which is final.
    pub async fn wait_for(&self, entry: Option<LogId>) -> io::Result<()> {
        let Some(entry) = entry else { return Ok(()) };
        #[cfg(feature = "mutants")]
        if quorate_mutants::is_planted(quorate_mutants::Mutant::CommitBeforeOwnFlush) {
            return Ok(());
        }
        let are_settled = |indexes: &BTreeSet<u64>| indexes.first().is_none_or(|first| *first > entry.index);
        let _ = self.indexes.subscribe().wait_for(are_settled).await;
        self.failure().map_or(Ok(()), |why| Err(io::Error::other(why)))
    }
}

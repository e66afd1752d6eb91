//! Lets a leader write to its disk while the followers write to theirs (Ongaro, "Consensus: bridging theory and
//! practice", §10.2.1).
//!
//! openraft replicates an entry only after it was told that the entry is on the leader's disk. So it is told that at
//! once, and may then count a majority too early. Such a commit has only two ways out of the engine: to the machine,
//! through `save_committed`, and to the followers, in AppendEntries. Both wait here for the flush.
//!
//! A deposed leader acknowledges nothing too early either: it first saves a vote, which is flushed after its entries.

use std::collections::BTreeSet;
use std::io;

use quorate_storage::LogId;
use tokio::sync::watch;

/// The entries that the engine takes to be on this node's disk, although they are not yet.
#[derive(Default)]
pub struct Unflushed(watch::Sender<State>);

#[derive(Default)]
struct State {
    indexes: BTreeSet<u64>,
    failure: Option<String>,
}

impl Unflushed {
    pub fn begin(&self, index: u64) {
        self.0.send_modify(|state| _ = state.indexes.insert(index));
    }

    pub fn end(&self, index: u64, flushed: io::Result<()>) {
        self.0.send_modify(|state| match flushed {
            Ok(()) => _ = state.indexes.remove(&index),
            Err(error) => _ = state.failure.get_or_insert(error.to_string()),
        });
    }

    /// Waits until the entries up to this one are on disk.
    ///
    /// # Errors
    /// When a flush has failed, which is final.
    pub async fn wait_for(&self, entry: Option<LogId>) -> io::Result<()> {
        let Some(entry) = entry else { return Ok(()) };
        let is_settled =
            |state: &State| state.failure.is_some() || state.indexes.range(..=entry.index).next().is_none();
        let mut states = self.0.subscribe();
        let state = states.wait_for(is_settled).await.map_err(io::Error::other)?;
        state.failure.clone().map_or(Ok(()), |why| Err(io::Error::other(why)))
    }
}

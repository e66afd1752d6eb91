//! Rebuilds the fork from the journal: after a restart, and whenever the link has brought a newer state.
//!
//! Logins that are under way continue if every entry that they may depend on has the same result as before. Otherwise
//! the new fork could have forgotten that a challenge was answered, so it gets a new binding.

use std::sync::Arc;

use quorate_core::isolation::{Fork, Start};
use quorate_core::{Command, State};

use super::journal::{OpenJournal, decode};
use crate::run_blocking;

/// A fork with the first records of the journal.
pub(super) struct Replay {
    fork: Fork,
    records: usize,
    /// The binding of the fork that is being replaced, and its first entry. None if it cannot be kept.
    kept: Option<(u64, u64)>,
}

impl Replay {
    /// None if the state allows the node no fork.
    pub fn begin(state: &Arc<State>, start: Start, replaced: Option<&Fork>) -> Option<Self> {
        Some(Self {
            fork: Fork::new(state, start)?,
            records: 0,
            kept: replaced.map(|fork| (fork.state().fork_binding(), fork.bound_seq())),
        })
    }

    /// The records that this lacks.
    pub fn missing(&self, journal: &OpenJournal) -> Vec<Arc<[u8]>> {
        journal.records_after(self.records)
    }

    pub async fn add(mut self, records: Vec<Arc<[u8]>>) -> Option<Self> {
        let replay = move || {
            self.records += records.len();
            for record in records.iter().filter_map(|bytes| decode(bytes)) {
                let command = record.command.and_then(|bytes| Command::from_bytes(&bytes).ok());
                let is_same = self
                    .fork
                    .replay(&record.entry, command.as_ref(), record.premise.as_ref());
                self.kept = self.kept.filter(|(_, first)| is_same || record.entry.seq < *first);
                if let Some((binding, _)) = self.kept.filter(|(_, first)| record.entry.seq + 1 == *first) {
                    self.fork.resume(binding);
                }
            }
            self
        };
        run_blocking(replay).await.ok()
    }

    pub fn finish(mut self, new_binding: u64) -> Fork {
        if self.kept != Some((self.fork.state().fork_binding(), self.fork.bound_seq())) {
            self.fork.resume(new_binding);
        }
        self.fork
    }
}

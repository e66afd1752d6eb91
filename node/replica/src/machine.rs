//! Core's state as consensus drives it: one thread, in log order, without a lock.
//!
//! Applying is `core::apply` per command. Readers see nothing of a run of entries until all of it is applied
//! (`publish`), and no outcome is handed out before that: a caller who is told "disabled" finds the user disabled.

use std::io;
use std::sync::Arc;

use bytes::Bytes;
use quorate_core::{Command, Level, Stamp, State, apply};
use quorate_raft::{Frozen, Machine, Routine};
use quorate_storage::LogId;

use crate::archive::Archive;
use crate::published::{Published, View};
use crate::rows::{read_record, write_record};

/// What to do when the log holds something that this node cannot apply. The node must not continue to serve.
pub type Halt = Box<dyn Fn(&str) + Send>;

/// The only writer of the replicated state.
pub struct StateMachine {
    state: State,
    applied: Option<LogId>,
    membership: Arc<[u8]>,
    published: Arc<Published>,
    archive: Arc<Archive>,
    known: Level,
    halt: Halt,
}

impl StateMachine {
    /// Continues from the published view. `known` is the highest level that this program knows: at a higher one it
    /// halts.
    pub fn new(published: Arc<Published>, archive: Arc<Archive>, known: Level, halt: Halt) -> Self {
        let view = published.view();
        StateMachine {
            state: (*view.state).clone(),
            applied: view.applied,
            membership: view.membership,
            published,
            archive,
            known,
            halt,
        }
    }

    fn view(&self) -> View {
        View {
            state: Arc::new(self.state.clone()),
            applied: self.applied,
            membership: self.membership.clone(),
        }
    }
}

impl Machine for StateMachine {
    fn apply(&mut self, at: LogId, stamp_ms: u64, commands: &[Bytes]) -> Vec<Bytes> {
        let stamp = Stamp { ms: stamp_ms };
        let mut outcomes = Vec::with_capacity(commands.len());
        #[cfg(feature = "mutants")]
        let mut kept = None;
        for command in commands {
            #[cfg(feature = "mutants")]
            if quorate_mutants::is_planted(quorate_mutants::Mutant::HalfABatch)
                && outcomes.len() * 2 >= commands.len().max(2)
            {
                kept.get_or_insert_with(|| self.state.clone());
            }
            match apply(&mut self.state, stamp, command) {
                Ok(outcome) => outcomes.push(Bytes::from(outcome.to_bytes())),
                Err(error) => (self.halt)(&format!(
                    "entry {} holds a command that does not decode: {error}",
                    at.index
                )),
            }
        }
        if let Err(error) = self.state.level().within(self.known) {
            (self.halt)(&error.to_string());
        }
        #[cfg(feature = "mutants")]
        if let Some(kept) = kept {
            self.state = kept;
        }
        self.applied = Some(at);
        for segment in self.state.take_closed_segments() {
            self.archive.write(segment);
        }
        outcomes
    }

    fn routine(&self) -> Routine {
        Command::is_plain_verdict
    }

    fn note(&mut self, at: LogId, membership: Option<&[u8]>) {
        self.applied = Some(at);
        if let Some(membership) = membership {
            self.membership = membership.into();
        }
    }

    fn applied(&self) -> (Option<LogId>, Vec<u8>) {
        (self.applied, self.membership.to_vec())
    }

    fn freeze(&self) -> Box<dyn Frozen> {
        Box::new(FrozenState {
            state: self.state.clone(),
            archive: self.archive.clone(),
        })
    }

    fn install(
        &mut self,
        at: Option<LogId>,
        membership: &[u8],
        records: &mut dyn Iterator<Item = io::Result<Vec<u8>>>,
    ) -> io::Result<()> {
        let rows = records.map(|record| record.and_then(read_record));
        let state = crate::rows::state_from_rows(rows)?;
        state.level().within(self.known).map_err(io::Error::other)?;
        self.state = state;
        self.applied = at;
        self.membership = membership.into();
        self.publish();
        Ok(())
    }

    fn publish(&mut self) {
        self.published.publish(self.view());
    }
}

/// Never, except with a planted bug.
fn is_left_out(_key: &[u8]) -> bool {
    #[cfg(feature = "mutants")]
    return quorate_mutants::is_planted(quorate_mutants::Mutant::SnapshotWithoutATable) && _key.first() == Some(&10);
    #[cfg(not(feature = "mutants"))]
    false
}

/// The records of a snapshot of this state.
///
/// # Errors
/// Those of `record`.
pub fn write_state(state: &State, record: &mut dyn FnMut(&[u8]) -> io::Result<()>) -> io::Result<()> {
    let mut rows = state.rows().filter(|(key, _)| !is_left_out(key));
    rows.try_for_each(|(key, value)| record(&write_record(&key, &value)))
}

/// The state at one instant, being written out.
struct FrozenState {
    state: State,
    archive: Arc<Archive>,
}

impl Frozen for FrozenState {
    fn write(self: Box<Self>, record: &mut dyn FnMut(&[u8]) -> io::Result<()>) -> io::Result<()> {
        write_state(&self.state, record)
    }

    /// The snapshot holds only the open segment's records, so the closed segments must be on disk before it counts.
    fn before_publish(&self) -> io::Result<()> {
        self.archive.flush()
    }
}

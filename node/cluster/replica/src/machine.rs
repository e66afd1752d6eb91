//! Core's state as consensus drives it: `core::apply_decoded` per command, in log order.
//!
//! Readers see nothing of an entry until all of it is applied, and no outcome is handed out before that: a caller who
//! is told "disabled" finds the user disabled.

use std::io;
use std::sync::{Arc, LazyLock};

use bytes::Bytes;
use quorate_core::limits::PREFETCHED_COMMANDS;
use quorate_core::{Change, Command, DamagedImage, Level, NewerLevel, Outcome, Stamp, State, Verdict};
use quorate_raft::{Frozen, History, LeaseSetting, Machine, Routine};
use quorate_storage::LogId;

use crate::applying;
use crate::archive::Archive;
use crate::history::AuditHistory;
use crate::limits::IN_PLACE_COMMANDS;
use crate::published::{Published, View};
use crate::rows::{read_state, write_record};

/// What to do when the log holds something that this node cannot apply. The node must not continue to serve.
pub type Halt = Box<dyn Fn(&HaltReason) + Send>;

/// What this node cannot apply.
#[derive(Debug, thiserror::Error)]
pub enum HaltReason {
    /// A log entry or a snapshot belongs to a level that this program does not know.
    #[error(transparent)]
    NewerLevel(NewerLevel),
    /// The level is known, so the command is damaged or a bug wrote it.
    #[error("entry {index} holds a command that does not decode: {error}")]
    Undecodable {
        index: u64,
        error: quorate_core::Undecodable,
    },
}

/// The only writer of the replicated state.
pub struct StateMachine {
    published: Arc<Published>,
    archive: Arc<Archive>,
    known: Level,
    halt: Halt,
}

impl StateMachine {
    /// Continues from the published view. `known` is the highest level that this program knows: at a higher one it
    /// halts.
    pub fn new(published: Arc<Published>, archive: Arc<Archive>, known: Level, halt: Halt) -> Self {
        StateMachine {
            published,
            archive,
            known,
            halt,
        }
    }

    fn apply_to(&self, view: &mut View, at: LogId, stamp: Stamp, commands: &[Bytes]) -> Vec<Bytes> {
        let state = Arc::make_mut(&mut view.state);
        let mut outcomes = Vec::with_capacity(commands.len());
        let mut next = Vec::with_capacity(commands.len().min(PREFETCHED_COMMANDS));
        for encoded in commands.chunks(PREFETCHED_COMMANDS) {
            next.clear();
            let decoded = (encoded.iter()).try_for_each(|bytes| Command::from_bytes(bytes).map(|it| next.push(it)));
            if next.len() > 1 {
                state.prefetch(&next);
            }
            for command in &next {
                outcomes.push(encode(applying::apply(state, stamp, command)));
            }
            // The level comes first: the command that raises it may be followed by one that only it knows.
            if let Err(newer) = state.level().within(self.known) {
                (self.halt)(&HaltReason::NewerLevel(newer));
            } else if let Err(error) = decoded {
                (self.halt)(&HaltReason::Undecodable { index: at.index, error });
            }
        }
        view.applied = Some(at);
        for segment in state.take_closed_segments() {
            self.archive.write(segment);
        }
        outcomes
    }

    /// Halts if a snapshot was refused because of its level.
    fn halt_if_newer(&self, error: &io::Error) {
        if let Some(DamagedImage::Newer(newer)) = error.get_ref().and_then(|error| error.downcast_ref()) {
            (self.halt)(&HaltReason::NewerLevel(*newer));
        }
    }
}

/// Nearly all outcomes are accepts, so those share their bytes.
fn encode(outcome: Outcome) -> Bytes {
    const ACCEPT: Outcome = Outcome::Verdict {
        verdict: Verdict::Accept,
        replayed: false,
    };
    static ACCEPT_BYTES: LazyLock<Vec<u8>> = LazyLock::new(|| ACCEPT.to_bytes());
    match outcome {
        ACCEPT => Bytes::from_static(ACCEPT_BYTES.as_slice()),
        _ => Bytes::from(outcome.to_bytes()),
    }
}

impl Machine for StateMachine {
    fn apply(&mut self, at: LogId, stamp_ms: u64, commands: &[Bytes]) -> Vec<Bytes> {
        let apply = |view: &mut View| self.apply_to(view, at, Stamp { ms: stamp_ms }, commands);
        let is_quick = commands.len() <= IN_PLACE_COMMANDS && commands.iter().all(|it| Command::is_routine(it));
        applying::within_entry(at.index, || match is_quick {
            true => self.published.change_in_place(apply),
            false => self.published.change_copy(apply),
        })
    }

    fn routine(&self) -> Routine {
        Command::is_routine
    }

    fn frees_space(&self) -> fn(&[u8]) -> bool {
        |bytes| match Command::from_bytes(bytes) {
            Ok(Command::PruneAudit(_)) => true,
            Ok(Command::Administer(administer)) => matches!(administer.changes[..], [Change::SetRetention(_)]),
            _ => false,
        }
    }

    fn read_leases(&self) -> LeaseSetting {
        match self.published.state().cluster_settings().sites.local_reads {
            None => LeaseSetting::Unused,
            Some(true) => LeaseSetting::On,
            Some(false) => LeaseSetting::Off,
        }
    }

    fn history(&self) -> Option<Arc<dyn History>> {
        Some(Arc::new(AuditHistory {
            published: self.published.clone(),
            archive: self.archive.clone(),
        }))
    }

    fn note(&mut self, at: LogId, membership: Option<&[u8]>) {
        self.published.change_in_place(|view| {
            view.applied = Some(at);
            if let Some(membership) = membership {
                view.membership = membership.into();
            }
        });
    }

    fn applied(&self) -> (Option<LogId>, Vec<u8>) {
        let view = self.published.view();
        (view.applied, view.membership.to_vec())
    }

    fn freeze(&self) -> Box<dyn Frozen> {
        Box::new(FrozenState {
            state: self.published.state(),
            archive: self.archive.clone(),
        })
    }

    fn install(
        &mut self,
        at: Option<LogId>,
        membership: &[u8],
        records: &mut dyn Iterator<Item = io::Result<Vec<u8>>>,
    ) -> io::Result<()> {
        let state = read_state(records).inspect_err(|error| self.halt_if_newer(error))?;
        state.level().within(self.known).map_err(io::Error::other)?;
        self.published.publish(View {
            state: Arc::new(state),
            applied: at,
            membership: membership.into(),
        });
        Ok(())
    }
}

/// The records of a snapshot of this state.
///
/// # Errors
/// Those of `record`.
pub fn write_state(state: &State, record: &mut dyn FnMut(&[u8]) -> io::Result<()>) -> io::Result<()> {
    let mut rows = state.rows();
    rows.try_for_each(|(key, value)| record(&write_record(&key, &value)))
}

/// The state at one instant, being written out.
struct FrozenState {
    state: Arc<State>,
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

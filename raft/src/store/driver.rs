//! Drives the machine, one job at a time.
//!
//! A few routine commands are applied at once, on the thread of consensus: waking another thread and being woken by it
//! would take longer than they do. Everything else runs where it may take its time, so it delays no heartbeat. The
//! engine awaits each run of entries before it hands over the next, which keeps their order.
//!
//! If the machine panics, every later job fails, and the engine stops the node.

use std::io;
use std::sync::{Arc, Mutex};

use bytes::Bytes;
use quorate_storage::{LogId, SnapshotFile};
use tokio::sync::watch;

use crate::leases::Switch;
use crate::ports::Waiting;
use crate::{Frozen, Machine, Routine, batch, limits};

/// One committed entry, as the machine receives it.
pub enum Committed {
    /// A batch of commands, encoded.
    Batch(Bytes),
    /// An entry without content.
    Blank,
    /// A new membership, in its stored form.
    Membership(Vec<u8>),
}

/// The state at one instant, ready to be written.
pub struct View {
    pub applied: Option<LogId>,
    pub membership: Vec<u8>,
    pub frozen: Box<dyn Frozen>,
}

/// Receives a view of the state after each entry whose index is a multiple of `every`.
pub struct StateHook {
    pub every: u64,
    pub call: Box<dyn Fn(LogId, Box<dyn Frozen>) + Send>,
}

/// A handle to the machine.
#[derive(Clone)]
pub struct Driver {
    /// None once closed.
    driven: Arc<Mutex<Option<Driven>>>,
    applied: watch::Receiver<u64>,
    node: u64,
    waiting: Waiting,
    pub routine: Routine,
    /// See [`Machine::frees_space`].
    pub frees_space: fn(&[u8]) -> bool,
    /// See [`Machine::read_leases`]. Never older than [`Driver::watch_applied`].
    pub leases: Arc<Switch>,
}

/// The machine, and where to report how far it has applied.
struct Driven {
    machine: Box<dyn Machine>,
    applied: watch::Sender<u64>,
    state_hook: StateHook,
    leases: Arc<Switch>,
}

impl Driver {
    pub fn new(node: u64, machine: Box<dyn Machine>, state_hook: StateHook, waiting: Waiting) -> Self {
        let applied = watch::Sender::new(index_of(machine.applied().0));
        let leases = Arc::new(Switch::default());
        leases.note_snapshot(machine.read_leases());
        Self {
            leases: leases.clone(),
            applied: applied.subscribe(),
            node,
            waiting,
            routine: machine.routine(),
            frees_space: machine.frees_space(),
            driven: Arc::new(Mutex::new(Some(Driven {
                machine,
                applied,
                state_hook,
                leases,
            }))),
        }
    }

    /// The index last applied. 0 stands for none, and also for the first entry, which carries no command.
    pub fn watch_applied(&self) -> watch::Receiver<u64> {
        self.applied.clone()
    }

    pub async fn apply(&self, entries: Vec<(LogId, Committed)>) -> io::Result<Vec<Vec<Bytes>>> {
        // A follower learns of a commit with the next entry. The leader waits for its answer to that, which goes first.
        if entries.last().is_some_and(|(at, _)| at.node != self.node) {
            tokio::task::yield_now().await;
        }
        if self.are_quick(&entries)
            && let Ok(Some(driven)) = self.driven.try_lock().as_deref_mut()
        {
            return driven.apply(entries);
        }
        self.run(|driven| driven.apply(entries)).await
    }

    pub async fn applied(&self) -> io::Result<(Option<LogId>, Vec<u8>)> {
        self.run(|driven| Ok(driven.machine.applied())).await
    }

    pub async fn freeze(&self) -> io::Result<View> {
        self.run(|driven| Ok(driven.freeze())).await
    }

    pub async fn install(&self, file: Arc<SnapshotFile>, membership: Vec<u8>) -> io::Result<()> {
        self.run(move |driven| driven.install(&file, &membership)).await
    }

    /// Closes the machine. Does nothing the second time.
    pub async fn close(&self) {
        let driven = self.driven.clone();
        let close = move || {
            let driven = driven.lock().map_err(|_| stopped())?.take();
            driven.map(|driven| driven.machine.close()).ok_or_else(stopped)
        };
        let _ = self.waiting.run(close).await;
    }

    fn are_quick(&self, entries: &[(LogId, Committed)]) -> bool {
        let mut bytes = 0;
        entries.iter().all(|(_, entry)| {
            let Committed::Batch(encoded) = entry else { return false };
            bytes += encoded.len();
            bytes <= limits::QUICK_APPLY_BYTES && batch::is_all(encoded, self.routine)
        })
    }

    async fn run<T: Send + 'static>(
        &self,
        job: impl FnOnce(&mut Driven) -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        let driven = self.driven.clone();
        let work = move || match driven.lock().as_deref_mut() {
            Ok(Some(driven)) => job(driven),
            _ => Err(stopped()),
        };
        self.waiting.run(work).await
    }
}

impl Driven {
    fn apply(&mut self, entries: Vec<(LogId, Committed)>) -> io::Result<Vec<Vec<Bytes>>> {
        let outcomes = apply(self.machine.as_mut(), entries, &self.state_hook, &self.leases);
        self.report();
        outcomes
    }

    fn freeze(&self) -> View {
        let (applied, membership) = self.machine.applied();
        View {
            applied,
            membership,
            frozen: self.machine.freeze(),
        }
    }

    fn install(&mut self, file: &Arc<SnapshotFile>, membership: &[u8]) -> io::Result<()> {
        let records = file.records().map_err(io::Error::other)?;
        let mut records = records.map(|record| record.map_err(io::Error::other));
        self.machine.install(file.last(), membership, &mut records)?;
        self.leases.note_snapshot(self.machine.read_leases());
        self.report();
        Ok(())
    }

    fn report(&self) {
        let index = index_of(self.machine.applied().0);
        self.applied.send_replace(index);
        tracing::trace!(target: "quorate::path", index, "applied");
    }
}

fn apply(
    machine: &mut dyn Machine,
    entries: Vec<(LogId, Committed)>,
    hook: &StateHook,
    leases: &Switch,
) -> io::Result<Vec<Vec<Bytes>>> {
    let mut outcomes = Vec::with_capacity(entries.len());
    for (at, entry) in entries {
        outcomes.push(match entry {
            Committed::Blank => {
                machine.note(at, None);
                Vec::new()
            }
            Committed::Membership(bytes) => {
                machine.note(at, Some(&bytes));
                Vec::new()
            }
            Committed::Batch(encoded) => {
                let (stamp_ms, commands) = batch::decode(&encoded).map_err(io::Error::other)?;
                let answers = machine.apply(at, stamp_ms, &commands);
                if answers.len() != commands.len() {
                    return Err(io::Error::other("the machine must return one outcome per command"));
                }
                answers
            }
        });
        leases.note_entry(machine.read_leases());
        if at.index.is_multiple_of(hook.every) {
            (hook.call)(at, machine.freeze());
        }
    }
    Ok(outcomes)
}

fn stopped() -> io::Error {
    io::Error::other("the state machine has stopped")
}

fn index_of(id: Option<LogId>) -> u64 {
    id.map_or(0, |id| id.index)
}

//! A disk for one node that a test can make slow, stalled, full, failing, lying or forgetful.
//!
//! The node's data directory is a FUSE mount whose files are kept in this process, in `tree`. They are in memory and
//! not passed through to the real disk, because only then is it known exactly what a power cut leaves, of folders as
//! well as of files. The node sees an ordinary file system: it reads, writes, locks and syncs through the kernel.
//!
//! Needs root and `/dev/fuse`. Caveats: files are opened for direct I/O, so nothing is in the kernel's page cache, and
//! files cannot be mapped. A test that is killed with -9 leaves a dead mount in its temporary folder.

mod serve;
mod tree;

use std::{
    path::Path,
    sync::{Arc, Condvar, Mutex, MutexGuard},
    thread::JoinHandle,
    time::{Duration, Instant, SystemTime},
};

use anyhow::{Context, Result};
use fuser::{BackgroundSession, Config, Errno, MountOption, ReplyEmpty};

use self::{serve::Server, tree::Tree};

/// Large enough for everything that a test writes.
const CAPACITY_BYTES: u64 = 1 << 30;

/// What remains of a full disk: enough for the node to notice it in time.
const LEFT_BYTES: u64 = 256 << 10;

/// The condition of a disk.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Health {
    #[default]
    Well,
    /// Every sync takes this much longer.
    Slow(Duration),
    /// Syncs do not return.
    Stalled,
    /// Almost no space is left: as much as a node writes in a second or two, and less than it reserves.
    Full,
    /// Every sync fails with EIO, and the data it should have saved is lost.
    FailsToSync,
    /// Every write fails with EIO.
    FailsToWrite,
    /// Every read returns one wrong bit; the stored data is correct.
    FlipsBits,
}

/// What happened to a disk, for tests that check that their fault took effect.
#[derive(Clone, Copy, Debug, Default)]
pub struct Counts {
    pub syncs: u64,
    /// Syncs that were delayed by [`Health::Slow`] or [`Health::Stalled`].
    pub held: u64,
    /// Requests that failed because of the disk's condition.
    pub failed: u64,
    /// Reads with a wrong bit.
    pub flipped: u64,
    /// Writes and directory entries that a power cut removed.
    pub lost: u64,
}

/// A mounted disk. It is unmounted when dropped; by then, its node must have stopped.
pub struct Disk {
    shared: Arc<Shared>,
    worker: Option<JoinHandle<()>>,
    /// Unmounts when dropped.
    _session: BackgroundSession,
}

/// Shared by the mount, the thread that answers delayed syncs, and the test.
struct Shared {
    state: Mutex<State>,
    changed: Condvar,
}

struct State {
    tree: Tree,
    health: Health,
    counts: Counts,
    held: Vec<Held>,
    closing: bool,
}

/// A delayed sync.
struct Held {
    ino: u64,
    folder: bool,
    due: Option<Instant>,
    reply: ReplyEmpty,
}

impl Disk {
    /// Mounts an empty disk over the folder `at`.
    pub fn mount(at: &Path) -> Result<Self> {
        let state = State {
            tree: Tree::new(CAPACITY_BYTES, SystemTime::now()),
            health: Health::Well,
            counts: Counts::default(),
            held: Vec::new(),
            closing: false,
        };
        let shared = Arc::new(Shared {
            state: Mutex::new(state),
            changed: Condvar::new(),
        });
        let mut config = Config::default();
        config.mount_options = vec![
            MountOption::FSName("quorate-test".into()),
            MountOption::DefaultPermissions,
        ];
        let server = Server(Arc::clone(&shared));
        let session =
            fuser::spawn_mount(server, at, &config).context("cannot mount a FUSE file system (needs root)")?;
        let worker = std::thread::spawn({
            let shared = Arc::clone(&shared);
            move || shared.answer_due()
        });
        Ok(Self {
            shared,
            worker: Some(worker),
            _session: session,
        })
    }

    /// Changes the disk's condition. Delayed syncs are answered.
    pub fn set(&self, health: Health) {
        let mut state = self.shared.lock();
        state.health = health;
        state.tree.capacity = match health {
            Health::Full => state.tree.used() + LEFT_BYTES,
            _ => CAPACITY_BYTES,
        };
        state.held.iter_mut().for_each(|held| held.due = Some(Instant::now()));
        self.shared.changed.notify_all();
    }

    /// Makes later syncs take this long. Those that are delayed already stay so, unless the time is zero.
    pub fn delay_syncs(&self, by: Duration) {
        if by.is_zero() {
            return self.set(Health::Well);
        }
        self.shared.lock().health = Health::Slow(by);
    }

    /// Resizes the disk so that this many bytes are free.
    pub fn leave_free(&self, bytes: u64) {
        let mut state = self.shared.lock();
        state.tree.capacity = state.tree.used() + bytes;
    }

    /// Releases a process that was killed while it waited for the disk: its syncs fail and have no effect.
    pub fn abandon(&self) {
        for held in self.shared.lock().held.drain(..) {
            held.reply.error(Errno::EIO);
        }
    }

    /// Loses everything that was never synced. The node must not be running.
    pub fn cut_power(&self) {
        let mut state = self.shared.lock();
        state.counts.lost += state.tree.cut_power() as u64;
    }

    pub fn counts(&self) -> Counts {
        self.shared.lock().counts
    }
}

impl Drop for Disk {
    fn drop(&mut self) {
        self.abandon();
        self.shared.lock().closing = true;
        self.shared.changed.notify_all();
        if let Some(worker) = self.worker.take() {
            let _ = worker.join();
        }
        // The session unmounts when dropped. Nothing waits for it: a process in another namespace may still hold a copy
        // of the mount.
    }
}

impl Shared {
    fn lock(&self) -> MutexGuard<'_, State> {
        self.state.lock().expect("invariant: no holder panics")
    }

    /// Answers delayed syncs when they are due, on a thread of its own.
    fn answer_due(&self) {
        let mut state = self.lock();
        while !state.closing {
            let now = Instant::now();
            state.answer_until(now);
            let next = state.held.iter().filter_map(|held| held.due).min();
            state = match next {
                Some(next) => {
                    let waited = self.changed.wait_timeout(state, next.saturating_duration_since(now));
                    waited.expect("invariant: no holder panics").0
                }
                None => self.changed.wait(state).expect("invariant: no holder panics"),
            };
        }
    }
}

impl State {
    /// Answers a sync now, or delays it until it is due.
    fn sync(&mut self, ino: u64, folder: bool, reply: ReplyEmpty) {
        self.counts.syncs += 1;
        let due = match self.health {
            Health::Slow(by) => Some(Instant::now() + by),
            Health::Stalled => None,
            _ => return self.answer(ino, folder, reply),
        };
        self.counts.held += 1;
        self.held.push(Held {
            ino,
            folder,
            due,
            reply,
        });
    }

    fn answer_until(&mut self, now: Instant) {
        let (due, held) = std::mem::take(&mut self.held)
            .into_iter()
            .partition(|held| held.due.is_some_and(|due| due <= now));
        self.held = held;
        let due: Vec<Held> = due;
        due.into_iter()
            .for_each(|held| self.answer(held.ino, held.folder, held.reply));
    }

    fn answer(&mut self, ino: u64, folder: bool, reply: ReplyEmpty) {
        let done = match (self.health, folder) {
            (Health::FailsToSync, _) => {
                self.counts.failed += 1;
                // A folder has no data to lose: its entries are simply not saved.
                let _ = self.tree.fail_to_sync(ino);
                Err(rustix::io::Errno::IO)
            }
            (_, true) => self.tree.sync_folder(ino),
            (_, false) => self.tree.sync(ino),
        };
        match done {
            Ok(()) => reply.ok(),
            Err(error) => reply.error(serve::errno(error)),
        }
    }
}

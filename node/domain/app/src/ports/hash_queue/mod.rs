//! The hash queue: performs all Argon2 computations of a node on its own threads.
//!
//! One hash takes 30 to 40 ms of a core and 19 MiB. On the threads that serve packets, it would stall logins that need
//! no password; without a limit, anyone who can send packets could overload the node. There is therefore a fixed
//! number of threads, each keeping its memory between passwords, behind a bounded [`FairQueue`].
//! Jobs whose caller has given up are dropped without hashing.
//!
//! Unknown users queue under a digest of what was typed, exactly like known ones.

#[cfg(test)]
mod tests;

use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::{Duration, Instant as CpuInstant};

use parking_lot::{Condvar, Mutex};
use quorate_queue::{Bounds, FairQueue, Full, Ticket};
use quorate_seal::{ForeignHash, HashMemory, PasswordVerifier};
use tokio::sync::oneshot;
use tokio::time::{Instant, timeout_at};
use zeroize::Zeroizing;

use crate::limits;

/// A password was not hashed, because the queue or a share of it is full, or the deadline has passed. Valid logins alone
/// can cause that, so it is answered with silence.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the hash queue is overloaded")]
pub struct HashRefused;

/// The queue and its threads, which end when it is dropped.
pub struct HashQueue {
    shared: Arc<Shared>,
    threads: usize,
    in_place: bool,
}

impl HashQueue {
    /// Starts this many threads.
    ///
    /// # Errors
    /// If the system cannot start a thread.
    pub fn with_threads(threads: usize) -> std::io::Result<Self> {
        let shared = Arc::new(Shared::new(threads));
        let queue = Self {
            shared: Arc::clone(&shared),
            threads,
            in_place: false,
        };
        for number in 0..threads {
            let shared = Arc::clone(&shared);
            std::thread::Builder::new()
                .name(format!("argon2-{number}"))
                .spawn(move || shared.work())?;
        }
        Ok(queue)
    }

    /// Computes on the caller's thread, for a simulation, which has only one.
    #[must_use]
    pub fn in_place() -> Self {
        Self {
            shared: Arc::new(Shared::new(1)),
            threads: 0,
            in_place: true,
        }
    }

    /// Whether `password` matches `verifier`.
    ///
    /// # Errors
    /// [`HashRefused`] if it was not computed.
    pub async fn verify(
        &self,
        ticket: impl Into<Ticket>,
        verifier: Arc<PasswordVerifier>,
        password: Zeroizing<Vec<u8>>,
        deadline: Instant,
    ) -> Result<bool, HashRefused> {
        let work = move |memory: &mut HashMemory| verifier.matches(&password, memory);
        self.run(ticket.into(), deadline, work).await
    }

    /// Waits as long as a password would, and is refused like one, but hashes nothing. Returns at once unless there is a
    /// backlog.
    pub(crate) async fn wait_for_turn(&self, ticket: Ticket, deadline: Instant) -> Result<(), HashRefused> {
        let figures = self.figures();
        if figures.waiting == 0 && (self.in_place || figures.in_flight < self.threads) {
            return Ok(());
        }
        let ended = self.submit(ticket, None)?;
        timeout_at(deadline, ended)
            .await
            .map_err(|_| HashRefused)?
            .map_err(|_| HashRefused)?
    }

    /// Computes the verifier of a new password.
    ///
    /// # Errors
    /// [`HashRefused`] if it was not computed.
    pub async fn compute(
        &self,
        ticket: impl Into<Ticket>,
        password: Zeroizing<Vec<u8>>,
        salt: [u8; quorate_seal::limits::SALT_LEN],
        deadline: Instant,
    ) -> Result<PasswordVerifier, HashRefused> {
        let work = move |memory: &mut HashMemory| PasswordVerifier::compute(&password, salt, memory);
        self.run(ticket.into(), deadline, work).await
    }

    /// Computes the verifier that wraps another product's hash.
    ///
    /// # Errors
    /// [`HashRefused`] if it was not computed.
    pub async fn wrap(
        &self,
        ticket: impl Into<Ticket>,
        foreign: ForeignHash,
        salt: [u8; quorate_seal::limits::SALT_LEN],
        deadline: Instant,
    ) -> Result<PasswordVerifier, HashRefused> {
        let work = move |memory: &mut HashMemory| PasswordVerifier::wrap(foreign, salt, memory);
        self.run(ticket.into(), deadline, work).await
    }

    /// Figures for the metrics.
    #[must_use]
    pub fn figures(&self) -> HashFigures {
        let (waiting, in_flight) = {
            let inner = self.shared.inner.lock();
            (inner.queue.waiting(), inner.in_flight)
        };
        HashFigures {
            threads: self.threads,
            waiting,
            in_flight,
            computed_total: self.shared.computed.load(Ordering::Relaxed),
            busy_us_total: self.shared.busy_us.load(Ordering::Relaxed),
            refused_lane_total: self.shared.refused_lane.load(Ordering::Relaxed),
            refused_overload_total: self.shared.refused_overload.load(Ordering::Relaxed),
        }
    }

    /// Runs `work` on a hash thread when it is its turn, and returns its result.
    async fn run<T: Send + 'static>(
        &self,
        ticket: Ticket,
        deadline: Instant,
        work: impl FnOnce(&mut HashMemory) -> T + Send + 'static,
    ) -> Result<T, HashRefused> {
        let (send_result, mut result) = oneshot::channel();
        let ended = self.submit(
            ticket,
            Some(Box::new(move |memory| drop(send_result.send(work(memory))))),
        )?;
        match timeout_at(deadline, ended).await {
            Ok(Ok(ended)) => ended.and_then(|()| result.try_recv().map_err(|_| HashRefused)),
            // The deadline has passed, the job has panicked, or the queue is shutting down.
            Ok(Err(_)) | Err(_) => Err(HashRefused),
        }
    }

    fn submit(
        &self,
        ticket: Ticket,
        work: Option<Work>,
    ) -> Result<oneshot::Receiver<Result<(), HashRefused>>, HashRefused> {
        let (caller, ended) = oneshot::channel();
        let pushed = self
            .shared
            .inner
            .lock()
            .queue
            .push(ticket, Job { work, caller }, Instant::now());
        if let Some((full, displaced)) = pushed.map_err(|full| self.shared.refused(full))? {
            let _ = displaced.caller.send(Err(self.shared.refused(full)));
        }
        if self.in_place {
            self.shared.work_off();
        } else {
            self.shared.arrived.notify_one();
        }
        Ok(ended)
    }
}

impl Drop for HashQueue {
    fn drop(&mut self) {
        self.shared.inner.lock().closed = true;
        self.shared.arrived.notify_all();
    }
}

/// Figures of a hash queue; totals count from the start of the process.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct HashFigures {
    pub threads: usize,
    pub waiting: usize,
    pub in_flight: usize,
    pub computed_total: u64,
    /// Time that threads spent hashing, in microseconds.
    pub busy_us_total: u64,
    /// Refused because one user, address or client had too many passwords waiting.
    pub refused_lane_total: u64,
    /// Refused because the whole queue was full.
    pub refused_overload_total: u64,
}

type Work = Box<dyn FnOnce(&mut HashMemory) + Send>;

struct Job {
    /// None if it only takes a turn.
    work: Option<Work>,
    /// Told when the work is done or displaced. Sending fails if the caller has given up, which is fine.
    caller: oneshot::Sender<Result<(), HashRefused>>,
}

struct Shared {
    inner: Mutex<Inner>,
    arrived: Condvar,
    computed: AtomicU64,
    busy_us: AtomicU64,
    refused_lane: AtomicU64,
    refused_overload: AtomicU64,
}

struct Inner {
    queue: FairQueue<Job>,
    in_flight: usize,
    closed: bool,
}

impl Inner {
    fn pop(&mut self) -> Option<(u64, Job)> {
        let next = self.queue.pop(Instant::now())?;
        self.in_flight += 1;
        Some(next)
    }
}

impl Shared {
    fn new(threads: usize) -> Self {
        let bounds = Bounds {
            per_user: limits::HASHES_WAITING_PER_USER,
            per_address: limits::HASHES_WAITING_PER_ADDRESS_AND_THREAD * threads,
            per_client: limits::HASHES_WAITING_PER_CLIENT_AND_THREAD * threads,
            total: limits::HASHES_WAITING_PER_THREAD * threads,
            is_one_per_user: true,
        };
        Self {
            inner: Mutex::new(Inner {
                queue: FairQueue::new(bounds),
                in_flight: 0,
                closed: false,
            }),
            arrived: Condvar::new(),
            computed: AtomicU64::new(0),
            busy_us: AtomicU64::new(0),
            refused_lane: AtomicU64::new(0),
            refused_overload: AtomicU64::new(0),
        }
    }

    /// Counts a job that found no room or lost its place.
    fn refused(&self, full: Full) -> HashRefused {
        let count = match full {
            Full::User | Full::Address | Full::Client => &self.refused_lane,
            Full::Total => &self.refused_overload,
        };
        count.fetch_add(1, Ordering::Relaxed);
        HashRefused
    }

    /// The loop of one thread. Before a caller gets its result, the figures are updated and the user's next item may
    /// run.
    fn work(&self) {
        let mut memory = HashMemory::new();
        while let Some((user, job)) = self.next(&mut memory) {
            self.perform(user, job, &mut memory);
        }
    }

    /// Computes all waiting jobs.
    fn work_off(&self) {
        let mut memory = HashMemory::new();
        loop {
            let next = self.inner.lock().pop();
            let Some((user, job)) = next else { return };
            self.perform(user, job, &mut memory);
        }
    }

    fn perform(&self, user: u64, Job { work, caller }: Job, memory: &mut HashMemory) {
        // After a panic the job gets no result, which counts as a refusal, and the thread continues with the next.
        let took = match work {
            Some(work) if !caller.is_closed() => catch_unwind(AssertUnwindSafe(|| Some(self.timed(work, memory)))),
            Some(_) | None => Ok(None),
        };
        {
            let mut inner = self.inner.lock();
            inner.queue.done(user, took.as_ref().ok().copied().flatten());
            inner.in_flight -= 1;
        }
        // Another thread may have skipped this user's next item and gone to sleep.
        self.arrived.notify_one();
        if took.is_ok() {
            let _ = caller.send(Ok(()));
        }
    }

    fn timed(&self, work: Work, memory: &mut HashMemory) -> Duration {
        let started = CpuInstant::now();
        work(memory);
        let took = started.elapsed();
        let busy_us = u64::try_from(took.as_micros()).unwrap_or(u64::MAX);
        self.busy_us.fetch_add(busy_us, Ordering::Relaxed);
        self.computed.fetch_add(1, Ordering::Relaxed);
        took
    }

    /// The next job, or `None` once the queue was dropped. If no job arrives for a while, the memory is released.
    fn next(&self, memory: &mut HashMemory) -> Option<(u64, Job)> {
        loop {
            let mut inner = self.inner.lock();
            loop {
                if inner.closed {
                    return None;
                }
                if let Some(next) = inner.pop() {
                    return Some(next);
                }
                if memory.is_empty() {
                    self.arrived.wait(&mut inner);
                } else if self.arrived.wait_for(&mut inner, limits::HASH_MEMORY_KEPT).timed_out() {
                    break;
                }
            }
            drop(inner);
            *memory = HashMemory::new();
        }
    }
}

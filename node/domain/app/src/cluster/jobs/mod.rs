//! Background jobs, and how each of them is doing.
//!
//! A job works in rounds, and ends each with [`pause`] or [`idle`]. A round succeeds unless the job has called [`fail`].
//! One that takes longer than the job's deadline is reported as a failure, so a loop that never reports is noticed too.
//! These functions apply to the innermost [`Job::watch`] of the calling task, and record nothing outside one.
//!
//! Caveats: a late round is not cancelled, because it may be between two writes. A job that waits for an outside server
//! needs its own timeout to recover. The list belongs to the process, which runs one node.

mod kinds;
mod report;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use quorate_message::{Message, msg};
use quorate_pacing::ServiceKind;
use tokio::runtime::Handle;
use tokio::task::{Id, JoinSet};
use tokio::time::{Instant, sleep};

pub use self::kinds::Job;
pub(crate) use self::report::or_text;
pub use self::report::{JobReport, JobState};

static WATCHED: Mutex<Vec<Arc<Mutex<Progress>>>> = Mutex::new(Vec::new());

tokio::task_local! {
    static CURRENT: Arc<Mutex<Progress>>;
}

/// Long-lived tasks. Each has to name its job. They end when this is dropped.
#[derive(Default)]
pub struct Background(JoinSet<()>);

impl Background {
    pub fn spawn(&mut self, job: Job, work: impl Future<Output = ()> + Send + 'static) -> Id {
        self.spawn_on(job, work, &Handle::current())
    }

    pub fn spawn_on(&mut self, job: Job, work: impl Future<Output = ()> + Send + 'static, runtime: &Handle) -> Id {
        self.0.spawn_on(job.watch(Box::pin(work)), runtime).id()
    }

    /// Gives up the tasks, to wait for them or stop them.
    #[must_use]
    pub fn into_tasks(self) -> JoinSet<()> {
        self.0
    }
}

impl Job {
    /// Runs one of this job's loops, and lists it until it ends.
    pub async fn watch(self, work: impl Future<Output = ()>) {
        let listed = Listed::new(self);
        CURRENT.scope(listed.0.clone(), work).await;
    }
}

/// Ends a round, and waits for the next.
pub async fn pause(time: Duration) {
    idle(sleep(time)).await;
}

/// Ends a round, and waits for more work. The deadline does not apply meanwhile.
pub async fn idle<T>(work: impl Future<Output = T>) -> T {
    /// The next round also starts if the wait is cancelled.
    struct Waiting;

    impl Drop for Waiting {
        fn drop(&mut self) {
            update(|progress| progress.round = Some(Instant::now()));
        }
    }

    update(Progress::end_round);
    let _waiting = Waiting;
    work.await
}

/// Ends a round, and starts the next at once.
pub async fn next_round() {
    idle(async {}).await;
}

/// Marks this round as failed. A job that waits before it tries again calls this in each round until it succeeds.
pub fn fail(reason: Message) {
    update(|progress| (progress.state, progress.has_failed) = (JobState::failed(reason), true));
}

/// Announces when this job next tries the server at an address. The job repeats this in each round while it holds.
pub fn plan(kind: ServiceKind, address: &str, at: Instant) {
    update(|progress| progress.planning.push((kind, address.to_owned(), at)));
}

/// How long until a job of this node tries that server. None if no job [plans](plan) to.
#[must_use]
pub fn next_attempt(kind: ServiceKind, address: &str) -> Option<Duration> {
    let earliest = |progress: &Progress| {
        let plans = progress.plans.iter().filter(|(of, to, _)| *of == kind && to == address);
        plans.map(|(.., at)| *at).min()
    };
    let at = WATCHED.lock().iter().filter_map(|it| earliest(&it.lock())).min()?;
    Some(at.saturating_duration_since(Instant::now()))
}

/// Every job that runs. One with several loops has the worst of their states, and the oldest of their last successes.
#[must_use]
pub fn reports(now_ms: u64) -> Vec<JobReport> {
    let mut all = BTreeMap::<Job, JobReport>::new();
    for progress in WATCHED.lock().iter() {
        let progress = progress.lock();
        let mut report = progress.report(now_ms);
        if let Some(other) = all.remove(&progress.job) {
            report.state = report.state.max(other.state);
            report.last_success_ms = report.last_success_ms.min(other.last_success_ms);
        }
        all.insert(progress.job, report);
    }
    all.into_values().collect()
}

fn update(change: impl FnOnce(&mut Progress)) {
    let _ = CURRENT.try_with(|progress| change(&mut progress.lock()));
}

/// One loop of a job.
struct Progress {
    job: Job,
    /// When the current round started; none between rounds.
    round: Option<Instant>,
    /// Whether the current round has failed.
    has_failed: bool,
    state: JobState,
    last_success: Option<Instant>,
    /// The attempts that the last complete round has announced.
    plans: Vec<(ServiceKind, String, Instant)>,
    /// Those of the current round.
    planning: Vec<(ServiceKind, String, Instant)>,
}

impl Progress {
    fn end_round(&mut self) {
        self.plans = std::mem::take(&mut self.planning);
        if self.round.take().is_some() && !std::mem::take(&mut self.has_failed) {
            (self.state, self.last_success) = (JobState::Running, Some(Instant::now()));
        }
    }

    fn report(&self, now_ms: u64) -> JobReport {
        let deadline = self.job.deadline();
        let mut report = JobReport {
            name: self.job.into_str().to_owned(),
            state: self.state.clone(),
            last_success_ms: (self.last_success).map(|at| now_ms.saturating_sub(at.elapsed().as_millis() as u64)),
        };
        match self.round {
            _ if self.state.is_failing() => {}
            Some(started) if started.elapsed() > deadline => {
                report.state = JobState::failed(msg::job_overdue(deadline.as_secs() / 60));
            }
            Some(_) => {}
            // It has no work left, however long ago the last came.
            None => report.last_success_ms = Some(now_ms),
        }
        report
    }
}

/// A place in the list. A loop that has panicked keeps it until the job is started again.
struct Listed(Arc<Mutex<Progress>>);

impl Listed {
    fn new(job: Job) -> Self {
        let progress = Arc::new(Mutex::new(Progress {
            job,
            round: Some(Instant::now()),
            has_failed: false,
            state: JobState::Running,
            last_success: None,
            plans: Vec::new(),
            planning: Vec::new(),
        }));
        let is_replaced = |other: &Progress| other.job == job && other.state == JobState::Stopped;
        let mut watched = WATCHED.lock();
        watched.retain(|other| !is_replaced(&other.lock()));
        watched.push(progress.clone());
        Self(progress)
    }
}

impl Drop for Listed {
    fn drop(&mut self) {
        match std::thread::panicking() {
            true => self.0.lock().state = JobState::Stopped,
            false => WATCHED.lock().retain(|other| !Arc::ptr_eq(other, &self.0)),
        }
    }
}

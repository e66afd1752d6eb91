//! Repeats one kind of request at a steady rate, one at a time, and counts the results.

use std::sync::Mutex;
use std::sync::atomic::{AtomicBool, AtomicUsize, Ordering::Relaxed};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};

/// Requests that are later than this are skipped, so that no long burst follows a stall.
const BACKLOG: Duration = Duration::from_secs(1);

/// At most one failure of a load is printed in this time.
const ERROR_INTERVAL: Duration = Duration::from_secs(60);

/// How long a session is used before another one replaces it. This is well within its lifetime.
const SESSION_USE: Duration = Duration::from_secs(60);

/// Sends the request with this number, and checks its response.
type Request<'a> = Box<dyn FnMut(usize) -> Result<()> + Send + 'a>;

pub struct Load<'a> {
    pub name: &'static str,
    per_second: f64,
    request: Mutex<Request<'a>>,
    succeeded: AtomicUsize,
    failed: AtomicUsize,
}

impl<'a> Load<'a> {
    pub fn new(name: &'static str, per_second: f64, request: impl FnMut(usize) -> Result<()> + Send + 'a) -> Self {
        Self {
            name,
            per_second,
            request: Mutex::new(Box::new(request)),
            succeeded: AtomicUsize::new(0),
            failed: AtomicUsize::new(0),
        }
    }

    /// A load whose requests need a session. It signs in again after [`SESSION_USE`], and after a failure.
    pub fn with_session<S: Send + 'a>(
        name: &'static str,
        per_second: f64,
        mut sign_in: impl FnMut(usize) -> Result<S> + Send + 'a,
        request: impl Fn(&mut S, usize) -> Result<()> + Send + 'a,
    ) -> Self {
        let mut current: Option<(S, Instant)> = None;
        Self::new(name, per_second, move |number| {
            let (mut session, started) = match current.take() {
                Some((session, started)) if started.elapsed() < SESSION_USE => (session, started),
                _ => (sign_in(number)?, Instant::now()),
            };
            request(&mut session, number)?;
            current = Some((session, started));
            Ok(())
        })
    }

    fn repeat(&self, scale: f64, is_over: &AtomicBool) {
        let mut request = self.request.lock().expect("invariant: only one thread repeats a load");
        let interval = Duration::from_secs(1).div_f64(self.per_second * scale);
        let (mut due, mut quiet_until) = (Instant::now(), Instant::now());
        for number in (0..).take_while(|_| !is_over.load(Relaxed)) {
            let result = request(number);
            let counter = if result.is_ok() { &self.succeeded } else { &self.failed };
            counter.fetch_add(1, Relaxed);
            let now = Instant::now();
            if let Err(error) = result
                && now >= quiet_until
            {
                eprintln!("  … {}: {error:#}", self.name);
                quiet_until = now + ERROR_INTERVAL;
            }
            due = (due + interval).max(now - BACKLOG);
            thread::sleep(due.saturating_duration_since(now));
        }
    }

    /// How many requests have succeeded, and how many have failed.
    pub fn counts(&self) -> (usize, usize) {
        (self.succeeded.load(Relaxed), self.failed.load(Relaxed))
    }

    /// Whether more than 99 % of the requests have succeeded.
    fn is_served(&self) -> bool {
        let (succeeded, failed) = self.counts();
        succeeded > 99 * failed
    }
}

/// Repeats each load on its own thread until `meanwhile` returns.
pub fn repeat_all<T>(loads: &[Load<'_>], scale: f64, meanwhile: impl FnOnce() -> T) -> T {
    let is_over = AtomicBool::new(false);
    thread::scope(|scope| {
        for load in loads {
            scope.spawn(|| load.repeat(scale, &is_over));
        }
        let result = meanwhile();
        is_over.store(true, Relaxed);
        result
    })
}

pub fn require_served(loads: &[Load<'_>]) -> Result<()> {
    let failing = Vec::from_iter(loads.iter().filter(|load| !load.is_served()).map(|load| load.name));
    ensure!(failing.is_empty(), "too many requests failed: {}", failing.join(", "));
    Ok(())
}

//! What a panic does to a running node. It is the same in every build.
//!
//! | A panic in | ends |
//! |---|---|
//! | one request, with its password hash and its questions to a directory | that request |
//! | writing a scheduled backup | that backup |
//! | the statistics, including sled's own threads | at most the statistics |
//! | another background job, or a listener | the node, so that it is restarted with all its parts |
//! | a sender of syslog records or alerts | the process, before it unwinds |
//! | any other thread: consensus, applying the log, writing the log and the audit | the process, before it unwinds |
//!
//! Requests may fail alone because they change replicated state only through the log. Threads are told apart by their
//! names, and one that is not listed here is vital.

use std::backtrace::Backtrace;
use std::io::Write;
use std::panic::{self, PanicHookInfo};
use std::sync::LazyLock;
use std::time::{Duration, Instant};

use parking_lot::Mutex;
use prometheus::{IntCounter, Registry};
use tokio::task::{Id, JoinSet};

use super::log_queue;

#[cfg(panic = "abort")]
compile_error!("build with panic = \"unwind\", or a panic in one request ends the node");

/// The name of the threads that serve requests and run background jobs.
pub const SERVING_THREAD: &str = "node";

/// How the names of threads begin whose panics are caught. The last two are sled's.
const CONTAINED_THREADS: [&str; 7] = [
    SERVING_THREAD,
    "argon2-",
    "chores",
    "staff",
    "backup",
    "sled-io-",
    "log flusher",
];

/// The least time between two reports of contained panics: whoever can cause one can cause thousands.
const REPORT_INTERVAL: Duration = Duration::from_secs(1);

static CONTAINED: LazyLock<IntCounter> = LazyLock::new(|| {
    let help = "Internal errors that ended a request or the statistics, but not this node.";
    IntCounter::new("quorate_panics_total", help).expect("invariant: the name is valid")
});

/// From now on, a panic on a vital thread aborts the process, and any other is counted and logged.
pub fn install_hook() {
    let reported = Mutex::new(None::<Instant>);
    panic::set_hook(Box::new(move |panic: &PanicHookInfo<'_>| {
        if !is_contained(std::thread::current().name()) || quorate_alerts::is_in_vital_task() {
            print(panic);
            abort("it has had an internal error");
        }
        CONTAINED.inc();
        let mut reported = reported.lock();
        if reported.is_none_or(|at| at.elapsed() >= REPORT_INTERVAL) {
            *reported = Some(Instant::now());
            print(panic);
            tracing::error!("an internal error ended a request or a background job; please report it");
        }
    }));
}

/// Ends the process. Its last line names the log entry that this thread was applying, if any.
pub(super) fn abort(why: &str) -> ! {
    match quorate_replica::entry_being_applied() {
        Some(index) => tracing::error!(
            why,
            "this node is stopping immediately because it cannot apply log entry {index}; please report it. \
             If all nodes stop at this entry, follow the runbook \"All nodes crash\""
        ),
        None => tracing::error!("this node is stopping immediately because {why}; please report it"),
    }
    log_queue::drain();
    std::process::abort()
}

/// Through the queue of the log, because the standard hook would wait for the log's reader.
fn print(panic: &PanicHookInfo<'_>) {
    let thread = std::thread::current();
    let text = format!(
        "thread '{}' {panic}\n{}\n",
        thread.name().unwrap_or("?"),
        Backtrace::capture()
    );
    let _ = log_queue::Writer.write_all(text.as_bytes());
}

/// Registers the counter of contained panics.
pub(super) fn register(registry: &Registry) -> prometheus::Result<()> {
    registry.register(Box::new(CONTAINED.clone()))
}

/// Waits until one of the tasks has panicked, other than the `dispensable` one, and returns the message.
pub(super) async fn first_in(tasks: &mut JoinSet<()>, dispensable: Option<Id>) -> String {
    while let Some(ended) = tasks.join_next().await {
        match ended {
            Err(error) if error.is_panic() && Some(error.id()) != dispensable => return error.to_string(),
            Ok(()) | Err(_) => {}
        }
    }
    std::future::pending().await
}

fn is_contained(thread: Option<&str>) -> bool {
    thread.is_some_and(|name| CONTAINED_THREADS.iter().any(|start| name.starts_with(start)))
}

#[cfg(test)]
mod tests {
    use std::os::unix::process::ExitStatusExt;
    use std::process::Command;

    use super::*;

    const THREAD: &str = "QUORATE_TEST_PANICKING_THREAD";

    /// The hook belongs to the whole process, so the test runs itself in other ones.
    #[test]
    fn a_panic_ends_the_process_only_on_a_vital_thread() {
        if let Ok(name) = std::env::var(THREAD) {
            install_hook();
            let thread = std::thread::Builder::new().name(name).spawn(|| panic!("a planted bug"));
            assert!(thread.unwrap().join().is_err());
            return assert_eq!(CONTAINED.get(), 1);
        }
        let run = |thread: &str| {
            let mut test = Command::new(std::env::current_exe().unwrap());
            test.arg("a_panic_ends_the_process_only_on_a_vital_thread");
            test.env(THREAD, thread).output().unwrap().status
        };
        for thread in ["node", "argon2-3", "chores", "sled-io-7"] {
            assert!(run(thread).success(), "{thread}");
        }
        for thread in ["quorate-raft", "quorate-start", "log-flush", "audit-archive"] {
            assert_eq!(
                run(thread).signal(),
                Some(rustix::process::Signal::ABORT.as_raw()),
                "{thread}"
            );
        }
    }

    #[test]
    fn a_vital_task_logs_its_panic_and_ends_the_process() {
        if let Ok(name) = std::env::var(THREAD) {
            install_hook();
            let thread = std::thread::Builder::new().name(name).spawn(|| {
                // Reports of contained panics are limited, which must not hide the next one.
                let _ = panic::catch_unwind(|| panic!("in a request"));
                let runtime = tokio::runtime::Builder::new_current_thread().build().unwrap();
                runtime.block_on(quorate_alerts::vital(async { panic!("in a sender") }));
            });
            return drop(thread.unwrap().join());
        }
        let mut test = Command::new(std::env::current_exe().unwrap());
        test.arg("a_vital_task_logs_its_panic_and_ends_the_process");
        let ended = test.env(THREAD, SERVING_THREAD).output().unwrap();
        assert_eq!(ended.status.signal(), Some(rustix::process::Signal::ABORT.as_raw()));
        assert!(String::from_utf8_lossy(&ended.stderr).contains("in a sender"));
    }

    #[tokio::test]
    async fn a_job_that_panics_is_found_unless_it_is_dispensable() {
        let mut jobs = JoinSet::new();
        jobs.spawn(async {});
        let statistics = jobs.spawn(async { panic!("in the statistics") });
        let id = statistics.id();
        jobs.spawn(async move {
            while !statistics.is_finished() {
                tokio::task::yield_now().await;
            }
            panic!("in another job");
        });
        assert!(first_in(&mut jobs, Some(id)).await.contains("in another job"));
    }
}

//! Threads of low priority, for work that no RADIUS login waits for: checking, repairing and indexing the audit, the
//! statistics, and RSA signatures. The work of staff has another set of such threads.
//!
//! That work comes in bursts of many milliseconds, and at the same moment on every node. At normal priority, each burst
//! would hold up the logins under way.
//!
//! Caveat: while logins take all processors, dashboards fall behind, and searches read more of the audit itself.

use std::io;

use quorate_web::limits::{STAFF_BLOCKING_THREADS, STAFF_WORKERS};
use rustix::process::{getpriority_process, setpriority_process};
use tokio::runtime::{Builder, Handle, Runtime};

/// Beside a busy thread of normal priority, a chore gets a tenth of the processor: little, but it never starves.
const NICE: i32 = 10;

/// Its tasks end when it is dropped.
pub(super) struct Chores(Option<Runtime>);

impl Chores {
    /// # Errors
    /// When the system provides no thread.
    pub(super) fn start() -> io::Result<Self> {
        Self::build(Builder::new_multi_thread().worker_threads(1).thread_name("chores"))
    }

    /// The threads of the [`quorate_web::StaffPool`].
    ///
    /// # Errors
    /// When the system provides no thread.
    pub(super) fn for_staff() -> io::Result<Self> {
        Self::build(
            Builder::new_multi_thread()
                .worker_threads(STAFF_WORKERS)
                .max_blocking_threads(STAFF_BLOCKING_THREADS)
                .thread_name("staff"),
        )
    }

    fn build(builder: &mut Builder) -> io::Result<Self> {
        let runtime = builder.on_thread_start(lower_priority).enable_all().build()?;
        Ok(Self(Some(runtime)))
    }

    pub(super) fn handle(&self) -> &Handle {
        self.0.as_ref().expect("invariant: only dropping takes it").handle()
    }
}

impl Drop for Chores {
    /// Otherwise the runtime would wait for its threads, which a task must not do.
    fn drop(&mut self) {
        if let Some(runtime) = self.0.take() {
            runtime.shutdown_background();
        }
    }
}

/// On Linux, this concerns the calling thread alone. Where the system refuses, the thread keeps the node's priority.
fn lower_priority() {
    if getpriority_process(None).is_ok_and(|nice| nice < NICE) {
        let _ = setpriority_process(None, NICE);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn niceness() -> i32 {
        getpriority_process(None).unwrap()
    }

    #[tokio::test]
    async fn chores_and_their_blocking_work_have_a_lower_priority_and_nothing_else_has() {
        let before = niceness();
        let chores = Chores::start().unwrap();
        let both = async { [niceness(), tokio::task::spawn_blocking(niceness).await.unwrap()] };
        assert_eq!(chores.handle().spawn(both).await.unwrap(), [before.max(NICE); 2]);
        assert_eq!(niceness(), before);
    }
}

//! Keeps file access and long computations off the threads that answer requests.

use tokio::runtime::{Handle, RuntimeFlavor};
use tokio::task::{JoinError, spawn_blocking};

/// Runs `work` on a thread that may block.
///
/// A node's runtime has several threads. One with a single thread, as in the simulator, runs `work` in place: the
/// moment at which another thread finishes differs between runs, so a seed could not be repeated.
///
/// # Errors
/// If `work` panics on its thread, or the runtime is shutting down.
pub async fn run_blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<T, JoinError> {
    match Handle::current().runtime_flavor() {
        RuntimeFlavor::CurrentThread => Ok(work()),
        _ => spawn_blocking(work).await,
    }
}

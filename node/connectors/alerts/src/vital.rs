//! Tasks that no one waits for, and that must not end unnoticed.

/// Runs `work`, and aborts the process if it panics. A node that is restarted sends its audit and its alerts again; one
/// that had lost such a task would look healthy and send nothing.
pub async fn vital<T>(work: impl Future<Output = T>) -> T {
    let _guard = AbortOnPanic;
    work.await
}

struct AbortOnPanic;

impl Drop for AbortOnPanic {
    fn drop(&mut self) {
        if std::thread::panicking() {
            std::process::abort();
        }
    }
}

//! Tasks that no one waits for, and that must not end unnoticed.

tokio::task_local! {
    static VITAL: ();
}

/// Runs `work` with a mark that makes the node's panic hook end the process. A node that is restarted sends its audit
/// and its alerts again; one that had lost such a task would look healthy and send nothing.
pub async fn vital<T>(work: impl Future<Output = T>) -> T {
    VITAL.scope((), work).await
}

/// Whether the caller runs inside [`vital`].
pub fn is_in_vital_task() -> bool {
    VITAL.try_with(|()| ()).is_ok()
}

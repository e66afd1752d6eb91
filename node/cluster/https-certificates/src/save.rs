//! Writes certificates and keys to disk, on a thread that no login waits for.

use std::io;
use std::path::Path;

use parking_lot::Mutex;
use quorate_storage::write_whole;
use tokio::task::spawn_blocking;
use zeroize::Zeroizing;

/// A write continues when its task is cancelled, and must not mix with a write by the task that replaces it.
static WRITING: Mutex<()> = Mutex::new(());

/// Replaces the file atomically.
pub async fn save(file: &Path, content: &[u8]) -> io::Result<()> {
    let (file, content) = (file.to_owned(), Zeroizing::new(content.to_vec()));
    let write = move || {
        let _writing = WRITING.lock();
        write_whole(&file, &[&content])
    };
    spawn_blocking(write).await?
}

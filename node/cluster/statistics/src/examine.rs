//! The check of an existing store, in a process of its own.
//!
//! sled panics when it opens certain damaged files (a truncated one is enough), also on threads that all its stores
//! share, and cannot be relied on afterwards. So a node never opens files that were not first opened and read
//! completely by a process that may die of them.

use std::io;
use std::path::Path;
use std::process::{Command, Stdio};

use tokio::time::timeout;

use crate::limits::EXAMINATION;
use crate::store::{Store, Unusable};

/// The exit code of a process that could not examine a store, but not because of the store: a full disk, for example.
pub const INCONCLUSIVE: i32 = 4;

/// Makes the command that runs [`examine`] on this directory in a process of its own. It must succeed only if that
/// does, and may print why not; for errors that are [passing](Unusable::is_passing), it ends with [`INCONCLUSIVE`].
pub type Examiner = Box<dyn Fn(&Path) -> Command + Send + Sync>;

/// Opens a store, reads all of it, and closes it again.
///
/// # Errors
/// Why it cannot be used.
///
/// # Panics
/// If sled does.
pub fn examine(dir: &Path) -> Result<(), Unusable> {
    Store::open(dir)?.verify()
}

/// Waits for the verdict of such a process.
pub(crate) async fn verdict(command: Command) -> Result<(), Unusable> {
    let mut command = tokio::process::Command::from(command);
    command.stdin(Stdio::null()).stderr(Stdio::null()).kill_on_drop(true);
    let damaged = |why: &str| Err(Unusable::Damaged(why.to_owned()));
    match timeout(EXAMINATION, command.output()).await {
        Ok(Ok(output)) if output.status.success() => Ok(()),
        Ok(Ok(output)) => match String::from_utf8_lossy(&output.stdout).trim() {
            said if output.status.code() == Some(INCONCLUSIVE) => Err(io::Error::other(said).into()),
            "" => damaged("sled cannot open it"),
            said => damaged(said),
        },
        Ok(Err(error)) => Err(error.into()),
        Err(_) => damaged("reading it takes too long"),
    }
}

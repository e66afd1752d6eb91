//! The setup that a machine offers at its first start. Its pages are part of the console.
//!
//! ```text
//! empty directory ─► waiting ─► init ─────► node, code open ─► administrator ─► finished
//!                       └─────► join, restore ─────────────────────────────────────┘
//! ```
//!
//! [`Waiting`] runs until the pages or a command have created a node. [`FirstNode`] continues the setup in the running
//! node. Both store the code and the progress in the [`Notes`], so that the setup survives a restart.
//!
//! Only an empty data directory and `init` start a setup. Damage never starts one, and neither does the upgrade of a
//! cluster that has no administrator.
//!
//! [`SampleHistory`] fills the new cluster of `quorate demo` with sample logins, and [`SampleApps`] sign in to it.

#![forbid(unsafe_code)]
#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a panic is a failing test"))]

mod announce;
pub mod limits;
mod machine;
mod notes;
mod probe;
mod sample_apps;
mod sample_history;
#[cfg(test)]
mod tests;
mod waiting;

use std::path::Path;
use std::{fs, io};

use quorate_storage::DataDir;

pub use self::announce::announce_certificate;
pub use self::machine::FirstNode;
pub use self::notes::{Notes, discard, is_new_cluster, mark_new_cluster};
pub use self::probe::TlsProber;
pub use self::sample_apps::SampleApps;
pub use self::sample_history::{SampleHistory, SetClock};
pub use self::waiting::{HandOver, SetupQueue, Waiting};

/// Whether the data directory is known to hold nothing of a node. One that cannot be read is not.
pub fn is_vacant(data_dir: &Path) -> bool {
    match fs::read_dir(data_dir) {
        Ok(mut entries) => entries.all(|entry| entry.is_ok_and(|entry| DataDir::predates_node(&entry.path()))),
        // A link to nowhere is a disk that is not mounted.
        Err(error) => error.kind() == io::ErrorKind::NotFound && !data_dir.is_symlink(),
    }
}

//! The client side of the command line: the commands that call a node's API or test it over RADIUS, and the output,
//! prompts and exit codes that all commands share.
//!
//! This crate does not start nodes or read their configuration. The `quorate` binary adds the commands that do, and
//! provides the little that is needed here through [`Local`].
//!
//! Every command returns [`exit::Done`]. The binary turns an [`exit::Failure`] into an error message and an exit code.

#![forbid(unsafe_code)]

pub mod api;
pub mod booleans;
mod commands;
pub mod configuration;
pub mod confirm;
pub mod durations;
pub mod exit;
pub mod fields;
pub mod labels;
pub mod limits;
mod listing;
pub mod lists;
mod lockouts;
pub mod mistake;
mod names;
mod objects;
mod options;
pub mod otpauth;
pub mod output;
pub mod pem_file;
mod table;
pub mod terminal;
mod times;
mod version;
pub mod wrap;

use std::{
    fmt::Debug,
    path::{Path, PathBuf},
};

pub use commands::{Command, audit::export as audit_files, status, weakest};
use quorate_api::{AuditVerification, JournalPage};

use self::{
    api::Connection,
    audit_files::StoredAudit,
    exit::{Done, Failure, OrFail},
    output::Format,
};

/// The note in the help of a command `create` whose result cannot be undone automatically.
pub const PERMANENT_CREATION: &str = "--confirm-within does not apply to this command: what it creates is not undone.";

/// The options that all commands share.
#[derive(Debug, Clone)]
pub struct Context {
    /// The value of `--config`.
    pub config_file: Option<PathBuf>,
    pub format: Format,
    pub local: &'static dyn Local,
}

impl Context {
    /// Reports the success of a command that has no other result.
    pub fn done(&self, sentence: String) {
        self.format.show(&serde_json::json!({ "done": sentence }), |_| sentence);
    }
}

/// What only the binary can do, because it needs the node's configuration or the server's libraries.
pub trait Local: Debug + Sync {
    /// The admin socket of the node on this machine.
    fn socket(&self, context: &Context) -> Done<PathBuf>;

    /// Verifies the chain and the signatures of the audit export in `dir`. The other arguments are the options of
    /// `quorate audit verify`.
    fn verify_audit_export(
        &self,
        dir: &Path,
        ca: Option<&Path>,
        earlier: Option<&Path>,
        expected_head: Option<String>,
    ) -> Done<AuditVerification>;

    /// The records in the journal of the node on this machine, which must not be running.
    fn read_journal(&self, context: &Context) -> Done<JournalPage>;

    /// The audit log of the node on this machine, if `failure` at the node that `at` selects means that it is stopped.
    /// Otherwise returns `failure`.
    fn read_audit(&self, context: &Context, at: &Connection, failure: Failure) -> Done<StoredAudit>;

    /// Checks the statistics store of a node that is not running.
    fn examine_statistics(&self, dir: &Path) -> Done;

    /// Prints the message providers that this release has presets for.
    fn show_gateway_presets(&self, format: Format);
}

/// Runs a command on a single-threaded runtime; a node has its own runtime.
pub fn block_on<T>(command: impl Future<Output = Done<T>>) -> Done<T> {
    tokio::runtime::Builder::new_current_thread()
        .enable_all()
        .build()
        .or_fail("cannot start the async runtime")?
        .block_on(command)
}

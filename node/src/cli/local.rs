//! The few parts of the client's commands that need the node's configuration or the server's libraries.

use std::path::{Path, PathBuf};

use quorate_api::AuditVerification;
use quorate_cli::{
    Context, Local,
    exit::{Done, Exit, Failure},
    output::{Format, say},
};

use super::{audit_export, gateway_presets, load_config};

#[derive(Debug)]
pub struct ThisMachine;

impl Local for ThisMachine {
    fn socket(&self, context: &Context) -> Done<PathBuf> {
        Ok(load_config(context)?.api.socket)
    }

    fn verify_audit_export(
        &self,
        dir: &Path,
        ca: Option<&Path>,
        earlier: Option<&Path>,
        expected_head: Option<String>,
    ) -> Done<AuditVerification> {
        audit_export::verify(dir, ca, earlier, expected_head)
    }

    /// The node that started this process reads the reason from standard output. The exit code tells it whether to
    /// retry.
    fn examine_statistics(&self, dir: &Path) -> Done {
        const _: () = assert!(Exit::Unavailable as i32 == quorate_statistics::INCONCLUSIVE);
        quorate_statistics::examine(dir).map_err(|error| {
            say(&error);
            let exit = match error.is_passing() {
                true => Exit::Unavailable,
                false => Exit::Failed,
            };
            Failure::new(exit, format!("{}: {error}", dir.display()))
        })
    }

    fn show_gateway_presets(&self, format: Format) {
        format.show(&gateway_presets::json(), |_| gateway_presets::text());
    }
}

//! The few parts of the client's commands that need the node's configuration or the server's libraries.

use std::path::{Path, PathBuf};

use quorate_api::{AuditVerification, JournalPage};
use quorate_cli::{
    Context, Local,
    api::Connection,
    audit_files::StoredAudit,
    exit::{Done, Exit, Failure},
    output::{Format, remark, say},
};

use super::{audit_export, gateway_presets, load_config, stopped};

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

    fn read_journal(&self, context: &Context) -> Done<JournalPage> {
        let config = load_config(context)?;
        super::node::owner::act_as_owner(&config)?;
        let (journal, state) = crate::boot::journal::read_with_state(&config)?;
        let state = state.unwrap_or_else(|| {
            remark("note: this node's other data cannot be read, so some records have IDs instead of names");
            quorate_core::State::default()
        });
        let records = journal.by_entry(0..u64::MAX).flatten();
        Ok(JournalPage {
            items: Vec::from_iter(records.map(|it| quorate_web::audit_record(&state, &it))),
            damaged: journal.is_damaged,
            earlier: None,
            next: None,
        })
    }

    fn read_audit(&self, context: &Context, at: &Connection, failure: Failure) -> Done<StoredAudit> {
        stopped::audit(stopped::read(context, at, failure)?)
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

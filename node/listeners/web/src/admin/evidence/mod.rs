//! The evidence for a period: a tar or ZIP file with a printable page and CSV files, in English and UTC.
//!
//! It is sent while the audit is read, so its memory does not grow with the number of records. The page comes last, and
//! names everything that was left out. After an error, the download is aborted.

mod archive;
mod exemptions;
mod keep_alive;
mod logins;
mod page;
mod period;
mod today;

use std::io;
use std::ops::{ControlFlow, Range};

use quorate_api::{AuditVerification, Binary, EvidenceFormat, EvidenceQuery, Nothing, ProblemKind};
use quorate_core::{Actor, Permission, State};
use quorate_message::{msg, utc};
use tokio::runtime::Handle;
use tokio::sync::mpsc::channel;
use tokio::time::Instant;

use self::{archive::Archive, period::Period};
use super::{audit, backups::body_of_chunks};
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::limits;
use crate::site::Site;

/// One export.
struct Evidence {
    site: Site,
    actor: Actor,
    period_ms: Range<u64>,
    now_ms: u64,
    has_quorum: bool,
    deadline: Instant,
}

pub(crate) async fn export(call: Call<Nothing>) -> Answer<Binary> {
    let EvidenceQuery {
        since_ms,
        until_ms,
        format,
    } = call.query()?;
    if since_ms >= until_ms {
        return Err(Failure::field("since_ms", msg::is_after_end(), msg::use_earlier_time()));
    }
    let (site, actor) = (call.site, call.actor);
    let turn = site.evidence_turns.clone().try_acquire_owned();
    let turn = turn.map_err(|_| Failure::new(ProblemKind::Overloaded).detail(msg::evidence_in_progress()))?;
    tracing::info!(actor = %quorate_app::actor_id(actor), since_ms, until_ms, "exporting evidence");
    let has_quorum = site.replica.commit_status().has_quorum;
    // Without a quorum nothing can be recorded. The page then says that it may be incomplete.
    if has_quorum {
        site.administrator
            .listings
            .export_evidence(actor, since_ms, until_ms)
            .await?;
    }
    let evidence = Evidence {
        actor,
        period_ms: since_ms..until_ms,
        now_ms: site.clock.now_ms(),
        has_quorum,
        deadline: Instant::now() + limits::EVIDENCE,
        site,
    };
    let ((to, files), (client, from)) = (channel(1), channel(1));
    let writer = tokio::task::spawn_blocking(move || {
        let folder = format!("evidence-{}", utc(evidence.now_ms).replace(' ', "-").replace(':', ""));
        let archive = Archive::new(to, format.unwrap_or(EvidenceFormat::Tar), folder, evidence.now_ms);
        let written = evidence.write(&archive).and_then(|()| archive.end());
        drop(turn);
        written
    });
    tokio::spawn(keep_alive::relay(files, writer, client));
    Ok(Reply::file(body_of_chunks(from)))
}

impl Evidence {
    fn write(&self, archive: &Archive) -> io::Result<()> {
        let state = self.site.replica.state();
        let today = today::sections(archive, &state, self.actor, self.now_ms);
        let verification = self.verify(&state)?;
        let mut period = Period::new(archive, &state);
        let gaps = self
            .site
            .audit
            .read_period(&self.period_ms, self.deadline, &mut |record| {
                period.add(record);
                match archive.is_abandoned() {
                    true => ControlFlow::Break(()),
                    false => ControlFlow::Continue(()),
                }
            });
        let gaps = gaps.map_err(io::Error::other)?;
        archive.add(
            "report.html",
            &page::write(self, &state, verification.as_ref(), &gaps, &period.sections(), &today),
        );
        Ok(())
    }

    /// None for staff with scopes. It can take minutes, so the download must have started.
    fn verify(&self, state: &State) -> io::Result<Option<AuditVerification>> {
        if self.actor.permit(state, Permission::ReadWholeAudit).is_err() {
            return Ok(None);
        }
        let verified = Handle::current().block_on(audit::verification(&self.site, None));
        verified.map(Some).map_err(io::Error::other)
    }
}

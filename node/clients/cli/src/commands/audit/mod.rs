//! `quorate audit`: searches, verifies and exports the audit log.

mod evidence;
pub mod export;
mod filter;
pub(super) mod journal;
mod keep;
pub(super) mod list;
mod verify;

use std::path::PathBuf;

use clap::{Args, Subcommand};

use self::{evidence::Evidence, filter::Filter, keep::Retain, verify::Verify};
use crate::{Context, api::Connection, exit::Done, limits};

/// Search, verify and export the audit log, the tamper-evident record of all logins and changes
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate audit list --user alice          # why could alice not log in?
  quorate audit list --client vpn --result rejected --since 24h
  quorate audit list --after 0             # the oldest records first
  quorate audit list --since 2026-11-01 --until 2026-11-02 --last 1000 --json
  quorate audit show 4711                  # old and new values of a change
  quorate audit follow                     # until Ctrl-C
  quorate audit follow --json | jq 'select(.kind == \"login_rejected\")'
  quorate audit status                     # size, index, signatures
  quorate audit retention --max-age 365d --gib 50
  quorate audit verify                     # prints the head; store it elsewhere
  quorate audit verify --expected-head 9f…
  quorate audit evidence --since 2026-07-01 --until 2026-10-01 --output q3.tar
  quorate audit export /mnt/audit/2026-11
  quorate audit verify --dir /mnt/audit/2026-11 --ca ca.pem \\
      --earlier /mnt/audit/2026-10/heads.json")]
pub struct AuditCommand {
    #[command(flatten)]
    at: Connection,
    #[command(subcommand)]
    action: Action,
}

#[derive(Debug, Subcommand)]
enum Action {
    /// List records, the newest last
    List {
        #[command(flatten)]
        filter: Filter,
        /// Show this many of the newest records
        #[arg(long, value_name = "N", default_value_t = 50, value_parser = clap::value_parser!(u32).range(1..=1000))]
        last: u32,
        /// Only records before this sequence number
        #[arg(long, value_name = "SEQ", conflicts_with = "after")]
        before: Option<u64>,
        /// Show the records that follow this sequence number instead of the newest ones; 0 starts at the first record
        #[arg(long, value_name = "SEQ")]
        after: Option<u64>,
        /// List only the journal of this isolated node, which has its own sequence numbers
        #[arg(long)]
        journal: bool,
    },
    /// Show one record. For a change, this includes the old and new values
    Show {
        /// Sequence number of the record
        seq: u64,
    },
    /// Show new records as they arrive, until Ctrl-C; with --json, one per line
    Follow {
        #[command(flatten)]
        filter: Filter,
        /// Start after this sequence number instead of now; 0 starts at the first record
        #[arg(long, value_name = "SEQ")]
        after: Option<u64>,
    },
    /// Show the size, index and signatures of the audit log
    Status,
    Retention(Retain),
    Verify(Verify),
    Evidence(Evidence),
    /// Export the audit log and its signatures to a directory, for an auditor. Segments that the directory already has
    /// are not downloaded again
    ///
    /// This also works without a quorum, and on a stopped node. The export is then marked as possibly behind.
    Export {
        /// Directory to write to; created if necessary
        dir: PathBuf,
    },
}

impl AuditCommand {
    pub async fn perform(self, context: &Context) -> Done {
        let format = context.format;
        match self.action {
            Action::Verify(verify) if verify.is_offline() => verify.offline(context),
            Action::Verify(verify) => {
                let api = self.at.api(context)?.with_timeout(limits::VERIFY_TIMEOUT);
                verify.online(&api, format).await
            }
            Action::Evidence(evidence) => {
                let api = self.at.api(context)?.with_timeout(limits::VERIFY_TIMEOUT);
                evidence.perform(&api).await
            }
            Action::List {
                filter,
                last,
                before,
                after,
                journal,
            } => {
                let (query, api) = (filter.query(last, before, after)?, self.at.api(context)?);
                match journal {
                    true => journal::list(&api, format, &query).await,
                    false => list::list(&api, format, &query).await,
                }
            }
            Action::Follow { filter, after } => {
                let query = filter.following(after)?;
                list::follow(&self.at.api(context)?, format, query).await
            }
            Action::Show { seq } => list::show(&self.at.api(context)?, format, seq).await,
            Action::Status => keep::status(&self.at.api(context)?, format).await,
            Action::Retention(retain) => retain.perform(&self.at.api(context)?, format).await,
            Action::Export { dir } => export::export(context, &self.at, &dir).await,
        }
    }
}

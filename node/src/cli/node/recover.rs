//! `quorate recover`: creates a new cluster from a node whose cluster has lost its majority.

use std::path::PathBuf;

use clap::Args;
use quorate_cli::{
    Context,
    exit::{Done, Failure},
    output::{Table, duration, facts, now_ms},
};
use quorate_core::restore::LaterAudit;
use quorate_message::utc;
use quorate_raft::recovery::Presence;
use serde::Serialize;

use super::isolated::{self, IsolatedNode};
use super::lost_entries::LostEntries;
use super::restore::{CA_IS_KEPT, NewCluster, NewerAudit};
use crate::{
    boot::{CaChoice, Survivor},
    cli::{audit_export, block_on, load_config},
    config::Config,
};

/// Create a new cluster from this node, after a majority of nodes is permanently lost
///
/// Use this only as a last resort. If you can restart the other nodes, do that instead, and no data is lost. Stop this
/// node first. The command fails if another member still answers, or if --gone does not list all other members.
///
/// Changes that did not reach this node are lost. To prevent the reuse of codes that the other nodes accepted,
/// authenticator apps are rejected for a minute or two, and counter-based tokens (HOTP, YubiKey) are suspended until
/// they are verified with a valid code. Recovery, temporary and registration codes must be replaced.
///
/// The new cluster keeps the CA, so load balancers, Prometheus, scripts, PAM and Windows machines need no change. If a
/// node or its disk was stolen, see --new-ca.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  systemctl stop quorate
  quorate recover --dry-run          # shows which data may be lost
  quorate recover --gone mfa-2,mfa-3 && systemctl start quorate
  quorate recover --gone mfa-2,mfa-3 --audit /mnt/audit/newest
  quorate recover --stop-before 4711 --dry-run  # if entry 4711 crashes all nodes")]
pub struct Recover {
    /// Names of all other members. This confirms that they are off and will never be started with their current data
    #[arg(long, value_name = "NAMES", value_delimiter = ',')]
    gone: Vec<String>,
    /// Show how recent this node's data is and what may be lost, without changing anything
    #[arg(long, conflicts_with_all = ["gone", "strict", "audit", "new_ca", "reverted"])]
    dry_run: bool,
    /// Reject time-based codes for about an hour. Use this if a token may have been resynchronised, or the TOTP window
    /// widened, while this node was out of contact
    #[arg(long)]
    strict: bool,
    /// A newer export of the audit log. Anything that it shows as disabled, lost or deleted after this node's last
    /// entry is disabled again
    #[arg(long, value_name = "DIR")]
    audit: Option<PathBuf>,
    /// Replace the CA. Use this if a node or its disk was stolen. All clients that trust the previous CA fail until
    /// they have the new one
    #[arg(long)]
    new_ca: bool,
    /// Recover even if this node is a majority on its own. Use this if all nodes were reverted to snapshots
    #[arg(long)]
    reverted: bool,
    /// Leave out this log entry and all later ones. Use this if all nodes crash because they cannot apply it
    #[arg(long, value_name = "ENTRY")]
    stop_before: Option<u64>,
}

/// What `--dry-run --json` prints.
#[derive(Serialize)]
struct Findings {
    /// The time of the last change that this node has.
    state_ms: u64,
    /// Term, leader and index of its last entry. The survivor with the greatest, compared in this order, is the best.
    position: [u64; 3],
    others: Vec<Member>,
    /// Whether this node has the journal of an isolation, which the new cluster records.
    has_journal: bool,
    /// The other nodes that may serve in isolation. Their journals are not recorded.
    isolated_nodes: Vec<IsolatedNode>,
    /// What `--stop-before` leaves out.
    #[serde(skip_serializing_if = "Option::is_none")]
    lost_entries: Option<LostEntries>,
}

#[derive(Serialize)]
struct Member {
    name: String,
    address: String,
    answers: bool,
}

/// What `--json` prints.
#[derive(Serialize)]
struct Report {
    #[serde(flatten)]
    cluster: NewCluster,
    #[serde(flatten)]
    findings: Findings,
    #[serde(flatten)]
    newer: NewerAudit,
}

impl Recover {
    pub fn perform(self, context: &Context) -> Done {
        let config = crate::cli::key::with_passphrase(load_config(context)?)?;
        super::owner::act_as_owner(&config)?;
        block_on(self.recover(context, &config))
    }

    async fn recover(self, context: &Context, config: &Config) -> Done {
        let survivor = Survivor::examine(config, self.reverted, self.stop_before).await?;
        let findings = Findings::of(&survivor);
        if self.dry_run {
            let gone = survivor.other_names().join(",");
            context.format.show(&findings, |findings| findings.text(&gone));
            return Ok(());
        }
        let export = |dir| audit_export::since(dir, &survivor.remains.state, audit_export::Source::Survivor);
        let since = match (&self.audit, &survivor.remains.lost) {
            (Some(dir), None) => export(dir)?,
            (Some(dir), Some(lost)) => lost.effects.replaced_by(export(dir)?).ok_or_else(|| {
                Failure::refused("the export ends before this node's log does")
                    .advise("use a newer one, or omit --audit")
            })?,
            (None, Some(lost)) => lost.effects.clone(),
            (None, None) => LaterAudit::default(),
        };
        let audit_records = since.records();
        let ca = if self.new_ca { CaChoice::Replace } else { CaChoice::Keep };
        let made = survivor.recover(config, &self.gone, self.strict, since, ca)?;
        let cluster = NewCluster::of(&made, config);
        let newer = NewerAudit::of(&made, audit_records);
        let report = Report {
            cluster,
            findings,
            newer,
        };
        context.format.show(&report, |report| report.text(self.strict));
        Ok(())
    }
}

impl Findings {
    fn of(survivor: &Survivor) -> Self {
        let last = survivor.remains.end.last.unwrap_or_default();
        let others = survivor.others.values().map(|(node, presence)| Member {
            name: node.name.clone(),
            address: node.cluster.clone(),
            answers: *presence != Presence::Silent,
        });
        Findings {
            state_ms: survivor.remains.state.stamp().ms,
            position: [last.term, last.node, last.index],
            others: others.collect(),
            has_journal: survivor.has_journal,
            isolated_nodes: isolated::nodes(&survivor.remains.state, Some(survivor.node())),
            lost_entries: LostEntries::of(&survivor.remains),
        }
    }

    fn text(&self, gone: &str) -> String {
        let age = duration(now_ms().saturating_sub(self.state_ms));
        let head = facts(&[
            ("state of", format!("{} UTC, {age} ago", utc(self.state_ms))),
            ("position", self.position.map(|part| part.to_string()).join(".")),
        ]);
        let others = Table::of(&self.others)
            .column("MEMBER", |it| &it.name)
            .column("ADDRESS", |it| &it.address)
            .column("STATE", |it| match (it.answers, it.address.is_empty()) {
                (true, _) => "answers",
                (false, false) => "no answer",
                (false, true) => "unknown: it has no open port",
            });
        let (situation, mut options) = match &self.lost_entries {
            Some(lost) => ("This is a dry run", format!(" --stop-before {}", lost.first)),
            None => ("This node cannot reach a majority", String::new()),
        };
        if !gone.is_empty() {
            options += &format!(" --gone {gone}");
        }
        format!(
            "{situation}. Nothing was changed.\n\n{head}\n\n{}\n\n{}\n\n\
             A recovery suspends all counter-based tokens (HOTP, YubiKey), and invalidates all\n\
             recovery, temporary and registration codes.\n\n\
             {CA_IS_KEPT}\n\
             If a node or its disk was stolen, add --new-ca to replace the CA.\n\n\
             If the other nodes are off and will stay off, run:\n  quorate recover{options}",
            others.render(""),
            self.loss(false),
        )
    }

    fn loss(&self, has_newer_audit: bool) -> String {
        let since = match has_newer_audit {
            true => "after the newer audit export",
            false => "since then",
        };
        let changes = format!(
            "What may be lost: all changes on the other nodes after {} UTC.\n\
             That includes audit records, new users, tokens and passwords, and lockouts.\n\
             Anything disabled or deleted {since} is active again.",
            utc(self.state_ms)
        );
        let own_journal = "This node has a journal of logins from an isolation. The new cluster adds them\n\
                           to its audit log when the node starts.";
        let mut paragraphs = vec![self.lost_entries.as_ref().map_or(changes, LostEntries::text)];
        paragraphs.extend(self.has_journal.then(|| own_journal.to_owned()));
        paragraphs.extend(isolated::paragraph(&self.isolated_nodes));
        paragraphs.join("\n\n")
    }
}

impl Report {
    fn text(&self, strict: bool) -> String {
        let wait = if strict { "an hour" } else { "two minutes" };
        let mut remarks = self.newer.paragraphs("the last recovered entry");
        remarks.extend([
            self.findings.loss(self.newer.has_records()),
            format!("Codes of authenticator apps are accepted again in about {wait}."),
            "Empty the data directory of each old node before you start it again. An old node\n\
             stops if it reaches this node. But if a majority of old nodes cannot reach it,\n\
             they answer logins with their old data."
                .to_owned(),
        ]);
        self.cluster.text("this node's data", self.findings.state_ms, remarks)
    }
}

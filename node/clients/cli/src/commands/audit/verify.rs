//! `quorate audit verify`: by a node, over its own files, or here, over an export, with only public data.

use std::{collections::BTreeMap, path::PathBuf};

use clap::Args;
use quorate_api::{AuditQuery, AuditVerification, SignedHead, VerifyQuery, endpoints};
use quorate_message::counted;

use super::export;
use crate::{
    Context,
    api::Api,
    exit::{Done, Exit, Failure},
    output::Format,
};

/// Verify the audit log and its signatures. Exits with 8 if they are not valid
///
/// Without --dir, the node verifies its own files. With --dir, this command verifies an export from `quorate audit
/// export`, which needs no node and no secret.
///
/// To detect an audit log that was rewritten on all nodes, keep the head or heads.json somewhere else, and pass it
/// later with --expected-head or --earlier.
#[derive(Debug, Args)]
pub struct Verify {
    /// Head (hash) that the audit log must end with, taken from another node or an earlier run
    #[arg(long, value_name = "HEX")]
    expected_head: Option<String>,
    /// Verify the export in this directory
    #[arg(long)]
    dir: Option<PathBuf>,
    /// The cluster's CA certificate in PEM or DER (ca.pem from `quorate init`). Use a copy that did not come with the
    /// export
    #[arg(long, value_name = "FILE", requires = "dir")]
    ca: Option<PathBuf>,
    /// heads.json from an earlier export. Verifies that the records of that export have not changed
    #[arg(long, value_name = "FILE", requires = "dir")]
    earlier: Option<PathBuf>,
}

impl Verify {
    pub fn is_offline(&self) -> bool {
        self.dir.is_some()
    }

    pub async fn online(self, api: &Api, format: Format) -> Done {
        let expected_head = self.expected_head;
        let query = VerifyQuery { expected_head };
        let found = api.ask_with(endpoints::VERIFY_AUDIT, &[], &query).await?;
        let older = match is_explainable(&found) {
            true => ask_about_older(api, found.first_seq).await,
            false => Older::Unknown,
        };
        show(&found, older, format)
    }

    pub fn offline(self, context: &Context) -> Done {
        let dir = self.dir.unwrap_or_default();
        let (ca, earlier) = (self.ca.as_deref(), self.earlier.as_deref());
        let local = context.local;
        let found = local.verify_audit_export(&dir, ca, earlier, self.expected_head)?;
        let pruned_to = is_explainable(&found).then(|| export::last_pruned_to(&dir, found.first_seq..found.records));
        let older = match pruned_to {
            Some(Ok(pruned_to)) => Older::of(found.first_seq, pruned_to),
            Some(Err(_)) | None => Older::Unknown,
        };
        show(&found, older, context.format)
    }
}

/// What became of the records before the first one that is kept.
#[derive(Clone, Copy)]
enum Older {
    Pruned,
    LeftBehind,
    Unknown,
}

impl Older {
    /// The retention rule leaves a record of where it has cut. The only other way to lose the beginning is a restore or
    /// a recovery.
    fn of(first_seq: u64, last_pruned_to: Option<u64>) -> Older {
        match last_pruned_to == Some(first_seq) {
            true => Older::Pruned,
            false => Older::LeftBehind,
        }
    }

    fn clause(self) -> &'static str {
        match self {
            Older::Pruned => " (the retention rule deleted older ones)",
            Older::LeftBehind => " (older ones stayed with the cluster from before a restore or recovery)",
            Older::Unknown => "",
        }
    }
}

/// Whether older records are missing, and the remaining ones can be believed about why.
fn is_explainable(found: &AuditVerification) -> bool {
    found.ok && found.first_seq > 0
}

async fn ask_about_older(api: &Api, first_seq: u64) -> Older {
    let query = AuditQuery {
        kind: Some("audit_pruned".to_owned()),
        last: Some(1),
        ..AuditQuery::default()
    };
    let Ok(page) = api.ask_with(endpoints::LIST_AUDIT, &[], &query).await else {
        return Older::Unknown;
    };
    let newest = page.items.first();
    let pruned_to = newest.and_then(|it| it.details.get("first_seq")?.parse().ok());
    // A search that ran out of time has not shown that there is no such record.
    match pruned_to.is_some() || (page.earlier.is_none() && page.unavailable == 0) {
        true => Older::of(first_seq, pruned_to),
        false => Older::Unknown,
    }
}

fn show(found: &AuditVerification, older: Older, format: Format) -> Done {
    format.show(found, |found| text(found, older));
    match found.ok {
        true => Ok(()),
        false if found.unreadable_seq.is_some() => {
            let failure =
                Failure::refused("the audit log matches its signed heads, but this version cannot read all of it");
            Err(failure.advise("verify it with the release that the cluster runs"))
        }
        false => Err(Failure::new(Exit::AuditBroken, "the audit log is not valid")),
    }
}

fn text(found: &AuditVerification, older: Older) -> String {
    let kept = found.records.saturating_sub(found.first_seq);
    let extent = match found.first_seq {
        0 => counted(kept, "record"),
        first => format!("{} from number {first} on{}", counted(kept, "record"), older.clause()),
    };
    let verdict = match &found.problem {
        None => format!("{extent}: none deleted, edited, moved or cut off"),
        Some(problem) if found.unreadable_seq.is_some() => format!("{extent}\nNOT FULLY CHECKED: {problem}"),
        Some(problem) => format!("{extent}\nBROKEN: {problem}"),
    };
    let signatures = signatures(&found.signed, found.first_seq);
    format!("{verdict}\nhead {}\n\n{signatures}", found.head)
}

/// Who signed what, one line per node.
pub fn signatures(signed: &[SignedHead], first_seq: u64) -> String {
    let mut nodes: BTreeMap<u64, Vec<String>> = BTreeMap::new();
    for head in signed {
        let what = match (head.good, head.records) {
            (false, records) => format!("BAD SIGNATURE over {records} records"),
            (true, records) if records == first_seq => format!("the checkpoint at {records}"),
            (true, records) => format!("{records} records"),
        };
        nodes.entry(head.node).or_default().push(what);
    }
    if nodes.is_empty() {
        return "not signed yet: the first segment closes at 8,192 records".to_owned();
    }
    let lines = nodes
        .iter()
        .map(|(node, what)| format!("node {node} has signed {}", what.join(" and ")));
    lines.collect::<Vec<_>>().join("\n")
}

//! Whether the audit is intact, its proof for auditors, and how much of it is kept.

use quorate_api::{AuditStatus, AuditVerification, Retention};
use quorate_core::NodeId;
use serde_json::json;

use super::{events, gap};
use crate::prelude::*;

/// Limits are typed in days and MiB. Their fields keep the API's names, so that its errors find them.
const UNITS: [(&str, u64); 2] = [("max_age_ms", DAY_MS), ("max_bytes", MIB)];
const DAY_MS: u64 = 86_400_000;
const MIB: u64 = 1024 * 1024;

pub(super) async fn show(visit: Visit) -> Outcome {
    page(&visit, verification(&visit), retention(&visit)).await
}

pub(super) async fn verify(visit: Visit) -> Outcome {
    let head = visit.form.get("expected_head").trim();
    let form = match visit.api(VERIFY_AUDIT).query("expected_head", head).call().await {
        Ok(verified) => verification(&visit).part(finding(verified)),
        Err(refused) => verification(&visit).refused(&refused),
    };
    page(&visit, form, retention(&visit)).await
}

pub(super) async fn retain(visit: Visit) -> Outcome {
    let form = retention(&visit);
    let saved = async {
        let mut rule = form.read()?;
        for (limit, unit) in UNITS {
            if let Some(typed) = rule[limit].as_u64() {
                rule[limit] = json!(typed.saturating_mul(unit));
            }
        }
        visit.api(SET_RETENTION).on_form_terms().json(&rule).await
    };
    let Err(refused) = saved.await else {
        return visit.done("/audit/integrity", t("The retention settings were saved."));
    };
    let current = visit.api(AUDIT_STATUS).call().await?.retention;
    let form = form.refused_beside(&refused, &as_typed(&current));
    page(&visit, verification(&visit), form).await
}

async fn page(visit: &Visit, verification: Form, retention: Form) -> Outcome {
    let status = visit.api(AUDIT_STATUS).call().await?;
    let lead = t("Reads every record on this node and verifies the hash chain and signatures.");
    let verify = Card::new(t("Verification")).lead(lead).part(verification);
    let downloads = [
        Link::new(t("Download the full audit log"), "/audit/export.tar"),
        Link::new(t("Download the signed heads"), "/audit/heads.json"),
    ];
    let lead = t("An export can be verified without a node. Store the heads where no node can write.");
    let commands = "tar xf audit.tar\nquorate audit verify --dir audit \\\n  --ca ca.pem";
    let export = Card::new(t("Export"))
        .lead(lead)
        .part(Shown::new(t("To verify an export"), commands))
        .part(Html::all(downloads.map(|link| link.class("button"))).within("row"));
    let lead = t("When either limit is exceeded, the oldest records are permanently deleted. Export them first.");
    let retention = retention.showing(&as_typed(&status.retention));
    let retain = Card::new(t("Retention")).lead(lead).part(retention);
    let lead = t("Each record is hashed together with the previous one, so any tampering can be detected.");
    let page = Page::new(t("Integrity and retention"))
        .under(t("Audit log"), "/audit")
        .lead(lead)
        .part(gap().only_if(status.missing > 0))
        .part(old_records().only_if(status.exceeds_max_age))
        .part(chain(visit, &status));
    visit.show(page.part(verify.html().and(export).within("columns")).part(retain))
}

fn old_records() -> Notice {
    let text = t("Some records exceed the maximum age. They are deleted only in full segments of {n} records.");
    Notice::warning(text.with("n", quorate_core::limits::RECORDS_PER_SEGMENT))
}

fn chain(visit: &Visit, status: &AuditStatus) -> Html {
    let state = visit.state();
    let node = |id| events::node(&state, NodeId(id));
    let valid = || status.signed.iter().filter(|signed| signed.good);
    let signed = match valid().map(|signed| signed.records).max() {
        Some(records) => {
            let signers = valid().filter(|signed| signed.records == records);
            let sentence = t("{n} records, signed by {nodes}").with("n", records);
            sentence.with("nodes", Text::list(signers.map(|signed| node(signed.node))))
        }
        None => t("Every {n} records").with("n", quorate_core::limits::RECORDS_PER_SEGMENT),
    };
    let percent = 100 * status.indexed / status.segments.max(1);
    let index = match status.index_building {
        true => Badge(Tone::Warning, t("Building: {n}%").with("n", percent)),
        false => Badge(Tone::Good, t("Up to date")),
    };
    let age_days = status
        .oldest_ms
        .map(|at_ms| visit.reader.now_ms.saturating_sub(at_ms) / DAY_MS);
    let facts = Facts::default()
        .with(t("Records kept"), status.records - status.first_seq)
        .optional(t("Oldest record"), status.oldest_ms.map(Text::Time))
        .optional(t("Age in days"), age_days)
        .with(t("Signatures"), signed)
        .with(t("Search index"), index)
        .with(t("Node"), node(status.node));
    let head = Shown::new(t("Head (hash of all records)"), &status.head);
    facts.html().and(head).within("card")
}

fn verification(visit: &Visit) -> Form {
    let hint = t("Optional: the head of another node. It matches only until the next record is added.");
    let head = Field::line("expected_head", t("Expected head")).hint(hint);
    Form::new(visit, "/audit/integrity/verify", t("Verify the audit log"), vec![head])
}

fn finding(verified: AuditVerification) -> Notice {
    match verified.problem {
        None => {
            let intact = t("All {n} records are intact. None were deleted, edited or moved.");
            Notice::good(intact.with("n", verified.records - verified.first_seq))
        }
        Some(problem) => {
            let broken = t("Audit log verification failed. Keep this node’s files, and verify on another node.");
            Notice::bad(broken).part(Text::Plain(problem))
        }
    }
}

pub(crate) fn retention(visit: &Visit) -> Form {
    let fields = [
        Field::number("max_age_ms", t("Maximum age in days")),
        Field::number("max_bytes", t("Maximum size in MiB")),
    ];
    let fields = fields.map(|field| field.hint(t("Leave empty for no limit.")).default_text(t("none")));
    Form::new(visit, "/audit/integrity/retention", t("Save"), fields.into())
        .confirmed(t(
            "Apply these limits? Records that exceed them will be permanently deleted.",
        ))
        .editable(visit.may(Permission::ManageAudit))
}

fn as_typed(rule: &Retention) -> Retention {
    Retention {
        max_age_ms: rule.max_age_ms.map(|ms| ms.div_ceil(DAY_MS)),
        max_bytes: rule.max_bytes.map(|bytes| bytes.div_ceil(MIB)),
        revision: rule.revision,
    }
}

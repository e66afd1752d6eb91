//! The state of the audit, and how much of it is retained.

use clap::Args;
use quorate_api::{AuditStatus, Retention, SetRetention, endpoints};
use quorate_message::{counted, utc};

use super::verify::signatures;
use crate::{
    api::Api,
    confirm::Confirm,
    durations::{DurationArg, Span, Unit::Days},
    exit::Done,
    limits::DAY_MS,
    names::Nodes,
    output::{Format, facts, now_ms, remark},
};

pub async fn status(api: &Api, format: Format) -> Done {
    let status = api.ask(endpoints::AUDIT_STATUS, &[]).await?;
    let nodes = Nodes::for_output(api).await;
    format.show(&status, |status| text(status, &nodes));
    warn_of_old_records(&status);
    Ok(())
}

fn text(status: &AuditStatus, nodes: &Nodes) -> String {
    let facts = facts(&[
        ("node", nodes.name(status.node)),
        ("records", extent(status)),
        ("segments", segments(status)),
        ("index", index(status)),
        ("retained", kept(&status.retention)),
        ("oldest record", oldest(status)),
        ("head", status.head.clone()),
    ]);
    format!("{facts}\n\n{}", signatures(&status.signed, status.first_seq))
}

fn oldest(status: &AuditStatus) -> String {
    let Some(at_ms) = status.oldest_ms else {
        return "unknown".to_owned();
    };
    let age = counted(now_ms().saturating_sub(at_ms) / DAY_MS, "day");
    format!("{} UTC, {age} old", utc(at_ms))
}

fn warn_of_old_records(status: &AuditStatus) {
    if status.exceeds_max_age {
        remark(format!(
            "warning: the oldest record ({}) exceeds the maximum age; records are deleted only when a full segment of \
             8,192 has reached that age",
            oldest(status)
        ));
    }
}

fn extent(status: &AuditStatus) -> String {
    let last = status.records.saturating_sub(1);
    match status.first_seq {
        0 => status.records.to_string(),
        first => format!("{first} to {last}; older ones are not in this cluster"),
    }
}

fn segments(status: &AuditStatus) -> String {
    let whole = format!("{} closed, {} verified", status.segments, status.checked);
    match status.missing {
        0 => whole,
        missing => format!("{whole}, {missing} missing or damaged, being fetched"),
    }
}

fn index(status: &AuditStatus) -> String {
    match status.index_building {
        false => format!("complete, {:.1} MB", status.index_bytes as f64 / 1e6),
        true => format!(
            "being built, {} of {} segments; searches take longer until then",
            status.indexed, status.segments
        ),
    }
}

fn kept(retention: &Retention) -> String {
    let days = |ms: u64| format!("{:.1} days", ms as f64 / DAY_MS as f64);
    let gib = |bytes: u64| format!("{:.3} GiB", bytes as f64 / GIB as f64);
    match (retention.max_age_ms.map(days), retention.max_bytes.map(gib)) {
        (None, None) => "everything".to_owned(),
        (Some(limit), None) | (None, Some(limit)) => limit,
        (Some(age), Some(size)) => format!("{age}, and at most {size}"),
    }
}

/// Show or set how long audit records are kept
///
/// Old records are deleted in segments of 8,192 records, on all nodes at the same time. Each deletion is itself
/// recorded, and the remaining records can still be verified. Without options, shows the current setting.
#[derive(Debug, Args)]
#[command(after_help = "\
Examples:
  quorate audit retention                         # show the current setting
  quorate audit retention --max-age 365d          # one year, with no size limit
  quorate audit retention --max-age 90d --gib 20  # whichever is reached first
  quorate audit retention --everything")]
pub struct Retain {
    /// Delete records that are older than this (at least 1d)
    #[arg(long = "max-age", alias = "days", conflicts_with = "everything", duration = Span::<u64>::ms(Some(Days)))]
    max_age_ms: Option<u64>,
    /// Delete the oldest records when the audit log exceeds this many GiB, such as 20 or 0.5 (at least 0.001)
    #[arg(long, value_name = "N", conflicts_with = "everything")]
    gib: Option<f64>,
    /// Keep all records
    #[arg(long)]
    everything: bool,
    #[command(flatten)]
    confirm: Confirm,
}

const GIB: u64 = 1 << 30;

impl Retain {
    pub async fn perform(self, api: &Api, format: Format) -> Done {
        let retention = match (self.max_age_ms, self.gib, self.everything) {
            (None, None, false) => api.ask(endpoints::AUDIT_STATUS, &[]).await?.retention,
            (max_age_ms, gib, everything) => {
                if !everything {
                    warn_of_removed_limit(api, max_age_ms.is_some(), gib.is_some()).await;
                    self.confirm
                        .ask("Audit records beyond this limit will be permanently deleted on every node.")?;
                }
                let rule = SetRetention {
                    max_age_ms,
                    max_bytes: gib.map(|gib| (gib * GIB as f64) as u64),
                };
                api.tell(endpoints::SET_RETENTION, &[], &rule).await?
            }
        };
        format.show(&retention, |retention| format!("Retained: {}", kept(retention)));
        if let Ok(status) = api.ask(endpoints::AUDIT_STATUS, &[]).await {
            warn_of_old_records(&status);
        }
        Ok(())
    }
}

/// The command replaces both limits, so one that it does not name is removed.
async fn warn_of_removed_limit(api: &Api, names_age: bool, names_size: bool) {
    let Ok(status) = api.ask(endpoints::AUDIT_STATUS, &[]).await else {
        return;
    };
    let mut removed = status.retention;
    removed.max_age_ms.take_if(|_| names_age);
    removed.max_bytes.take_if(|_| names_size);
    if removed.max_age_ms.or(removed.max_bytes).is_some() {
        let limit = kept(&removed);
        remark(format!(
            "warning: this removes the limit of {limit}; to keep it, give both --max-age and --gib"
        ));
    }
}

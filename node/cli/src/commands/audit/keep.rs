//! The state of the audit, and how much of it is retained.

use clap::Args;
use quorate_api::{AuditStatus, Retention, SetRetention, endpoints};

use super::verify::signatures;
use crate::{
    api::Api,
    confirm::Confirm,
    exit::Done,
    limits::DAY_MS,
    output::{Format, facts},
};

pub async fn status(api: &Api, format: Format) -> Done {
    let status = api.ask(endpoints::AUDIT_STATUS, &[]).await?;
    format.show(&status, text);
    Ok(())
}

fn text(status: &AuditStatus) -> String {
    let facts = facts(&[
        ("node", status.node.to_string()),
        ("records", extent(status)),
        ("segments", segments(status)),
        ("index", index(status)),
        ("retained", kept(&status.retention)),
        ("head", status.head.clone()),
    ]);
    format!("{facts}\n\n{}", signatures(&status.signed, status.first_seq))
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
  quorate audit retention                      # show the current setting
  quorate audit retention --days 365           # one year, with no size limit
  quorate audit retention --days 90 --gib 20   # whichever is reached first
  quorate audit retention --everything")]
pub struct Retain {
    /// Delete records that are older than this many days (at least 1)
    #[arg(long, value_name = "N", conflicts_with = "everything")]
    days: Option<u32>,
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
        let retention = match (self.days, self.gib, self.everything) {
            (None, None, false) => api.ask(endpoints::AUDIT_STATUS, &[]).await?.retention,
            (days, gib, everything) => {
                if !everything {
                    self.confirm
                        .ask("Audit records beyond this limit will be permanently deleted on every node.")?;
                }
                let rule = SetRetention {
                    max_age_ms: days.map(|days| u64::from(days) * DAY_MS),
                    max_bytes: gib.map(|gib| (gib * GIB as f64) as u64),
                };
                api.tell(endpoints::SET_RETENTION, &[], &rule).await?
            }
        };
        format.show(&retention, |retention| format!("Retained: {}", kept(retention)));
        Ok(())
    }
}

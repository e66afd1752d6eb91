//! `quorate audit evidence`: downloads the evidence for a period.

use std::{fs, path::PathBuf};

use clap::{Args, ValueEnum};
use quorate_api::{EvidenceFormat, EvidenceQuery, endpoints};
use serde_json::json;

use crate::{
    api::Api,
    exit::{Done, Failure, OrFail},
    output::now_ms,
    terminal,
    times::time_ms,
};

/// Export the evidence for an auditor: a printable page and CSV files, in one archive
#[derive(Debug, Args)]
pub struct Evidence {
    /// Start of the period: a time ago (90d), or a date in UTC (2026-07-01)
    #[arg(long, value_name = "TIME")]
    since: String,
    /// End of the period, which is not included; by default, now
    #[arg(long, value_name = "TIME")]
    until: Option<String>,
    /// File to write; it must not exist
    #[arg(long, value_name = "FILE")]
    output: PathBuf,
    /// Kind of archive
    #[arg(long, value_enum, default_value_t = Archive::Tar)]
    format: Archive,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Archive {
    Tar,
    Zip,
}

impl Evidence {
    pub async fn perform(&self, api: &Api) -> Done {
        let (now_ms, name) = (now_ms(), self.output.display().to_string());
        let query = EvidenceQuery {
            since_ms: time_ms(&self.since, now_ms)?,
            until_ms: self.until.as_ref().map_or(Ok(now_ms), |text| time_ms(text, now_ms))?,
            // Nodes before 0.6 refuse the parameter.
            format: (self.format == Archive::Zip).then_some(EvidenceFormat::Zip),
        };
        if query.since_ms >= query.until_ms {
            return Err(Failure::refused("--since must be earlier than --until"));
        }
        let mut file = terminal::create_private(&self.output).or_fail(format!("cannot write {name}"))?;
        if let Err(failure) = api.fetch(endpoints::EXPORT_EVIDENCE, &[], &query, &mut file).await {
            // A part must not pass for the whole evidence.
            let _ = fs::remove_file(&self.output);
            return Err(failure);
        }
        api.format.show(&json!({"file": name}), |_| {
            format!("Exported {name}. Unpack it, and open report.html, which also says if anything is missing.")
        });
        Ok(())
    }
}

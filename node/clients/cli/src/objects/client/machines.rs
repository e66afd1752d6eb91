//! The options of machine clients.

use clap::Args;
use quorate_api::MachineSettings;
use quorate_message::counted;

use crate::durations::{DurationArg, Span, Unit::Days};

#[derive(Debug, Args)]
pub(super) struct MachineOptions {
    /// Time after an online logon during which a user can log on offline [default: 0, no offline logon]
    #[arg(long = "offline-logon-for", alias = "offline-logon-days", duration = Span::<u32>::of(Days))]
    offline_logon_days: Option<u32>,
    /// Offline logons that a user has before an online logon is required [default: 0, no offline logon]
    #[arg(long, value_name = "N")]
    offline_logons: Option<u32>,
    /// Whether rules, trusted networks and a migration period can waive the code at a machine. AD FS still reports such
    /// a login as MFA [default: false]
    #[arg(long)]
    allow_without_code: Option<bool>,
}

impl MachineOptions {
    pub(super) fn request(self) -> MachineSettings {
        MachineSettings {
            offline_days: self.offline_logon_days,
            offline_logons: self.offline_logons,
            allow_without_code: self.allow_without_code,
        }
    }
}

pub(super) fn facts(settings: &MachineSettings) -> Vec<(&'static str, String)> {
    let without_code = match settings.allow_without_code {
        Some(true) => "allowed",
        _ => "not allowed",
    };
    vec![
        ("offline logon", offline_text(settings)),
        ("without a code", without_code.to_owned()),
    ]
}

fn offline_text(settings: &MachineSettings) -> String {
    match (settings.offline_logons, settings.offline_days) {
        (Some(logons @ 1..), Some(days @ 1..)) => {
            format!("up to {} within {}", counted(logons, "logon"), counted(days, "day"))
        }
        _ => "not allowed".to_owned(),
    }
}

//! `quorate risk-policy`: how logins are rated, and what follows from a rating.

mod what_if;

use clap::{Args, Subcommand, ValueEnum};
use quorate_api::{RiskMode, RiskPolicy, RiskPolicySettings};

use super::{Extras, Help, Kind, Options, Session};
use crate::{
    exit::Done,
    output::{Table, enabled, facts, yes_no},
};

const DETAILS: &str = "\
Each login gets a score from 0 to 100. When a policy is enforced, Low and
Moderate logins must also prove the application's risk factors, and High logins
are refused. A new policy only observes.

Examples:
  quorate risk-policy create standard
  quorate application set wiki --risk-policy standard --risk-factor code
  quorate risk-policy what-if standard --low 30
  quorate risk-policy set standard --low 30 --mode enforce";

const FALLBACKS: [&str; 2] = ["refuse", "allow"];

impl Kind for RiskPolicy {
    type Create = Settings;
    type Set = Settings;
    type Extras = RiskPolicyExtras;

    const HELP: Help = Help {
        about: "Manage risk policies, which challenge or refuse unusual logins",
        details: DETAILS,
        placeholder: "POLICY",
        none: "No risk policies yet. Create one: quorate risk-policy create NAME",
        notes: &[
            ("delete", "No application may use it"),
            ("disable", "Logins are no longer rated"),
        ],
    };

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("POLICY", |it| &it.name)
            .column("MODE", |it| mode_text(it.mode))
            .column("LOW", |it| it.low)
            .column("MODERATE", |it| it.moderate)
            .column("HIGH", |it| it.high)
            .column("STATE", |it| enabled(it.enabled))
    }

    fn next_step(&self) -> Option<&'static str> {
        Some("use it in an application:\n  quorate application set APPLICATION --risk-policy {} --risk-factor code")
    }

    fn text(&self) -> String {
        facts(&[
            ("policy", self.name.clone()),
            ("id", self.id.clone()),
            ("state", enabled(self.enabled)),
            ("mode", mode_text(self.mode).to_owned()),
            ("low from score", self.low.to_string()),
            ("moderate from score", self.moderate.to_string()),
            ("high from score", self.high.to_string()),
            ("without a token", self.without_token.clone()),
            ("without a prompt", self.without_prompt.clone()),
            ("notify users", yes_no(self.notify)),
            ("revision", self.revision.to_string()),
        ])
    }
}

const fn mode_text(mode: RiskMode) -> &'static str {
    match mode {
        RiskMode::Observe => "observe",
        RiskMode::Enforce => "enforce",
    }
}

#[derive(Debug, Subcommand)]
pub enum RiskPolicyExtras {
    /// Show which past logins would have needed an extra factor or been refused. Changes nothing
    #[command(alias = "whatif")]
    WhatIf(what_if::WhatIfArgs),
}

impl Extras for RiskPolicyExtras {
    async fn perform(self, session: &Session<'_>) -> Done {
        let Self::WhatIf(arguments) = self;
        arguments.perform(session).await
    }
}

#[derive(Debug, Args)]
pub struct Settings {
    /// Whether ratings affect logins [default for a new policy: observe]
    #[arg(long, value_enum)]
    mode: Option<Mode>,
    #[command(flatten)]
    draft: Draft,
    /// Notify users of a login from a new place while the policy is enforced [default for a new policy: true]
    #[arg(long)]
    notify: Option<bool>,
}

#[derive(Debug, Clone, Copy, ValueEnum)]
enum Mode {
    /// Only rate logins, and record the ratings in the audit log
    Observe,
    /// Ask Low and Moderate logins for an extra factor, and refuse High ones
    Enforce,
}

impl Options<RiskPolicySettings> for Settings {
    fn request(self, name: Option<String>) -> Done<RiskPolicySettings> {
        let mode = self.mode.map(|mode| match mode {
            Mode::Observe => RiskMode::Observe,
            Mode::Enforce => RiskMode::Enforce,
        });
        Ok(RiskPolicySettings {
            name,
            mode,
            notify: self.notify,
            ..self.draft.request()
        })
    }
}

#[derive(Debug, Args)]
struct Draft {
    /// Lowest score that is rated Low
    #[arg(long, value_name = "N")]
    low: Option<u8>,
    /// Lowest score that is rated Moderate
    #[arg(long, value_name = "N")]
    moderate: Option<u8>,
    /// Lowest score that is rated High
    #[arg(long, value_name = "N")]
    high: Option<u8>,
    /// What happens if the user has no token for the extra factor [default for a new policy: refuse]
    #[arg(long, value_name = "ACTION", value_parser = FALLBACKS)]
    without_token: Option<String>,
    /// What happens if the client cannot ask for the extra factor [default for a new policy: refuse]
    #[arg(long, value_name = "ACTION", value_parser = FALLBACKS)]
    without_prompt: Option<String>,
}

impl Draft {
    fn request(self) -> RiskPolicySettings {
        RiskPolicySettings {
            low: self.low,
            moderate: self.moderate,
            high: self.high,
            without_token: self.without_token,
            without_prompt: self.without_prompt,
            ..RiskPolicySettings::default()
        }
    }
}

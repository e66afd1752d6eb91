//! `quorate alert-rule`: the rules that raise alerts.

use clap::Args;
use quorate_alerts::RuleKind;
use quorate_api::{AlertRule, AlertRuleSettings};
use strum::IntoEnumIterator;

use super::{Help, Kind, NoExtras, Options};
use crate::{
    durations::{
        DurationArg, Span,
        Unit::{Days, Hours, Seconds},
    },
    exit::Done,
    output::{Table, enabled, facts},
};

const DETAILS: &str = "\
Built-in rules cover outages, disks, certificates and backups. A rule that you
add replaces the built-in rule for its condition.

Examples:
  quorate alert-rule create attacks --rule lockouts --count 20
  quorate alert-rule create slow-link --rule member_down --after 10m";

impl Kind for AlertRule {
    type Create = Settings;
    type Set = Settings;
    type Extras = NoExtras;

    const HELP: Help = Help {
        about: "Manage the rules that raise alerts",
        details: DETAILS,
        placeholder: "RULE",
        none: "No alert rules have been added. To add one, see: quorate alert-rule --help",
        notes: &[("disable", "The built-in rule for its condition stays off too")],
    };

    fn columns(table: Table<&Self>) -> Table<&Self> {
        table
            .column("NAME", |it| &it.name)
            .column("CONDITION", |it| &it.rule)
            .column("THRESHOLDS", thresholds)
            .column("STATE", |it| enabled(it.enabled))
    }

    fn text(&self) -> String {
        facts(&[
            ("name", self.name.clone()),
            ("id", self.id.clone()),
            ("state", enabled(self.enabled)),
            ("condition", self.rule.clone()),
            ("thresholds", thresholds(self)),
        ])
    }
}

#[derive(Debug, Args)]
pub struct Settings {
    /// Condition that raises the alert
    #[arg(long, value_name = "CONDITION", value_parser = Vec::from_iter(RuleKind::iter().map(|it| it.into_str())))]
    rule: Option<String>,
    /// For lockouts, the number of lockouts; for failure_rate, the minimum number of logins
    #[arg(long, value_name = "N")]
    count: Option<u32>,
    /// For failure_rate, the percentage of rejected logins
    #[arg(long, value_name = "N")]
    percent: Option<u32>,
    /// For lockouts and failure_rate, the time window
    #[arg(long = "within", alias = "within-s", duration = Span::<u32>::of(Seconds))]
    within_s: Option<u32>,
    /// For certificate_expires and disk_filling, how far ahead to warn
    #[arg(long = "warn-before", alias = "days", duration = Span::<u32>::of(Days))]
    days: Option<u32>,
    /// For backup_old, the time without a backup
    #[arg(long = "backup-age", alias = "hours", duration = Span::<u32>::of(Hours))]
    hours: Option<u32>,
    /// How long an outage must last before it is reported
    #[arg(long = "after", alias = "after-s", duration = Span::<u32>::of(Seconds))]
    after_s: Option<u32>,
    /// The minimum time between two messages about one subject
    #[arg(long = "interval", alias = "interval-s", duration = Span::<u32>::of(Seconds))]
    interval_s: Option<u32>,
}

impl Options<AlertRuleSettings> for Settings {
    fn request(self, name: Option<String>) -> Done<AlertRuleSettings> {
        Ok(AlertRuleSettings {
            name,
            rule: self.rule,
            count: self.count,
            percent: self.percent,
            within_s: self.within_s,
            days: self.days,
            hours: self.hours,
            after_s: self.after_s,
            interval_s: self.interval_s,
        })
    }
}

fn thresholds(rule: &AlertRule) -> String {
    let all = [
        ("count", rule.count),
        ("percent", rule.percent),
        ("within_s", rule.within_s),
        ("days", rule.days),
        ("hours", rule.hours),
        ("after_s", rule.after_s),
        ("interval_s", rule.interval_s),
    ];
    let set = all
        .into_iter()
        .filter_map(|(name, value)| Some(format!("{name} = {}", value?)));
    Vec::from_iter(set).join(", ")
}

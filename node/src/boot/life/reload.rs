//! Applies a changed configuration to a running node, and names what it cannot apply.

use std::collections::{BTreeMap, BTreeSet};

use quorate_monitoring::alerting::Alerting;
use quorate_monitoring::syslog::Reporting;

use crate::boot::BootError;
use crate::config::Config;

/// The sections that a reload applies. Every other setting needs a restart, and so does a new one until it is listed.
const RELOADED: [&str; 5] = ["log", "syslog", "alert", "webhook", "mail"];

/// The parts of a node that take new settings.
pub struct Reloadable<'a> {
    pub reporting: &'a mut Reporting,
    pub alerting: &'a Alerting,
}

impl Reloadable<'_> {
    /// Whatever can fail comes before the first change.
    pub(super) async fn reload(&mut self, config: &Config) -> Result<(), BootError> {
        let alerts = self.alerting.prepare(config.alert_settings())?;
        self.reporting.reload(&config.syslog).await?;
        self.alerting.apply(alerts);
        Ok(())
    }
}

/// The settings, as `section.key`, that differ from those at the start and that a reload does not apply.
pub fn needs_restart(started_with: &Config, now: &Config) -> Vec<String> {
    let (before, after) = (fixed_settings(started_with), fixed_settings(now));
    let mut names: BTreeSet<&String> = before.keys().chain(after.keys()).collect();
    names.retain(|name| before.get(*name) != after.get(*name));
    names.into_iter().cloned().collect()
}

fn fixed_settings(config: &Config) -> BTreeMap<String, toml::Value> {
    let sections: toml::Table = config.to_toml().parse().expect("invariant: we write valid TOML");
    let mut settings = BTreeMap::new();
    for (section, value) in sections {
        match value {
            _ if RELOADED.contains(&section.as_str()) => {}
            toml::Value::Table(keys) => {
                settings.extend(keys.into_iter().map(|(key, value)| (format!("{section}.{key}"), value)));
            }
            list => settings.extend([(section, list)]),
        }
    }
    settings
}

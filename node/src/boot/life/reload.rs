//! Applies a changed configuration to a running node, and names what it cannot apply.

use std::collections::{BTreeMap, BTreeSet};

use quorate_monitoring::alerting::Alerting;
use quorate_monitoring::syslog::Reporting;

use crate::boot::BootError;
use crate::boot::merged::Merged;
use crate::config::Config;

/// The parts of a node that take new settings.
pub struct Reloadable<'a> {
    pub settings: &'a Merged,
    pub reporting: &'a mut Reporting,
    pub alerting: &'a Alerting,
}

impl Reloadable<'_> {
    /// Whatever can fail comes before the first change.
    pub(super) async fn reload(&mut self, config: &Config) -> Result<(), BootError> {
        if config.https.certificate != self.settings.now().file.https.certificate {
            config.https.certificate.iter().try_for_each(quorate_https::check)?;
        }
        let alerts = self.alerting.prepare(config.alert_settings())?;
        self.reporting.reload(&config.syslog).await?;
        self.alerting.apply(alerts);
        self.settings.replace_file(config);
        Ok(())
    }
}

impl Config {
    /// These settings after a reload of `changed`. Every setting that is not listed here needs a restart.
    pub(in crate::boot) fn reloaded(&self, changed: &Config) -> Config {
        let (mut config, changed) = (self.clone(), changed.clone());
        config.log = changed.log;
        config.backup = changed.backup;
        config.web_push = changed.web_push;
        config.overrides = changed.overrides;
        config.acme = changed.acme;
        config.https.names = changed.https.names;
        config.https.certificate = changed.https.certificate;
        config.cluster.preferred_sites = changed.cluster.preferred_sites;
        config.syslog = changed.syslog;
        config.alerts = changed.alerts;
        config.webhooks = changed.webhooks;
        config.mails = changed.mails;
        config
    }
}

/// The settings, as `section.key`, that differ from those at the start and that a reload does not apply.
pub fn needs_restart(started_with: &Config, now: &Config) -> Vec<String> {
    let (before, after) = (by_name(&started_with.reloaded(now)), by_name(now));
    let mut names: BTreeSet<&String> = before.keys().chain(after.keys()).collect();
    names.retain(|name| before.get(*name) != after.get(*name));
    names.into_iter().cloned().collect()
}

fn by_name(config: &Config) -> BTreeMap<String, toml::Value> {
    let sections: toml::Table = config.to_toml().parse().expect("invariant: we write valid TOML");
    let mut settings = BTreeMap::new();
    for (section, value) in sections {
        match value {
            toml::Value::Table(keys) => {
                settings.extend(keys.into_iter().map(|(key, value)| (format!("{section}.{key}"), value)));
            }
            list => settings.extend([(section, list)]),
        }
    }
    settings
}

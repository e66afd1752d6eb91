//! Rules and receivers of alerts, which change while the node runs.

use std::sync::Arc;

use parking_lot::Mutex;
use quorate_alerts::{Outbox, Rule, RuleKind, Webhook, WebhookSettings};
use quorate_core::AlertReceiver;
use quorate_delivery::MailAddress;

use crate::MonitoringError;
use crate::report::Process;
use crate::syslog::dice;

/// The settings in force, except for the receivers in the node's file.
#[derive(Default)]
pub struct Settings {
    /// The rules in the file and those of the cluster.
    pub rules: Vec<Rule>,
    /// The built-in rules for all other conditions. Receivers in the file do not get their alerts.
    pub built_in: Vec<Rule>,
    pub receivers: Vec<Arc<AlertReceiver>>,
    pub alerts_administrators: bool,
}

/// What the node's file says. It names further files, so applying it can fail.
#[derive(Clone, Copy)]
pub struct FileSettings<'a> {
    pub rules: &'a [Rule],
    pub webhooks: &'a [WebhookSettings],
    pub mailboxes: &'a [MailAddress],
}

/// Passes the file's receivers to the task that evaluates the rules.
pub struct Alerting {
    pub(super) process: Arc<Process>,
    pub(super) next: Arc<Mutex<Option<Prepared>>>,
}

/// Receivers whose files have been read.
pub struct Prepared {
    pub(super) outboxes: Vec<Outbox>,
    /// The end of the audit when they were read: earlier records raise no alerts.
    pub(super) from_record: u64,
}

impl Alerting {
    /// # Errors
    /// A webhook's secret cannot be read: better reported now than at the first alert.
    pub fn prepare(&self, settings: FileSettings<'_>) -> Result<Prepared, MonitoringError> {
        let mut outboxes = Vec::new();
        for webhook in settings.webhooks {
            let webhook = Webhook::new(webhook).map_err(|error| MonitoringError::Settings(error.to_string()))?;
            outboxes.push(Outbox::start(Box::new(webhook), dice()));
        }
        for to in settings.mailboxes {
            outboxes.push(Outbox::start(Box::new(self.process.sinks.mail(to.clone())), dice()));
        }
        self.warn_of_idle(settings.rules);
        let from_record = self.process.replica.state().audit().next_seq();
        Ok(Prepared { outboxes, from_record })
    }

    /// They take effect with the next evaluation.
    pub fn apply(&self, settings: Prepared) {
        *self.next.lock() = Some(settings);
    }

    fn warn_of_idle(&self, rules: &[Rule]) {
        for rule in rules {
            if !self.process.has_backups() && matches!(rule.rule, RuleKind::BackupFailed | RuleKind::BackupOld) {
                tracing::warn!(
                    rule = rule.rule.into_str(),
                    "this alert rule has no effect, because scheduled backups are turned off on this node"
                );
            }
        }
    }
}

//! Rules and receivers of alerts, which a reload replaces while the node runs.

use std::sync::Arc;

use parking_lot::Mutex;
use quorate_adapters::gateways::Gateways;
use quorate_alerts::{Outbox, Rule, RuleKind, Webhook, WebhookSettings};
use quorate_app::Replica;
use quorate_delivery::MailAddress;

use super::Deps;
use super::mail::Mail;
use crate::MonitoringError;
use crate::syslog::dice;

/// The alert rules of a node, and the receivers of its alerts.
#[derive(Clone, Copy)]
pub struct Settings<'a> {
    pub rules: &'a [Rule],
    pub webhooks: &'a [WebhookSettings],
    pub mailboxes: &'a [MailAddress],
}

/// Passes settings to the task that evaluates the rules.
pub struct Alerting {
    gateways: Arc<Gateways>,
    replica: Arc<dyn Replica>,
    has_backups: bool,
    was_recovered: bool,
    pub(super) next: Arc<Mutex<Option<Prepared>>>,
}

/// Settings whose files have been read.
#[derive(Default)]
pub struct Prepared {
    pub(super) rules: Vec<Rule>,
    pub(super) outboxes: Vec<Outbox>,
    /// The end of the audit when they were read: earlier records raise no alerts.
    pub(super) from_record: u64,
}

impl Alerting {
    pub(super) fn new(deps: &Deps) -> Self {
        Self {
            gateways: deps.gateways.clone(),
            replica: deps.process.replica.clone(),
            has_backups: deps.process.backups.is_some(),
            was_recovered: deps.former.is_some(),
            next: Arc::default(),
        }
    }

    /// # Errors
    /// A webhook's secret cannot be read: better reported now than at the first alert.
    pub fn prepare(&self, settings: Settings<'_>) -> Result<Prepared, MonitoringError> {
        let mut rules = settings.rules.to_vec();
        // No one configures a rule for the time after a disaster in advance.
        if self.was_recovered && rules.iter().all(|rule| rule.rule != RuleKind::FormerNode) {
            rules.push(Rule::of(RuleKind::FormerNode));
        }
        if rules.is_empty() {
            return Ok(Prepared::default());
        }
        let mut outboxes = Vec::new();
        for webhook in settings.webhooks {
            let webhook = Webhook::new(webhook).map_err(|error| MonitoringError::Settings(error.to_string()))?;
            outboxes.push(Outbox::start(Box::new(webhook), dice()));
        }
        for to in settings.mailboxes {
            let mail = Mail {
                gateways: self.gateways.clone(),
                replica: self.replica.clone(),
                to: to.clone(),
            };
            outboxes.push(Outbox::start(Box::new(mail), dice()));
        }
        let from_record = self.replica.state().audit().next_seq();
        Ok(Prepared {
            rules,
            outboxes,
            from_record,
        })
    }

    /// They take effect with the next evaluation.
    pub fn apply(&self, settings: Prepared) {
        for rule in &settings.rules {
            if !self.has_backups && matches!(rule.rule, RuleKind::BackupFailed | RuleKind::BackupOld) {
                tracing::warn!(
                    rule = rule.rule.into_str(),
                    "this alert rule has no effect, because scheduled backups are turned off on this node"
                );
            }
        }
        *self.next.lock() = Some(settings);
    }
}

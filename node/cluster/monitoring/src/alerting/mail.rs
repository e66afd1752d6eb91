//! Sends alerts by email, through the cluster's message gateways.

use std::sync::Arc;

use async_trait::async_trait;
use quorate_adapters::gateways::{Gateways, OperatorMail};
use quorate_alerts::{Alert, AlertSink, DeliveryError, rfc3339};
use quorate_app::{Notifier as _, Replica};
use quorate_core::Channel;
use quorate_delivery::MailAddress;
use tokio::time::Instant;

use super::headline::headline;

/// A mailbox that receives alerts.
pub struct Mail {
    pub gateways: Arc<Gateways>,
    pub replica: Arc<dyn Replica>,
    pub to: MailAddress,
    pub footer: &'static str,
}

#[async_trait]
impl AlertSink for Mail {
    fn name(&self) -> String {
        self.to.as_str().to_owned()
    }

    async fn deliver(&self, alert: &Alert) -> Result<(), DeliveryError> {
        self.send(alert.id.as_str(), subject(alert), text(alert) + self.footer)
            .await
    }

    /// Gateways have their own rechecks. One that has never been tried proves nothing.
    async fn is_reachable(&self) -> bool {
        let state = self.replica.state();
        let for_email = state.gateways().filter(|it| it.carries(Channel::Email));
        let mut standings = for_email.map(|gateway| self.gateways.standing(gateway));
        standings.any(|it| it.well && it.sent + it.failed > 0)
    }
}

impl Mail {
    /// A retry carries the same reference, so that mail programs show the message once.
    pub async fn send(&self, reference: &str, subject: String, text: String) -> Result<(), DeliveryError> {
        let gateways: Vec<_> = self.replica.state().gateways().cloned().collect();
        let letter = OperatorMail {
            reference,
            to: &self.to,
            subject,
            text,
        };
        let deadline = Instant::now() + quorate_alerts::limits::ATTEMPT;
        let sent = self.gateways.send_mail(&gateways, letter, deadline).await;
        match self.is_reachable().await {
            true => sent.map_err(DeliveryError::Later),
            false => sent.map_err(DeliveryError::Unreachable),
        }
    }
}

fn subject(alert: &Alert) -> String {
    let headline = headline(alert.rule, alert.phase, &alert.subject);
    format!("Quorate {}: {headline}", alert.node)
}

fn text(alert: &Alert) -> String {
    format!(
        "{}\n\nNode: {}\nSince: {}\nSent: {}\nCount: {}\nUrgency: {}\nRule: {}\nManual: {}\n",
        alert.text,
        alert.node,
        rfc3339(alert.since_ms).unwrap_or_default(),
        rfc3339(alert.at_ms).unwrap_or_default(),
        alert.count,
        alert.urgency.into_str(),
        alert.rule.into_str(),
        alert.manual
    )
}

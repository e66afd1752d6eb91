//! Sends test alerts from this node, the same way as real ones.

use std::sync::Arc;

use async_trait::async_trait;
use quorate_address::MailAddress;
use quorate_core::{AlertReceiver, SyslogServer};
use quorate_message::{Message, msg};
use tokio::time::Instant;

use super::Nodes;
use crate::ExaminedStep;

/// Where a test alert goes.
pub enum AlertTarget {
    Mailbox(MailAddress),
    Receiver(Arc<AlertReceiver>),
    Syslog(Arc<SyslogServer>),
}

/// Port for the delivery of alerts.
#[async_trait]
pub trait AlertSender: Send + Sync {
    /// Makes one attempt, within a time limit.
    async fn send_test(&self, target: &AlertTarget) -> Result<(), Message>;
}

impl Nodes {
    /// Sends a test alert. The caller checks the permission.
    pub async fn test_alert(&self, target: AlertTarget) -> ExaminedStep {
        let started = Instant::now();
        let sent = match self.host.alert_sender() {
            Some(sender) => sender.send_test(&target).await,
            None => Err(msg::temporarily_unavailable()),
        };
        let (name, success) = match &target {
            AlertTarget::Mailbox(address) => (address.as_str(), msg::test_alert_accepted()),
            AlertTarget::Receiver(receiver) => (&*receiver.name, msg::test_alert_accepted()),
            AlertTarget::Syslog(server) => (&*server.name, msg::test_syslog_sent()),
        };
        ExaminedStep {
            step: format!("{name}: send"),
            outcome: if sent.is_ok() { "ok" } else { "failed" },
            took_ms: started.elapsed().as_millis() as u64,
            said: sent.err().unwrap_or(success),
        }
    }
}

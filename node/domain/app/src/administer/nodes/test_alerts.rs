//! Sends test alerts from this node, the same way as real ones.

use std::sync::Arc;

use async_trait::async_trait;
use minicbor::{Decode, Encode};
use quorate_address::MailAddress;
use quorate_core::{AlertReceiver, AlertReceiverId, SyslogServer, SyslogServerId};
use quorate_message::{Message, msg};
use tokio::time::Instant;

use super::{NodeRequest, Nodes};
use crate::ExaminedStep;

/// Where a test alert goes.
pub enum AlertTarget {
    Mailbox(MailAddress),
    Receiver(Arc<AlertReceiver>),
    Syslog(Arc<SyslogServer>),
}

/// A target that has received a test alert.
#[derive(Clone, Copy, Encode, Decode)]
pub enum TestedTarget {
    #[n(0)]
    Receiver(#[n(0)] AlertReceiverId),
    #[n(1)]
    Syslog(#[n(0)] SyslogServerId),
}

/// Port for the delivery of alerts.
#[async_trait]
pub trait AlertSender: Send + Sync {
    /// Makes one attempt, within a time limit.
    async fn send_test(&self, target: &AlertTarget) -> Result<(), Message>;
}

impl Nodes {
    /// Sends a test alert. If it arrives, the target's pause ends on all nodes. The caller checks the permission.
    pub async fn test_alert(&self, target: AlertTarget) -> ExaminedStep {
        let started = Instant::now();
        let sent = match self.host.alert_sender() {
            Some(sender) => sender.send_test(&target).await,
            None => Err(msg::temporarily_unavailable()),
        };
        let took_ms = started.elapsed().as_millis() as u64;
        let tested = match &target {
            AlertTarget::Mailbox(_) => None,
            AlertTarget::Receiver(receiver) => Some(TestedTarget::Receiver(receiver.id)),
            AlertTarget::Syslog(server) => Some(TestedTarget::Syslog(server.id)),
        };
        if let Some(tested) = tested.filter(|_| sent.is_ok()) {
            self.ask_all::<()>(|| NodeRequest::EndPause(tested)).await;
        }
        let (name, success) = match &target {
            AlertTarget::Mailbox(address) => (address.as_str(), msg::test_alert_accepted()),
            AlertTarget::Receiver(receiver) => (&*receiver.name, msg::test_alert_accepted()),
            AlertTarget::Syslog(server) => (&*server.name, msg::test_syslog_sent()),
        };
        ExaminedStep {
            step: format!("{name}: send"),
            outcome: if sent.is_ok() { "ok" } else { "failed" },
            took_ms,
            said: sent.err().unwrap_or(success),
        }
    }
}

//! The queues of this node's receivers: those in its file, the cluster's, and the administrators.

use std::collections::BTreeMap;
use std::sync::Arc;

use parking_lot::Mutex;
use quorate_alerts::{Alert, Outbox};
use quorate_app::nodes::Connection;
use quorate_core::{AlertReceiver, AlertReceiverId};
use quorate_delivery::MailAddress;

use super::mail::Mail;
use super::{Sinks, board};
use crate::syslog::dice;

const ADMINISTRATORS_FOOTER: &str = "
Open the Quorate console, or run `quorate doctor` on the node, to see what to do.
You get this email because you are an administrator. A super admin can change that in the console, under Alerts.
";

/// The receivers that have passed a test since the last evaluation of the rules.
pub type TestedReceivers = Mutex<Vec<AlertReceiverId>>;

/// A receiver that stays after a change still gets the alerts that wait for it.
#[derive(Default)]
pub(super) struct Receivers {
    of_file: Vec<Outbox>,
    of_cluster: Vec<(Arc<AlertReceiver>, Outbox)>,
    /// By address, only while alerts are waiting.
    administrators: BTreeMap<String, Outbox>,
}

impl Receivers {
    pub fn replace_of_file(&mut self, outboxes: Vec<Outbox>) {
        let mut previous = std::mem::replace(&mut self.of_file, outboxes);
        for outbox in &self.of_file {
            if let Some(place) = previous.iter().position(|it| it.status().name == outbox.status().name) {
                outbox.succeed(previous.remove(place));
            }
        }
    }

    pub fn follow_cluster(&mut self, receivers: &[Arc<AlertReceiver>], alerts_administrators: bool, sinks: &Sinks) {
        self.administrators
            .retain(|_, outbox| alerts_administrators && outbox.status().queued > 0);
        let mut previous = BTreeMap::from_iter(self.of_cluster.drain(..).map(|it| (it.0.id, it)));
        let current = receivers
            .iter()
            .filter_map(|receiver| match previous.remove(&receiver.id) {
                Some(kept) if kept.0.revision == receiver.revision => Some(kept),
                changed => {
                    let outbox = Outbox::start(sinks.of(receiver)?, dice());
                    if let Some((_, waiting)) = changed {
                        outbox.succeed(waiting);
                    }
                    Some((receiver.clone(), outbox))
                }
            });
        self.of_cluster.extend(current);
    }

    pub fn end_pauses(&self, tested: &TestedReceivers) {
        let tested = std::mem::take(&mut *tested.lock());
        for (_, outbox) in self.of_cluster.iter().filter(|(it, _)| tested.contains(&it.id)) {
            outbox.end_pause();
        }
    }

    pub fn has_any(&self, includes_file: bool) -> bool {
        !self.of_cluster.is_empty() || (includes_file && !self.of_file.is_empty())
    }

    pub fn offer(&self, alert: &Arc<Alert>, includes_file: bool) {
        let of_file = self.of_file.iter().filter(|_| includes_file);
        for outbox in of_file.chain(self.of_cluster.iter().map(|(_, outbox)| outbox)) {
            outbox.offer(alert.clone());
        }
    }

    /// An address gets one email, even if it is also a receiver or belongs to several administrators.
    pub fn offer_to_administrators(&mut self, alert: &Arc<Alert>, addresses: &[MailAddress], sinks: &Sinks) {
        let mut distinct = BTreeMap::from_iter(addresses.iter().map(|to| (to.as_str().to_lowercase(), to)));
        for address in self
            .of_cluster
            .iter()
            .filter_map(|(receiver, _)| receiver.email.as_ref())
        {
            distinct.remove(&address.to_lowercase());
        }
        self.administrators.retain(|address, _| distinct.contains_key(address));
        for (address, to) in distinct {
            let mail = Mail {
                footer: ADMINISTRATORS_FOOTER,
                ..sinks.mail(to.clone())
            };
            let outbox = self
                .administrators
                .entry(address)
                .or_insert_with(|| Outbox::start(Box::new(mail), dice()));
            outbox.offer(alert.clone());
        }
    }

    pub fn connections(&self) -> Vec<Connection> {
        let named = self.of_cluster.iter().map(|(receiver, outbox)| Connection {
            name: receiver.name.to_string(),
            ..board::target(outbox)
        });
        let others = self.of_file.iter().chain(self.administrators.values());
        named.chain(others.map(board::target)).collect()
    }
}

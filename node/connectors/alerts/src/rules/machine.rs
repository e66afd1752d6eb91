//! The rules of a node.

use quorate_message::{Message, msg};

use super::watch::{Notification, Watch};
use super::{Alert, AlertId, Fact, Phase, Rule};
use crate::syslog::{Kind, Record};

/// Turns facts into alerts. It has no timer: call [`Machine::due`] about once a second.
pub struct Machine {
    node: String,
    watches: Vec<Watch>,
    /// Never decreases, whatever the clock does.
    now_ms: u64,
}

impl Machine {
    /// `rules` must have been checked. `node` is the name used in the alerts.
    #[must_use]
    pub fn new(rules: Vec<Rule>, node: &str, now_ms: u64) -> Self {
        Machine {
            node: node.to_owned(),
            watches: rules.into_iter().map(|rule| Watch::new(rule, now_ms)).collect(),
            now_ms,
        }
    }

    /// Replaces the rules. An unchanged rule keeps what it has seen and sent; the others begin anew.
    pub fn set_rules(&mut self, rules: &[Rule], now_ms: u64) {
        let mut former = std::mem::take(&mut self.watches);
        for rule in rules {
            self.watches
                .push(match former.iter().position(|watch| watch.rule() == rule) {
                    Some(place) => former.remove(place),
                    None => Watch::new(rule.clone(), now_ms),
                });
        }
    }

    /// Reports a fact to every rule. `now_ms` is the time in ms since 1970.
    pub fn observe(&mut self, now_ms: u64, fact: &Fact) {
        self.now_ms = self.now_ms.max(now_ms);
        for watch in &mut self.watches {
            watch.observe(self.now_ms, fact);
        }
    }

    /// Reports a fact that may be old, as when a log is replayed. A rule whose time window has passed since `at_ms`
    /// ignores it, or the events of a week would count as one burst.
    pub fn recall(&mut self, at_ms: u64, fact: &Fact) {
        self.now_ms = self.now_ms.max(at_ms);
        for watch in &mut self.watches {
            if self.now_ms - at_ms < watch.rule().within_ms() {
                watch.observe(self.now_ms, fact);
            }
        }
    }

    /// The alerts that are due now.
    #[must_use = "each alert is returned only once"]
    pub fn due(&mut self, now_ms: u64) -> Vec<Alert> {
        self.now_ms = self.now_ms.max(now_ms);
        let mut alerts = Vec::new();
        for (place, watch) in self.watches.iter_mut().enumerate() {
            let kind = watch.rule().rule;
            for notification in watch.due(self.now_ms) {
                let Notification { subject, event, .. } = &notification;
                alerts.push(Alert {
                    id: AlertId::of(&self.node, place, subject, event.phase, event.since_ms, self.now_ms),
                    node: self.node.clone(),
                    rule: kind,
                    phase: event.phase,
                    urgency: kind.urgency(),
                    count: event.count,
                    since_ms: event.since_ms,
                    at_ms: self.now_ms,
                    text: text(&notification, self.now_ms),
                    manual: kind.help().path(),
                    subject: notification.subject,
                });
            }
        }
        alerts
    }
}

fn text(notification: &Notification, now_ms: u64) -> Message {
    let sentence = notification.sentence.clone();
    let until_ms = notification.event.off_ms.unwrap_or(now_ms);
    let lasted_s = until_ms.saturating_sub(notification.event.since_ms) / 1_000;
    match (notification.event.phase, notification.event.count) {
        (Phase::Begun, _) => sentence,
        (Phase::Continues, 0) => msg::alert_ongoing(lasted_s, sentence),
        (Phase::Continues, 1) => msg::alert_repeated_once(sentence),
        (Phase::Continues, count) => msg::alert_repeated(count, sentence),
        (Phase::Over, _) => msg::alert_resolved(lasted_s, sentence),
    }
}

impl Alert {
    /// The alert as a syslog record.
    #[must_use]
    pub fn to_record(&self) -> Record {
        let kind = match self.phase {
            Phase::Over => Kind::AlertOver,
            Phase::Begun | Phase::Continues => Kind::Alert,
        };
        Record {
            at_ms: self.at_ms,
            kind,
            name: format!("alert_{}", self.rule.into_str()),
            facts: vec![
                ("alert", self.id.to_string()),
                ("phase", self.phase.into_str().to_owned()),
                ("urgency", self.urgency.into_str().to_owned()),
                ("subject", self.subject.clone()),
                ("count", self.count.to_string()),
            ],
            text: self.text.to_string(),
            seq: None,
        }
    }
}

#[cfg(test)]
#[path = "machine_tests.rs"]
mod tests;

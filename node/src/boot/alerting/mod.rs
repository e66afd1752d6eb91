//! Alerts: evaluates the configured rules against what this node observes, and sends the resulting alerts to webhooks,
//! mailboxes, syslog servers and the log.
//!
//! Every node reports on itself: its quorum, its clock, its certificates, and the gateways and directories as it sees
//! them. What all nodes see alike in the audit (lockouts, failure rate) is reported by the leader alone; the others
//! evaluate it too, so that a new leader knows what was already sent. If a leader fails between detecting and sending,
//! that message is lost; a condition that persists is reported again one interval later.
//!
//! Caveats: rules about backups cover only scheduled backups, not those requested by an administrator. Alerts that wait
//! for a webhook are kept in memory and are lost when the node stops.

mod board;
mod mail;
mod notice;

use std::sync::Arc;
use std::time::Duration;

use quorate_alerts::syslog::Server;
use quorate_alerts::{Alert, Dice, Fact, Machine, Outbox, Phase, Rule, RuleKind, Webhook};
use quorate_app::{AuditFilter, AuditReader, Clock as _, Replica};
use quorate_core::audit::AuditRecord;
use quorate_raft::{Raft, Role};
use tokio::task::JoinSet;
use tokio::time::{Instant, sleep, timeout};

pub use self::board::Board;
use self::mail::Mail;
pub use self::notice::{Certificates, expiry_ms};
use self::notice::{audit, clock, members, of_record, quorum};
use super::BootError;
use super::backups::Schedule;
use super::gateways::Gateways;
use super::outside::ExternalServices;
use super::system::SystemClock;
use crate::config::Config;

/// Time between two evaluations. The shortest wait that a rule can ask for is one second.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Audit records read at a time.
const PAGE: usize = 1_000;

/// How far the clock must be set back for the rules to begin again, in ms: more than a time service does in passing.
const SET_BACK_MS: u64 = 10_000;

/// Pause before retrying when the audit cannot be read.
const RETRY_DELAY: Duration = Duration::from_secs(5);

/// What alerting observes.
pub struct Deps {
    pub reader: AuditReader,
    pub replica: Arc<dyn Replica>,
    pub raft: Raft,
    pub certificates: Certificates,
    pub outside: ExternalServices,
    /// For alerts by mail.
    pub gateways: Arc<Gateways>,
    /// The scheduled backups of this node, if configured.
    pub backups: Option<Arc<Schedule>>,
    /// Alerts are sent as syslog records, too.
    pub syslog: Vec<Arc<Server>>,
    pub board: Board,
}

/// Starts evaluating the rules, as a task in `background`. Does nothing if there are no rules.
///
/// # Errors
/// A webhook's secret cannot be read: better reported at startup than at the first alert.
pub fn start(config: &Config, deps: Deps, dice: &Dice, background: &mut JoinSet<()>) -> Result<(), BootError> {
    if config.alerts.is_empty() {
        return Ok(());
    }
    let of_backups = |rule: &&Rule| matches!(rule.rule, RuleKind::BackupFailed | RuleKind::BackupOld);
    for rule in config.alerts.iter().filter(of_backups) {
        if deps.backups.is_none() {
            tracing::warn!(
                rule = rule.rule.label(),
                "this alert rule has no effect: it watches scheduled backups, and this node takes none"
            );
        }
    }
    let outbox = |settings| {
        let webhook = Webhook::new(settings).map_err(|error| BootError::Refused(error.to_string()))?;
        Ok(Outbox::start(Box::new(webhook), dice.clone()))
    };
    let mut outboxes = config
        .webhooks
        .iter()
        .map(outbox)
        .collect::<Result<Vec<_>, BootError>>()?;
    outboxes.extend(config.mails.iter().map(|to| {
        let mail = Mail {
            gateways: deps.gateways.clone(),
            replica: deps.replica.clone(),
            to: to.clone(),
        };
        Outbox::start(Box::new(mail), dice.clone())
    }));
    let (rules, name) = (config.alerts.clone(), config.node.name.clone());
    let begin = move |now_ms| Machine::new(rules.clone(), &name, now_ms);
    let now_ms = SystemClock.now_ms();
    let follows = config.alerts.iter().any(|rule| rule.rule.is_of_the_cluster());
    let next = deps.replica.state().audit().next_seq();
    deps.board.lock().rules = config.alerts.iter().map(board::rule).collect();
    let watch = Watch {
        firing: Vec::new(),
        looks_at_audit: config.alerts.iter().any(|rule| rule.rule == RuleKind::AuditDamaged),
        machine: begin(now_ms),
        begin: Box::new(begin),
        looked_ms: now_ms,
        outboxes,
        next,
        backup_seen_ms: None,
        deps,
    };
    background.spawn(watch.run(follows));
    Ok(())
}

struct Watch {
    machine: Machine,
    /// Makes a new machine.
    begin: Box<dyn Fn(u64) -> Machine + Send>,
    /// This node's clock at the last evaluation.
    looked_ms: u64,
    outboxes: Vec<Outbox>,
    /// The last message of each alert that is not over.
    firing: Vec<Alert>,
    /// The first audit record that has not been evaluated.
    next: u64,
    /// Whether any rule needs the state of the audit archive; finding it counts every segment.
    looks_at_audit: bool,
    /// End of the last backup that the rules have seen, in ms since 1970.
    backup_seen_ms: Option<u64>,
    deps: Deps,
}

impl Watch {
    /// Never returns.
    async fn run(mut self, follows: bool) {
        loop {
            let deadline = Instant::now() + POLL_INTERVAL;
            if follows {
                // Reading records may be slow; the checks of clock and quorum must not wait for it.
                let _ = timeout(RETRY_DELAY, self.follow(deadline)).await;
            }
            sleep(deadline.saturating_duration_since(Instant::now())).await;
            self.evaluate();
            self.send_due();
        }
    }

    async fn follow(&mut self, deadline: Instant) {
        let read = self
            .deps
            .reader
            .follow(self.next, AuditFilter::default(), PAGE, deadline)
            .await;
        match read {
            Ok(page) => {
                let state = self.deps.replica.state();
                for record in &page.records {
                    self.observe_facts(record, &of_record(&state, record));
                }
                self.next = self.next.max(page.left.start);
            }
            Err(error) => {
                tracing::warn!(%error, "cannot read the audit for alerts; retrying");
                sleep(RETRY_DELAY).await;
            }
        }
    }

    /// The machine's time never decreases. If the clock was ahead and has been set right, it would stand still for as
    /// long, and report nothing: it begins again.
    fn look_at_clock(&mut self) -> u64 {
        let now_ms = SystemClock.now_ms();
        if now_ms.saturating_add(SET_BACK_MS) < self.looked_ms {
            self.machine = (self.begin)(now_ms);
            self.backup_seen_ms = None;
            self.firing.clear();
        }
        self.looked_ms = now_ms;
        now_ms
    }

    fn observe_facts(&mut self, record: &AuditRecord, facts: &[Fact]) {
        // The log's time may be ahead, too.
        let at_ms = record.at_ms.min(SystemClock.now_ms());
        for fact in facts {
            self.machine.observe(at_ms, fact);
        }
    }

    fn evaluate(&mut self) {
        let now_ms = self.look_at_clock();
        let status = self.deps.raft.status();
        let certificates = self.deps.certificates.facts(now_ms);
        let outside = self.deps.outside.facts();
        let own = [quorum(&status), clock(&status), members(&status)];
        let archive = self.looks_at_audit.then(|| audit(self.deps.reader.archive_standing()));
        for fact in own.iter().chain(&archive).chain(&certificates).chain(&outside) {
            self.machine.observe(now_ms, fact);
        }
        self.observe_backup();
    }

    /// Shows each backup to the rules once, with the time at which it ended: its age counts from then.
    fn observe_backup(&mut self) {
        let ended = self.deps.backups.as_ref().and_then(|schedule| schedule.fact());
        if let Some((at_ms, fact)) = ended.filter(|(at_ms, _)| Some(*at_ms) != self.backup_seen_ms) {
            self.machine.observe(at_ms, &fact);
            self.backup_seen_ms = Some(at_ms);
        }
    }

    fn send_due(&mut self) {
        let leads = self.deps.raft.status().role == Role::Leader;
        for alert in self.machine.due(SystemClock.now_ms()) {
            self.firing
                .retain(|other| (other.rule, &other.subject) != (alert.rule, &alert.subject));
            if alert.phase != Phase::Over {
                self.firing.push(alert.clone());
            }
            if !alert.rule.is_of_the_cluster() || leads {
                self.send(alert);
            }
        }
        let own = self
            .firing
            .iter()
            .filter(|alert| !alert.rule.is_of_the_cluster() || leads);
        let mut shown = self.deps.board.lock();
        shown.firing = own.map(board::firing).collect();
        shown.targets = self.outboxes.iter().map(board::target).collect();
    }

    fn send(&self, alert: Alert) {
        tracing::warn!(
            alert = %alert.id, rule = alert.rule.label(), phase = alert.phase.label(),
            subject = alert.subject, text = alert.text,
            "alert"
        );
        let record = alert.to_record();
        for server in &self.deps.syslog {
            server.offer(&record);
        }
        let alert = Arc::new(alert);
        for outbox in &self.outboxes {
            outbox.offer(alert.clone());
        }
    }
}

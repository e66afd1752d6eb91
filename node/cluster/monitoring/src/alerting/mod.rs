//! Alerts: evaluates the configured rules against what this node observes, and sends the resulting alerts to webhooks,
//! mailboxes, syslog servers and the log.
//!
//! Every node reports on itself: its quorum, its clock, its certificates, and the gateways and directories as it sees
//! them. What all nodes see alike in the audit (lockouts, failure rate) is reported by the leader alone; the others
//! evaluate it too, so that a new leader knows what was already sent. A leader reports only records that were written
//! while it led, however late it reads the earlier ones. If it fails between detecting and sending, that message is
//! lost; a condition that persists is reported again one interval later.
//!
//! Caveats: rules about backups cover only scheduled backups, not those requested by an administrator. Alerts that wait
//! for a webhook are kept in memory and are lost when the node stops.

mod account_ends;
mod board;
mod deadlines;
mod expiries;
mod headline;
mod isolation;
mod mail;
mod notice;
mod receivers;
mod references;
mod services;
mod settings;
mod sinks;
mod upgrade;

use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use quorate_alerts::{Alert, Fact, Machine, Phase, Rule, RuleKind};
use quorate_app::federation::IdentityProvider;
use quorate_app::jobs::{self, Background, Job};
use quorate_app::{AuditFilter, Clock as _};
use quorate_core::audit::AuditRecord;
use quorate_delivery::MailAddress;
use quorate_member::SystemClock;
use quorate_raft::previous_cluster::PreviousCluster;
use quorate_raft::{Raft, Role};
use tokio::sync::watch;
use tokio::time::{Instant, sleep, timeout};

pub use self::board::Board;
use self::notice::{audit, clock, conflicts, disk, if_gone, members, of_record, quorum, spraying};
use self::receivers::Receivers;
pub use self::receivers::TestedReceivers;
pub use self::settings::{Alerting, FileSettings, Prepared, Settings};
pub use self::sinks::Sinks;
use crate::MonitoringError;
use crate::report::Process;

/// Time between two evaluations. The shortest wait that a rule can ask for is one second.
const POLL_INTERVAL: Duration = Duration::from_millis(500);

/// Audit records read at a time.
const PAGE: usize = 1_000;

/// Audit records from before the start that the rules read again, to fill their time windows. Reading them takes a
/// fraction of a second; a window with more records starts partly filled.
const RECALLED: u64 = 50_000;
/// How far the clock must be set back for the rules to begin again, in ms: more than a time service does in passing.
const SET_BACK_MS: u64 = 10_000;

/// Pause before retrying when the audit cannot be read.
const RETRY_DELAY: Duration = Duration::from_secs(5);

/// What alerting observes.
pub struct Deps {
    /// This node's name.
    pub name: String,
    pub process: Arc<Process>,
    pub raft: Raft,
    pub identity_provider: Arc<IdentityProvider>,
    pub settings: Arc<dyn Fn() -> Settings + Send + Sync>,
    pub former: Option<Arc<PreviousCluster>>,
}

/// Starts evaluating the rules, as a task in `background`.
///
/// # Errors
/// See [`Alerting::prepare`].
pub fn start(settings: FileSettings<'_>, deps: Deps, background: &mut Background) -> Result<Alerting, MonitoringError> {
    let alerting = Alerting {
        process: deps.process.clone(),
        next: Arc::default(),
    };
    alerting.apply(alerting.prepare(settings)?);
    background.spawn(Job::Monitoring, deps.process.clone().keep_onsets());
    let (outside, gateways) = (&deps.process.outside, &deps.process.sinks.gateways);
    background.spawn(Job::OutsideServers, outside.clone().keep_rechecking(gateways.clone()));
    background.spawn(
        Job::OutsideServers,
        crate::destination::keep_names(deps.process.destinations.clone()),
    );
    let now_ms = SystemClock.now_ms();
    let (current, ending) = watch::channel(Vec::new());
    background.spawn(Job::Monitoring, account_ends::keep(deps.process.clone(), current));
    let (current, deadlines) = watch::channel(Vec::new());
    background.spawn(
        Job::Monitoring,
        deadlines::keep(deps.process.clone(), deps.raft.clone(), current),
    );
    let (current, expiries) = watch::channel(Fact::Expiries(Default::default()));
    background.spawn(Job::Monitoring, expiries::keep(deps.process.clone(), current));
    let mut watch = Watch {
        firing: Vec::new(),
        looks_at_audit: false,
        machine: Machine::new(Vec::new(), &deps.name, now_ms),
        rules: Vec::new(),
        new_settings: alerting.next.clone(),
        looked_ms: now_ms,
        settings: Settings::default(),
        receivers: Receivers::default(),
        outside: Vec::new(),
        next: 0,
        first_own: 0,
        ending,
        backup_seen_ms: None,
        deadlines,
        expiries,
        references: references::References::default(),
        tightenings: upgrade::Tightenings::default(),
        deps,
    };
    watch.adopt_settings();
    // How much of its log a node has applied by now is a matter of timing, and must not decide what the rules remember.
    watch.first_own = watch.next;
    watch.next = watch.next.saturating_sub(RECALLED);
    background.spawn(Job::Monitoring, watch.run());
    Ok(alerting)
}

struct Watch {
    machine: Machine,
    rules: Vec<Rule>,
    new_settings: Arc<Mutex<Option<Prepared>>>,
    /// This node's clock at the last evaluation.
    looked_ms: u64,
    settings: Settings,
    receivers: Receivers,
    /// What the last evaluation saw of outside services.
    outside: Vec<Fact>,
    /// The last message of each alert that is not over.
    firing: Vec<Alert>,
    /// The first audit record that has not been evaluated.
    next: u64,
    /// The end of the audit when this node started. Earlier records count, but are not reported again.
    first_own: u64,
    /// Whether any rule needs the state of the audit archive; finding it counts every segment.
    looks_at_audit: bool,
    /// End of the last backup that the rules have seen, in ms since 1970.
    backup_seen_ms: Option<u64>,
    ending: watch::Receiver<account_ends::Subjects>,
    deadlines: watch::Receiver<deadlines::Subjects>,
    expiries: watch::Receiver<Fact>,
    references: references::References,
    tightenings: upgrade::Tightenings,
    deps: Deps,
}

impl Watch {
    /// Never returns.
    async fn run(mut self) {
        loop {
            let deadline = Instant::now() + POLL_INTERVAL;
            if self.follows_audit() {
                // Reading records may be slow; the checks of clock and quorum must not wait for it.
                let _ = timeout(RETRY_DELAY, self.follow(deadline)).await;
            }
            jobs::pause(deadline.saturating_duration_since(Instant::now())).await;
            self.adopt_settings();
            if !self.rules.is_empty() {
                self.evaluate();
            }
            let leads = self.leader_since_ms().is_some();
            self.send_due(leads);
            self.show(leads);
        }
    }

    fn follows_audit(&self) -> bool {
        self.rules.iter().any(|rule| rule.rule.is_of_the_cluster())
    }

    fn adopt_settings(&mut self) {
        let audit_end = self.deps.process.replica.state().audit().next_seq();
        self.settings = (self.deps.settings)();
        let file = self.new_settings.lock().take();
        if let Some(file) = file {
            self.receivers.replace_of_file(file.outboxes);
            if !self.follows_audit() {
                self.next = file.from_record;
            }
        }
        let Settings {
            rules,
            built_in,
            receivers,
            alerts_administrators,
        } = &self.settings;
        self.receivers
            .follow_cluster(receivers, *alerts_administrators, &self.deps.process.sinks);
        self.receivers.end_pauses(&self.deps.process.tested_receivers);
        let mut rules = [&rules[..], built_in].concat();
        // No one configures a rule for the time after a disaster in advance.
        if self.deps.former.is_some() && rules.iter().all(|rule| rule.rule != RuleKind::FormerNode) {
            rules.push(Rule::of(RuleKind::FormerNode));
        }
        let status = self.deps.raft.status();
        let has_conflicts = !status.cloned.is_empty() || !status.in_conflict.is_empty();
        self.tightenings.refresh(
            &self.deps.process.replica.state(),
            &self.deps.identity_provider,
            SystemClock.now_ms(),
        );
        self.references.refresh(&self.deps.process.replica.state());
        let has_jumped = !self.deps.process.replica.state().time_jumps().is_empty();
        let on_demand = [
            (RuleKind::EnrolmentDeadline, !self.deadlines.borrow().is_empty()),
            (RuleKind::NodeConflict, has_conflicts),
            (RuleKind::AccountsEnding, !self.ending.borrow().is_empty()),
            (RuleKind::ClockJumped, has_jumped),
            (RuleKind::ReferenceChanged, !self.references.is_empty()),
            (RuleKind::StricterUpgrade, !self.tightenings.is_empty()),
        ];
        let has_isolation = isolation::is_in_use(&self.deps.process.replica.state(), SystemClock.now_ms());
        let of_isolation = RuleKind::OF_ISOLATION.map(|kind| (kind, has_isolation));
        let state = self.deps.process.replica.state();
        for (kind, is_needed) in on_demand.into_iter().chain(of_isolation) {
            // An administrator's rule replaces this one, and silences the condition if it is disabled.
            if state.alert_rules().any(|it| *it.rule == *kind.into_str()) {
                continue;
            }
            // Such a rule stays once it was needed, so that the end of its condition is reported too.
            let is_it = |rule: &Rule| rule.rule == kind;
            if (is_needed || self.rules.iter().any(is_it)) && !rules.iter().any(is_it) {
                rules.push(Rule::of(kind));
            }
        }
        // The cluster's rules also reach witnesses, which take no backups.
        rules.retain(|rule| rule.rule != RuleKind::BackupOld || self.deps.process.has_backups());
        if rules != self.rules {
            self.set_rules(rules);
        }
        if !self.follows_audit() {
            self.next = audit_end;
        }
    }

    /// A rule that stays does not fire again.
    fn set_rules(&mut self, rules: Vec<Rule>) {
        let mut added = rules.iter().filter(|rule| !self.rules.contains(rule));
        if added.any(|rule| rule.rule == RuleKind::BackupOld) {
            self.backup_seen_ms = None;
        }
        self.rules.retain(|rule| rules.contains(rule));
        self.firing
            .retain(|alert| self.rules.iter().any(|kept| kept.rule == alert.rule));
        self.machine.set_rules(&rules, SystemClock.now_ms());
        self.looks_at_audit = rules.iter().any(|rule| rule.rule == RuleKind::AuditDamaged);
        self.deps.process.alerts.lock().rules = rules.iter().map(board::rule).collect();
        self.rules = rules;
    }

    /// Reads on while pages are full, so that a busy cluster does not leave the rules behind.
    async fn follow(&mut self, deadline: Instant) {
        loop {
            let reader = &self.deps.process.audit;
            let page = match reader.follow(self.next, AuditFilter::default(), PAGE, deadline).await {
                Ok(page) => page,
                Err(error) => {
                    tracing::warn!(%error, "cannot read the audit log for alerts; retrying");
                    return sleep(RETRY_DELAY).await;
                }
            };
            self.observe_records(page.records.iter().collect());
            self.next = self.next.max(page.left.start);
            if page.records.len() < PAGE || Instant::now() >= deadline {
                return;
            }
        }
    }

    /// What is due because of records from before this node's leadership counts as sent. A restarted node reads them
    /// again from its log, and may already lead by then.
    fn observe_records(&mut self, records: Vec<&AuditRecord>) {
        let (since_ms, state) = (self.leader_since_ms(), self.deps.process.replica.state());
        let is_own =
            |record: &&AuditRecord| since_ms.is_some_and(|ms| record.at_ms >= ms) && record.seq >= self.first_own;
        let (own, earlier): (Vec<_>, Vec<_>) = records.into_iter().partition(is_own);
        for (records, is_own) in [(earlier, false), (own, true)] {
            for record in &records {
                // The log's time may be ahead, too.
                let at_ms = record.at_ms.min(SystemClock.now_ms());
                for fact in of_record(&state, record) {
                    match is_own {
                        true => self.machine.observe(at_ms, &fact),
                        false => self.machine.recall(at_ms, &fact),
                    }
                }
            }
            if !records.is_empty() {
                self.send_due(is_own);
            }
        }
    }

    /// When this node's election started, if it is the leader. Earlier records were another leader's to report.
    fn leader_since_ms(&self) -> Option<u64> {
        let (now_ms, status) = (SystemClock.now_ms(), self.deps.raft.status());
        let age_ms = status.since_campaign.map_or(now_ms, |age| age.as_millis() as u64 + 1);
        (status.role == Role::Leader).then(|| now_ms.saturating_sub(age_ms))
    }

    /// The machine's time never decreases. If the clock was ahead and has been set right, it would stand still for as
    /// long, and report nothing: it begins again.
    fn look_at_clock(&mut self) -> u64 {
        let now_ms = SystemClock.now_ms();
        if now_ms.saturating_add(SET_BACK_MS) < self.looked_ms {
            self.machine = Machine::new(self.rules.clone(), &self.deps.name, now_ms);
            self.backup_seen_ms = None;
            self.firing.clear();
        }
        self.looked_ms = now_ms;
        now_ms
    }

    fn evaluate(&mut self) {
        let now_ms = self.look_at_clock();
        let status = self.deps.raft.status();
        self.machine.observe(now_ms, &self.expiries.borrow());
        let (rule, subjects) = (RuleKind::AccountsEnding, self.ending.borrow().clone());
        self.machine.observe(now_ms, &Fact::Subjects { rule, subjects });
        let (rule, subjects) = (RuleKind::EnrolmentDeadline, self.deadlines.borrow().clone());
        self.machine.observe(now_ms, &Fact::Subjects { rule, subjects });
        let outside = self.outside_facts();
        let seen = self.deps.process.replica.status();
        let quorum = match !seen.can_commit() && self.deps.process.isolator.is_serving() {
            true => isolation::quorum_lost(),
            false => quorum(&seen),
        };
        let jump = notice::clock_jump(&self.deps.process.replica.state());
        let own = [quorum, clock(&status), jump, conflicts(&status)];
        let mut members = members(&status, &self.deps.process.replica.state());
        members.extend(notice::blocked_members(&seen));
        self.observe_isolation(now_ms);
        if let Some(former) = &self.deps.former {
            let names = former.recent_callers();
            self.machine.observe(now_ms, &Fact::FormerNodes { names });
        }
        let reader = &self.deps.process.audit;
        let archive = self.looks_at_audit.then(|| audit(reader.archive_standing()));
        for fact in own.iter().chain(&members).chain(&archive).chain(&outside) {
            self.machine.observe(now_ms, fact);
        }
        self.machine
            .observe(now_ms, &disk(&status, &self.deps.process.replica.state(), now_ms));
        if self.rules.iter().any(|rule| rule.rule == RuleKind::PasswordSpraying) {
            let fact = spraying(&self.deps.process.replica.state(), now_ms);
            self.machine.observe(now_ms, &fact);
        }
        if let Some(store) = &self.deps.process.address_store {
            let stale = store.geography().stale_sources(now_ms);
            self.machine.observe(now_ms, &Fact::AddressSources { stale });
        }
        self.machine.observe(now_ms, &self.tightenings.fact());
        self.machine.observe(now_ms, &self.references.fact());
        self.observe_backup();
        // Without a quorum many jobs fail, and that has its own alert.
        if seen.can_commit() {
            self.machine
                .observe(now_ms, &notice::failing_jobs(jobs::reports(now_ms)));
        }
    }

    fn observe_isolation(&mut self, now_ms: u64) {
        if !self.rules.iter().any(|it| RuleKind::OF_ISOLATION.contains(&it.rule)) {
            return;
        }
        let (process, state) = (&self.deps.process, self.deps.process.replica.state());
        let own = isolation::own(&state, process.isolator.isolation_status().as_ref(), now_ms);
        let members = isolation::members(&state, &process.replica.status(), now_ms);
        for fact in own
            .into_iter()
            .chain([members])
            .chain(isolation::findings(&state, now_ms))
        {
            self.machine.observe(now_ms, &fact);
        }
    }

    fn outside_facts(&mut self) -> Vec<Fact> {
        let mut facts = services::facts(self.deps.process.services());
        facts.push(services::unreadable(&self.deps.process.outside));
        let previous = std::mem::replace(&mut self.outside, facts.clone());
        facts.extend(previous.into_iter().filter_map(|fact| if_gone(fact, &self.outside)));
        facts
    }

    /// Shows each backup to the rules once, with the time at which it ended: its age counts from then.
    fn observe_backup(&mut self) {
        let ended = self.deps.process.backups.as_ref().and_then(|it| it.fact());
        if let Some((at_ms, fact)) = ended.filter(|(at_ms, _)| Some(*at_ms) != self.backup_seen_ms) {
            self.machine.observe(at_ms, &fact);
            self.backup_seen_ms = Some(at_ms);
        }
    }

    /// Alerts of the whole cluster are sent only `as_leader`.
    fn send_due(&mut self, as_leader: bool) {
        for alert in self.machine.due(SystemClock.now_ms()) {
            self.firing
                .retain(|other| (other.rule, &other.subject) != (alert.rule, &alert.subject));
            if alert.phase != Phase::Over {
                self.firing.push(alert.clone());
            }
            if !alert.rule.is_of_the_cluster() || as_leader {
                self.send(alert);
            }
        }
    }

    fn show(&self, leads: bool) {
        let own = self.firing.iter().filter(|it| !it.rule.is_of_the_cluster() || leads);
        let has_recipient = self.has_recipient();
        let mut shown = self.deps.process.alerts.lock();
        shown.has_recipient = Some(has_recipient);
        shown.firing = own.map(board::firing).collect();
        shown.targets = self.receivers.connections();
    }

    /// The receivers in a node's file get no alerts of built-in rules.
    fn has_recipient(&self) -> bool {
        let (process, includes_file) = (&self.deps.process, !self.settings.rules.is_empty());
        self.receivers.has_any(includes_file)
            || !process.syslog.for_alerts(includes_file).is_empty()
            || (self.settings.alerts_administrators && !self.administrators().is_empty())
    }

    fn administrators(&self) -> Vec<MailAddress> {
        let found = self
            .deps
            .process
            .outside
            .administrator
            .configured
            .alerted_administrators();
        found.into_iter().filter_map(|(_, address)| address).collect()
    }

    fn send(&mut self, mut alert: Alert) {
        alert.manual.insert_str(0, &self.deps.process.sinks.console_url());
        tracing::warn!(
            alert = %alert.id, rule = alert.rule.into_str(), phase = alert.phase.into_str(),
            subject = alert.subject, text = &*alert.text,
            "alert"
        );
        let (process, record, alert) = (&self.deps.process, alert.to_record(), Arc::new(alert));
        let includes_file = self.settings.built_in.iter().all(|rule| rule.rule != alert.rule);
        for server in process.syslog.for_alerts(includes_file) {
            server.offer(&record);
        }
        self.receivers.offer(&alert, includes_file);
        if self.settings.alerts_administrators && alert.rule.is_important() {
            let addresses = self.administrators();
            self.receivers
                .offer_to_administrators(&alert, &addresses, &process.sinks);
        }
    }
}

//! The state of one rule: which of its subjects are on.

use std::collections::{BTreeMap, VecDeque};

use quorate_message::{Message, msg};

use super::condition::{Condition, Event, Timing};
use super::{Fact, Rule, RuleKind, Urgency};
use crate::limits;
use crate::timestamp::rfc3339;

/// A rule with its history.
pub(super) struct Watch {
    rule: Rule,
    history: History,
    subjects: BTreeMap<String, Subject>,
}

struct Subject {
    condition: Condition,
    /// The description from when it was last on.
    sentence: Message,
}

/// What a rule has to remember besides its subjects.
enum History {
    /// Nothing, for rules about states.
    Nothing,
    /// Times of lockouts; at most as many as the rule's count.
    Locks(VecDeque<u64>),
    /// Logins per interval of the time window: interval, total, rejected.
    Logins(VecDeque<(u64, u64, u64)>),
    /// Time of the last backup, or the start of monitoring.
    Backup(u64),
}

/// A message about one subject.
pub(super) struct Notification {
    pub subject: String,
    pub sentence: Message,
    pub event: Event,
}

/// Shared by all subjects beyond [`limits::SUBJECTS_MAX`].
const OTHERS: &str = "others";

impl Watch {
    pub fn new(rule: Rule, now_ms: u64) -> Self {
        let history = match rule.rule {
            RuleKind::Lockouts => History::Locks(VecDeque::new()),
            RuleKind::FailureRate => History::Logins(VecDeque::new()),
            RuleKind::BackupOld => History::Backup(now_ms),
            _ => History::Nothing,
        };
        Watch {
            rule,
            history,
            subjects: BTreeMap::new(),
        }
    }

    pub fn rule(&self) -> &Rule {
        &self.rule
    }

    pub fn observe(&mut self, now_ms: u64, fact: &Fact) {
        match (self.rule.rule, fact) {
            (RuleKind::Lockouts, Fact::Locked { user }) => self.locked(now_ms, user),
            (RuleKind::LoginDisowned, Fact::Disowned { user }) => {
                let sentence = msg::alert_login_disowned(user);
                self.on(now_ms, user, sentence, 1);
            }
            (RuleKind::HighRiskLogin, Fact::HighRisk { user }) => {
                self.on(now_ms, user, msg::alert_high_risk_login(user), 1);
            }
            (RuleKind::PasswordSpraying, Fact::Spraying { addresses }) => self.spraying(now_ms, addresses),
            (RuleKind::AddressSourceStale, Fact::AddressSources { stale }) => self.address_sources(now_ms, stale),
            (RuleKind::FailureRate, Fact::Login { accepted }) => self.login(now_ms, *accepted),
            (RuleKind::GatewayDown, Fact::Gateway { name, down }) => {
                let sentence = down.clone().map(|why| msg::alert_gateway_down(name, why));
                self.state(now_ms, name, sentence);
            }
            (RuleKind::DirectoryDown, Fact::Directory { name, down }) => {
                let sentence = down.clone().map(|why| msg::alert_directory_down(name, why));
                self.state(now_ms, name, sentence);
            }
            (RuleKind::CertificateExpires, Fact::Expiries(all)) => {
                let soon_ms = now_ms.saturating_add(self.rule.ahead_ms());
                let due = all
                    .iter()
                    .filter(|(_, it)| it.expires_ms.is_none_or(|at_ms| at_ms <= soon_ms));
                self.only(now_ms, due.map(|(name, it)| (name.as_str(), it.text.clone())).collect());
            }
            (RuleKind::QuorumLost, Fact::Quorum { held }) => {
                let sentence = msg::alert_quorum_lost();
                self.state(now_ms, "", (!held).then_some(sentence));
            }
            (RuleKind::MemberDown, Fact::Members { down }) => {
                self.members(now_ms, down, |name, since| msg::alert_member_down(name, since))
            }
            (RuleKind::ReplicaDown, Fact::Replicas { down }) => {
                self.members(now_ms, down, |name, since| msg::alert_replica_down(name, since))
            }
            (RuleKind::MemberBlocked, Fact::BlockedMembers { blocked }) => {
                let subjects = blocked
                    .iter()
                    .map(|(name, why)| (name.as_str(), msg::alert_member_blocked(name, why.clone())));
                self.only(now_ms, subjects.collect());
            }
            (RuleKind::FormerNode, Fact::FormerNodes { names }) => self.former_nodes(now_ms, names),
            (RuleKind::NodeConflict, Fact::NodeConflicts { cloned, contradicted }) => {
                self.node_conflicts(now_ms, cloned, contradicted)
            }
            (own, Fact::Subjects { rule, subjects }) if own == *rule => {
                let subjects = subjects
                    .iter()
                    .map(|(name, sentence)| (name.as_str(), sentence.clone()));
                self.only(now_ms, subjects.collect());
            }
            (RuleKind::BackupFailed, Fact::Backup { failed }) => {
                let sentence = failed.clone().map(msg::alert_backup_failed);
                self.state(now_ms, "", sentence);
            }
            (RuleKind::BackupOld, Fact::Backup { failed: None }) => {
                self.history = History::Backup(now_ms);
                self.state(now_ms, "", None);
            }
            (RuleKind::ClockFenced, Fact::Clock { fenced_ahead_ms }) => {
                let sentence = |ahead| msg::alert_clock_fenced(format!("{ahead:+}"));
                self.state(now_ms, "", fenced_ahead_ms.map(sentence));
            }
            (RuleKind::ClockJumped, Fact::ClockJump { times_ms }) => {
                let times = times_ms.map(|both| both.map(|at_ms| rfc3339(at_ms).unwrap_or_default()));
                self.state(now_ms, "", times.map(|[from, to]| msg::alert_clock_jumped(&from, &to)));
            }
            (RuleKind::DiskFull, Fact::Disk { full, .. }) => {
                let sentence = msg::alert_disk_full();
                self.state(now_ms, "", full.then_some(sentence));
            }
            (RuleKind::DiskFilling, Fact::Disk { fills_in_ms, .. }) => {
                let sentence = fills_in_ms.filter(|in_ms| *in_ms < self.rule.ahead_ms()).map(|in_ms| {
                    let when = rfc3339(now_ms.saturating_add(in_ms)).unwrap_or_default();
                    msg::alert_disk_filling(&when)
                });
                self.state(now_ms, "", sentence);
            }
            (RuleKind::AuditDamaged, Fact::Audit { damaged }) => {
                let sentence = damaged.clone().map(msg::alert_audit_damaged);
                self.state(now_ms, "", sentence);
            }
            _ => {}
        }
    }

    /// Messages that are due now, after re-evaluating conditions that depend on time.
    pub fn due(&mut self, now_ms: u64) -> Vec<Notification> {
        self.pass_time(now_ms);
        let timing = self.timing();
        let mut notifications = Vec::new();
        for (name, subject) in &mut self.subjects {
            if let Some(event) = subject.condition.due(now_ms, timing) {
                notifications.push(Notification {
                    subject: name.clone(),
                    sentence: subject.sentence.clone(),
                    event,
                });
            }
            // A report is no state that anything would end.
            if matches!(self.rule.rule, RuleKind::LoginDisowned | RuleKind::HighRiskLogin) {
                subject.condition.off(now_ms, timing);
            }
        }
        self.subjects
            .retain(|_, subject| !subject.condition.is_forgettable(now_ms, timing));
        notifications
    }

    fn timing(&self) -> Timing {
        Timing {
            after_ms: self.rule.after_ms(),
            interval_ms: self.rule.interval_ms(),
            is_critical: self.rule.rule.urgency() == Urgency::Critical,
        }
    }

    /// Turns a subject on, with a description, or off.
    fn state(&mut self, now_ms: u64, name: &str, sentence: Option<Message>) {
        let was_on = self.subjects.get(name).is_some_and(|known| known.condition.is_on());
        match sentence {
            Some(sentence) => self.on(now_ms, name, sentence, u64::from(!was_on)),
            None => self.off(now_ms, name),
        }
    }

    fn on(&mut self, now_ms: u64, name: &str, sentence: Message, times: u64) {
        let full = self.subjects.len() >= limits::SUBJECTS_MAX && !self.subjects.contains_key(name);
        let name = shortened(if full { OTHERS } else { name });
        let sentence = sentence.truncated(limits::SENTENCE_BYTES);
        let subject = self.subjects.entry(name).or_insert_with(|| Subject {
            condition: Condition::new(),
            sentence: sentence.clone(),
        });
        subject.condition.on(now_ms, times);
        subject.sentence = sentence;
    }

    fn off(&mut self, now_ms: u64, name: &str) {
        let timing = self.timing();
        if let Some(subject) = self.subjects.get_mut(&shortened(name)) {
            subject.condition.off(now_ms, timing);
        }
    }

    /// An alert is over when its member answers, and also when it has been removed.
    fn members(&mut self, now_ms: u64, down: &[(String, u64)], sentence: fn(&str, &str) -> Message) {
        let subjects = down.iter().map(|(name, since_ms)| {
            let since = rfc3339(*since_ms).unwrap_or_default();
            (name.as_str(), sentence(name, &since))
        });
        self.only(now_ms, subjects.collect());
    }

    fn former_nodes(&mut self, now_ms: u64, names: &[String]) {
        let subjects = names.iter().map(|name| (name.as_str(), msg::alert_former_node(name)));
        self.only(now_ms, subjects.collect());
    }

    fn node_conflicts(&mut self, now_ms: u64, cloned: &[String], contradicted: &[String]) {
        let cloned = cloned.iter().filter(|name| !contradicted.contains(name));
        let cloned = cloned.map(|name| (name.as_str(), msg::alert_node_cloned(name)));
        let contradicted = contradicted
            .iter()
            .map(|name| (name.as_str(), msg::alert_node_contradicted(name)));
        self.only(now_ms, cloned.chain(contradicted).collect());
    }

    fn address_sources(&mut self, now_ms: u64, stale: &[(String, Option<u64>)]) {
        let subjects = stale.iter().map(|(name, refreshed_ms)| {
            let sentence = match refreshed_ms.and_then(rfc3339) {
                Some(time) => msg::alert_address_source_stale(name, &time),
                None => msg::alert_address_source_missing(name),
            };
            (name.as_str(), sentence)
        });
        self.only(now_ms, subjects.collect());
    }

    /// All addresses share one alert, or anyone with many addresses could flood the receivers.
    fn spraying(&mut self, now_ms: u64, addresses: &[String]) {
        let sentence = match addresses {
            [] => None,
            [address] => Some(msg::alert_password_spraying(address)),
            [address, ..] => Some(msg::alert_password_spraying_from_several(addresses.len(), address)),
        };
        self.state(now_ms, "", sentence);
    }

    /// Turns these subjects on, each with its description, and all others off.
    fn only(&mut self, now_ms: u64, on: Vec<(&str, Message)>) {
        let timing = self.timing();
        for (subject, known) in &mut self.subjects {
            if !on.iter().any(|(name, _)| shortened(name) == *subject) {
                known.condition.off(now_ms, timing);
            }
        }
        for (name, sentence) in on {
            self.state(now_ms, name, Some(sentence));
        }
    }

    fn locked(&mut self, now_ms: u64, user: &str) {
        let (count, within_ms) = (self.rule.count() as usize, self.rule.within_ms());
        let History::Locks(locks) = &mut self.history else {
            return;
        };
        locks.push_back(now_ms);
        forget_locks(locks, now_ms, within_ms);
        let enough = locks.len() >= count;
        if locks.len() > count {
            locks.pop_front();
        }
        if enough {
            let was_on = self.subjects.get("").is_some_and(|known| known.condition.is_on());
            let sentence = msg::alert_lockouts(count, within_ms / 1_000, user);
            self.on(now_ms, "", sentence, if was_on { 1 } else { count as u64 });
        }
    }

    fn login(&mut self, now_ms: u64, accepted: bool) {
        let part_ms = self.part_ms();
        let History::Logins(parts) = &mut self.history else {
            return;
        };
        let part = now_ms / part_ms;
        if parts.back().is_none_or(|(newest, ..)| *newest < part) {
            parts.push_back((part, 0, 0));
        }
        if let Some((_, all, rejected)) = parts.back_mut() {
            *all += 1;
            *rejected += u64::from(!accepted);
        }
        self.judge_rate(now_ms);
    }

    fn judge_rate(&mut self, now_ms: u64) {
        let part_ms = self.part_ms();
        let History::Logins(parts) = &mut self.history else {
            return;
        };
        let oldest = (now_ms / part_ms).saturating_sub(limits::RATE_PARTS as u64 - 1);
        while parts.front().is_some_and(|(part, ..)| *part < oldest) {
            parts.pop_front();
        }
        let (all, rejected) = parts
            .iter()
            .fold((0, 0), |(all, rejected), (_, a, r)| (all + a, rejected + r));
        let high = all >= u64::from(self.rule.count()) && rejected * 100 >= all * u64::from(self.rule.percent());
        let within_s = self.rule.within_ms() / 1_000;
        let sentence = msg::alert_failure_rate(rejected, all, within_s);
        self.state(now_ms, "", high.then_some(sentence));
    }

    fn part_ms(&self) -> u64 {
        (self.rule.within_ms() / limits::RATE_PARTS as u64).max(1)
    }

    /// Re-evaluates what changes without a new fact: events and backups age.
    fn pass_time(&mut self, now_ms: u64) {
        let within_ms = self.rule.within_ms();
        match &mut self.history {
            History::Nothing => {}
            History::Locks(locks) => {
                forget_locks(locks, now_ms, within_ms);
                if locks.len() < self.rule.count() as usize {
                    self.off(now_ms, "");
                }
            }
            History::Logins(_) => self.judge_rate(now_ms),
            History::Backup(last_ms) => {
                let since = *last_ms;
                let old = now_ms.saturating_sub(since) >= self.rule.backup_within_ms();
                let when = rfc3339(since).unwrap_or_default();
                self.state(now_ms, "", old.then(|| msg::alert_backup_old(&when)));
            }
        }
    }
}

/// The name of a subject, within its limit.
fn shortened(name: &str) -> String {
    name.chars().take(limits::SUBJECT_BYTES / 4).collect()
}

fn forget_locks(locks: &mut VecDeque<u64>, now_ms: u64, within_ms: u64) {
    while locks.front().is_some_and(|at| now_ms.saturating_sub(*at) >= within_ms) {
        locks.pop_front();
    }
}

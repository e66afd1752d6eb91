//! Turns isolations into facts for the alert rules.
//!
//! Findings come from the reports in the state and not from audit records, so every node raises them, and a change of
//! the leader cannot lose one.

use quorate_alerts::{Fact, RuleKind, rfc3339};
use quorate_app::isolation::{IsolationStatus, Stop};
use quorate_app::nodes::{possibly_isolated, recent_returns};
use quorate_app::{ClusterStatus, limits::JOURNAL_BYTES};
use quorate_core::State;
use quorate_core::isolation::IsolationReport;
use quorate_message::{Message, msg};

/// How long before a client's time ends the node warns: enough to drive to a site, or to tell its users.
const NOTICE_MS: u64 = 3_600_000;

/// How full the journal is when the node warns, in percent.
const JOURNAL_NOTICE_PERCENT: u64 = 75;

/// Whether the rules about isolation have anything to watch.
pub(super) fn is_in_use(state: &State, now_ms: u64) -> bool {
    state.allowances().next().is_some() || recent_returns(state, now_ms).next().is_some()
}

/// The lost quorum of a node that still serves some clients.
pub(super) fn quorum_lost() -> Fact {
    alone(RuleKind::QuorumLost, Some(msg::alert_quorum_lost_in_isolation()))
}

/// The facts about this node.
pub(super) fn own(state: &State, status: Option<&IsolationStatus>, now_ms: u64) -> [Fact; 2] {
    let serving = status.filter(|it| it.stopped.is_none());
    let isolated = serving.map(|it| msg::alert_node_isolated(time(it.until_ms)));
    [
        alone(RuleKind::NodeIsolated, isolated),
        alone(
            RuleKind::IsolationEnding,
            status.and_then(|it| ending(state, it, now_ms)),
        ),
    ]
}

pub(super) fn members(state: &State, status: &ClusterStatus, now_ms: u64) -> Fact {
    let absent = possibly_isolated(state, status, now_ms).into_iter();
    let subjects = absent.map(|it| {
        (
            it.name.to_string(),
            msg::alert_member_isolated(&it.name, time(it.until_ms())),
        )
    });
    Fact::Subjects {
        rule: RuleKind::MemberIsolated,
        subjects: subjects.collect(),
    }
}

/// The facts about nodes that have returned. Their subject is the isolation.
pub(super) fn findings(state: &State, now_ms: u64) -> [Fact; 2] {
    let fact = |rule, sentence: fn(&IsolationReport, String) -> Option<Message>| {
        let subjects = recent_returns(state, now_ms).filter_map(|it| {
            let name = (state.node(it.node)).map_or_else(|| it.node.to_string(), |node| node.name.to_string());
            Some((it.isolation.to_string(), sentence(it, name)?))
        });
        let subjects = subjects.collect();
        Fact::Subjects { rule, subjects }
    };
    [
        fact(RuleKind::IsolationCodeReused, |it, name| {
            (it.reused_codes > 0).then(|| msg::alert_isolation_code_reused(name, it.reused_codes, it.isolation))
        }),
        fact(RuleKind::IsolationNeedsReview, |it, name| {
            let (withdrawn, lost) = (it.withdrawn, it.lost_entries);
            (withdrawn > 0 || lost > 0).then(|| msg::alert_isolation_needs_review(name, withdrawn, lost, it.isolation))
        }),
    ]
}

fn ending(state: &State, status: &IsolationStatus, now_ms: u64) -> Option<Message> {
    let percent = status.journal_bytes * 100 / JOURNAL_BYTES;
    match status.stopped {
        // One passes within seconds, and root has asked for the other.
        Some(Stop::Waiting | Stop::Ended) => None,
        Some(stop) => Some(msg::alert_isolation_stopped(stop.message())),
        None if percent >= JOURNAL_NOTICE_PERCENT => Some(msg::alert_isolation_journal(percent)),
        None => {
            let &(client, until_ms) = status.clients.iter().min_by_key(|(_, until_ms)| *until_ms)?;
            let name = (state.client(client)).map_or_else(|| client.to_string(), |it| it.name.to_string());
            (until_ms.saturating_sub(now_ms) < NOTICE_MS).then(|| msg::alert_isolation_ends(name, time(until_ms)))
        }
    }
}

/// A fact for a rule with a single subject.
fn alone(rule: RuleKind, sentence: Option<Message>) -> Fact {
    let subjects = Vec::from_iter(sentence.map(|sentence| (String::new(), sentence)));
    Fact::Subjects { rule, subjects }
}

fn time(at_ms: u64) -> String {
    rfc3339(at_ms).unwrap_or_default()
}

#[cfg(test)]
mod tests {
    use quorate_alerts::{Machine, Rule};
    use quorate_core::ClientId;

    use super::*;

    #[test]
    fn an_isolated_node_warns_before_its_time_or_its_journal_is_used_up() {
        let serving = IsolationStatus {
            id: Default::default(),
            began_ms: 0,
            until_ms: 8 * NOTICE_MS,
            stopped: None,
            clients: vec![(ClientId(1), 8 * NOTICE_MS), (ClientId(2), 2 * NOTICE_MS)],
            barred: Vec::new(),
            returns_in: None,
            journal_entries: 1,
            journal_bytes: 1,
        };
        let raised = |now_ms, change: fn(&mut IsolationStatus)| {
            let (mut status, rules) = (serving.clone(), RuleKind::OF_ISOLATION.map(Rule::of));
            let mut machine = Machine::new(rules.into(), "n3", now_ms);
            change(&mut status);
            for fact in own(&State::new(), Some(&status), now_ms) {
                machine.observe(now_ms, &fact);
            }
            Vec::from_iter(machine.due(now_ms).iter().map(|alert| alert.rule.into_str()))
        };
        let both = ["node_isolated", "isolation_ending"];
        assert_eq!(raised(NOTICE_MS, |_| ()), ["node_isolated"]);
        assert_eq!(raised(NOTICE_MS + 1, |_| ()), both);
        assert_eq!(raised(0, |it| it.journal_bytes = JOURNAL_BYTES / 4 * 3), both);
        assert_eq!(raised(0, |it| it.stopped = Some(Stop::Clock)), ["isolation_ending"]);
        assert!(raised(0, |it| it.stopped = Some(Stop::Ended)).is_empty());
    }
}

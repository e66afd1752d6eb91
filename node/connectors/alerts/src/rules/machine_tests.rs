use std::collections::HashSet;

use proptest::prelude::*;
use quorate_message::Message;
use strum::IntoEnumIterator;

use super::super::{RuleKind, Urgency};
use super::*;
use crate::limits;

fn machine(rules: impl IntoIterator<Item = Rule>) -> Machine {
    Machine::new(rules.into_iter().collect(), "ankara-1", 0)
}

/// Calls `due` once a second, as a node does.
fn over(machine: &mut Machine, seconds: std::ops::Range<u64>) -> Vec<Alert> {
    seconds.flat_map(|second| machine.due(second * 1_000)).collect()
}

fn phases(alerts: &[Alert]) -> Vec<(Phase, u64)> {
    alerts.iter().map(|alert| (alert.phase, alert.count)).collect()
}

fn lockouts(count: u32, within_s: u64) -> Rule {
    Rule {
        count: Some(count),
        within_s: Some(within_s),
        ..Rule::of(RuleKind::Lockouts)
    }
}

fn gateway(name: &str, down: Option<&str>) -> Fact {
    let (name, down) = (name.to_owned(), down.map(Message::verbatim));
    Fact::Gateway { name, down }
}

#[test]
fn a_second_outage_is_reported_at_once_and_each_with_its_own_duration() {
    let mut machine = machine(Rule::built_in().filter(|rule| rule.rule == RuleKind::QuorumLost));
    let mut alerts = Vec::new();
    for (held, seconds) in [(false, 0..16), (true, 16..100), (false, 100..175), (true, 175..300)] {
        machine.observe(seconds.start * 1_000, &Fact::Quorum { held });
        alerts.extend(over(&mut machine, seconds));
    }
    assert_eq!(
        Vec::from_iter(alerts.iter().map(|alert| (alert.phase, alert.at_ms / 1_000))),
        [
            (Phase::Begun, 10),
            (Phase::Over, 76),
            (Phase::Begun, 110),
            (Phase::Over, 235)
        ]
    );
    assert!(alerts[1].text.starts_with("resolved after 16 s"), "{alerts:?}");
    assert!(alerts[3].text.starts_with("resolved after 75 s"), "{alerts:?}");
}

#[test]
fn a_rule_that_stays_remembers_and_a_new_one_does_not() {
    let mut machine = machine([lockouts(2, 30), lockouts(2, 60)]);
    machine.observe(0, &Fact::Locked { user: "a".into() });
    machine.set_rules(&[lockouts(2, 60), lockouts(2, 90)], 0);
    machine.observe(0, &Fact::Locked { user: "b".into() });
    let texts: Vec<String> = machine.due(0).into_iter().map(|alert| alert.text.to_string()).collect();
    assert_eq!(texts, ["2 or more lockouts within 60 s; last user: b"]);
}

#[test]
fn recalled_lockouts_count_only_within_the_window() {
    let mut machine = Machine::new(vec![lockouts(2, 60)], "ankara-1", 100_000);
    let locked = Fact::Locked { user: "ada".to_owned() };
    for at_ms in [10_000, 40_000, 90_000] {
        machine.recall(at_ms, &locked);
    }
    assert_eq!(machine.due(100_000), []);
    machine.recall(95_000, &locked);
    assert_eq!(phases(&machine.due(100_000)), [(Phase::Begun, 2)]);
}

#[test]
fn lockouts_within_a_time() {
    let mut machine = machine([lockouts(3, 60)]);
    let locked = |machine: &mut Machine, second: u64| {
        let user = format!("u{second}");
        machine.observe(second * 1_000, &Fact::Locked { user });
    };
    for second in [0, 30, 61, 100] {
        locked(&mut machine, second);
        assert_eq!(machine.due(second * 1_000), [], "never three within a minute");
    }
    locked(&mut machine, 110);
    let begun = machine.due(110_000);
    assert_eq!(phases(&begun), [(Phase::Begun, 3)]);
    assert_eq!(begun[0].text, "3 or more lockouts within 60 s; last user: u110");
    for second in 111..131 {
        locked(&mut machine, second);
    }
    let rest = over(&mut machine, 131..2_000);
    assert_eq!(phases(&rest), [(Phase::Over, 20)], "held down until it was over");
}

#[test]
fn a_rate_needs_enough_logins() {
    let rule = Rule {
        count: Some(20),
        percent: Some(50),
        within_s: Some(120),
        ..Rule::of(RuleKind::FailureRate)
    };
    let mut machine = machine([rule]);
    for login in 0..19 {
        machine.observe(login, &Fact::Login { accepted: false });
    }
    assert_eq!(machine.due(1_000), []);
    machine.observe(2_000, &Fact::Login { accepted: true });
    let begun = machine.due(2_000);
    assert_eq!(phases(&begun), [(Phase::Begun, 1)]);
    assert_eq!(begun[0].text, "19 of 20 logins were rejected within 120 s");
    for _ in 0..100 {
        machine.observe(30_000, &Fact::Login { accepted: true });
    }
    assert_eq!(phases(&over(&mut machine, 30..200)), [(Phase::Over, 0)]);
}

#[test]
fn a_member_is_down_until_it_is_no_longer_listed() {
    let mut machine = machine([Rule::of(RuleKind::MemberDown)]);
    let down = vec![("izmir-1".to_owned(), 1_000)];
    machine.observe(4_000, &Fact::Members { down });
    assert_eq!(over(&mut machine, 4..9), []);
    let wanted = "the node izmir-1 has been down since 1970-01-01T00:00:01.000Z";
    assert_eq!(machine.due(9_000)[0].text, wanted);
    machine.observe(10_000, &Fact::Members { down: Vec::new() });
    assert_eq!(phases(&over(&mut machine, 10..100)), [(Phase::Over, 0)]);
}

#[test]
fn each_gateway_by_itself() {
    let mut machine = machine([Rule::of(RuleKind::GatewayDown), Rule::of(RuleKind::DirectoryDown)]);
    machine.observe(0, &gateway("sms-a", Some("refused")));
    machine.observe(10_000, &gateway("sms-b", Some("no answer")));
    machine.observe(20_000, &gateway("sms-a", None));
    let alerts = over(&mut machine, 20..100);
    assert_eq!(alerts.len(), 1, "sms-a was down for less than half a minute");
    assert_eq!((alerts[0].subject.as_str(), alerts[0].at_ms), ("sms-b", 40_000));
    assert_eq!(alerts[0].text, "the gateway sms-b is down: no answer");
    machine.observe(100_000, &gateway("sms-b", None));
    assert_eq!(phases(&over(&mut machine, 100..200)), [(Phase::Over, 0)]);
}

#[test]
fn a_certificate_is_reported_from_its_notice_until_its_renewal() {
    const DAY: u64 = 86_400;
    let mut machine = machine([Rule {
        days: Some(10),
        ..Rule::of(RuleKind::CertificateExpires)
    }]);
    let https = |days: u64| expiry("https".to_owned(), days * DAY * 1_000);
    let mut alerts = Vec::new();
    for now_ms in (0..32 * 24).map(|hour| hour * 3_600_000) {
        machine.observe(now_ms, &https(30));
        alerts.extend(machine.due(now_ms));
    }
    assert_eq!(alerts[0].at_ms, 20 * DAY * 1_000);
    assert_eq!(alerts.len(), 12, "with a daily reminder");
    machine.observe(32 * DAY * 1_000, &https(400));
    assert_eq!(
        phases(&over(&mut machine, 32 * DAY..32 * DAY + 100)),
        [(Phase::Over, 0)]
    );
}

#[test]
fn each_user_who_disowns_a_login_is_reported_at_once_and_not_for_ever() {
    let mut machine = machine([Rule::of(RuleKind::LoginDisowned)]);
    for (now_ms, user) in [(0, "alice"), (1, "bob")] {
        machine.observe(now_ms, &Fact::Disowned { user: user.into() });
        let alerts = machine.due(now_ms);
        assert_eq!(
            (alerts.len(), &*alerts[0].subject, alerts[0].phase),
            (1, user, Phase::Begun)
        );
    }
    let later = (1..50).flat_map(|hour| machine.due(hour * 3_600_000));
    assert_eq!(Vec::from_iter(later.map(|alert| alert.phase)), [Phase::Over; 2]);
}

#[test]
fn high_risk_logins_are_reported_once_for_each_user_and_end_by_themselves() {
    let mut machine = machine([Rule::of(RuleKind::HighRiskLogin)]);
    for user in ["alice", "bob", "alice"] {
        machine.observe(0, &Fact::HighRisk { user: user.into() });
    }
    let alerts = machine.due(0);
    let counts = Vec::from_iter(alerts.iter().map(|alert| (&*alert.subject, alert.count)));
    assert_eq!(counts, [("alice", 2), ("bob", 1)]);
    assert_eq!(phases(&machine.due(60_000)), [(Phase::Over, 0); 2]);
}

#[test]
fn spraying_from_many_addresses_is_one_alert() {
    let mut machine = machine([Rule::of(RuleKind::PasswordSpraying)]);
    let mut observe = |now_ms, count| {
        let addresses = (0..count).map(|host| format!("192.0.2.{host}")).collect();
        machine.observe(now_ms, &Fact::Spraying { addresses });
        machine.due(now_ms)
    };
    let alerts = observe(0, 200);
    assert_eq!(phases(&alerts), [(Phase::Begun, 1)]);
    assert!(alerts[0].text.contains("200 addresses, including 192.0.2.0"));
    assert!(observe(1_000, 1).is_empty());
    assert!(observe(2_000, 0).is_empty());
    assert_eq!(phases(&observe(62_000, 0)), [(Phase::Over, 0)]);
}

#[test]
fn an_address_source_is_reported_unless_it_is_refreshed_soon() {
    let mut machine = machine([Rule::of(RuleKind::AddressSourceStale)]);
    let mut observe = |now_ms, count| {
        let sources = [("tor".to_owned(), Some(0)), ("cities".to_owned(), None)];
        let stale = sources[..count].to_vec();
        machine.observe(now_ms, &Fact::AddressSources { stale });
        machine.due(now_ms)
    };
    assert!(observe(0, 2).is_empty() && observe(5_000, 1).is_empty());
    let alerts = observe(600_000, 1);
    assert_eq!(phases(&alerts), [(Phase::Begun, 1)]);
    assert!(alerts[0].text.contains("tor has not been refreshed since 1970"));
    assert!(observe(601_000, 0).is_empty());
    assert_eq!(phases(&observe(661_000, 0)), [(Phase::Over, 0)]);
}

#[test]
fn quorum_clock_audit_and_backup() {
    // By default, missing parts of the audit are waited for, longer than this test runs.
    let rule = |kind| Rule {
        after_s: (kind == RuleKind::AuditDamaged).then_some(0),
        ..Rule::of(kind)
    };
    let mut machine = machine(RuleKind::iter().map(rule));
    machine.observe(0, &Fact::Quorum { held: false });
    let fenced_ahead_ms = Some(-7_200);
    machine.observe(0, &Fact::Clock { fenced_ahead_ms });
    let (damaged, failed) = (
        Some(Message::verbatim("segment 3")),
        Some(Message::verbatim("disk full")),
    );
    machine.observe(0, &Fact::Audit { damaged });
    machine.observe(0, &Fact::Backup { failed });
    let alerts = over(&mut machine, 0..60);
    let texts: HashSet<&str> = alerts.iter().map(|alert| &*alert.text).collect();
    let expected = HashSet::from([
        "this node cannot reach a quorum and is not accepting one-time codes",
        "this node's clock is -7200 ms off the cluster's time, so the node is not verifying one-time codes",
        "the audit log is damaged: segment 3",
        "the backup failed: disk full",
    ]);
    assert_eq!(texts, expected);
    for good in [
        Fact::Quorum { held: true },
        Fact::Clock { fenced_ahead_ms: None },
        Fact::Audit { damaged: None },
        Fact::Backup { failed: None },
    ] {
        machine.observe(60_000, &good);
    }
    let over: Vec<Phase> = over(&mut machine, 60..130).iter().map(|alert| alert.phase).collect();
    assert_eq!(over, [Phase::Over; 4]);
    let old: Vec<Alert> = (1..30).flat_map(|hour| machine.due(hour * 3_600_000)).collect();
    assert_eq!(old.len(), 1);
    assert_eq!((old[0].rule, old[0].at_ms), (RuleKind::BackupOld, 27 * 3_600_000));
}

#[test]
fn subjects_are_bounded() {
    let mut machine = machine([Rule {
        after_s: Some(0),
        ..Rule::of(RuleKind::GatewayDown)
    }]);
    for number in 0..2 * limits::SUBJECTS_MAX {
        machine.observe(0, &gateway(&format!("gateway {number}"), Some("gone")));
    }
    let alerts = machine.due(0);
    assert_eq!(alerts.len(), limits::SUBJECTS_MAX + 1);
    let others = alerts.iter().find(|alert| alert.subject == "others").unwrap();
    assert_eq!(others.count, limits::SUBJECTS_MAX as u64);
}

fn expiry(name: String, at_ms: u64) -> Fact {
    let (expires_ms, text) = (Some(at_ms), Message::verbatim("expires"));
    Fact::Expiries([(name, crate::Expiring { expires_ms, text })].into())
}

fn any_fact() -> impl Strategy<Value = Fact> {
    let why = || prop::option::of("[a-z]{1,5}".prop_map(Message::verbatim));
    prop_oneof![
        any::<bool>().prop_map(|accepted| Fact::Login { accepted }),
        "[ab]".prop_map(|user| Fact::Locked { user }),
        ("[ab]", why()).prop_map(|(name, down)| Fact::Gateway { name, down }),
        ("[ab]", why()).prop_map(|(name, down)| Fact::Directory { name, down }),
        ("[ab]", any::<u64>()).prop_map(|(name, expires_ms)| expiry(name, expires_ms)),
        any::<bool>().prop_map(|held| Fact::Quorum { held }),
        why().prop_map(|failed| Fact::Backup { failed }),
        prop::option::of(any::<i64>()).prop_map(|fenced_ahead_ms| Fact::Clock { fenced_ahead_ms }),
        why().prop_map(|damaged| Fact::Audit { damaged }),
    ]
}

proptest! {
    /// Whatever the facts and times, forwards or backwards: no panic, no flood, and no duplicate ID.
    #[test]
    fn no_flood_and_no_id_twice(facts in prop::collection::vec((any_fact(), 0u64..3_000_000), 1..300)) {
        let mut machine = machine(RuleKind::iter().map(Rule::of));
        let mut ids = HashSet::new();
        let mut told = std::collections::HashMap::new();
        for (fact, at_ms) in facts {
            machine.observe(at_ms, &fact);
            for alert in machine.due(at_ms) {
                prop_assert!(ids.insert(alert.id.clone()), "twice: {alert:?}");
                if alert.phase == Phase::Over && alert.urgency == Urgency::Critical {
                    told.remove(&(alert.rule, alert.subject));
                } else if alert.phase != Phase::Over {
                    let last = told.insert((alert.rule, alert.subject.clone()), alert.at_ms);
                    prop_assert!(last.is_none_or(|last| alert.at_ms - last >= limits::INTERVAL_S * 1_000));
                }
            }
        }
    }
}

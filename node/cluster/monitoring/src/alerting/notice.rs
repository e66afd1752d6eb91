//! Turns what a node observes into facts for the alert rules.

use quorate_alerts::{Fact, RuleKind};
use quorate_app::jobs::Job;
use quorate_app::nodes::JobReport;
use quorate_app::{ArchiveStatus, AuditGrowth, RiskClass};
use quorate_app::{Blocked, ClusterStatus, Member, MemberKind};
use quorate_core::audit::{AuditRecord, ChangeKind, Entry};
use quorate_core::{State, Verdict, risk::RiskLevel};
use quorate_message::msg;
use quorate_raft::RaftStatus;

/// Without the jobs whose failures other rules report.
pub fn failing_jobs(mut reports: Vec<JobReport>) -> Fact {
    let has_rule = |job| matches!(job, Job::Backups | Job::AddressData | Job::RevocationLists);
    reports.retain(|it| it.state.is_failing() && !it.job().is_some_and(has_rule));
    let subject = |it: &JobReport| (it.name.clone(), msg::alert_job_failing(&it.name, it.state.failure()));
    Fact::Subjects {
        rule: RuleKind::JobFailing,
        subjects: reports.iter().map(subject).collect(),
    }
}

/// Whether this node reaches a quorum well enough to commit.
pub fn quorum(status: &ClusterStatus) -> Fact {
    Fact::Quorum {
        held: status.can_commit(),
    }
}

/// The other members that cannot commit. Only a voter that can commit itself tells, as for [`members`].
pub fn blocked_members(status: &ClusterStatus) -> Option<Fact> {
    let is_replica = |it: &Member| it.id == status.node && it.kind == MemberKind::Replica;
    // A conflict has a rule of its own.
    let reason = |it: &Member| {
        status
            .network
            .blocked
            .get(&it.id)
            .filter(|why| **why != Blocked::InConflict)
    };
    let blocked = status
        .members
        .iter()
        .filter_map(|it| Some((it.name.clone(), reason(it)?.message())));
    let tells = status.can_commit() && !status.members.iter().any(is_replica);
    tells.then(|| Fact::BlockedMembers {
        blocked: blocked.collect(),
    })
}

/// The members and the replicas that do not answer this node.
///
/// A replica reports none: it cannot tell their failure from that of its own link, and twenty replicas would repeat
/// each alert. For the first reason, a voter without a quorum says nothing new about replicas.
pub fn members(status: &RaftStatus, state: &State) -> Vec<Fact> {
    let is_replica = |id: u64| crate::is_replica(status, state, id);
    let named = |(id, since_ms): (&u64, &u64)| Some((status.nodes.get(id)?.name.clone(), *since_ms));
    let down = |replicas: bool| {
        let seen = status.down_since_ms.iter().filter(|_| !is_replica(status.id));
        seen.filter(|(id, _)| is_replica(**id) == replicas)
            .filter_map(named)
            .collect()
    };
    let mut facts = vec![Fact::Members { down: down(false) }];
    facts.extend(status.has_quorum.then(|| Fact::Replicas { down: down(true) }));
    facts
}

/// The members that were cloned, or that contradict the leader.
pub fn conflicts(status: &RaftStatus) -> Fact {
    let names = |ids: &[u64]| {
        ids.iter()
            .filter_map(|id| Some(status.nodes.get(id)?.name.clone()))
            .collect()
    };
    Fact::NodeConflicts {
        cloned: names(&status.cloned),
        contradicted: names(&status.in_conflict),
    }
}

/// Whether a jump of the cluster's time has paused deletion by age.
pub fn clock_jump(state: &State) -> Fact {
    let times_ms = state.time_jumps().first().map(|it| [it.from_ms, it.to_ms]);
    Fact::ClockJump { times_ms }
}

/// Whether this node has stepped aside because of its clock.
pub fn clock(status: &RaftStatus) -> Fact {
    let ahead_ms = status.clock.ahead_ms.unwrap_or_default();
    Fact::Clock {
        fenced_ahead_ms: (!status.clock.in_time).then_some(ahead_ms),
    }
}

/// Whether this node's disk is full, and when the audit will fill it.
pub fn disk(status: &RaftStatus, state: &State, now_ms: u64) -> Fact {
    let growth = AuditGrowth::of(state, now_ms);
    Fact::Disk {
        full: status.disk.short,
        fills_in_ms: status.disk.free_bytes.and_then(|free| growth.fills_in_ms(free)),
    }
}

/// Whether this node has the whole audit. Missing or damaged segments are fetched from other nodes within minutes, as
/// long as one of them has them.
pub fn audit(standing: ArchiveStatus) -> Fact {
    let damaged = match standing.missing {
        0 => None,
        1 => Some(msg::audit_segment_missing()),
        count => Some(msg::audit_segments_missing(count)),
    };
    Fact::Audit { damaged }
}

/// The addresses that are spraying passwords.
pub fn spraying(state: &State, now_ms: u64) -> Fact {
    Fact::Spraying {
        addresses: state.risk().spraying(now_ms).map(|it| it.site.to_string()).collect(),
    }
}

/// Ends the outage that `previous` reported, if its gateway or directory was disabled, renamed or deleted since.
pub fn if_gone(previous: Fact, current: &[Fact]) -> Option<Fact> {
    let working = |fact| match fact {
        Fact::Gateway { name, .. } => Fact::Gateway { name, down: None },
        Fact::Directory { name, .. } => Fact::Directory { name, down: None },
        Fact::Subjects { rule, .. } => Fact::Subjects {
            rule,
            subjects: Vec::new(),
        },
        other => other,
    };
    Some(working(previous)).filter(|ended| current.iter().all(|fact| working(fact.clone()) != *ended))
}

/// The facts in an audit record.
pub fn of_record(state: &State, record: &AuditRecord) -> Vec<Fact> {
    let login = match &record.entry {
        Entry::Login(login) => login,
        Entry::Changed(change) if change.kind == ChangeKind::DisownLogin => {
            let user = change.name.to_string();
            return vec![Fact::Disowned { user }];
        }
        _ => {
            let user = state.locked_by(record).map(|user| user.name.to_string());
            return Vec::from_iter(user.map(|user| Fact::Locked { user }));
        }
    };
    let mut facts = vec![Fact::Login {
        accepted: login.verdict == Verdict::Accept,
    }];
    if state.locked_by(record).is_some() {
        let user = quorate_app::received_text(&login.facts.user_name).into_owned();
        facts.push(Fact::Locked { user });
    }
    if RiskClass::of(&record.entry).any(|class| class == RiskClass::Rated(RiskLevel::High)) {
        // The stored name, so that other spellings of it do not raise further alerts.
        let user = login.user.and_then(|id| state.user(id));
        facts.extend(user.map(|it| Fact::HighRisk {
            user: it.name.to_string(),
        }));
    }
    facts
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_missing_of_the_audit_is_damage_and_what_is_not_indexed_is_not() {
        let standing = ArchiveStatus {
            segments: 5,
            indexed: 3,
            ..ArchiveStatus::default()
        };
        assert_eq!(audit(standing), Fact::Audit { damaged: None });
        let Fact::Audit { damaged: Some(what) } = audit(ArchiveStatus { missing: 2, ..standing }) else {
            panic!("two segments are missing");
        };
        assert!(what.starts_with("2 segments are missing"), "{what}");
    }
}

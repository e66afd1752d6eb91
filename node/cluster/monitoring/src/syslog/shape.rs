//! Converts an audit record to a syslog record, with the field names of the HTTP API.

use quorate_alerts::syslog::{Kind, Record};
use quorate_core::audit::{
    ApprovalAct, AuditRecord, ChangeKind, Entry, IsolationAct, MachineAct, PhoneEntry, ReportKind, SendEntry,
};
use quorate_core::{NodeId, PhoneAnswer, Reason, State, Verdict};

/// Further fields of the API, the most important first.
const DETAILS: &[&str] = &[
    "method",
    "radius_method",
    "certificate",
    "machine",
    "machine_id",
    "machine_token",
    "logon",
    "logon_ms",
    "rule",
    "application",
    "clock_ahead_s",
    "waiver",
    "device",
    "password",
    "channel",
    "report",
    "gateway",
    "attempts",
    "code",
    "name",
    "object",
    "removed",
    "admitted",
    "damaged",
    "gone",
    "successor",
    "rejects",
    "place",
    "from_ms",
    "to_ms",
    "calling_station_id",
    "nas_identifier",
    "user_id",
    "token",
    "join_token",
    "expires_ms",
    "request",
    "first_seq",
    "base",
    "for_node",
    "records",
    "isolation",
    "accepted",
    "rejected",
    "reused_codes",
    "withdrawn",
    "lost_entries",
];

/// Converts a record; objects get their current names in `state`.
pub fn record(state: &State, stored: &AuditRecord) -> Record {
    let told = quorate_web::audit_record(state, stored);
    let mut facts = Vec::new();
    let mut fact = |name: &'static str, value: Option<String>| facts.extend(value.map(|value| (name, value)));
    fact("user", told.user.clone());
    fact("client", told.client.clone());
    fact("result", result(&stored.entry).map(str::to_owned));
    fact("reason", told.reason.clone());
    fact("source", told.source.clone());
    fact("node", told.node.map(|node| node.to_string()));
    fact("actor", told.actor.clone());
    fact("actor_name", told.actor_name.clone());
    fact("isolated", told.isolated.as_ref().map(|mark| mark.isolation.clone()));
    fact("isolated_ms", told.isolated.as_ref().map(|mark| mark.at_ms.to_string()));
    if let Some(risk) = &told.risk {
        let signals = Vec::from_iter(risk.signals.iter().map(|it| format!("{}:{}", it.signal, it.points)));
        fact("risk_level", Some(risk.level.clone()));
        fact("risk_score", Some(risk.score.to_string()));
        fact("risk_action", risk.action.clone());
        fact("risk_signals", (!signals.is_empty()).then(|| signals.join(",")));
    }
    for &name in DETAILS {
        fact(name, told.details.get(name).cloned());
    }
    let place = if told.isolated.is_some() { " (in isolation)" } else { "" };
    Record {
        at_ms: stored.at_ms,
        kind: kind(&stored.entry),
        text: sentence(&told, &stored.entry) + place + &told.risk.as_ref().map(rating).unwrap_or_default(),
        name: told.kind,
        facts,
        seq: Some(stored.seq),
    }
}

/// Marks a record as sent on behalf of another node. It has no sequence number of its own, so that it does not count as
/// a position.
pub fn on_behalf_of(record: Record, judge: NodeId) -> Record {
    let seq = record.seq.map(|seq| ("seq", seq.to_string()));
    let marks = seq.into_iter().chain([("for_node", judge.to_string())]);
    Record {
        seq: None,
        facts: marks.chain(record.facts).collect(),
        ..record
    }
}

fn result(entry: &Entry) -> Option<&'static str> {
    match entry {
        Entry::Login(login) => Some(match login.verdict {
            Verdict::Accept => "accepted",
            Verdict::Reject(_) => "rejected",
        }),
        _ => None,
    }
}

fn kind(entry: &Entry) -> Kind {
    match entry {
        Entry::Login(login) => match login.verdict {
            Verdict::Accept => Kind::Accepted,
            Verdict::Reject(reason) if is_suspicious(reason) => Kind::Suspicious,
            Verdict::Reject(_) => Kind::Rejected,
        },
        Entry::Federation(entry) => match entry.problem {
            Some(quorate_core::audit::FederationProblem::Reused) => Kind::Suspicious,
            Some(_) => Kind::Rejected,
            None if entry.differences.is_some() => Kind::Changed,
            None => Kind::Message,
        },
        Entry::Machine(entry) => match &entry.act {
            MachineAct::Enrolled(_) | MachineAct::Enforces(true) => Kind::Changed,
            MachineAct::Reported(logon) if logon.how == ReportKind::Offline => Kind::Accepted,
            MachineAct::Reported(_) | MachineAct::Enforces(false) => Kind::Suspicious,
        },
        Entry::Isolation(entry) => match entry.act {
            IsolationAct::CodeReused { .. }
            | IsolationAct::AccessWithdrawn { .. }
            | IsolationAct::NewcomerWithdrawn { .. } => Kind::Suspicious,
            IsolationAct::Barred { .. } | IsolationAct::Unbarred { .. } | IsolationAct::Unlocked { .. } => {
                Kind::Changed
            }
            IsolationAct::Began { .. } | IsolationAct::Ended { .. } | IsolationAct::Returned(_) => Kind::Membership,
        },
        Entry::Maintained(_) => Kind::Changed,
        Entry::Key { .. } => Kind::Changed,
        Entry::Changed(change) if change.kind == ChangeKind::DisownLogin => Kind::Suspicious,
        Entry::Relayed(relayed) => match relayed.verdict {
            Verdict::Accept => Kind::Accepted,
            Verdict::Reject(reason) if is_suspicious(reason) => Kind::Suspicious,
            Verdict::Reject(_) => Kind::Rejected,
        },
        Entry::RejectsSummarized(_) => Kind::Suspicious,
        Entry::Changed(_) | Entry::BackupTaken { .. } | Entry::LevelRaised { .. } | Entry::TimeTurnedBack { .. } => {
            Kind::Changed
        }
        Entry::Founded { .. }
        | Entry::Restored(_)
        | Entry::JoinTokenDeleted { .. }
        | Entry::JoinTokenIssued { .. }
        | Entry::NodeAdmitted { .. }
        | Entry::NodeMoved { .. }
        | Entry::NodeRemoved { .. }
        | Entry::SuccessorAdmitted { .. }
        | Entry::Authority { .. }
        | Entry::ReplacementCompleted { .. } => Kind::Membership,
        Entry::Approval(approval) => match approval.act {
            ApprovalAct::Answered { approves: false, .. } => Kind::Suspicious,
            _ => Kind::Message,
        },
        Entry::CodeQueued(_) | Entry::MessageReported(_) => Kind::Message,
        Entry::PhoneAnswered(phone) if phone.answer == PhoneAnswer::Approved => Kind::Message,
        // Someone else knows the password.
        Entry::PhoneAnswered(_) => Kind::Suspicious,
        Entry::AuditPruned { .. } => Kind::Housekeeping,
    }
}

/// Whether this reason rarely comes from an honest mistake.
fn is_suspicious(reason: Reason) -> bool {
    matches!(
        reason,
        Reason::CodeUsed
            | Reason::Locked
            | Reason::PasswordDelayed
            | Reason::UnreadableState
            | Reason::ConversationMismatch
            | Reason::ConversationSpent
            | Reason::OverBudget
            | Reason::LinkDenied
            | Reason::PhoneDenied
            | Reason::PasskeyCopied
            | Reason::PasskeyModelCompromised
            | Reason::OuterNameMismatch
            | Reason::HighRisk
            | Reason::StepUpUnanswered
    )
}

/// Continues the sentence about a login.
fn rating(risk: &quorate_api::LoginRating) -> String {
    let signals = String::from_iter(risk.signals.iter().map(|it| format!("; {}", it.message.text)));
    format!(" (risk {}{signals})", risk.level)
}

fn sentence(told: &quorate_api::AuditRecord, entry: &Entry) -> String {
    let detail = |name: &str| told.details.get(name).map_or("?", String::as_str);
    let [user, client] = [&told.user, &told.client].map(|name| name.as_deref().unwrap_or("?"));
    let what = told.kind.replace('_', " ");
    match entry {
        Entry::Login(login) => match login.verdict {
            Verdict::Accept => format!("login of {user} through {client} accepted"),
            Verdict::Reject(reason) => format!("login of {user} through {client} rejected: {reason}"),
        },
        Entry::Relayed(relayed) if relayed.logins.is_some() => {
            format!("{what} through {client}: {} logins", detail("logins"))
        }
        Entry::Relayed(_) => format!("{what} for {user} through {client}"),
        Entry::Changed(_) => {
            let name = detail("name");
            let owner = told.user.as_deref().filter(|user| *user != name);
            let owner = owner.map_or_else(String::new, |user| format!(" of {user}"));
            let actor = told.actor_name.as_deref().or(told.actor.as_deref());
            format!("{what} {name}{owner} by {}", actor.unwrap_or("?"))
        }
        Entry::Federation(entry) if entry.problem.is_some() => {
            format!("{what} for {client}: {}", detail("explanation"))
        }
        Entry::Federation(entry) if entry.user.and(entry.client).is_some() => format!("{what} for {user} at {client}"),
        Entry::Machine(entry) => match entry.act {
            MachineAct::Enrolled(_) => format!("machine {} enrolled for {client}", detail("machine")),
            MachineAct::Enforces(_) => format!("{what} by {}", detail("machine")),
            MachineAct::Reported(_) => format!("{what} for {user} by {}", detail("machine")),
        },
        Entry::Approval(approval) => format!("{what} for a login of {user}: {}", approval.approvers.join(", ")),
        Entry::PhoneAnswered(PhoneEntry { by_link: true, .. }) | Entry::CodeQueued(SendEntry { is_link: true, .. }) => {
            format!("{what} for a login of {user}")
        }
        Entry::PhoneAnswered(phone) => {
            let answer = phone.answer.into_str().replace('_', " ");
            format!("phone of {user} asked about a login through {client}: {answer}")
        }
        Entry::CodeQueued(send) if send.channel.is_none() => format!("phone of {user} asked"),
        Entry::CodeQueued(_) => format!("code for {user} queued, to be sent by {}", detail("channel")),
        Entry::MessageReported(reported) => format!("message to {user}: {}", reported.report.into_str()),
        Entry::Isolation(entry) if entry.user().is_some() => format!("{what}: {user}"),
        _ => what,
    }
}

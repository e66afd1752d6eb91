//! The part of the status that changes by the second: what is wrong, the nodes, and the logins.

use quorate_api::{AdmittedNode, NodeRole, NodeStatus, NodeVitals, RecentFailure, Resilience, Tolerance};
use quorate_message::{counted, utc};

use super::{View, cannot_commit, details, down_since, network, sicknesses, upkeep};
use crate::{
    commands::{isolation, isolation_journal},
    limits::DAY_MS,
    output::{Table, duration, facts, shown_or},
};

pub(super) const DISK_FAILING: &str = "its disk is full or stalled";
pub(super) const WRONG_CLOCK: &str = "its clock is wrong";

pub fn text(view: &View, now_ms: u64) -> String {
    let status = &view.status;
    let mut head = details::log_time(status.time_ahead.as_ref());
    head.push(("quorum", if status.quorum { "yes" } else { "NO" }.to_owned()));
    head.extend(status.isolation.iter().map(|it| ("ISOLATED", isolation::summary(it))));
    let resilience = view.resilience().filter(|_| !view.is_serving_in_isolation());
    head.extend(resilience.map(|it| ("survives", survives(it))));
    head.push(("leader", shown_or(status.leader, "unknown")));
    // The rates come from the audit log, which gets an isolated node's logins only when it returns.
    if let Some(vitals) = view.vitals.as_ref().filter(|_| status.isolation.is_none()) {
        let (accepted, rejected) = (vitals.accepted_per_second, vitals.rejected_per_second);
        let rates = format!("{accepted:.1} per second accepted, {rejected:.1} rejected");
        head.push(("logins", rates));
    }
    let isolated_logins = status.isolation.iter().flat_map(|it| &it.logins);
    head.extend(isolated_logins.flat_map(isolation_journal::login_lines));
    for (node, report) in view.nodes() {
        // Its report says only that it cannot serve all clients.
        let report = report.filter(|_| node.id != status.node || !view.is_serving_in_isolation());
        let trouble = down_since(node, now_ms).or_else(|| cannot_commit(status, node.id));
        let trouble = trouble.or_else(|| hindrance(node, report?).map(str::to_owned));
        let kind = if node.role == NodeRole::Replica { "replica " } else { "" };
        let mut causes = sicknesses(node, report);
        causes.retain(|it| !it.repeats(trouble.as_deref().unwrap_or_default()));
        for text in trouble.into_iter().chain(causes.into_iter().map(|it| it.text)) {
            head.push(("WARNING", format!("{kind}{}: {text}", node.name)));
        }
    }
    for node in &status.possibly_isolated {
        let (name, until) = (&node.name, utc(node.until_ms));
        head.push((
            "WARNING",
            format!("{name}: may be serving in isolation until {until} UTC"),
        ));
    }
    head.extend(
        upkeep::warnings(view, now_ms)
            .into_iter()
            .map(|warning| ("WARNING", warning)),
    );
    if status.membership_changing {
        head.push(("WARNING", "a membership change is in progress".to_owned()));
    }
    for node in &status.not_started {
        head.push(("WARNING", format!("{}: {}", node.name, not_started(node))));
    }
    head.extend(view.impaired_servers().into_iter().map(|it| ("WARNING", it.text)));
    head.extend(network::warnings(status).map(|warning| ("WARNING", warning)));
    let parts = [
        facts(&head),
        nodes(view, now_ms),
        network::links(status),
        failures(view, now_ms),
    ];
    let parts = parts.iter().map(|part| part.trim_end()).filter(|part| !part.is_empty());
    Vec::from_iter(parts).join("\n\n")
}

fn survives(resilience: &Resilience) -> String {
    if let Some(why) = &resilience.unknown {
        return format!("unknown: {why}");
    }
    match &resilience.now {
        Tolerance::Failures(0) => "no failure".to_owned(),
        Tolerance::Failures(failures) => counted(*failures, "failure"),
        Tolerance::Outage(_) => "no failure: logins have stopped".to_owned(),
    }
}

/// `joined on 2026-12-25 as node 4, but has not started`
pub fn not_started(node: &AdmittedNode) -> String {
    let joined = utc(node.admitted_ms);
    let day = joined.split(' ').next().unwrap_or_default();
    format!("joined on {day} as node {}, but has not started", node.id)
}

/// What keeps a node that runs from its work.
pub fn hindrance(node: &NodeStatus, report: &NodeVitals) -> Option<&'static str> {
    let causes = [
        (report.disk_failing, DISK_FAILING),
        (!report.clock_in_time, WRONG_CLOCK),
        (
            report.sealed && node.role == NodeRole::Replica,
            "is sealed or has missed a key rotation: quorate key status",
        ),
        (report.sealed, "sealed, so it answers no logins: quorate unseal"),
        (report.draining, "drained; restart it, or run: quorate drain --undo"),
        (!report.serves && !node.witness, "answers no logins"),
    ];
    causes.into_iter().find_map(|(holds, cause)| holds.then_some(cause))
}

fn nodes(view: &View, now_ms: u64) -> String {
    let here = |node: &NodeStatus| if node.id == view.status.node { "*" } else { "" };
    let clock = |report: &NodeVitals| report.clock_ahead_ms.map(offset);
    let disk = |report: &NodeVitals| report.disk_free_bytes.map(size);
    let certificate = |report: &NodeVitals| {
        let expires_ms = report.certificates.iter().map(|one| one.expires_ms).min();
        expires_ms.map(|at_ms| time_left(at_ms, now_ms))
    };
    let table = Table::of(view.nodes())
        .column("NODE", |(node, _)| format!("{}{}", node.id, here(node)))
        .column("NAME", |(node, _)| &node.name)
        .column("SITE", |(node, _)| &node.site)
        .column("ROLE", |(node, _)| role(node))
        .column("BEHIND", |(node, report)| {
            shown_or(report.map(|it| it.lag).or(node.lag), "-")
        })
        .column("VERSION", |(node, _)| shown_or(node.version.as_ref(), "-"))
        .column("CLOCK", |(_, report)| shown_or(report.and_then(clock), "-"))
        .column("DISK", |(_, report)| shown_or(report.and_then(disk), "-"))
        .column("CERT", |(_, report)| shown_or(report.and_then(certificate), "-"));
    format!("{}\n* the node that answered", table.render("no nodes"))
}

fn role(node: &NodeStatus) -> &'static str {
    match node.role {
        NodeRole::Leader => "leader",
        NodeRole::Voter if node.witness => "witness",
        NodeRole::Voter => "voter",
        NodeRole::Learner => "learner",
        NodeRole::Replica => "replica",
    }
}

pub(super) fn offset(ms: i64) -> String {
    match ms.unsigned_abs() {
        ..1_000 => format!("{ms:+} ms"),
        _ => format!("{:+} s", ms / 1_000),
    }
}

fn size(bytes: u64) -> String {
    match bytes >> 20 {
        mib @ ..10_000 => format!("{mib} MiB"),
        mib => format!("{} GiB", mib >> 10),
    }
}

fn time_left(expires_ms: u64, now_ms: u64) -> String {
    match expires_ms.checked_sub(now_ms).map(|ms| ms / DAY_MS) {
        None => "EXPIRED".to_owned(),
        Some(days @ ..1_000) => format!("{days} d"),
        Some(days) => format!("{} y", days / 365),
    }
}

fn failures(view: &View, now_ms: u64) -> String {
    let rejected = view.vitals.iter().flat_map(|vitals| &vitals.failures);
    let mut failures = Vec::from_iter(rejected.map(|failure| ("rejected".to_owned(), failure)));
    let isolated = view.vitals.iter().flat_map(|vitals| &vitals.isolated_failures);
    failures.extend(isolated.map(|failure| ("rejected in isolation".to_owned(), failure)));
    for (node, report) in view.nodes() {
        let drops = report.into_iter().flat_map(|report| &report.drops);
        failures.extend(drops.map(|dropped| (format!("dropped by {}", node.name), dropped)));
    }
    let age = |failure: &RecentFailure| duration(now_ms.saturating_sub(failure.last_ms));
    Table::of(&failures)
        .column("RECENT FAILURE", |(what, it)| format!("{what}: {}", it.reason))
        .column("FROM", |(_, it)| &it.from)
        .column("COUNT", |(_, it)| it.count)
        .column("LAST", |(_, it)| format!("{} ago", age(it)))
        .render("")
}

//! How nodes and what they report are named, on every page alike.

use quorate_app::jobs::Job;
use quorate_app::nodes::{Connection, Heads, JobReport, JobState, Outlook, Survey, Surveyed};
use quorate_app::{Ailment, Member, MemberKind};

use crate::objects::connections;
use crate::prelude::*;

pub(crate) fn address(member: &Member) -> String {
    format!("/cluster/nodes/{}", member.id.0)
}

pub(crate) fn link(member: &Member) -> Html {
    Link::new(&member.name, address(member)).html()
}

/// A link to the node, with its role and site below.
pub(crate) fn name(survey: &Survey, member: &Member) -> Html {
    link(member).and(place(survey, member).within("muted"))
}

pub(super) fn place(survey: &Survey, member: &Member) -> Text {
    Text::Joined(vec![role(survey, member), member.site.text()], " · ")
}

pub(super) fn role(survey: &Survey, member: &Member) -> Text {
    match member.kind {
        _ if survey.status.leader == Some(member.id) => t("Leader"),
        MemberKind::Voter if member.witness => t("Witness"),
        MemberKind::Voter => t("Voter"),
        MemberKind::Learner => t("Learner"),
        MemberKind::Replica => t("Replica"),
    }
}

pub(crate) fn standing(node: &Surveyed) -> Badge {
    match (&node.report, &node.member.release) {
        (None, None) if node.member.kind == MemberKind::Replica => Badge(Tone::Warning, t("No response")),
        (None, None) => match node.member.down_since_ms {
            Some(at_ms) => Badge(Tone::Bad, t("Down since {time}").with("time", Text::Time(at_ms))),
            None => Badge(Tone::Bad, t("No response")),
        },
        _ if node.member.witness && trouble(node).is_none() => Badge(Tone::Good, t("Witness")),
        (None, Some(_)) if node.ailments.is_empty() => Badge(Tone::Neutral, t("No report")),
        _ if trouble(node).is_some() => Badge(Tone::Warning, t("Needs attention")),
        _ => Badge(Tone::Good, t("Serving")),
    }
}

/// What keeps a node from doing its share of the logins, and the remedy.
pub(crate) fn trouble(node: &Surveyed) -> Option<(Text, Text)> {
    let is_silent_replica = node.member.kind == MemberKind::Replica && node.member.release.is_none();
    let (what, remedy) = match &node.report {
        // Replicas need not reach each other, so one that the voters reach is not in trouble.
        None if is_silent_replica && node.member.down_since_ms.is_none() => return None,
        None if is_silent_replica => (
            t("Replica {node} has been unreachable since {time}")
                .with("time", node.member.down_since_ms.map(Text::Time)),
            t("The quorum is not affected. Check the replica and its link."),
        ),
        None if node.member.release.is_none() => (
            match node.member.down_since_ms {
                Some(at_ms) => t("Node {node} has been down since {time}").with("time", Text::Time(at_ms)),
                None => t("Node {node} is not responding"),
            },
            t("The other nodes are still serving logins. Check this node’s machine and network."),
        ),
        None => sickness(node).unwrap_or((
            t("Node {node} has not reported its status"),
            t("It may be starting or very busy. Check again in a moment."),
        )),
        Some(report) if report.disk_failing => (
            t("The disk on {node} is full or stalled"),
            t("Free up space or repair the disk. The node then resumes automatically."),
        ),
        Some(report) if !report.clock_in_time => (
            t("The clock on {node} is wrong"),
            t("Correct the clock. Until then, other nodes verify codes for this node."),
        ),
        Some(report) if !report.serves && !node.member.witness => sickness(node).unwrap_or((
            t("Node {node} is not serving logins"),
            t("Run “quorate doctor” on that node."),
        )),
        Some(report) if report.draining => (
            t("Node {node} is out of service"),
            t("Load balancers skip this node. After maintenance, restart it or return it to service."),
        ),
        Some(_) => sickness(node)?,
    };
    Some((what.with("node", &node.member.name), remedy))
}

/// The first cause for which a node is sick, and the remedy.
fn sickness(node: &Surveyed) -> Option<(Text, Text)> {
    let check_line = t("Check its network connection, and look for other traffic on it.");
    Some(match node.ailments.first()? {
        Ailment::SlowDisk => (
            t("The disk on {node} is slow"),
            t("Take other load off the disk, or move the data to a local SSD."),
        ),
        Ailment::StalledDisk | Ailment::FullDisk => (
            t("The disk on {node} is full or stalled"),
            t("Free up space or repair the disk. The node then resumes automatically."),
        ),
        Ailment::SlowLine => (t("The network connection of {node} is slow"), check_line),
        Ailment::LossyLine => (t("The network connection of {node} is losing packets"), check_line),
        Ailment::WrongClock => (
            t("The clock on {node} is wrong"),
            t("Correct the clock. Until then, other nodes verify codes for this node."),
        ),
        Ailment::Starved => (
            t("Node {node} is short of processor time or memory"),
            t("Check the machine’s load and resource limits."),
        ),
    })
}

/// When the node's [`trouble`] started. For a node that is down, the sentence already says so.
pub(crate) fn trouble_since_ms(node: &Surveyed) -> Option<u64> {
    node.report.as_ref()?.alerts.hindered_since_ms
}

pub(crate) fn since(at_ms: Option<u64>) -> Text {
    at_ms.map_or("".text(), |at_ms| t("Since {time}").with("time", Text::Time(at_ms)))
}

/// How many more nodes may fail; none if that is unknown.
pub(crate) fn spare_nodes(survey: &Survey) -> Option<usize> {
    match survey.resilience().outlook() {
        Outlook::Unknown { .. } => None,
        known => Some(known.failures().unwrap_or(0)),
    }
}

/// The same as a sentence; empty if [`margin_warning`] applies.
pub(crate) fn margin(survey: &Survey) -> Text {
    match spare_nodes(survey) {
        None | Some(0) => "".text(),
        Some(spare) => t("Logins continue if {n} node fails.|Logins continue if {n} nodes fail.").with("n", spare),
    }
}

/// A prominent warning if no node may fail, or if that is unknown.
pub(crate) fn margin_warning(survey: &Survey) -> Html {
    if let Outlook::Unknown { why, .. } = survey.resilience().outlook() {
        let sentence = t("The number of failures that the cluster survives is unknown: {reason}.");
        return Notice::warning(sentence.with("reason", Text::Message(why))).within("cluster-margin");
    }
    let has_replicas = survey.status.members.iter().any(|it| it.kind == MemberKind::Replica);
    let (tone, remedy) = match survey.status.count_without_replicas() {
        ..3 if has_replicas => (
            Tone::Warning,
            t("Replicas do not vote. Promote a replica or add a node until the cluster has three voters."),
        ),
        ..3 => (
            Tone::Warning,
            t("Run three nodes so that logins continue if one fails."),
        ),
        _ => (Tone::Bad, t("Do not restart another node until all nodes are back.")),
    };
    let notice = Notice::new(tone, t("One more node failure will stop logins.")).part(remedy.within("cluster-remedy"));
    notice.within("cluster-margin").only_if(spare_nodes(survey) == Some(0))
}

/// The result of comparing the audits, and what it means.
pub(crate) fn heads(survey: &Survey) -> (Tone, Text, Text) {
    match survey.heads() {
        Heads::Same => (
            Tone::Good,
            t("All nodes have the same audit log"),
            t("Every node just reported the same hash for all {count} records.").with("count", survey.records),
        ),
        Heads::Incomplete => (
            Tone::Warning,
            t("Some audit logs could not be compared"),
            t("A node is not reporting or is catching up. The others have the same audit log."),
        ),
        Heads::Different => (
            Tone::Bad,
            t("The nodes have different audit logs"),
            t("Keep a copy of each node’s data, then verify the audit log on each node."),
        ),
    }
}

pub(crate) fn job(report: &JobReport) -> Text {
    let Some(job) = report.job() else {
        return report.name.text();
    };
    match job {
        Job::Synchronisation => t("Directory synchronisation"),
        Job::Archive => t("Audit log checks and indexing"),
        Job::Signing => t("Audit log signing and retention"),
        Job::Undo => t("Undoing unconfirmed changes"),
        Job::Statistics => t("Statistics"),
        Job::Backups => t("Scheduled backups"),
        Job::AuditSummaries => t("Summaries for the audit log"),
        Job::Syslog => t("Sending to syslog"),
        Job::Membership => t("Cluster membership"),
        Job::Isolation => t("Starting and ending isolation"),
        Job::Clock => t("Correcting the cluster’s time"),
        Job::KeyRotation => t("Completing key rotations"),
        Job::NodeCertificate => t("Renewing the node’s certificate"),
        Job::HttpsCertificates => t("Renewing HTTPS certificates"),
        Job::RevocationLists => t("Downloading revocation lists"),
        Job::SamlMetadata => t("Refreshing SAML metadata"),
        Job::AddressData => t("Refreshing address data"),
        Job::Sessions => t("Ending sessions"),
        Job::Accounting => t("Recording RADIUS accounting"),
        Job::Emails => t("Sending invitations and notices"),
        Job::OutsideServers => t("Checking outside servers"),
        Job::Monitoring => t("Alerts and metrics"),
    }
}

pub(crate) fn job_state(state: &JobState) -> Badge {
    match state {
        JobState::Running => Badge(Tone::Good, t("Running")),
        JobState::CatchingUp => Badge(Tone::Neutral, t("Catching up")),
        JobState::Failed(..) => Badge(Tone::Bad, t("Failed")),
        JobState::Stopped => Badge(Tone::Bad, t("Stopped: restart the node")),
    }
}

/// A state, with what the node has said about it below.
pub(crate) fn because(badge: Badge, why: impl ToText) -> Html {
    badge.html().and(why.text().within("muted cluster-why"))
}

pub(crate) fn connection(to: &Connection) -> Html {
    because(connections::health(to.health), to.failure()).and(since(to.down_since_ms).within("muted"))
}

pub(crate) fn size(bytes: u64) -> Text {
    let mut units = [(30, "GiB"), (20, "MiB")].into_iter();
    let (bits, unit) = units.find(|(bits, _)| bytes >> bits >= 10).unwrap_or((10, "KiB"));
    Text::Joined(vec![bytes.div_ceil(1 << bits).text(), unit.text()], "\u{a0}")
}

/// Says whose part of a list is missing, if anyone's.
pub(crate) fn unreported(survey: &Survey) -> Html {
    let silent = survey.nodes.iter().filter(|node| node.report.is_none());
    let names = Vec::from_iter(silent.map(|node| &node.member.name));
    let sentence = t("This list may be incomplete. These nodes did not report: {nodes}.");
    Notice::warning(sentence.with("nodes", Text::list(&names))).only_if(!names.is_empty())
}

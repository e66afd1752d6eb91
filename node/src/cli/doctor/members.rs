//! Checks of the cluster, from what the node knows: quorum, members, backups, alerts.

use std::collections::BTreeMap;

use quorate_api::{BackupStatus, ClusterStatus, NodeRole, NodeStatus, NodeVitals, Tolerance};
use quorate_cli::{
    limits::DAY_MS,
    status::{View, down_since, hindrance, not_started},
};
use quorate_message::{counted, utc};

use super::checks;
use super::finding::{Finding, bad, good, warning};
use crate::cli::limits;

pub fn check(view: &View, now_ms: u64) -> Vec<Finding> {
    let mut findings = vec![super::progress::own(&view.status).unwrap_or_else(|| cluster(&view.status))];
    findings.extend(resilience(view));
    findings.extend(super::sites::check(&view.status));
    findings.extend(super::health::check(view));
    findings.extend(incomplete_changes(&view.status));
    findings.extend(super::links::check(&view.status));
    let heads = view
        .nodes()
        .filter_map(|(node, report)| Some((&node.name[..], report?.audit_head.as_deref()?)));
    findings.extend(audit_heads(heads));
    findings.extend(audit_growth(&view.status));
    // Replicas need not reach each other.
    let is_replica = |node: &NodeStatus| node.role == NodeRole::Replica;
    let is_at_replica = view
        .nodes()
        .any(|(node, _)| node.id == view.status.node && is_replica(node));
    let is_checked = |node: &NodeStatus| node.id != view.status.node && !(is_at_replica && is_replica(node));
    for (node, report) in view.nodes().filter(|(node, _)| is_checked(node)) {
        findings.push(super::progress::of_member(&view.status, node).unwrap_or_else(|| member(node, report, now_ms)));
    }
    if let Some((node, Some(_))) = view.nodes().find(|(node, _)| node.id == view.status.node) {
        findings.extend((!node.witness).then(|| backups(view.status.backups.as_ref())));
    }
    if view.vitals.as_ref().is_some_and(|it| it.alerts_reach_no_one) {
        let remedy = "add a mail server and an administrator's address, or see: quorate alert-receiver --help";
        findings.push(warning(checks::ALERTS, "they reach no one", remedy));
    }
    findings
}

fn cluster(status: &ClusterStatus) -> Finding {
    let nodes = match status.nodes.len() - without_replicas(status) {
        0 => counted(status.nodes.len(), "node"),
        replicas => format!(
            "{} and {}",
            counted(without_replicas(status), "node"),
            counted(replicas, "replica")
        ),
    };
    let voters = || {
        status
            .nodes
            .iter()
            .filter(|node| matches!(node.role, NodeRole::Leader | NodeRole::Voter))
    };
    if !status.quorum && 2 * voters().filter(|node| node.down_since_ms.is_none()).count() > voters().count() {
        let remedy = "run this check again, and also on the other nodes; look at their links, clocks and disks";
        return bad(
            checks::QUORUM,
            "no quorum, although a majority of the voters answer",
            remedy,
        );
    }
    if !status.quorum {
        let remedy = "a majority of voters must be running and able to reach each other (cluster port, UDP or TCP); \
                      if their addresses have changed, list the new ones in cluster.peer_addresses; \
                      if they are permanently lost: quorate recover --help";
        return bad(checks::QUORUM, "no quorum", remedy);
    }
    if without_replicas(status) < 3 {
        let remedy = "add nodes, because it takes three to survive a failure: quorate join-token create";
        return bad(checks::CLUSTER, nodes, remedy);
    }
    let leader = status.leader.map_or("unknown".into(), |id| id.to_string());
    good(checks::CLUSTER, format!("{nodes}, leader {leader}"))
}

fn without_replicas(status: &ClusterStatus) -> usize {
    status
        .nodes
        .iter()
        .filter(|node| node.role != NodeRole::Replica)
        .count()
}

/// Without a quorum, or with fewer than three nodes, [`cluster`] has said it all.
fn resilience(view: &View) -> Option<Finding> {
    let is_redundant = view.status.quorum && without_replicas(&view.status) >= 3;
    let remedy = "do not stop a node until all voters are running, unsealed and in service";
    let resilience = view.resilience().filter(|_| is_redundant)?;
    if let Some(why) = &resilience.unknown {
        return Some(warning(checks::RESILIENCE, format!("unknown: {why}"), remedy));
    }
    Some(match resilience.now {
        Tolerance::Failures(failures @ 1..) => {
            good(checks::RESILIENCE, format!("survives {}", counted(failures, "failure")))
        }
        _ => warning(checks::RESILIENCE, "survives no failure", remedy),
    })
}

fn incomplete_changes(status: &ClusterStatus) -> Vec<Finding> {
    let remedy = "keep all voters running, also one that is leaving, until the leader has completed it";
    let changing = status.membership_changing;
    let mut findings = Vec::from_iter(changing.then(|| warning(checks::MEMBERSHIP, "a change is in progress", remedy)));
    for node in &status.not_started {
        let remedy = format!("start {}, or free its name: quorate remove {}", node.name, node.id);
        findings.push(warning(
            checks::MEMBERSHIP,
            format!("{}: {}", node.name, not_started(node)),
            remedy,
        ));
    }
    findings
}

/// Takes the name and the head of each node that has reported one.
fn audit_heads<'a>(heads: impl Iterator<Item = (&'a str, &'a str)>) -> Option<Finding> {
    let mut groups = BTreeMap::<_, Vec<_>>::new();
    heads.for_each(|(name, head)| groups.entry(head).or_default().push(name));
    let names = Vec::from_iter(groups.values().map(|names| names.join(", ")));
    if names.len() > 1 {
        let remedy = "keep all data, and follow the runbook";
        return Some(bad(
            checks::AUDIT_HEADS,
            format!("differs between {}", names.join(" and ")),
            remedy,
        ));
    }
    let agreeing = groups.into_values().find(|names| names.len() > 1)?;
    Some(good(
        checks::AUDIT_HEADS,
        format!("the same on {}", counted(agreeing.len(), "node")),
    ))
}

fn audit_growth(status: &ClusterStatus) -> Option<Finding> {
    let in_ms = status.audit_fills_disk_in_ms?;
    let days = counted(in_ms.div_ceil(DAY_MS), "day");
    let found = format!("will fill this disk within {days} at the current rate");
    let remedy = "enlarge the disk, or limit the audit log: quorate audit retention --help";
    Some(match in_ms < limits::DISK_WARNING_MS {
        true => warning(checks::AUDIT_GROWTH, found, remedy),
        false => good(checks::AUDIT_GROWTH, found),
    })
}

fn member(node: &NodeStatus, report: Option<&NodeVitals>, now_ms: u64) -> Finding {
    let NodeStatus { id, name, cluster, .. } = node;
    if let Some(down) = down_since(node, now_ms) {
        let network = match node.is_outbound_only() {
            true => "let it connect to the voters' cluster ports over TCP".to_owned(),
            false => format!(
                "allow UDP or TCP traffic to {cluster} (MTU 1280); if its address has changed, list the new one in \
                 cluster.peer_addresses"
            ),
        };
        let remedy = format!("start {name}, or {network}; if it is permanently lost: quorate remove {id}");
        return match node.role {
            NodeRole::Replica => warning(
                checks::REPLICA,
                format!("{name}: {down}; the quorum is not affected"),
                remedy,
            ),
            _ => bad(checks::MEMBER, format!("{name}: {down}"), remedy),
        };
    }
    let silent = node.version.is_none().then_some("did not answer this check");
    let remedy = format!("on {name}, run: quorate doctor");
    match silent.or_else(|| hindrance(node, report?)) {
        Some(trouble) => warning(checks::MEMBER, format!("{name}: {trouble}"), remedy),
        None => good(checks::MEMBER, format!("{name} answers at {cluster}")),
    }
}

fn backups(status: Option<&BackupStatus>) -> Finding {
    let check = checks::BACKUPS;
    let Some(status) = status else {
        let remedy = "unless another node takes them: quorate settings backup --enabled true; \
                      if this node's file has a [backup] section, turn them on there";
        return warning(check, "turned off on this node", remedy);
    };
    let place = &status.directory;
    match (&status.failed, status.last_ms) {
        (Some(why), _) => warning(check, why, format!("check space and permissions of {place}")),
        (None, None) => {
            let advice = "the first backup is taken ten minutes after the node starts";
            warning(check, "none verified yet", advice)
        }
        (None, Some(at_ms)) => good(check, format!("last verified on {} UTC", utc(at_ms))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn different_audit_heads_are_a_failure() {
        let is_ok = |heads: &[_]| audit_heads(heads.iter().copied()).map(|finding| finding.ok);
        assert_eq!(is_ok(&[("n1", "aa")]), None);
        assert_eq!(is_ok(&[("n1", "aa"), ("n2", "aa")]), Some(true));
        assert_eq!(is_ok(&[("n1", "aa"), ("n2", "aa"), ("n3", "bb")]), Some(false));
    }
}

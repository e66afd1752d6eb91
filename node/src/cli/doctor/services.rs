//! The outside servers that fail at any node, and the alerts that are active.

use std::collections::BTreeMap;

use quorate_api::FailingServer;
use quorate_cli::status::View;
use quorate_message::utc;

use super::checks;
use super::finding::{Finding, bad, good, warning};

pub fn check(view: &View) -> Vec<Finding> {
    let mut findings = servers(view);
    findings.extend(alerts(view));
    findings
}

/// Only what stops logins at this node is a failure.
fn servers(view: &View) -> Vec<Finding> {
    let mut failing = BTreeMap::<_, Vec<_>>::new();
    for (node, report) in view.nodes() {
        for server in report.iter().flat_map(|it| &it.failing_servers) {
            let key = (&server.kind, &server.name, &server.server);
            failing.entry(key).or_default().push((node, server));
        }
    }
    let mut findings = Vec::from_iter(failing.into_values().map(|seen| {
        let own = seen.iter().find(|(node, _)| node.id == view.status.node);
        let (_, server) = own.unwrap_or(&seen[0]);
        let nodes = Vec::from_iter(seen.iter().map(|(node, _)| &node.name[..])).join(", ");
        let found = format!("{} at {nodes}: {}", title(server), server.problem);
        match own.is_some_and(|(_, server)| server.stops_logins) {
            true => bad(checks::SERVICES, found, remedy(server)),
            false => warning(checks::SERVICES, found, remedy(server)),
        }
    }));
    if findings.is_empty() && view.vitals.is_some() {
        findings.push(good(checks::SERVICES, "none is known to fail"));
    }
    findings
}

fn title(FailingServer { kind, name, server, .. }: &FailingServer) -> String {
    let kind = kind.replace('_', " ");
    match server {
        Some(server) => format!("{kind} {name} ({server})"),
        None => format!("{kind} {name}"),
    }
}

fn remedy(FailingServer { kind, name, .. }: &FailingServer) -> String {
    match &kind[..] {
        "directory" => format!("repair it, and then run: quorate directory test {name}"),
        _ => "repair it or the way to it; the nodes then use it again by themselves".to_owned(),
    }
}

fn alerts(view: &View) -> Vec<Finding> {
    let mut active = BTreeMap::<_, (u64, Vec<_>)>::new();
    for (node, report) in view.nodes() {
        for alert in report.iter().flat_map(|it| &it.alerts) {
            let (since_ms, nodes) = active.entry(&alert.rule).or_insert((u64::MAX, Vec::new()));
            *since_ms = alert.since_ms.min(*since_ms);
            nodes.push(&node.name[..]);
            nodes.dedup();
        }
    }
    Vec::from_iter(active.into_iter().map(|(rule, (since_ms, nodes))| {
        let found = format!("{rule} at {} since {}", nodes.join(", "), utc(since_ms));
        warning(checks::ALERTS, found, "read it in the console, or in that node's log")
    }))
}

//! The outside servers that fail at any node, and the alerts that are active.

use std::collections::BTreeMap;

use quorate_app::nodes::ServiceKind;
use quorate_cli::status::{ImpairedServer, View};
use quorate_message::utc;

use super::checks;
use super::finding::{Finding, bad, good, warning};

pub fn check(view: &View) -> Vec<Finding> {
    let mut findings = servers(view);
    findings.extend(alerts(view));
    findings
}

fn servers(view: &View) -> Vec<Finding> {
    let is_name = |it: &ImpairedServer<'_>| it.server.kind == ServiceKind::NameServer.into_str();
    let (names, servers): (Vec<_>, Vec<_>) = view.impaired_servers().into_iter().partition(is_name);
    let mut findings = Vec::new();
    for (check, impaired, otherwise) in [
        (checks::SERVICES, servers, "none is known to fail"),
        (checks::DNS, names, "no name of an outside server fails to resolve"),
    ] {
        findings.extend((impaired.is_empty() && view.vitals.is_some()).then(|| good(check, otherwise)));
        findings.extend(impaired.iter().map(|it| match it.stops_logins_here {
            true => bad(check, it.text.clone(), remedy(it)),
            false => warning(check, it.text.clone(), remedy(it)),
        }));
    }
    findings
}

fn remedy(ImpairedServer { server, .. }: &ImpairedServer<'_>) -> String {
    match server.kind.parse() {
        Ok(ServiceKind::Directory) => format!("repair it, and then run: quorate directory test {}", server.name),
        Ok(ServiceKind::NameServer) => {
            "check the name and /etc/resolv.conf; a node keeps the last addresses only until it restarts".to_owned()
        }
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

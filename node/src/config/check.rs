//! Checks across settings, where each value is valid by itself but not in combination.

use std::net::SocketAddr;

use super::{Config, mistake::Mistakes, section::Lines};

pub(super) fn across(config: &Config, lines: &Lines, mistakes: &mut Mistakes<'_>) {
    election_outlasts_heartbeats(config, lines, mistakes);
    ports_are_distinct(config, lines, mistakes);
    for (receiver, is_there) in [
        ("webhook.url", !config.webhooks.is_empty()),
        ("mail.to", !config.mails.is_empty()),
    ] {
        if is_there && !lines.contains_key("alert.rule") {
            let line = line_of(lines, &[receiver]);
            let right = "add an [[alert]] section with a rule, as in rule = \"quorum_lost\"";
            let problem = "would never receive an alert: there is no alert rule";
            mistakes.on_line(line, receiver, problem, right);
        }
    }
}

/// A follower must miss two heartbeats before it campaigns; otherwise every slow fsync would cause an election.
fn election_outlasts_heartbeats(config: &Config, lines: &Lines, mistakes: &mut Mistakes<'_>) {
    const MIN: &str = "cluster.election_timeout_min_ms";
    const MAX: &str = "cluster.election_timeout_max_ms";
    let cluster = &config.cluster;
    let heartbeat = cluster.heartbeat_ms;
    let (min, max) = (cluster.election_timeout_min_ms, cluster.election_timeout_max_ms);
    if min < heartbeat * 2 {
        let effect = "followers would try to replace a healthy leader";
        let problem = format!("{min} is less than two heartbeats of {heartbeat} ms; {effect}");
        let right = format!("use at least {}, or lower heartbeat_ms", heartbeat * 2);
        mistakes.on_line(line_of(lines, &[MIN, "cluster.heartbeat_ms"]), MIN, problem, right);
    }
    if max <= min {
        let effect = "elections would often end in split votes";
        let problem = format!("{max} is not above election_timeout_min_ms = {min}; {effect}");
        let right = format!("use about twice the minimum: {}", min * 2);
        mistakes.on_line(line_of(lines, &[MAX, MIN]), MAX, problem, right);
    }
}

/// The TCP ports that the file names, with their settings.
pub(super) fn tcp_listeners(config: &Config) -> Vec<(&'static str, SocketAddr)> {
    let mut tcp: Vec<(&str, SocketAddr)> = config.https.listen.iter().map(|a| ("https.listen", *a)).collect();
    tcp.extend(config.console.listen.iter().map(|a| ("console.listen", *a)));
    tcp.extend(config.portals.listen.iter().map(|a| ("portals.listen", *a)));
    let radsec = config.radius.radsec_listen.iter().flatten();
    tcp.extend(radsec.map(|a| ("radius.radsec_listen", *a)));
    tcp.extend(config.ldap.listen.iter().map(|a| ("ldap.listen", *a)));
    tcp.extend(config.ldap.ldaps_listen.iter().map(|a| ("ldap.ldaps_listen", *a)));
    tcp.extend(
        config
            .cluster
            .second_tcp_address()
            .map(|a| ("cluster.second_tcp_port", a)),
    );
    tcp
}

/// For TCP, the cluster port gives way to any other.
fn ports_are_distinct(config: &Config, lines: &Lines, mistakes: &mut Mistakes<'_>) {
    let mut udp: Vec<(&str, SocketAddr)> = Vec::new();
    udp.extend(config.radius.listen.iter().map(|a| ("radius.listen", *a)));
    udp.push(("cluster.listen", config.cluster.listen));
    let accounting = config.radius.accounting_listen.iter();
    udp.extend(accounting.map(|a| ("radius.accounting_listen", *a)));
    let tcp = tcp_listeners(config);
    for (transport, sockets) in [("UDP", udp), ("TCP", tcp)] {
        for (i, (setting, address)) in sockets.iter().enumerate() {
            for (other, earlier) in &sockets[..i] {
                if overlap(*address, *earlier) {
                    let problem = format!("{address} and {earlier} ({other}) are the same {transport} port");
                    let right = "change the port or the address of one of them";
                    mistakes.on_line(line_of(lines, &[setting, other]), *setting, problem, right);
                }
            }
        }
    }
}

/// Whether the two cannot be bound at the same time; `[::]` also takes the port for IPv4.
pub(super) fn overlap(a: SocketAddr, b: SocketAddr) -> bool {
    let everything = |x: SocketAddr| x.ip().is_unspecified() && x.is_ipv6();
    let all_of_family = |x: SocketAddr, y: SocketAddr| x.ip().is_unspecified() && x.is_ipv4() == y.is_ipv4();
    a.port() == b.port()
        && (a.ip() == b.ip() || everything(a) || everything(b) || all_of_family(a, b) || all_of_family(b, a))
}

/// The line of the first of these settings that is in the file; 0 if all of them are defaults.
fn line_of(lines: &Lines, settings: &[&str]) -> usize {
    let line = settings.iter().find_map(|setting| lines.get(*setting));
    line.copied().unwrap_or(0)
}

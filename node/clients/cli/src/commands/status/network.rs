//! The links between the nodes, and nodes that were cloned or contradict the others.

use quorate_api::{ClusterStatus, LinkCondition, LinkProtocol, LinkStatus};

use crate::output::{Table, shown_or};

/// The table of all links; empty for a single node.
pub fn links(status: &ClusterStatus) -> String {
    Table::of(&status.links)
        .column("LINK", |link| {
            format!("{} - {}", name(status, link.from), name(status, link.to))
        })
        .column("ROUND TRIP", |link| shown_or(link.round_trip_ms.map(milliseconds), "-"))
        .column("LOSS", |link| {
            shown_or(link.loss_percent.map(|it| format!("{it:.1} %")), "-")
        })
        .column("STATE", |link| match link.condition {
            LinkCondition::Working => "working",
            LinkCondition::Slow => "SLOW",
            LinkCondition::Lossy => "LOSSY",
            LinkCondition::Broken => "BROKEN",
        })
        .column("PROTOCOL", |link| match link.protocol {
            Some(LinkProtocol::Udp) => "UDP",
            Some(LinkProtocol::Tcp) => "TCP",
            None => "-",
        })
        .render("")
}

/// A link in one sentence.
pub fn describe_link(status: &ClusterStatus, link: &LinkStatus) -> String {
    let kind = match link.protocol {
        Some(LinkProtocol::Tcp) => "TCP link",
        Some(LinkProtocol::Udp) | None => "link",
    };
    let subject = format!(
        "the {kind} between {} and {}",
        name(status, link.from),
        name(status, link.to)
    );
    let round_trip = milliseconds(link.round_trip_ms.unwrap_or_default());
    let loss = link.loss_percent.unwrap_or_default();
    match link.condition {
        LinkCondition::Working => format!("{subject} has a round trip of {round_trip} and loses {loss:.1} %"),
        LinkCondition::Slow => format!("{subject} is slow: its round trip is {round_trip}"),
        LinkCondition::Lossy => format!("{subject} loses {loss:.1} % of its packets"),
        LinkCondition::Broken => {
            let relay = link.relay.map_or("another node".to_owned(), |id| name(status, id));
            format!("{subject} is broken; they replicate through {relay}")
        }
    }
}

/// Each node that was cloned or contradicts the others: what has happened, and what to do.
pub fn conflicts(status: &ClusterStatus) -> Vec<(String, &'static str)> {
    let cloned = status.cloned_nodes.iter().map(|id| {
        let found = format!(
            "a copy of {} was started within the last hour, and told to stop",
            name(status, *id)
        );
        (
            found,
            "find that machine and delete it, because it holds the node's keys",
        )
    });
    let contradicted = status.nodes_in_conflict.iter().map(|id| {
        let found = format!(
            "{} has data that the leader contradicts, so it takes no part",
            name(status, *id)
        );
        (
            found,
            "some nodes were probably reverted to a snapshot; keep all data, and follow the runbook",
        )
    });
    contradicted.chain(cloned).collect()
}

/// Everything above that is wrong.
pub fn warnings(status: &ClusterStatus) -> impl Iterator<Item = String> {
    let links = status
        .links
        .iter()
        .filter(|link| link.condition != LinkCondition::Working);
    let conflicts = conflicts(status).into_iter().map(|(found, _)| found);
    conflicts.chain(links.map(|link| describe_link(status, link)))
}

pub(super) fn milliseconds(ms: f64) -> String {
    match ms < 10.0 {
        true => format!("{ms:.1} ms"),
        false => format!("{ms:.0} ms"),
    }
}

fn name(status: &ClusterStatus, id: u64) -> String {
    let node = status.nodes.iter().find(|node| node.id == id);
    node.map_or_else(|| format!("node {id}"), |node| node.name.clone())
}

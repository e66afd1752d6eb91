//! The links between the nodes, and nodes that were cloned or contradict the others.

use quorate_app::{ClusterStatus, LinkState, LinkTrouble, NodeLink};
use quorate_core::NodeId;

use crate::prelude::*;

pub(super) fn card(status: &ClusterStatus) -> Html {
    let rows = status.network.links.iter().map(|link| {
        let [from, to] = link.ends.map(|end| name(status, end));
        let loss = match link.state {
            LinkState::Working { loss_permille, .. } => Some(format!("{:.1}\u{a0}%", f64::from(loss_permille) / 10.0)),
            LinkState::Broken { .. } => None,
        };
        let ends = format!("{from} – {to}").text();
        vec![
            ends.html(),
            badge(link).html(),
            protocol(link).text().html(),
            round_trip(link).text().html(),
            loss.text().html(),
        ]
    });
    let columns = vec![
        t("Nodes"),
        t("Status"),
        t("Protocol"),
        t("Round trip"),
        t("Packet loss"),
    ];
    let card = Card::new(t("Links between nodes")).part(Table::new(columns, rows));
    card.only_if(!status.network.links.is_empty())
}

fn protocol(link: &NodeLink) -> Option<&'static str> {
    match link.state {
        LinkState::Working { .. } if link.uses_tcp => Some("TCP"),
        LinkState::Working { .. } => Some("UDP"),
        LinkState::Broken { .. } => None,
    }
}

/// None for a broken link.
pub(super) fn round_trip(link: &NodeLink) -> Option<String> {
    match link.state {
        LinkState::Working {
            round_trip_us: us @ ..10_000,
            ..
        } => Some(format!("{:.1}\u{a0}ms", us as f64 / 1_000.0)),
        LinkState::Working { round_trip_us, .. } => Some(format!("{}\u{a0}ms", round_trip_us / 1_000)),
        LinkState::Broken { .. } => None,
    }
}

pub(super) fn badge(link: &NodeLink) -> Badge {
    match link.state.trouble() {
        None => Badge(Tone::Good, t("Link works")),
        Some(LinkTrouble::Slow) => Badge(Tone::Warning, t("Slow link")),
        Some(LinkTrouble::Lossy) => Badge(Tone::Warning, t("Packet loss")),
        Some(LinkTrouble::Broken) => Badge(Tone::Bad, t("Broken link")),
    }
}

pub(super) fn alarms(status: &ClusterStatus) -> Html {
    let network = &status.network;
    let alarm = |tone, what: Text, remedy: Text| Notice::new(tone, what).part(remedy.within("muted"));
    let contradicted = network.in_conflict.iter().map(|id| {
        let what = t("Node {node} has data that the leader contradicts").with("node", name(status, *id));
        let remedy = t("Some nodes were probably reverted to a snapshot. Keep all data, and run “quorate doctor”.");
        alarm(Tone::Bad, what, remedy)
    });
    let cloned = network.cloned.iter().map(|id| {
        let what = t("A copy of node {node} was started").with("node", name(status, *id));
        alarm(
            Tone::Bad,
            what,
            t("The copy was told to stop. Find that machine and delete it."),
        )
    });
    let links = network.links.iter().filter_map(|link| {
        let what = match link.state.trouble()? {
            LinkTrouble::Broken => t("The link between {from} and {to} is broken"),
            LinkTrouble::Lossy => t("The link between {from} and {to} is losing packets"),
            LinkTrouble::Slow => t("The link between {from} and {to} is slow"),
        };
        let [from, to] = link.ends.map(|end| name(status, end));
        let remedy = t("Both nodes are running. Check the network between them.");
        Some(alarm(Tone::Warning, what.with("from", from).with("to", to), remedy))
    });
    Html::all(contradicted.chain(cloned).chain(links))
}

fn name(status: &ClusterStatus, id: NodeId) -> String {
    let member = status.members.iter().find(|member| member.id == id);
    member.map_or_else(|| id.0.to_string(), |member| member.name.clone())
}

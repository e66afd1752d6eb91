//! The part of the status that seldom changes, or concerns only the node that answered.

use quorate_api::{AuditExtent, BackupStatus, ClusterStatus, GatewayHealth, GatewayState, NodeStatus, TimeAhead};
use quorate_message::{counted, utc};

use crate::{
    commands::pending,
    output::{Table, duration, facts, or_dash, shown_or},
};

pub fn text(status: &ClusterStatus) -> String {
    let (last, committed, applied) = (status.last_log_index, status.committed_index, status.applied_index);
    let snapshot = shown_or(status.snapshot_index, "none");
    let log = format!("last {last}, committed {committed}, applied {applied}, snapshot {snapshot}");
    let mut text = facts(&[
        ("cluster", status.cluster_id.clone()),
        ("term", status.term.to_string()),
        ("level", status.level.to_string()),
        ("clock", clock(status)),
        ("disk", disk(status)),
        ("audit", audit(&status.audit)),
        ("backups", backups(status.backups.as_ref())),
        ("log", log),
    ]);
    let nodes = Table::of(&status.nodes)
        .column("NAME", |node| &node.name)
        .column("RADIUS, HTTPS, CLUSTER", addresses);
    text += &format!("\n\n{}", nodes.render("no nodes"));
    if status.nodes.iter().any(|node| node.health.is_some()) {
        text += &format!("\n\n{}", super::health::table(status));
    }
    if !status.gateways.is_empty() {
        text += "\n\nMessage gateways, as seen from this node:\n";
        text += &gateway_table(&status.gateways);
    }
    if !status.pending_changes.is_empty() {
        text += "\n\nPending changes, which are undone unless confirmed (quorate pending confirm):\n";
        text += &pending::table(&status.pending_changes);
    }
    text
}

fn clock(status: &ClusterStatus) -> String {
    match status.clock_ahead_ms {
        None => "the cluster's time is not known yet".to_owned(),
        Some(ahead_ms) if status.clock_in_time => format!("in sync ({ahead_ms:+} ms)"),
        Some(ahead_ms) => {
            format!("WRONG by {ahead_ms:+} ms: correct the clock; until then, this node accepts no time-based codes")
        }
    }
}

/// What is wrong, and below it what to do.
pub fn log_time(ahead: Option<&TimeAhead>) -> Vec<(&'static str, String)> {
    let Some(ahead) = ahead else { return Vec::new() };
    let (by, until) = (duration(ahead.by_ms), utc(ahead.until_ms));
    let found = format!("AHEAD by {by}: no login is answered until {until} UTC");
    let remedy = ahead.remedy.split("; ").map(|step| ("", step.to_owned()));
    std::iter::once(("log's time", found)).chain(remedy).collect()
}

fn disk(status: &ClusterStatus) -> String {
    let free = shown_or(status.disk_free_bytes.map(|bytes| bytes >> 20), "?");
    if status.disk_short {
        format!("FULL ({free} MiB left): free some space; this node accepts no new work")
    } else if status.disk_waiting_ms > 1_000 {
        format!("STALLED: a write has been waiting for {} ms", status.disk_waiting_ms)
    } else {
        format!("{free} MiB free")
    }
}

/// One host with its ports, as usual, or several addresses.
fn addresses(node: &NodeStatus) -> String {
    match node.is_outbound_only() {
        true => format!("{} (outbound only)", shortened([&node.radius, &node.https])),
        false => shortened([&node.radius, &node.https, &node.cluster]),
    }
}

fn shortened<const N: usize>(all: [&String; N]) -> String {
    let split = all.map(|address| address.rsplit_once(':').unwrap_or((address, "")));
    let host = split[0].0;
    match split.iter().all(|(other, _)| *other == host) {
        true => format!("{host} {}", split.map(|(_, port)| port).join(" ")),
        false => all.map(String::as_str).join(" "),
    }
}

fn gateway_table(gateways: &[GatewayHealth]) -> String {
    Table::of(gateways)
        .column("GATEWAY", |gateway| &gateway.name)
        .column("KIND", |gateway| or_dash(&gateway.kind))
        .column("CHANNELS", |gateway| gateway.channels.join(", "))
        .column("STATE", gateway_state)
        .column("LAST ERROR", |gateway| match gateway.last_error_ms {
            Some(at_ms) => format!("{} UTC: {}", utc(at_ms), gateway.last_error),
            None => or_dash(&gateway.last_error),
        })
        .render("")
}

fn gateway_state(gateway: &GatewayHealth) -> String {
    match (gateway.state, gateway.backing_off_ms) {
        (GatewayState::Up, _) => "up".to_owned(),
        (GatewayState::Unasked, _) => "not used yet".to_owned(),
        (GatewayState::Down, _) => "DOWN".to_owned(),
        (GatewayState::BackingOff, None) => "DOWN, backing off".to_owned(),
        (GatewayState::BackingOff, Some(ms)) => format!("DOWN, backing off for {}", duration(ms)),
        (GatewayState::Disabled, _) => "disabled".to_owned(),
    }
}

fn backups(backups: Option<&BackupStatus>) -> String {
    let Some(backups) = backups else {
        return "none on this node (see [backup] in its configuration)".to_owned();
    };
    let last = match backups.last_ms {
        Some(at_ms) => format!("last on {} UTC in {}", utc(at_ms), backups.directory),
        None => format!("WARNING: none verified yet in {}", backups.directory),
    };
    match &backups.failed {
        Some(why) => format!("FAILED: {why}; {last}"),
        None => last,
    }
}

fn audit(extent: &AuditExtent) -> String {
    let records = counted(extent.records, "record");
    let missing = match extent.missing_segments {
        0 => String::new(),
        missing => format!(", {} missing here, being fetched", counted(missing, "segment")),
    };
    let index = extent.index.map_or(String::new(), |index| {
        format!(", index being built ({} of {} segments)", index.indexed, index.of)
    });
    format!("{records}{missing}{index}")
}

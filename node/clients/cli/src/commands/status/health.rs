//! Nodes that run but are sick, and what has been measured about each node.

use quorate_api::{ClusterStatus, NodeHealth, NodeStatus, NodeVitals, Pressure};

use super::network::milliseconds;
use super::overview::{DISK_FAILING, WRONG_CLOCK, offset};
use crate::output::{Table, shown_or};

/// One cause for which a node is sick.
pub struct Sickness<'a> {
    /// As in [`NodeHealth::causes`].
    pub cause: &'a str,
    /// Such as `its disk is slow: a flush takes 200 ms`.
    pub text: String,
}

impl Sickness<'_> {
    /// Whether this result of [`super::hindrance`] has the same cause.
    pub(super) fn repeats(&self, hindrance: &str) -> bool {
        match self.cause {
            "wrong_clock" => hindrance == WRONG_CLOCK,
            "stalled_disk" | "full_disk" => hindrance == DISK_FAILING,
            _ => false,
        }
    }
}

/// The report is optional, because that of a sick node is often late.
pub fn sicknesses<'a>(node: &'a NodeStatus, report: Option<&NodeVitals>) -> Vec<Sickness<'a>> {
    let Some(health) = &node.health else {
        return Vec::new();
    };
    let pressure = report.and_then(|it| it.pressure);
    let sickness = |cause: &'a String| Sickness {
        cause,
        text: describe(cause, health, pressure),
    };
    health.causes.iter().map(sickness).collect()
}

fn describe(cause: &str, health: &NodeHealth, pressure: Option<Pressure>) -> String {
    let (what, figure) = match cause {
        "slow_disk" => (
            "its disk is slow",
            health.flush_ms.map(|ms| format!("a flush takes {}", milliseconds(ms))),
        ),
        "stalled_disk" => ("its disk is stalled", None),
        "full_disk" => ("its disk is full", None),
        "slow_line" => ("its line is slow", None),
        "lossy_line" => ("its line loses packets", None),
        "wrong_clock" => (WRONG_CLOCK, health.clock_ahead_ms.map(offset)),
        "starved" => (
            shortage(pressure),
            health.pause_ms.map(|ms| format!("it pauses for {}", milliseconds(ms))),
        ),
        // From a node of a later release.
        _ => ("is sick", Some(cause.to_owned())),
    };
    match figure {
        Some(figure) => format!("{what}: {figure}"),
        None => what.to_owned(),
    }
}

/// Reclaiming memory costs processor time too, so pressure on memory is looked at first.
fn shortage(pressure: Option<Pressure>) -> &'static str {
    match pressure {
        Some(it) if it.memory_percent >= crate::limits::PRESSURE_PERCENT => "is short of memory",
        Some(it) if it.processor_percent >= crate::limits::PRESSURE_PERCENT => "is short of processor time",
        _ => "is short of processor time or memory",
    }
}

/// Empty if the responding node measures nothing.
pub fn table(status: &ClusterStatus) -> String {
    let measured = status
        .nodes
        .iter()
        .filter_map(|node| Some((node, node.health.as_ref()?)));
    let time = |ms: Option<f64>| shown_or(ms.map(milliseconds), "-");
    Table::of(measured)
        .column("NAME", |(node, _)| &node.name)
        .column("FLUSH", |(_, health)| time(health.flush_ms))
        .column("PAUSE", |(_, health)| time(health.pause_ms))
        .column("COMMIT AS LEADER", |(_, health)| time(health.commit_ms))
        .render("")
}

//! What several pages say about isolation.

use quorate_app::ClusterStatus;
use quorate_app::nodes::possibly_isolated;
use quorate_core::audit::{IsolationAct, IsolationEntry};
use quorate_core::isolation::{Allowance, IsolationId};

use crate::prelude::*;

/// The page about isolation. It is also the topic of the warning that a node has missed a change.
pub(crate) const PATH: &str = "/isolation";

/// For each node that may be serving in isolation: what is happening, and what it means.
pub(crate) fn alarms(visit: &Visit, status: &ClusterStatus) -> Vec<(Text, Text)> {
    let alarm = |node: &Allowance| {
        let what = t("Node {node} may be serving in isolation until {time}");
        (
            what.with("node", &node.name).with("time", Text::Time(node.until_ms())),
            t("Changes do not reach it, so it may accept users whom you disable. Restore its link to the cluster."),
        )
    };
    Vec::from_iter(
        possibly_isolated(&visit.state(), status, visit.reader.now_ms)
            .into_iter()
            .map(alarm),
    )
}

/// What to say after a change that these nodes have not received. Each has its name, and the end of its time.
pub(crate) fn unheard<'a>(nodes: impl Iterator<Item = (&'a str, u64)>) -> Text {
    let nodes = nodes.map(|(name, until_ms)| {
        t("{node} until {time}")
            .with("node", name)
            .with("time", Text::Time(until_ms))
    });
    t("The change was made, but some nodes have not received it and may serve logins in isolation: {nodes}.")
        .with("nodes", Text::list(nodes))
}

/// The notice with that sentence.
pub(crate) fn unheard_notice(sentence: impl ToText) -> Notice {
    let remedy = t("To reject a user there now, have root on that node run “quorate isolation bar USER”.");
    Notice::warning(sentence).part(remedy.within("muted"))
}

/// The address of the audit records of an isolation.
pub(crate) fn records(id: IsolationId) -> String {
    Values::default().with("isolation", id).at("/audit")
}

/// The details of an audit record about an isolation.
pub(crate) fn note(entry: &IsolationEntry) -> Option<Text> {
    match &entry.act {
        IsolationAct::AccessWithdrawn { reason, .. } | IsolationAct::NewcomerWithdrawn { reason, .. } => {
            Some(quorate_ui::words::reason(*reason).name)
        }
        IsolationAct::Returned(report) => Some(logins(report.accepted, report.rejected)),
        IsolationAct::Began { .. }
        | IsolationAct::Barred { .. }
        | IsolationAct::Unbarred { .. }
        | IsolationAct::Unlocked { .. }
        | IsolationAct::Ended { .. }
        | IsolationAct::CodeReused { .. } => None,
    }
}

pub(crate) fn logins(accepted: u64, rejected: u64) -> Text {
    t("{accepted} accepted, {rejected} rejected")
        .with("accepted", accepted)
        .with("rejected", rejected)
}

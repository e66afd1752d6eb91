//! The nodes of a previous cluster that may serve in isolation. The new cluster does not know them, so only `restore`
//! and `recover` can warn of them.

use quorate_cli::output::{Table, duration};
use quorate_core::{NodeId, State};
use serde::Serialize;

#[derive(Serialize)]
pub(super) struct IsolatedNode {
    name: String,
    /// For how long after its last contact with a quorum, which may be later than this data.
    lasts_ms: u64,
}

pub(super) fn nodes(state: &State, except: Option<NodeId>) -> Vec<IsolatedNode> {
    let nodes = state.nodes_that_may_isolate(except).into_iter();
    Vec::from_iter(nodes.map(|(name, lasts_ms)| IsolatedNode { name, lasts_ms }))
}

/// None if there are no such nodes.
pub(super) fn paragraph(nodes: &[IsolatedNode]) -> Option<String> {
    let table = Table::of(nodes)
        .column("NODE", |it| &it.name)
        .column("AFTER ITS LAST QUORUM", |it| format!("up to {}", duration(it.lasts_ms)));
    (!nodes.is_empty()).then(|| {
        format!(
            "These nodes of the previous cluster may still serve in isolation. They accept\n\
             users whom you disable in the new cluster, and no command warns of that:\n{}\n\
             Stop them. Their logins in isolation never reach the new audit log, so run this\n\
             on each one before you empty its data directory:\n  \
             quorate isolation export --json > journal.json",
            table.render("")
        )
    })
}

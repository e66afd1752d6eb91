//! What a stopped node can find out when its cluster may have lost the majority: what its own log holds, and which
//! of the other members still answer. Nothing here changes the node.
//!
//! The whole log counts, not only what is known to be committed. A follower learns of a commit after the client does,
//! so its last entries may have been acknowledged. The others had an unknown outcome, and may as well take effect.

use std::collections::{BTreeMap, BTreeSet};
use std::io;
use std::sync::Arc;
use std::time::Duration;

use bytes::Bytes;
use openraft::EntryPayload;
use quorate_storage::{LogId, SnapshotFile};
use tokio::task::JoinSet;
use tokio::time::timeout;

use crate::errors::StartError;
use crate::ports::{Link, Log, Network, Pace, Route};
use crate::transport::quic::{Quic, Unconnected};
use crate::{Connectivity, Identity, NodeInfo, batch, limits, previous_cluster};

/// Where a node's log ends, and who the members were by then.
#[derive(Debug, Clone)]
pub struct LogEnd {
    /// The last entry. Of two survivors, the one with the greater has every committed entry that the other has.
    pub last: Option<LogId>,
    /// Voters and learners.
    pub members: BTreeMap<u64, NodeInfo>,
    /// Two sets while the membership changes.
    voters: Vec<BTreeSet<u64>>,
}

impl LogEnd {
    /// Whether these nodes could elect a leader.
    pub fn is_majority(&self, nodes: &BTreeSet<u64>) -> bool {
        self.voters
            .iter()
            .all(|voters| voters.intersection(nodes).count() * 2 > voters.len())
    }
}

/// Passes every entry with commands that follows the snapshot to `apply`: its index, its time in ms since 1970, and
/// the commands.
///
/// # Errors
/// When the log cannot be read or does not continue the snapshot, and those of `apply`.
pub fn replay(
    log: &dyn Log,
    snapshot: Option<&SnapshotFile>,
    mut apply: impl FnMut(u64, u64, &[Bytes]) -> io::Result<()>,
) -> io::Result<LogEnd> {
    let mut last = snapshot.and_then(SnapshotFile::last);
    let stored = batch::decode_stored_membership(snapshot.map_or(&[][..], SnapshotFile::meta));
    let mut membership = stored.map_err(io::Error::other)?.membership().clone();
    let end = if is_superseded(log, last)? {
        0
    } else {
        index_after(log.last())
    };
    while index_after(last) < end {
        let next = index_after(last);
        let entries = log.read(next..end, limits::MAX_APPEND_BYTES)?;
        if entries.first().is_none_or(|(id, _)| id.index != next) {
            return Err(io::Error::other(format!(
                "entry {next} is neither in the log nor in a snapshot"
            )));
        }
        for (id, bytes) in entries {
            match batch::decode_payload(bytes).map_err(io::Error::other)? {
                EntryPayload::Blank => {}
                EntryPayload::Membership(newer) => membership = newer,
                EntryPayload::Normal(entry) => {
                    let (stamp_ms, commands) = batch::decode(&entry.encoded).map_err(io::Error::other)?;
                    apply(id.index, stamp_ms, &commands)?;
                }
            }
            last = Some(id);
        }
    }
    Ok(LogEnd {
        last,
        members: membership
            .nodes()
            .map(|(id, node)| (*id, NodeInfo::clone(node)))
            .collect(),
        voters: membership.get_joint_config().clone(),
    })
}

fn index_after(id: Option<LogId>) -> u64 {
    id.map_or(0, |id| id.index + 1)
}

/// Whether the log contradicts the snapshot: the node received one, and stopped before it had cut its own entries.
fn is_superseded(log: &dyn Log, snapshot: Option<LogId>) -> io::Result<bool> {
    let Some(at) = snapshot else { return Ok(false) };
    let own = log.read(at.index..at.index + 1, 0)?;
    Ok(own.first().is_some_and(|(id, _)| *id != at))
}

/// What is at the address of a member.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Presence {
    /// Nothing that answers. The member may be dead, or only cut off.
    Silent,
    /// The member itself.
    Running,
    /// A node that is not the member, for this reason: one of another cluster, for example.
    Other(String),
}

/// Tries to reach all other members at once. A replica that only dials out is always silent.
///
/// # Errors
/// When this node cannot ask.
pub async fn call_roll(
    identity: &Identity,
    connectivity: &Connectivity,
    members: &BTreeMap<u64, NodeInfo>,
) -> Result<BTreeMap<u64, Presence>, StartError> {
    let network = Arc::new(Quic::for_asking(connectivity, identity.clone())?);
    let mut calls = JoinSet::new();
    for (&id, member) in members.iter().filter(|(id, _)| **id != identity.node_id) {
        let (network, address) = (network.clone(), member.cluster.clone());
        calls.spawn(async move { (id, call(&network, id, &address).await) });
    }
    let found = calls.join_all().await.into_iter().collect();
    network.close().await;
    Ok(found)
}

async fn call(network: &Quic, id: u64, address: &str) -> Presence {
    match network.call(id, address, Pace::Full, Route::Any).await {
        Ok(link) if was_recovered(&*link).await => Presence::Other("it was recovered".to_owned()),
        Ok(_) => Presence::Running,
        Err(Unconnected::Silent(_)) => Presence::Silent,
        Err(Unconnected::Other(why)) => Presence::Other(why),
    }
}

/// A recovered node completes the handshake under its former name, and then closes the connection.
async fn was_recovered(link: &dyn Link) -> bool {
    let closed = timeout(Duration::from_millis(limits::CONNECT_TIMEOUT_MS), link.closed()).await;
    closed.is_ok_and(|reason| reason.contains(previous_cluster::RECOVERED))
}

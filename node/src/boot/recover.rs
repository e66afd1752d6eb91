//! `quorate recover`: founds a new cluster on what a stopped node has, after its cluster has lost the majority,
//! all its nodes were reverted to snapshots, or one log entry crashes them all.
//!
//! A survivor is a very recent backup: the others may have gone on without it. So its state takes the way of a
//! restore. The new node is built beside the old one, and takes its place in one step that survives a power cut.
//!
//! Caveat: silence does not tell a dead node from one that is cut off. Only the operator knows, and has to say so.

use std::collections::{BTreeMap, BTreeSet};

use quorate_core::restore::{LaterAudit, RecoveryDetails};
use quorate_core::{NodeId, State};
use quorate_member::{former, identity};
use quorate_raft::NodeInfo;
use quorate_raft::recovery::{Presence, call_roll};
use quorate_replica::{ReadError, SurvivingData};
use quorate_storage::{DataDir, SegmentStore};

use super::restore::{self, RestoreOrder, RestoredNode};
use super::{BootError, CaChoice, stopped};
use crate::config::Config;

/// A stopped node that does not reach a majority of its cluster, or that was reverted.
pub struct Survivor {
    /// Locked, so that the node cannot start meanwhile.
    data_dir: DataDir,
    pub remains: SurvivingData,
    /// Whether it has the journal of an isolation. The new node keeps it, and records it when it starts.
    pub has_journal: bool,
    /// The other members, by their numbers.
    pub others: BTreeMap<u64, (NodeInfo, Presence)>,
}

impl Survivor {
    /// Reads the node's files, and tries to reach the other members. Changes nothing.
    ///
    /// # Errors
    /// [`BootError::Refused`] if the node runs, is damaged, or would have a majority if it ran and neither
    /// `was_reverted` nor `stop_before`, the index of the first entry to leave out, is set.
    pub async fn examine(config: &Config, was_reverted: bool, stop_before: Option<u64>) -> Result<Survivor, BootError> {
        let data_dir = DataDir::open(&config.node.data_dir).map_err(|error| match error {
            quorate_storage::DataDirError::Locked { .. } => BootError::Refused(
                "this node is running. If `quorate status` shows no quorum, stop the node and run this \
                 command again"
                    .to_owned(),
            ),
            other => other.into(),
        })?;
        let remains = stopped::read(&data_dir, stop_before).map_err(|why| {
            let advice = match why {
                ReadError::BadEntry(index) => {
                    format!("to see what is lost without it, run `quorate recover --stop-before {index} --dry-run`")
                }
                ReadError::NoSuchEntry(_) => "check the number, or use a node that has crashed at it".to_owned(),
                ReadError::Unreadable(_) => "use another node, or restore a backup".to_owned(),
            };
            BootError::Refused(format!("cannot recover from this node: {why}; {advice}"))
        })?;
        let (who, _) = identity::load(&data_dir)?;
        let found = call_roll(&who, &config.connectivity(), &remains.end.members).await?;
        let running = found.iter().filter(|(_, presence)| **presence == Presence::Running);
        let reachable: BTreeSet<u64> = running.map(|(id, _)| *id).chain([who.node_id]).collect();
        if remains.end.is_majority(&reachable) && !was_reverted && stop_before.is_none() {
            return Err(BootError::Refused(
                "there is nothing to recover: the cluster has a majority with this node, so start this node again"
                    .to_owned(),
            ));
        }
        let described = |(id, presence): (u64, Presence)| (id, (remains.end.members[&id].clone(), presence));
        let others = found.into_iter().map(described).collect();
        Ok(Survivor {
            has_journal: super::journal::exists(&data_dir)?,
            data_dir,
            remains,
            others,
        })
    }

    pub fn node(&self) -> NodeId {
        NodeId(self.data_dir.identity().node_id)
    }

    /// The names of the other members.
    pub fn other_names(&self) -> Vec<&str> {
        self.others.values().map(|(node, _)| node.name.as_str()).collect()
    }

    /// Turns the node into the first one of a new cluster. `gone` are the members that, as the operator knows, will
    /// never run again with their data. For `strict`, see [`RecoveryDetails`]; `since` is what a newer audit says.
    ///
    /// # Errors
    /// See [`BootError`]; the node is then as it was.
    pub fn recover(
        self,
        config: &Config,
        gone: &[String],
        strict: bool,
        since: LaterAudit,
        ca: CaChoice,
    ) -> Result<RestoredNode, BootError> {
        if let Some(why) = self.objection(gone) {
            return Err(BootError::Refused(why));
        }
        let gone = self.other_names().into_iter().map(Into::into).collect();
        let (data_dir, SurvivingData { state, end, .. }) = (self.data_dir, self.remains);
        let (who, _) = identity::load(&data_dir)?;
        let keys = stopped::load_keys(config, &state)?;
        let now_ms = restore::now_after(state.stamp().ms.max(since.until_ms()))?;
        let successor = data_dir.begin_successor(restore::new_identity(&state))?;
        let founded = carry_audit(&state, &data_dir, &successor).and_then(|first_segment| {
            let since = &since.of_survivor(RecoveryDetails {
                gone,
                first_segment,
                strict,
            });
            let order = RestoreOrder {
                state,
                keys: &keys,
                since,
                ca,
            };
            let made = restore::found(config, &successor, order, now_ms, &mut None)?;
            former::store(successor.root(), &who, &end.members)?;
            Ok(made)
        });
        match founded {
            Ok(_) => data_dir.give_way_to(successor)?,
            // What cannot be removed now is removed by the next attempt.
            Err(_) => drop(std::fs::remove_dir_all(successor.root())),
        }
        founded
    }

    /// Every member has to be accounted for, not only enough of them to rule out a majority: the membership may have
    /// changed since this node last heard of it.
    fn objection(&self, gone: &[String]) -> Option<String> {
        let answering = self
            .others
            .values()
            .find_map(|(NodeInfo { name, cluster, .. }, presence)| match presence {
                Presence::Silent => None,
                Presence::Running => Some(format!(
                    "{name} is still running; stop it, then recover on the node where --dry-run shows the \
                     newest data"
                )),
                Presence::Other(why) => Some(format!(
                    "a node answers at {cluster}, the address of {name} ({why}). If the cluster was already \
                     recovered there, join that cluster; otherwise, stop that node"
                )),
            });
        if answering.is_some() {
            return answering;
        }
        let names = self.other_names();
        if let Some(unknown) = gone.iter().find(|name| !names.contains(&name.as_str())) {
            return Some(format!(
                "{unknown} is not one of the other members, which are {}",
                names.join(", ")
            ));
        }
        let all_gone = names.iter().all(|name| gone.iter().any(|gone| gone == name));
        (!all_gone).then(|| {
            format!(
                "a majority may still exist that this node cannot reach; if you are sure that the other nodes \
                 are permanently off, confirm with --gone {}",
                names.join(",")
            )
        })
    }
}

/// Gives the new node the closed segments of the audit, back to the newest one that is missing: there is nobody left
/// to fetch that one from. Returns the first segment that it has.
fn carry_audit(state: &State, old: &DataDir, new: &DataDir) -> Result<u64, BootError> {
    let (old, new) = (
        SegmentStore::open(&old.segments_dir())?,
        SegmentStore::open(&new.segments_dir())?,
    );
    let chain = state.audit();
    let in_memory = chain.closed_segments().first();
    let mut first = in_memory.map_or(chain.open_segment(), |segment| segment.number());
    while first > chain.checkpoint().segment && new.link(first - 1, &old)? {
        first -= 1;
    }
    Ok(first)
}

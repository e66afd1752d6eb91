//! Changes of the membership under load, through which voters, witnesses and replicas sleep.

use std::collections::BTreeSet;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use anyhow::{Result, ensure};
use quorate_app::JoinAs;
use quorate_core::NodeId;
use quorate_raft::{RaftStatus, Rank};

use super::{MACHINES, Run, is_majority};
use crate::clients::ROOT;
use crate::founding;
use crate::host::{Parts, info};

const MOST_CHANGES: u64 = 9;
const MOST_VOTERS: usize = 5;

/// How long a change may take, in ms.
const CHANGE_MS: u64 = 30_000;

/// An interrupted change has run for less than this many ms: about as long as a whole one takes.
const INTERRUPTED_MS: u64 = 400;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Change {
    JoinVoter,
    JoinWitness,
    JoinReplica,
    Promote,
    Demote,
    Remove,
}

#[derive(Debug, Clone, Copy)]
enum Sleep {
    Crash,
    Pause,
    CutOff,
}

impl Run {
    /// Makes some changes, and may leave the last one unfinished. Returns each set of voters that may be in force.
    pub(super) fn change_membership(&mut self) -> Result<Vec<BTreeSet<u64>>> {
        let mut voters = self.members.clone();
        for left in (0..self.dice.of(1..MOST_CHANGES + 1)).rev() {
            let Some((change, id)) = self.choose(&voters) else {
                continue;
            };
            let mut wanted = voters.clone();
            match change {
                Change::JoinVoter | Change::JoinWitness | Change::Promote => wanted.insert(id),
                Change::JoinReplica | Change::Demote | Change::Remove => wanted.remove(&id),
            };
            let sets = vec![voters, wanted.clone()];
            self.sleep_and_wake(&sets, (change == Change::Promote).then_some(id));
            self.load(300)?;
            self.begin(change, id, &wanted)?;
            if left == 0 && self.dice.once_in(2) {
                let running_ms = self.dice.of(0..INTERRUPTED_MS);
                self.load(running_ms)?;
                if matches!(change, Change::JoinVoter | Change::JoinWitness | Change::JoinReplica) {
                    self.excused = Some(id);
                }
                return Ok(sets);
            }
            self.complete(id, &wanted)?;
            voters = wanted;
        }
        Ok(vec![voters])
    }

    /// A change that leaves at least two full voters.
    fn choose(&mut self, voters: &BTreeSet<u64>) -> Option<(Change, u64)> {
        let full = BTreeSet::from_iter(self.world.full_hosts());
        let mut possible = Vec::new();
        if let Some(next) = (1..=MACHINES).find(|id| self.world.hosts[*id as usize - 1].lives == 0) {
            possible.push((Change::JoinReplica, next));
            if voters.len() < MOST_VOTERS {
                possible.extend([(Change::JoinVoter, next); 4]);
                possible.extend(voters.is_subset(&full).then_some((Change::JoinWitness, next)));
            }
        }
        for &id in &self.members {
            if !voters.contains(&id) {
                possible.extend((voters.len() < MOST_VOTERS).then_some((Change::Promote, id)));
            } else if voters.intersection(&full).filter(|other| **other != id).count() >= 2 {
                possible.push((Change::Remove, id));
                possible.extend((full.contains(&id) && self.dice.once_in(3)).then_some((Change::Demote, id)));
            }
        }
        (!possible.is_empty()).then(|| *self.dice.pick(&possible))
    }

    /// Members fall asleep, and wake only if a change needs them.
    fn sleep_and_wake(&mut self, sets: &[BTreeSet<u64>], needed: Option<u64>) {
        let was_asleep = self.asleep.clone();
        for &id in &self.members {
            if self.dice.once_in(4) {
                self.asleep.insert(id);
            }
        }
        self.asleep.retain(|id| Some(*id) != needed);
        let full = BTreeSet::from_iter(self.world.full_hosts());
        for voters in sets {
            loop {
                let awake = &self.members - &self.asleep;
                let sleeping = Vec::from_iter(voters.intersection(&self.asleep).copied());
                // A node that is about to join is awake too.
                let is_enough = is_majority(&(voters - &self.asleep), voters) && !(&awake & voters).is_disjoint(&full);
                if is_enough {
                    break;
                }
                self.asleep.remove(self.dice.pick(&sleeping));
            }
        }
        for id in &was_asleep - &self.asleep {
            self.wake(id);
        }
        for id in &self.asleep - &was_asleep {
            let sleep = *self
                .dice
                .pick(&[Sleep::Crash, Sleep::Crash, Sleep::Pause, Sleep::CutOff]);
            self.note(sleep, id);
            match sleep {
                Sleep::Crash => self.world.crash(id as usize - 1),
                Sleep::Pause => self.world.host(id, |host| host.pause_until(u64::MAX)),
                Sleep::CutOff => self.world.cut_off(id, true),
            }
        }
    }

    /// Connects a node to those that are awake, and starts it if it is down.
    pub(super) fn wake(&mut self, id: u64) {
        for other in (1..=MACHINES).filter(|other| !self.asleep.contains(other)) {
            self.world.net.set_blocked(id, other, false);
            self.world.net.set_blocked(other, id, false);
        }
        let host = &mut self.world.hosts[id as usize - 1];
        if host.is_paused() {
            host.pause_until(0);
        }
        if !host.is_up() {
            self.world.start_id(id);
            let known = self.members.clone();
            self.world.spawn(id, |parts| enter(parts, id, known));
        }
    }

    fn begin(&mut self, change: Change, id: u64, wanted: &BTreeSet<u64>) -> Result<()> {
        self.note(change, id);
        let mut awake = self.world.full_hosts();
        awake.retain(|it| wanted.contains(it) && self.members.contains(it) && !self.asleep.contains(it));
        let member = *self.dice.pick(&awake);
        let kind = match change {
            Change::JoinVoter => JoinAs::Voter,
            Change::JoinWitness => JoinAs::Witness,
            Change::JoinReplica => JoinAs::Replica,
            Change::Promote | Change::Demote | Change::Remove => {
                self.excused = (change == Change::Remove).then_some(id);
                let is_complete = self.is_change_complete.clone();
                self.world
                    .spawn(member, |parts| order(parts, change, NodeId(id), is_complete));
                return Ok(());
            }
        };
        self.world.finish(member, |parts| async move {
            parts.raft.barrier(founding::deadline()).await?;
            founding::admit_as(&parts, id, kind).await
        })?;
        if change == Change::JoinWitness {
            self.world.host(id, |host| host.config.rank = Rank::Witness);
        }
        self.members.insert(id);
        self.wake(id);
        Ok(())
    }

    /// Waits until all members that are awake have applied the change.
    fn complete(&mut self, id: u64, wanted: &BTreeSet<u64>) -> Result<()> {
        let excused = self.excused;
        let is_done = |status: RaftStatus| {
            status.configurations == [wanted.clone()]
                && status.nodes.contains_key(&id) == excused.is_none()
                && status.applied == status.last_log
        };
        let is_complete = self.pass_until(CHANGE_MS, |run| {
            let is_awake = |id: u64| run.members.contains(&id) && !run.asleep.contains(&id) && excused != Some(id);
            run.world.statuses().filter(|status| is_awake(status.id)).all(is_done)
        })?;
        ensure!(is_complete, "change_completes: node {id}; {}", self.describe());
        std::mem::take(&mut self.is_change_complete).store(true, Ordering::Relaxed);
        if let Some(id) = self.excused.take() {
            self.world.crash(id as usize - 1);
            self.members.remove(&id);
            self.asleep.remove(&id);
        }
        Ok(())
    }

    fn load(&mut self, ms: u64) -> Result<()> {
        (0..ms).try_for_each(|_| {
            self.clients.tick(&self.world);
            self.tick()
        })
    }
}

/// Repeats an operator's command until it succeeds, or the operator sees at other nodes that it has taken effect.
/// A later repeat could undo the next change.
async fn order(parts: Parts, change: Change, node: NodeId, is_complete: Arc<AtomicBool>) {
    let once = async || match change {
        Change::Promote => parts.nodes.promote(ROOT, node).await,
        Change::Demote => parts.nodes.demote(ROOT, node).await,
        _ => {
            let resilience = parts.nodes.confirmed_resilience().await?;
            parts.admin.cluster.remove_node(ROOT, node, &resilience).await.map(drop)
        }
    };
    while !is_complete.load(Ordering::Relaxed) && once().await.is_err() {
        tokio::time::sleep(Duration::from_millis(500)).await;
    }
}

/// As a real node does, asks for a place after its start, and for a vote whenever it should have one.
pub(super) async fn enter(parts: Parts, id: u64, known: BTreeSet<u64>) {
    let mut has_entered = false;
    loop {
        let (status, state) = (parts.raft.status(), parts.published.state());
        let should_vote = state.node(NodeId(id)).is_some_and(|node| !node.replica);
        if !status.voters.contains(&id) && (should_vote || !has_entered) {
            // Only a new node is told whom to ask.
            let peers = known.iter().filter(|_| status.nodes.is_empty());
            let peers = peers.map(|peer| (*peer, info(*peer))).collect();
            has_entered = parts.raft.enter(peers, founding::deadline(), &mut |_| {}).await.is_ok();
        }
        tokio::time::sleep(Duration::from_millis(200)).await;
    }
}

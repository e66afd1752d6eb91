//! An operator who adds and removes nodes with the real use cases, in a cluster of one to five, while nodes crash.
//!
//! Two things must hold after every command. Once the crashed nodes are back, the change is either complete or has not
//! started (*change_completes*). And the cluster survives as many failures as it claims (*survives_as_claimed*).
//!
//! Caveats: this cluster has no logins, witnesses or sealed nodes, and the simulated network refuses no removed node.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use quorate_app::limits::REPORT_DEADLINE;
use quorate_app::nodes::{Host, NodeReport};
use quorate_app::{CommitBlocker, Replica};
use quorate_core::NodeId;
use quorate_message::Message;
use quorate_raft::RaftStatus;
use quorate_replica::ClusterReplica;
use tokio::time::Instant;

use crate::clients::ROOT;
use crate::clock::NodeEntropy;
use crate::dice::Dice;
use crate::host::Parts;
use crate::world::World;
use crate::{founding, trace};

/// Commands in one run. Each may need a new machine.
const COMMANDS: u64 = 8;
const MAX_VOTERS: usize = 5;
/// Nodes crash within this many ms after the membership starts to change: about as long as both steps take.
const CRASH_WITHIN_MS: u64 = 25;
/// How long a command may take, or the cluster to settle, in ms.
const PATIENCE_MS: u64 = 20_000;

/// Runs the operator's commands for a seed, with the files in `folder`.
///
/// # Errors
/// The first violation.
pub fn run(seed: u64, folder: &Path) -> Result<()> {
    let mut dice = Dice::new(seed);
    let mut world = World::new(1 + COMMANDS, folder, dice.fork(1))?;
    world.start(0);
    let entropy = NodeEntropy::new(dice.fork(2));
    world.finish(1, |parts| async move { founding::found(&parts, &entropy).await })?;
    let mut operator = Operator {
        world,
        dice,
        members: [1].into(),
        next_id: 2,
        dead: None,
    };
    (0..COMMANDS).try_for_each(|_| operator.run_command())
}

struct Operator {
    world: World,
    dice: Dice,
    /// The nodes that were admitted, and are not known to be removed.
    members: BTreeSet<u64>,
    next_id: u64,
    /// A member that stays down during this command.
    dead: Option<u64>,
}

impl Operator {
    fn run_command(&mut self) -> Result<()> {
        if self.members.len() >= 3 && self.dice.once_in(3) {
            let dead = self.any_running();
            self.crash(dead);
            self.dead = Some(dead);
        }
        self.settle()?;
        match self.members.len() < MAX_VOTERS && !self.dice.once_in(3) {
            true => self.add()?,
            false => self.remove()?,
        }
        self.settle()?;
        self.check_claim()?;
        self.dead = None;
        self.settle()
    }

    fn add(&mut self) -> Result<()> {
        let (id, member) = (self.next_id, self.any_running());
        self.world
            .finish(member, |parts| async move { founding::admit(&parts, id).await })?;
        self.next_id += 1;
        self.members.insert(id);
        self.start(id);
        self.crash_on_the_way(|_, status| status.learners.contains(&id))
    }

    /// A node may remove itself, as `quorate leave` does. It is switched off as soon as the command has succeeded.
    fn remove(&mut self) -> Result<()> {
        let (member, target) = (
            self.any_running(),
            *self.dice.pick(&Vec::from_iter(self.members.clone())),
        );
        let (ended, removed) = (Arc::new(AtomicBool::new(false)), Arc::new(AtomicBool::new(false)));
        let (has_ended, is_removed) = (ended.clone(), removed.clone());
        self.world.spawn(member, |parts| async move {
            if let Ok(resilience) = parts.nodes.confirmed_resilience().await {
                let result = parts.admin.cluster.remove_node(ROOT, NodeId(target), &resilience).await;
                removed.store(result.is_ok(), Ordering::Relaxed);
            }
            ended.store(true, Ordering::Relaxed);
        });
        let has_ended = || has_ended.load(Ordering::Relaxed);
        match self.dice.once_in(3) {
            true => self.until("the command did not end", |_| has_ended())?,
            false => self.crash_on_the_way(|parts, _| has_ended() || parts.admin.cluster.is_removed(NodeId(target)))?,
        }
        if is_removed.load(Ordering::Relaxed) {
            self.retire(target);
        }
        Ok(())
    }

    /// Crashes some nodes, or all, shortly after any node has seen the start of a change.
    fn crash_on_the_way(&mut self, has_started: impl Fn(&Parts, RaftStatus) -> bool) -> Result<()> {
        self.until("the change did not start", |this| {
            this.nodes().any(|(parts, status)| has_started(parts, status))
        })?;
        (0..self.dice.of(0..CRASH_WITHIN_MS)).for_each(|_| self.world.tick());
        let all = self.dice.once_in(3);
        for id in self.running() {
            if all || self.dice.once_in(2) {
                self.crash(id);
            }
        }
        Ok(())
    }

    /// Starts the nodes that crashed, and waits until they agree on a membership with nothing left to do.
    fn settle(&mut self) -> Result<()> {
        for id in self.members.clone() {
            if self.dead != Some(id) {
                self.start(id);
            }
        }
        loop {
            self.until("change_completes: the nodes do not settle", |this| {
                this.agreed().is_some()
            })?;
            let voters = self.agreed().context("they have just agreed")?;
            for id in &self.members - &voters {
                self.retire(id);
            }
            // A removal may have been in the log without being applied.
            self.commits().context("change_completes")?;
            if self.agreed().as_ref() == Some(&self.members) {
                return Ok(());
            }
        }
    }

    /// The admitted nodes, if all of them that run have applied the same log, and have exactly these as voters.
    fn agreed(&self) -> Option<BTreeSet<u64>> {
        let (parts, newest) = self.nodes().max_by_key(|(parts, _)| parts.published.view().applied)?;
        let admitted = BTreeSet::from_iter(parts.published.state().nodes().map(|node| node.id.0));
        let last_log = newest.last_log;
        let mut statuses = self.world.statuses().filter(|status| admitted.contains(&status.id));
        let is_settled = statuses.all(|status| {
            let is_current = status.last_log == last_log && status.applied == last_log;
            is_current && status.has_quorum && status.configurations == [admitted.clone()]
        });
        // A node that has just started may not have applied anything yet.
        (is_settled && admitted.contains(&newest.id)).then_some(admitted)
    }

    fn check_claim(&mut self) -> Result<()> {
        let asked = self.any_running();
        let claim = self.world.finish(asked, |parts| async move {
            Ok(parts.nodes.resilience(REPORT_DEADLINE).await.tolerated_failures())
        })?;
        let claimed = claim.unwrap_or(0);
        for _ in 0..claimed {
            let failing = self.any_running();
            self.crash(failing);
        }
        self.commits()
            .with_context(|| format!("survives_as_claimed: node {asked} claimed {claimed}"))
    }

    /// Checks that a running member reaches a quorum.
    fn commits(&mut self) -> Result<()> {
        let asked = self.any_running();
        let deadline = || Instant::now() + Duration::from_millis(PATIENCE_MS);
        let confirmed = self
            .world
            .finish(asked, |parts| async move { Ok(parts.raft.barrier(deadline()).await) })?;
        ensure!(confirmed.is_ok(), "there is no quorum; {}", self.describe());
        Ok(())
    }

    fn until(&mut self, otherwise: &str, holds: impl Fn(&Self) -> bool) -> Result<()> {
        for _ in 0..PATIENCE_MS {
            if let Some(failure) = self.world.failure.take() {
                bail!(failure);
            }
            if holds(self) {
                return Ok(());
            }
            self.world.tick();
        }
        bail!("{otherwise}; {}", self.describe())
    }

    /// Starts a node that is down. As a real node does, it asks for a vote until it is listed as a voter.
    fn start(&mut self, id: u64) {
        if self.running().contains(&id) {
            return;
        }
        self.world.start_id(id);
        let peers = Vec::from_iter(self.members.iter().map(|peer| (*peer, crate::host::info(*peer))));
        self.world.spawn(id, |parts| async move {
            while !parts.raft.status().voters.contains(&id) {
                let peers = peers.iter().cloned().collect();
                let _ = parts.raft.enter(peers, founding::deadline(), &mut |_| {}).await;
                tokio::time::sleep(Duration::from_secs(2)).await;
            }
        });
    }

    fn crash(&mut self, id: u64) {
        if let Some(index) = self.world.index_of(id) {
            self.world.crash(index);
        }
    }

    fn retire(&mut self, id: u64) {
        self.crash(id);
        self.members.remove(&id);
    }

    fn nodes(&self) -> impl Iterator<Item = (&Parts, RaftStatus)> {
        self.world
            .hosts
            .iter()
            .filter_map(|host| host.parts().zip(host.status()))
    }

    fn running(&self) -> Vec<u64> {
        let running = self.world.hosts.iter().filter(|host| host.is_up());
        running.map(|host| host.id).collect()
    }

    fn any_running(&mut self) -> u64 {
        let running = self.running();
        *self.dice.pick(&running)
    }

    fn describe(&self) -> String {
        let members = self.world.hosts.iter().filter(|host| self.members.contains(&host.id));
        Vec::from_iter(members.map(trace::line)).join("; ")
    }
}

/// What a simulated node reports to the others.
pub(crate) struct Process(pub Arc<ClusterReplica>);

impl Host for Process {
    fn report(&self) -> NodeReport {
        let status = self.0.status();
        NodeReport {
            serves: CommitBlocker::of(&status.commit_status()).is_none(),
            clock_in_time: status.clock.in_time,
            disk_failing: status.disk.short || status.disk.stalled,
            ..NodeReport::default()
        }
    }

    fn restart(&self) -> Result<(), Message> {
        Err(Message::verbatim("restarts on request are not simulated"))
    }
}

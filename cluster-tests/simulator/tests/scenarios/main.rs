//! How a cluster reacts to one fault at a time, checked by its terms: a node that must take over does so, and a node
//! that must not disturb the others does not.
#![allow(clippy::unwrap_used)]

mod calls;
mod clocks;
mod disks;
mod distance;
mod leadership;
mod leases;
mod membership;
mod replicas;
mod sickness;

use std::collections::BTreeSet;
use std::sync::mpsc;
use std::time::Duration;

use quorate_app::{Decision, Replica, TimeAhead, TimeRemedy};
use quorate_core::{Level, UserId};
use quorate_raft::{LinkState, LinkStatus, RaftStatus, Rank, Role};
use quorate_simulator::clients::{Clients, ROOT, timestep_at};
use quorate_simulator::dice::Dice;
use quorate_simulator::history::{ACCEPT, Action, verdict_of};
use quorate_simulator::host::{Parts, info};
use quorate_simulator::network::Conditions;
use quorate_simulator::world::World;
use tempfile::TempDir;
use tokio::time::Instant;

/// A founded cluster. Its folder is deleted when this is dropped.
struct Scenario {
    world: World,
    clients: Clients,
    users: Vec<UserId>,
    _folder: TempDir,
}

impl Scenario {
    fn of(nodes: u64) -> Self {
        Self::ranked(nodes, &[])
    }

    fn ranked(nodes: u64, ranks: &[(u64, Rank)]) -> Self {
        let folder = tempfile::tempdir().unwrap();
        let mut dice = Dice::new(1);
        let mut world = World::new(nodes, folder.path(), dice.fork(1)).unwrap();
        for (id, rank) in ranks {
            world.host(*id, |host| host.config.rank = *rank);
        }
        let population = world.found(&mut dice).unwrap();
        let mut scenario = Scenario {
            world,
            users: population.users.clone(),
            clients: Clients::new(dice.fork(2), population),
            _folder: folder,
        };
        scenario.pass(3_000);
        scenario
    }

    fn pass(&mut self, ms: u64) {
        for _ in 0..ms {
            self.world.tick();
            assert_eq!(self.world.failure, None);
        }
    }

    /// IDs and terms of the nodes that consider themselves the leader.
    fn leaders(&self) -> Vec<(u64, u64)> {
        let leaders = self.world.statuses().filter(|status| status.role == Role::Leader);
        leaders.map(|status| (status.id, status.term)).collect()
    }

    fn leader(&self) -> (u64, u64) {
        let leaders = self.leaders();
        assert_eq!(leaders.len(), 1, "{leaders:?}");
        leaders[0]
    }

    /// Every node that begins to lead in the next three seconds, with its term.
    fn next_leaders(&mut self, after: (u64, u64)) -> BTreeSet<(u64, u64)> {
        let mut leaders = BTreeSet::new();
        for _ in 0..3_000 {
            self.pass(1);
            leaders.extend(self.leaders());
        }
        leaders.remove(&after);
        leaders
    }

    fn followers(&self) -> Vec<u64> {
        let (leader, _) = self.leader();
        let ids = self.world.hosts.iter().map(|host| host.id);
        ids.filter(|id| *id != leader).collect()
    }

    fn cut(&self, from: u64, to: u64, cut: bool) {
        self.world.net.set_blocked(from, to, cut);
    }

    fn cut_both_ways(&self, one: u64, other: u64, cut: bool) {
        self.cut(one, other, cut);
        self.cut(other, one, cut);
    }

    /// Drops the requests of one node to another, but not its answers.
    fn fail_calls(&self, from: u64, to: u64) {
        let answers_only = Conditions {
            largest_bytes: 0,
            ..Conditions::default()
        };
        self.world.net.set_conditions(from, to, answers_only);
    }

    fn set_link(&self, one: u64, other: u64, conditions: &Conditions) {
        self.world.net.set_conditions(one, other, conditions.clone());
        self.world.net.set_conditions(other, one, conditions.clone());
    }

    /// Slow, uneven links, on which one node's election often overlaps with another's.
    fn slow_down(&self) {
        let conditions = Conditions {
            delay_ms: 5..20,
            ..Conditions::default()
        };
        for from in &self.world.hosts {
            for to in &self.world.hosts {
                self.world.net.set_conditions(from.id, to.id, conditions.clone());
            }
        }
    }

    /// The level in force becomes the latest.
    fn finalize(&mut self) {
        assert!(self.world.finalize(0));
        self.pass(2_000);
        assert_eq!(self.world.applied().next().unwrap().1.state.level(), Level::CURRENT);
    }

    fn put_clocks(&self, ahead_ms: i64) {
        self.world.hosts.iter().for_each(|host| host.clock.set_off(ahead_ms));
    }

    /// The timestep that a device shows whose clock is ahead by this much.
    fn timestep(&self, ahead_ms: i64) -> u64 {
        timestep_at(self.world.now_ms().checked_add_signed(ahead_ms).unwrap())
    }

    /// A node's answer to a login with the code of this timestep.
    fn login(&mut self, node: u64, user: usize, timestep: u64) -> Option<Decision> {
        let login = self.clients.login(&self.world, user, timestep);
        self.clients.send_to(&self.world, node, login);
        self.pass(1_000);
        let history = self.world.shared.history.lock();
        let answer = history.answers.iter().find(|answer| answer.login == login);
        verdict_of(&answer?.decision)
    }

    /// Starts a task on a node, lets this much time pass, and returns the result if the task has finished.
    fn ask<F>(&mut self, node: u64, wait_ms: u64, task: impl FnOnce(Parts) -> F) -> Option<F::Output>
    where
        F: Future<Output: Send> + Send + 'static,
    {
        let (sender, result) = mpsc::channel();
        self.world.spawn(node, |parts| {
            let work = task(parts);
            async move { drop(sender.send(work.await)) }
        });
        self.pass(wait_ms);
        result.try_recv().ok()
    }

    /// What a node says about the log's time.
    fn time_ahead(&mut self, node: u64) -> Option<TimeAhead> {
        self.ask(node, 1, |parts| async move {
            let now_ms = quorate_app::Clock::now_ms(&parts.clock);
            TimeAhead::of(&parts.replica.state(), &parts.replica.status(), now_ms)
        })?
    }

    /// Whether a read through the quorum succeeds at this node within two seconds, as `/readyz` requires.
    fn is_ready(&mut self, node: u64) -> bool {
        let read = |parts: Parts| async move { parts.replica.barrier(Instant::now() + Duration::from_secs(2)).await };
        matches!(self.ask(node, 2_100, read), Some(Ok(_)))
    }

    /// Whether a write through this node is acknowledged within three seconds.
    fn can_write(&mut self, node: u64) -> bool {
        let user = self.users[0];
        let write = |parts: Parts| async move {
            tokio::time::timeout(Duration::from_secs(3), parts.admin.users.enable_user(ROOT, user, None)).await
        };
        matches!(self.ask(node, 3_100, write), Some(Ok(Ok(_))))
    }

    fn index(&self, node: u64) -> usize {
        self.world.index_of(node).unwrap()
    }

    fn status(&self, node: u64) -> RaftStatus {
        self.world.hosts[self.index(node)].status().unwrap()
    }

    fn elections(&self) -> u64 {
        self.world.statuses().map(|status| status.counters.elections).sum()
    }
}

//! The world: nodes, network, clients and time, in steps of a millisecond, all on one thread.

use std::future::Future;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result, bail};
use parking_lot::Mutex;
use quorate_app::HashQueue;
use quorate_core::Level;
use quorate_raft::{Config, LogId, RaftStatus, Role};
use quorate_replica::View;
use tokio::time::Instant;

use crate::clients::{Population, ROOT, USERS};
use crate::clock::NodeEntropy;
use crate::dice::Dice;
use crate::founding;
use crate::history::SharedHistory;
use crate::host::{Host, Parts, info};
use crate::invariants::time_is_true;
use crate::network::Net;

/// How long until the system restarts a node that exited, in ms.
const RESTARTED_AFTER_MS: u64 = 400;
/// Time moves ahead by this many ms at once only if all clocks do.
const JUMP_MS: u64 = 30_000;

/// Everything that is simulated.
pub struct World {
    pub hosts: Vec<Host>,
    pub net: Net,
    pub shared: SharedHistory,
    /// The first thing that must never happen, but did.
    pub failure: Option<String>,
    /// Nodes that stopped because of a fatal error in consensus (a full disk) and were restarted.
    pub ended_by_itself: u64,
    /// Crashes that lost unsynced writes.
    pub lost_writes: u64,
    /// Crashes that left a write incomplete.
    pub torn_writes: u64,
    /// Time that has passed without being simulated, in ms.
    pub skipped_ms: u64,
    restart: Vec<(u64, u64)>,
    /// Whether the clocks of all nodes, or of most voters, have been wrong.
    pub time_was_wrong: bool,
    /// The latest time in the state of any running node, in ms since 1970.
    log_time_ms: u64,
    /// The level at which the cluster is founded, and the release that nodes are upgraded from and taken back to.
    pub earlier: Level,
    /// Whether someone has tried to raise the level: from then on no node goes back to its former release.
    finalized: bool,
    /// Each unfinished request to remove a node holds a reference.
    removals: Arc<()>,
}

impl World {
    /// Creates empty nodes with small logs, so that snapshots, purges and snapshot transfers happen all the time.
    pub fn new(nodes: u64, folder: &Path, mut dice: Dice) -> Result<Self> {
        let config = Config {
            snapshot_log_bytes: 24 << 10,
            keep_entries: 20,
            digest_every: 32,
            ..Config::default()
        };
        let net = Net::new(dice.fork(1));
        let hashes = Arc::new(HashQueue::in_place());
        let mut hosts = Vec::new();
        for id in 1..=nodes {
            let home = folder.join(id.to_string());
            std::fs::create_dir_all(&home)?;
            let dice = dice.fork(10 + id);
            hosts.push(Host::new(id, net.clone(), home, hashes.clone(), config.clone(), dice));
        }
        Ok(Self {
            hosts,
            net,
            shared: SharedHistory::default(),
            failure: None,
            ended_by_itself: 0,
            lost_writes: 0,
            torn_writes: 0,
            skipped_ms: 0,
            restart: Vec::new(),
            time_was_wrong: false,
            log_time_ms: 0,
            earlier: Level::FIRST,
            finalized: false,
            removals: Arc::default(),
        })
    }

    /// The node that founded the cluster. The others have the numbers that follow.
    pub fn first_id(&self) -> u64 {
        self.hosts[0].id
    }

    /// The place of a node in `hosts`.
    pub fn index_of(&self, id: u64) -> Option<usize> {
        self.hosts.iter().position(|host| host.id == id)
    }

    fn last_id(&self) -> u64 {
        self.first_id() + self.hosts.len() as u64 - 1
    }

    /// The true time, in ms since the start.
    pub fn now_ms(&self) -> u64 {
        self.shared.now_ms()
    }

    /// Advances everything by one millisecond.
    pub fn tick(&mut self) {
        let now_ms = self.now_ms() + 1;
        self.shared.set_now(now_ms);
        self.net.advance(now_ms);
        for host in &mut self.hosts {
            host.tick(now_ms);
        }
        self.note_log_time(now_ms);
        self.note_scopes(now_ms);
        if now_ms.is_multiple_of(50) {
            self.restart_exited(now_ms);
        }
    }

    /// A jump of all clocks reaches the state only with the next entry, which can be seconds later.
    fn note_log_time(&mut self, now_ms: u64) {
        let latest_ms = self.applied().map(|(_, view, _)| view.state.stamp().ms).max();
        let latest_ms = latest_ms.unwrap_or(self.log_time_ms);
        if self.time_was_wrong && latest_ms > self.log_time_ms + JUMP_MS {
            self.shared.history.lock().jumps.push(now_ms);
        }
        self.log_time_ms = latest_ms;
    }

    fn note_scopes(&self, now_ms: u64) {
        let scopes = &mut self.shared.history.lock().scopes;
        for scope in self.applied().filter_map(|(_, view, _)| view.state.challenge_scope()) {
            let had = scopes.entry(scope).or_insert(now_ms..=now_ms);
            *had = *had.start()..=now_ms;
        }
    }

    fn restart_exited(&mut self, now_ms: u64) {
        for index in 0..self.hosts.len() {
            let id = self.hosts[index].id;
            if self.hosts[index].halted() {
                self.failure.get_or_insert(format!("node {id} halted"));
            }
            if self.hosts[index].diverged() {
                self.failure.get_or_insert(format!("node {id} has diverged"));
            }
            if self.hosts[index].fatal().is_some() {
                self.ended_by_itself += 1;
                self.crash(index);
                self.restart.push((now_ms + RESTARTED_AFTER_MS, id));
            }
        }
        let due = Vec::from_iter(self.restart.extract_if(.., |(at_ms, _)| *at_ms <= now_ms));
        for (_, id) in due {
            self.start_id(id);
        }
    }

    pub fn crash(&mut self, index: usize) {
        let lost = self.hosts[index].crash();
        self.lost_writes += u64::from(lost.writes);
        self.torn_writes += u64::from(lost.torn);
    }

    /// Starts a node, if it is down.
    pub fn start(&mut self, index: usize) {
        let now_ms = self.now_ms();
        let host = &mut self.hosts[index];
        if host.is_up() {
            return;
        }
        if let Err(error) = host.start() {
            if host.disk.is_full() {
                // Correct with a full disk. The system tries again.
                host.disk.crash();
                self.restart.push((now_ms + RESTARTED_AFTER_MS, host.id));
            } else {
                self.failure
                    .get_or_insert(format!("node {} could not be started: {error:#}", host.id));
            }
        }
    }

    pub fn start_id(&mut self, id: u64) {
        if let Some(index) = self.index_of(id) {
            self.start(index);
        }
    }

    /// Blocks all links of a machine in both directions, or opens them.
    pub fn cut_off(&self, id: u64, is_cut_off: bool) {
        for other in self.hosts.iter().map(|host| host.id).filter(|other| *other != id) {
            self.net.set_blocked(id, other, is_cut_off);
            self.net.set_blocked(other, id, is_cut_off);
        }
    }

    /// Restarts a node that is shutting down, whether the shutdown is complete or not.
    pub fn restart_id(&mut self, id: u64) {
        if let Some(index) = self.index_of(id) {
            self.crash(index);
            self.start(index);
        }
    }

    pub fn host(&mut self, id: u64, change: impl FnOnce(&mut Host)) {
        if let Some(host) = self.hosts.iter_mut().find(|host| host.id == id) {
            change(host);
        }
    }

    /// Starts a task on a node, if it is up.
    pub fn spawn<F>(&self, host: u64, task: impl FnOnce(Parts) -> F)
    where
        F: Future<Output = ()> + Send + 'static,
    {
        let host = self.hosts.iter().find(|candidate| candidate.id == host);
        if let Some(host) = host
            && let Some(parts) = host.parts()
        {
            host.spawn(task(parts.clone()));
        }
    }

    /// Runs a task on a node and advances time until it is done.
    pub(crate) fn finish<T, F>(&mut self, host: u64, task: impl FnOnce(Parts) -> F) -> Result<T>
    where
        T: Send + 'static,
        F: Future<Output = Result<T>> + Send + 'static,
    {
        let result: Arc<Mutex<Option<Result<T>>>> = Arc::default();
        let slot = result.clone();
        self.spawn(host, |parts| {
            let work = task(parts);
            async move { *slot.lock() = Some(work.await) }
        });
        for _ in 0..60_000 {
            self.tick();
            if let Some(result) = result.lock().take() {
                return result;
            }
        }
        bail!("not done within a minute")
    }

    /// Founds the cluster, adds all nodes, and creates the users and clients that the load needs.
    pub fn found(&mut self, dice: &mut Dice) -> Result<Population> {
        self.start(0);
        let entropy = NodeEntropy::new(dice.fork(3));
        self.finish(1, |parts| async move { founding::found(&parts, &entropy).await })
            .context("cannot found the cluster")?;
        if self.earlier > Level::FIRST {
            let level = self.earlier;
            self.finish(1, |parts| async move { founding::raise(&parts, level).await })
                .context("cannot raise the level")?;
        }
        self.join_all()?;
        self.finish(1, move |parts| async move { founding::populate(&parts, USERS).await })
            .context("cannot create the users")
    }

    /// Starts all nodes but the first, and lets them join it.
    pub fn join_all(&mut self) -> Result<()> {
        let first = self.first_id();
        for id in self.full_hosts().into_iter().skip(1) {
            self.finish(first, |parts| async move { founding::admit(&parts, id).await })?;
        }
        for index in 1..self.hosts.len() {
            self.start(index);
            let id = self.hosts[index].id;
            self.finish(id, |parts| async move { founding::join(&parts, first).await })
                .with_context(|| format!("node {id} cannot join"))?;
        }
        Ok(())
    }

    /// Empties and renumbers all nodes, which are down, for a cluster that begins at the newest level.
    pub fn wipe(&mut self) -> Result<()> {
        self.restart.clear();
        self.finalized = true;
        let next = self.last_id() + 1;
        for (host, id) in self.hosts.iter_mut().zip(next..) {
            host.wipe()?;
            host.id = id;
            host.release = Level::CURRENT;
        }
        Ok(())
    }

    /// The nodes that are no witnesses: only they take logins and changes.
    pub fn full_hosts(&self) -> Vec<u64> {
        let full = self.hosts.iter().filter(|host| !host.is_witness());
        full.map(|host| host.id).collect()
    }

    /// The status of each running node.
    pub fn statuses(&self) -> impl Iterator<Item = RaftStatus> {
        self.hosts.iter().filter_map(Host::status)
    }

    /// A node that considers itself the leader.
    pub fn leader(&self) -> Option<u64> {
        let leader = self.statuses().find(|status| status.role == Role::Leader);
        leader.map(|status| status.id)
    }

    /// The leader, if there is one, hands over its role.
    pub fn hand_over(&mut self) {
        if let Some(id) = self.leader() {
            self.spawn(id, |parts| async move {
                let _ = parts.raft.hand_over(Instant::now() + Duration::from_secs(2)).await;
            });
        }
    }

    /// Stops a node, to be started with the other release, the newest or the earlier. Returns whether that was
    /// possible.
    pub fn exchange_release(&mut self, index: usize) -> bool {
        let host = &mut self.hosts[index];
        host.release = match host.release {
            Level::CURRENT if self.finalized => return false,
            Level::CURRENT => self.earlier,
            _ => Level::CURRENT,
        };
        host.stop();
        true
    }

    /// Raises the level through a node, unless some node still has the earlier release.
    pub fn finalize(&mut self, index: usize) -> bool {
        if self.hosts.iter().any(|host| host.release == self.earlier) {
            return false;
        }
        self.finalized = true;
        let id = self.hosts[index].id;
        self.spawn(id, |parts| async move {
            let _ = parts.admin.cluster.finalize_upgrade(ROOT).await;
        });
        true
    }

    /// Puts all clocks ahead. Returns whether it was possible: at the first level, the cluster would not recover before
    /// they have caught up, and nothing is learnt while some clock is wrong already.
    pub fn put_clocks_ahead(&mut self, ahead_ms: i64) -> bool {
        let can_recover = self.applied().any(|(_, view, _)| view.state.level() >= Level::SECOND);
        if !can_recover || self.hosts.iter().any(|host| host.clock.off_ms() != 0) {
            return false;
        }
        self.hosts.iter().for_each(|host| host.clock.set_off(ahead_ms));
        self.time_was_wrong = true;
        let now_ms = self.now_ms();
        self.shared.history.lock().jumps.push(now_ms);
        true
    }

    /// Whether all clocks are ahead, or the cluster's time still is: in the log, or at a node that has not seen a
    /// majority of the clocks since they were corrected.
    pub fn is_time_ahead(&self) -> bool {
        let keeps_wrong_time = |host: &Host| host.cluster_time_off_ms() > Some(JUMP_MS.cast_signed());
        self.hosts.iter().all(|host| host.clock.off_ms() != 0)
            || time_is_true::check(self).is_err()
            || (self.time_was_wrong && self.hosts.iter().any(keeps_wrong_time))
    }

    pub fn is_rotating_key(&self) -> bool {
        let mut running = self.hosts.iter().filter_map(|host| host.parts());
        running.any(|parts| parts.published.state().keys().is_some_and(|keys| keys.is_rotating()))
    }

    /// A node writes a snapshot and purges its log.
    pub fn snapshot(&mut self, index: usize) {
        let id = self.hosts[index].id;
        self.spawn(id, |parts| async move { parts.raft.snapshot().await });
    }

    /// Removes the last node, or adds it again.
    pub fn change_membership(&mut self) {
        let (first, last) = (self.first_id(), self.last_id());
        if self.voters().contains(&last) {
            let removal = self.removals.clone();
            self.spawn(first, move |parts| async move {
                let _ = parts.raft.remove(last, Instant::now() + Duration::from_secs(3)).await;
                drop(removal);
            });
        } else {
            self.readmit_last();
        }
    }

    pub fn is_removing(&self) -> bool {
        Arc::strong_count(&self.removals) > 1
    }

    /// Adds the last node again, if it was removed.
    pub fn readmit_last(&mut self) {
        let (first, last) = (self.first_id(), self.last_id());
        if !self.voters().contains(&last) {
            self.spawn(last, |parts| async move {
                let known = [(first, info(first))].into();
                let deadline = Instant::now() + Duration::from_secs(3);
                let _ = parts.raft.enter(known, deadline, &mut |_| {}).await;
            });
        }
    }

    /// What each running node has applied, and up to which index.
    pub fn applied(&self) -> impl Iterator<Item = (&Host, View, LogId)> {
        self.hosts.iter().filter_map(|host| {
            let view = host.parts()?.published.view();
            let at = view.applied?;
            Some((host, view, at))
        })
    }

    /// The voters, according to the node that has applied most.
    pub fn voters(&self) -> Vec<u64> {
        let status = self.statuses().max_by_key(|status| status.applied);
        status.map(|status| status.voters).unwrap_or_default()
    }
}

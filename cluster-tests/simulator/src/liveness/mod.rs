//! Liveness: one majority is healed at a random moment, every other fault becomes permanent, and logins must work.
//!
//! The other runs end all faults before they require progress, so they miss a node that waits for something that never
//! comes. Here, members first sleep through changes of the membership (`changes.rs`). Then a majority of the voters
//! and some other members are started and connected, and the rest stay down or faulty (`outage.rs`).
//!
//! Caveat: a node that was removed is switched off, because the simulated network does not refuse it.

mod changes;
mod outage;

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::AtomicBool;

use anyhow::{Error, Result, bail};
use quorate_core::Level;

use crate::clients::{Clients, USERS, timestep_at};
use crate::dice::Dice;
use crate::founding::create_user;
use crate::invariants::Watch;
use crate::run::Report;
use crate::trace::{self, Trace};
use crate::world::World;

const FOUNDERS: u64 = 3;
const MACHINES: u64 = 10;

/// How long the healed nodes may take to find each other, in ms.
const RECOVERY_MS: u64 = 15_000;

/// How often each of them then has to accept a login. A cluster that works only for a moment fails a later round.
const ROUNDS: u64 = 2;

/// A device sends a login this often, this many ms apart.
const TRIES: u64 = 3;
const RETRY_MS: u64 = 3_000;

/// Runs one seed with its files in `folder`. With `traced`, prints what happens to standard error.
///
/// # Errors
/// If the cluster cannot be founded. Violations are in the report.
pub fn run(seed: u64, folder: &Path, traced: bool) -> Result<Report> {
    let mut run = Run::found(seed, folder, traced)?;
    let found = run.change_membership().and_then(|voters| {
        let healed = run.heal_one_majority(&voters);
        run.require_logins(&healed)
    });
    Ok(Report {
        nodes: run.members.len() as u64,
        faults: run.faults,
        ..Report::of(seed, &run.world, &run.watch, found)
    })
}

struct Run {
    world: World,
    watch: Watch,
    trace: Trace,
    dice: Dice,
    clients: Clients,
    /// How often each fault or change has occurred.
    faults: BTreeMap<String, u64>,
    /// The nodes that were admitted, and are not known to be removed.
    members: BTreeSet<u64>,
    /// The members that are down, paused or cut off.
    asleep: BTreeSet<u64>,
    /// A node that is being removed, or whose join was interrupted, and so need not serve.
    excused: Option<u64>,
    /// Tells the command of the current change of the membership that it need not be repeated.
    is_change_complete: Arc<AtomicBool>,
}

impl Run {
    fn found(seed: u64, folder: &Path, traced: bool) -> Result<Self> {
        let mut dice = Dice::new(seed);
        let mut world = World::new(MACHINES, folder, dice.fork(1))?;
        let unused = world.hosts.split_off(FOUNDERS as usize);
        world.earlier = Level::CURRENT;
        let population = world.found(&mut dice)?;
        world.hosts.extend(unused);
        for id in 1..=FOUNDERS {
            world.spawn(id, |parts| changes::enter(parts, id, BTreeSet::new()));
        }
        for id in 1..=MACHINES {
            world.finish(1, |parts| async move { create_user(&parts, user_at(id)).await })?;
        }
        Ok(Self {
            world,
            watch: Watch::default(),
            trace: Trace::new(traced),
            clients: Clients::new(dice.fork(2), population),
            dice,
            faults: BTreeMap::new(),
            members: (1..=FOUNDERS).collect(),
            asleep: BTreeSet::new(),
            excused: None,
            is_change_complete: Arc::default(),
        })
    }

    /// Every healed node accepts logins, from a device that knows no other node.
    fn require_logins(&mut self, healed: &BTreeSet<u64>) -> Result<()> {
        let mut serving = self.world.full_hosts();
        serving.retain(|id| healed.contains(id) && self.excused != Some(*id));
        self.pass_until(RECOVERY_MS, |_| false)?;
        for round in 0..ROUNDS {
            let timestep = timestep_at(self.world.now_ms()) + round;
            let login = |id: &u64| (*id, self.clients.login(&self.world, user_at(*id), timestep));
            let mut waiting = Vec::from_iter(serving.iter().map(login));
            for _ in 0..TRIES {
                for (id, login) in &waiting {
                    self.clients.send_to(&self.world, *id, *login);
                }
                self.pass_until(RETRY_MS, |run| waiting.iter().all(|it| run.is_accepted(it.1)))?;
                waiting.retain(|(_, login)| !self.is_accepted(*login));
            }
            if let Some((id, _)) = waiting.first() {
                bail!(
                    "majority_serves: node {id} of {healed:?} accepts no login; {}",
                    self.describe()
                );
            }
            let pause_ms = self.dice.of(0..RETRY_MS);
            self.pass_until(pause_ms, |_| false)?;
        }
        Ok(())
    }

    fn is_accepted(&self, login: usize) -> bool {
        let history = self.world.shared.history.lock();
        let mut answers = history.answers.iter().rev();
        answers.any(|it| it.login == login && it.decision.is_accept())
    }

    /// Lets at most this much time pass, and returns whether the condition has come true.
    fn pass_until(&mut self, ms: u64, holds: impl Fn(&Self) -> bool) -> Result<bool> {
        for passed_ms in 0..ms {
            // Conditions read the status of every node, which takes longer than a tick.
            if passed_ms.is_multiple_of(10) && holds(self) {
                return Ok(true);
            }
            self.tick()?;
        }
        Ok(false)
    }

    fn tick(&mut self) -> Result<()> {
        self.world.tick();
        if let Some(failure) = self.world.failure.take() {
            bail!(failure);
        }
        self.trace.print_changes(&self.world);
        self.watch.check(&self.world).map_err(Error::msg)
    }

    /// Counts a fault or a change for the report.
    fn note(&mut self, kind: impl std::fmt::Debug, id: u64) {
        self.trace.print(&self.world, format_args!("{kind:?}, node {id}"));
        *self.faults.entry(format!("{kind:?}")).or_default() += 1;
    }

    fn describe(&self) -> String {
        let members = self.world.hosts.iter().filter(|host| self.members.contains(&host.id));
        Vec::from_iter(members.map(trace::line)).join("; ")
    }
}

/// The user with a TOTP token who logs in only at this node, and only at the end.
fn user_at(node: u64) -> usize {
    USERS + 2 * node as usize
}

fn is_majority(nodes: &BTreeSet<u64>, voters: &BTreeSet<u64>) -> bool {
    voters.intersection(nodes).count() * 2 > voters.len()
}

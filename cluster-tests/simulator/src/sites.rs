//! Several sites: what the round trips between them cost for a login, and for a failover.
//!
//! The same world without faults, but with delays between sites. Users log in with unused codes, then the leader is
//! killed several times. The protocol is simulated: round trips, flushes of 0 to 8 ms, timers. Processors and bandwidth
//! are unlimited here.

use std::path::Path;

use anyhow::{Context, Result};
use quorate_app::Decision;
use quorate_raft::Config;

use crate::clients::{Clients, timestep_at};
use crate::dice::Dice;
use crate::network::Conditions;
use crate::world::World;

/// Logins measured per layout.
const LOGINS: usize = 150;
/// Leaders killed per layout.
const KILLS: usize = 20;

/// How the nodes are distributed over sites, and how far apart these are.
#[derive(Debug, Clone)]
pub struct Layout {
    pub name: &'static str,
    /// The site of each node.
    pub sites: &'static [u64],
    pub round_trip_ms: u64,
}

/// The layouts that are simulated.
pub fn layouts() -> Vec<Layout> {
    let named: [(&str, &[u64]); 3] = [
        ("one site, 3 nodes", &[1, 1, 1]),
        ("2 sites and a third for the casting vote, 3 nodes", &[1, 2, 3]),
        ("3 sites, 5 nodes", &[1, 1, 2, 2, 3]),
    ];
    let mut layouts = Vec::new();
    for (name, sites) in named {
        let trips: &[u64] = if sites.iter().all(|site| *site == 1) {
            &[0]
        } else {
            &[5, 20, 80]
        };
        layouts.extend(trips.iter().map(|round_trip_ms| Layout {
            name,
            sites,
            round_trip_ms: *round_trip_ms,
        }));
    }
    layouts
}

impl Layout {
    /// Timers that fit the distance: a heartbeat interval exceeds a round trip and a flush, a lease several heartbeats.
    pub fn times(&self) -> Config {
        let heartbeat_ms = 60.max(2 * self.round_trip_ms);
        Config {
            heartbeat_ms,
            election_min_ms: 5 * heartbeat_ms / 2,
            election_max_ms: 5 * heartbeat_ms,
            ..Config::default()
        }
    }
}

/// The cost of a layout, all in ms.
#[derive(Debug, Clone)]
pub struct Cost {
    /// A login at a node in the leader's site: median and 99th percentile.
    pub near: [u64; 2],
    /// A login at a node in another site.
    pub far: [u64; 2],
    /// From a leader's death to the next accept at another node: median and maximum.
    pub gap: [u64; 2],
}

/// Simulates one layout.
///
/// # Errors
/// If it cannot be simulated.
pub fn cost_of(layout: &Layout, folder: &Path) -> Result<Cost> {
    let mut dice = Dice::new(layout.round_trip_ms + layout.sites.len() as u64);
    let nodes = layout.sites.len() as u64;
    let mut world = World::with_times(nodes, folder, dice.fork(1), &layout.times())?;
    for from in 1..=nodes {
        for to in 1..=nodes {
            world.net.set_conditions(from, to, between(layout, from, to));
        }
    }
    let population = world.found_with(&mut dice, LOGINS + KILLS)?;
    let mut clients = Clients::new(dice.fork(3), population);
    pass(&mut world, 2_000);

    let (mut near, mut far) = (Vec::new(), Vec::new());
    for user in 0..LOGINS {
        let leader = leader_of(&mut world).context("there is no leader")?;
        let host = world.hosts[user % world.hosts.len()].id;
        let took_ms =
            log_in(&mut world, &mut clients, host, user).context("a login without faults was not accepted")?;
        match layout.sites[host as usize - 1] == layout.sites[leader as usize - 1] {
            true => near.push(took_ms),
            false => far.push(took_ms),
        }
    }
    let mut gaps = Vec::new();
    for kill in 0..KILLS {
        gaps.push(gap(&mut world, &mut clients, LOGINS + kill)?);
        pass(&mut world, 20 * layout.times().heartbeat_ms + 3_000);
    }
    Ok(Cost {
        near: quantiles(near, 0.99),
        far: quantiles(far, 0.99),
        gap: quantiles(gaps, 1.0),
    })
}

fn between(layout: &Layout, from: u64, to: u64) -> Conditions {
    let same = layout.sites[from as usize - 1] == layout.sites[to as usize - 1];
    let least = if same { 0 } else { layout.round_trip_ms / 2 };
    Conditions {
        delay_ms: least..least + 2,
        ..Conditions::default()
    }
}

fn pass(world: &mut World, ms: u64) {
    for _ in 0..ms {
        world.tick();
    }
}

fn leader_of(world: &mut World) -> Option<u64> {
    for _ in 0..20_000 {
        if let Some(leader) = world.leader() {
            return Some(leader);
        }
        world.tick();
    }
    None
}

/// How long a login with an unused code takes at this node, in ms.
fn log_in(world: &mut World, clients: &mut Clients, host: u64, user: usize) -> Option<u64> {
    let begun_ms = world.now_ms();
    let login = clients.login(world, user, timestep_at(begun_ms));
    clients.send_to(world, host, login);
    (0..10_000).find_map(|_| {
        world.tick();
        accepted_at(world, login).map(|at_ms| at_ms - begun_ms)
    })
}

fn accepted_at(world: &World, login: usize) -> Option<u64> {
    let history = world.shared.history.lock();
    let mut answers = history.answers.iter().rev();
    let accept = answers.find(|answer| answer.login == login && answer.decision == Decision::Accept)?;
    Some(accept.at_ms)
}

/// Kills the leader, then sends the same packet to the other nodes in turn, every few milliseconds, until one of them
/// accepts. Returns how long that took.
fn gap(world: &mut World, clients: &mut Clients, user: usize) -> Result<u64> {
    let leader = leader_of(world).context("there is no leader")?;
    let index = world.index_of(leader).context("the leader is not a host")?;
    world.crash(index);
    let died_ms = world.now_ms();
    let login = clients.login(world, user, timestep_at(died_ms));
    let others = Vec::from_iter(world.hosts.iter().map(|host| host.id).filter(|id| *id != leader));
    let mut others = others.into_iter().cycle();
    for waited_ms in 0..60_000 {
        if waited_ms % 25 == 0
            && let Some(other) = others.next()
        {
            clients.send_to(world, other, login);
        }
        world.tick();
        if let Some(at_ms) = accepted_at(world, login) {
            world.start(index);
            return Ok(at_ms - died_ms);
        }
    }
    anyhow::bail!("no accept within a minute after the leader's death")
}

fn quantiles(mut of: Vec<u64>, high: f64) -> [u64; 2] {
    of.sort_unstable();
    let at = |share: f64| of.get(((of.len() as f64 * share) as usize).min(of.len().saturating_sub(1)));
    [0.5, high].map(|share| at(share).copied().unwrap_or(0))
}

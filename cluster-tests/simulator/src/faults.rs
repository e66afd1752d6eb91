//! Injects faults and ends them.

use std::collections::BTreeMap;

use strum::IntoEnumIterator;

use crate::dice::Dice;
use crate::network::Conditions;
use crate::world::World;

/// Every kind of fault; reports use these names.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, strum::EnumIter)]
pub enum Kind {
    Loss,
    Delay,
    Reorder,
    Duplicate,
    OneWay,
    Isolation,
    Crash,
    CrashOfAll,
    CleanRestart,
    Pause,
    DiskStall,
    DiskFull,
    DiskShort,
    ClockSkew,
    /// All clocks are ahead for a while.
    AllAhead,
    HandOver,
    /// The leader crashes while only a witness has its last entries, which then has to lead.
    Witness,
    Snapshot,
    Membership,
    /// Someone tries to rotate the application key.
    Rotate,
    /// A node is upgraded, or gets its former release back.
    Release,
    /// The cluster level is raised.
    Finalize,
}

impl Kind {
    /// Its name in reports.
    pub fn name(self) -> String {
        format!("{self:?}")
    }
}

/// Faults that take a good part of a run. Each occurs in every fourth or eighth one.
pub const PROCEDURES: [&str; 7] = [RECOVER, UPGRADE, DISTANCE, BROKEN_LINK, CLONE, REVERT, ISOLATED_SITE];
pub const DISTANCE: &str = "Distance";
pub const BROKEN_LINK: &str = "BrokenLink";
pub const CLONE: &str = "Clone";
pub const REVERT: &str = "Revert";
pub const ISOLATED_SITE: &str = "IsolatedSite";
pub const RECOVER: &str = "Recover";
pub const UPGRADE: &str = "Upgrade";

/// How to end a fault.
enum Undo {
    Conditions(u64, u64),
    Crash(u64),
    Start(u64),
    /// Restarts a node; if it is still stopping, it is killed.
    Restart(u64),
    DiskFull(u64),
    DiskShort(u64),
    Clock(u64),
    AllClocks,
}

/// Starts faults and ends them in time.
pub struct Faults {
    dice: Dice,
    undo: Vec<(u64, Undo)>,
    counts: BTreeMap<String, u64>,
    traced: bool,
}

impl Faults {
    pub fn new(dice: Dice, traced: bool) -> Self {
        Self {
            dice,
            undo: Vec::new(),
            counts: BTreeMap::new(),
            traced,
        }
    }

    pub fn counts(&self) -> &BTreeMap<String, u64> {
        &self.counts
    }

    /// Counts one of the [`PROCEDURES`].
    pub fn count(&mut self, procedure: &str) {
        *self.counts.entry(procedure.to_owned()).or_default() += 1;
    }

    /// Advances one millisecond: ends the faults that are due, and sometimes starts one.
    pub fn tick(&mut self, world: &mut World, mean_pause_ms: u64) {
        self.end(world, false);
        if self.dice.once_in(mean_pause_ms) {
            // Only every fourth cluster has a witness, so that fault gets three shares.
            let kind = *self.dice.pick(&Vec::from_iter(Kind::iter().chain([Kind::Witness; 2])));
            self.begin(world, kind);
        }
    }

    /// Ends all faults: the fault-free phase begins.
    pub fn heal(&mut self, world: &mut World) {
        self.end(world, true);
        world.net.clear_conditions();
        for index in 0..world.hosts.len() {
            let host = &mut world.hosts[index];
            host.disk.set_full(false);
            host.disk.set_short(false);
            host.disk.stall_until(0);
            host.clock.set_off(0);
            if host.is_paused() {
                host.pause_until(0);
            }
            world.start(index);
        }
    }

    fn begin(&mut self, world: &mut World, kind: Kind) {
        let now_ms = world.now_ms();
        let index = self.dice.of(0..world.hosts.len() as u64) as usize;
        let id = world.hosts[index].id;
        let until_ms = now_ms + self.dice.of(50..3_000);
        if self.traced {
            eprintln!("{now_ms:>6} {kind:?}, node {id}, until {until_ms}");
        }
        match kind {
            Kind::Loss => self.conditions(world, until_ms, |conditions, dice| {
                conditions.lost_permille = dice.of(20..400)
            }),
            Kind::Delay => self.conditions(world, until_ms, |conditions, dice| {
                let least = dice.of(5..120);
                conditions.delay_ms = least..least + 5;
            }),
            Kind::Reorder => self.conditions(world, until_ms, |conditions, dice| {
                conditions.delay_ms = 0..dice.of(10..150)
            }),
            Kind::Duplicate => self.conditions(world, until_ms, |conditions, dice| {
                conditions.doubled_permille = dice.of(50..500);
                conditions.delay_ms = 0..30;
            }),
            Kind::OneWay => {
                let other = *self.dice.pick(&others(world, id));
                self.block(world, id, other, until_ms);
            }
            Kind::Isolation => {
                for other in others(world, id) {
                    self.block(world, id, other, until_ms);
                    self.block(world, other, id, until_ms);
                }
            }
            Kind::Crash => {
                world.crash(index);
                self.undo.push((until_ms, Undo::Start(id)));
            }
            Kind::CrashOfAll => {
                // Rarer than the other faults, because nothing else can happen meanwhile.
                if !self.dice.once_in(4) {
                    return;
                }
                for index in 0..world.hosts.len() {
                    world.crash(index);
                    let at_ms = now_ms + self.dice.of(1..500);
                    self.undo.push((at_ms, Undo::Start(world.hosts[index].id)));
                }
            }
            Kind::CleanRestart => {
                world.hosts[index].stop();
                self.undo.push((until_ms, Undo::Restart(id)));
            }
            Kind::Pause => world.hosts[index].pause_until(until_ms),
            Kind::DiskStall => world.hosts[index].disk.stall_until(until_ms),
            Kind::DiskFull => {
                world.hosts[index].disk.set_full(true);
                self.undo.push((until_ms, Undo::DiskFull(id)));
            }
            Kind::DiskShort => {
                world.hosts[index].disk.set_short(true);
                self.undo.push((until_ms, Undo::DiskShort(id)));
            }
            Kind::ClockSkew => {
                let offsets_ms = [-3_600_000, -30_000, -7_000, -2_000, 2_000, 7_000, 30_000, 3_600_000];
                let off_ms = *self.dice.pick(&offsets_ms);
                // The majority of clocks decides what time it is, so only a minority may be wrong.
                let wrong = world.hosts.iter().filter(|host| host.clock.off_ms() != 0).count();
                if (wrong + 1) * 2 >= world.hosts.len() {
                    return;
                }
                world.hosts[index].clock.set_off(off_ms);
                self.undo.push((until_ms, Undo::Clock(id)));
            }
            Kind::AllAhead => {
                let ahead_ms = *self.dice.pick(&[60_000, 3_600_000, 3 * 366 * 86_400_000]);
                if !world.put_clocks_ahead(ahead_ms) {
                    return;
                }
                self.undo.push((until_ms, Undo::AllClocks));
            }
            Kind::HandOver => world.hand_over(),
            Kind::Witness => {
                let full = world.full_hosts();
                let Some(leader) = world.leader().filter(|_| full.len() < world.hosts.len()) else {
                    return;
                };
                let crash_ms = now_ms + self.dice.of(100..300);
                for other in full.into_iter().filter(|other| *other != leader) {
                    self.block(world, leader, other, crash_ms);
                }
                self.undo.push((crash_ms, Undo::Crash(leader)));
                self.undo.push((until_ms + 1_000, Undo::Start(leader)));
            }
            Kind::Snapshot => world.snapshot(index),
            Kind::Membership => world.change_membership(),
            Kind::Rotate => {
                if !crate::keys::rotate(world, id, until_ms - now_ms) {
                    return;
                }
            }
            Kind::Release => {
                if !world.exchange_release(index) {
                    return;
                }
                self.undo.push((until_ms, Undo::Restart(id)));
            }
            Kind::Finalize => {
                if !world.finalize(index) {
                    return;
                }
            }
        }
        *self.counts.entry(kind.name()).or_default() += 1;
    }

    /// Changes the conditions on about half of all links; each direction counts as a link.
    fn conditions(&mut self, world: &World, until_ms: u64, change: impl Fn(&mut Conditions, &mut Dice)) {
        for from in world.hosts.iter().map(|host| host.id) {
            for to in world.hosts.iter().map(|host| host.id) {
                if from != to && self.dice.once_in(2) {
                    let mut conditions = world.net.conditions(from, to);
                    change(&mut conditions, &mut self.dice);
                    world.net.set_conditions(from, to, conditions);
                    self.undo.push((until_ms, Undo::Conditions(from, to)));
                }
            }
        }
    }

    fn block(&mut self, world: &World, from: u64, to: u64, until_ms: u64) {
        let blocked = Conditions {
            blocked: true,
            ..world.net.conditions(from, to)
        };
        world.net.set_conditions(from, to, blocked);
        self.undo.push((until_ms, Undo::Conditions(from, to)));
    }

    fn end(&mut self, world: &mut World, all: bool) {
        let now_ms = world.now_ms();
        for (_, undo) in self.undo.extract_if(.., |(at_ms, _)| all || *at_ms <= now_ms) {
            match undo {
                Undo::Conditions(from, to) => world.net.set_conditions(from, to, Conditions::default()),
                Undo::Crash(id) => world.crash((id - world.first_id()) as usize),
                Undo::Start(id) => world.start_id(id),
                Undo::Restart(id) => world.restart_id(id),
                Undo::DiskFull(id) => world.host(id, |host| host.disk.set_full(false)),
                Undo::DiskShort(id) => world.host(id, |host| host.disk.set_short(false)),
                Undo::Clock(id) => world.host(id, |host| host.clock.set_off(0)),
                Undo::AllClocks => world.hosts.iter().for_each(|host| host.clock.set_off(0)),
            }
        }
    }
}

/// All nodes except this one.
fn others(world: &World, id: u64) -> Vec<u64> {
    let ids = world.hosts.iter().map(|host| host.id);
    ids.filter(|other| *other != id).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn no_procedure_shares_its_counter_with_a_kind() {
        for name in Kind::iter().map(Kind::name) {
            assert!(!PROCEDURES.contains(&name.as_str()), "{name}");
        }
    }
}

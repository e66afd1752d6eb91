//! Applies sicknesses to the simulated disks, lines, clocks and processors.

use std::collections::BTreeMap;
use std::fmt;
use std::time::Duration;

use quorate_sickness::{Dependency, Onset, Sickness};

use super::layout::Layout;
use crate::dice::Dice;
use crate::network::Conditions;
use crate::world::World;

/// The rows of the table that a simulation can model.
const SIMULATED: [Dependency; 6] = [
    Dependency::Disk,
    Dependency::LineDelay,
    Dependency::LineLoss,
    Dependency::ClockAhead,
    Dependency::ClockBehind,
    Dependency::Processor,
];

/// How long a starved node runs between two waits, in ms.
const SLICE_MS: u64 = 10;
/// How often the sizes are applied, in ms.
const UPDATE_MS: u64 = 50;

/// Draws one sickness, and sometimes a second one.
pub fn draw(dice: &mut Dice) -> Vec<Sickness> {
    let count = if dice.once_in(5) { 2 } else { 1 };
    let one = |_| Sickness::draw(*dice.pick(&SIMULATED), || dice.draw());
    (0..count).map(one).collect()
}

/// The sicknesses of all nodes.
pub struct Symptoms {
    layout: Layout,
    sick: Vec<(u64, Sickness)>,
    since_ms: u64,
    /// When each starved node has to wait again.
    next_wait_ms: BTreeMap<u64, u64>,
}

impl Symptoms {
    pub fn none(layout: &Layout) -> Self {
        Self {
            layout: layout.clone(),
            sick: Vec::new(),
            since_ms: 0,
            next_wait_ms: BTreeMap::new(),
        }
    }

    pub fn begin(&mut self, sick: Vec<(u64, Sickness)>, now_ms: u64) {
        (self.sick, self.since_ms) = (sick, now_ms);
    }

    pub fn is_empty(&self) -> bool {
        self.sick.is_empty()
    }

    /// Keeps every sickness at its present size.
    pub fn freeze(&mut self, now_ms: u64) {
        let passed = Duration::from_millis(now_ms - self.since_ms);
        for (_, sickness) in &mut self.sick {
            (sickness.size, sickness.onset) = (sickness.size_after(passed), Onset::Sudden);
        }
    }

    pub fn tick(&mut self, world: &mut World) {
        let now_ms = world.now_ms();
        for host in &mut world.hosts {
            let wait_ms = self.size(host.id, Dependency::Processor, now_ms);
            if wait_ms > 0 && self.next_wait_ms.get(&host.id).is_none_or(|at| now_ms >= *at) {
                host.pause_until(now_ms + 1 + wait_ms);
                self.next_wait_ms.insert(host.id, now_ms + wait_ms + SLICE_MS);
            }
        }
        if now_ms.is_multiple_of(UPDATE_MS) {
            self.apply(world, now_ms);
        }
    }

    fn apply(&self, world: &World, now_ms: u64) {
        for host in &world.hosts {
            let size = |of| self.size(host.id, of, now_ms);
            host.disk.set_flush_ms(size(Dependency::Disk));
            let [ahead, behind] = [Dependency::ClockAhead, Dependency::ClockBehind].map(|of| size(of).cast_signed());
            host.clock.set_off(ahead - behind);
            for other in &world.hosts {
                let of_both = |of| size(of) + self.size(other.id, of, now_ms);
                let one_way_ms = (self.layout.round_trip_ms(host.id, other.id) + of_both(Dependency::LineDelay)) / 2;
                let conditions = Conditions {
                    delay_ms: one_way_ms..one_way_ms + 2,
                    resent_permille: of_both(Dependency::LineLoss),
                    ..Conditions::default()
                };
                world.net.set_conditions(host.id, other.id, conditions);
            }
        }
    }

    fn size(&self, node: u64, of: Dependency, now_ms: u64) -> u64 {
        let passed = Duration::from_millis(now_ms - self.since_ms);
        let own = self.sick.iter().filter(|(id, it)| *id == node && it.of == of);
        own.map(|(_, it)| it.size_after(passed)).sum()
    }

    /// The number of sicknesses of each dependency.
    pub fn counts(&self) -> BTreeMap<String, u64> {
        let mut counts = BTreeMap::new();
        for (_, sickness) in &self.sick {
            *counts.entry(format!("{:?}", sickness.of)).or_default() += 1;
        }
        counts
    }
}

impl fmt::Display for Symptoms {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (node, sickness) in &self.sick {
            write!(f, "node {node} has {sickness}; ")?;
        }
        write!(f, "{:?}", self.layout)
    }
}

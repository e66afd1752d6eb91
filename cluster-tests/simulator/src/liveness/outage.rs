//! The outage that never ends: which nodes are healed, and what is wrong with the others.

use std::collections::BTreeSet;

use super::{MACHINES, Run, is_majority};
use crate::network::Conditions;

/// What stays wrong with a node that is not healed.
#[derive(Debug, Clone, Copy)]
enum Lasting {
    Down,
    Paused,
    /// Each direction of each of its links is dead or works.
    DeadLinks,
    /// On most of its links, the requests of one end or both are lost, while answers pass.
    FailingCalls,
    LossyLinks,
    SlowLinks,
    ShortDisk,
    StalledDisk,
    WrongClock,
}

const FAULTS: [Lasting; 11] = [
    Lasting::Down,
    Lasting::Down,
    Lasting::Down,
    Lasting::Paused,
    Lasting::DeadLinks,
    Lasting::FailingCalls,
    Lasting::LossyLinks,
    Lasting::SlowLinks,
    Lasting::ShortDisk,
    Lasting::StalledDisk,
    Lasting::WrongClock,
];

#[derive(Debug)]
struct Restart;

impl Run {
    /// Heals a majority of each of these sets of voters, and some other members. Returns the healed nodes.
    pub(super) fn heal_one_majority(&mut self, sets: &[BTreeSet<u64>]) -> BTreeSet<u64> {
        let healed = self.choose_healed(sets);
        let was_asleep = std::mem::take(&mut self.asleep);
        for id in self.members.clone() {
            self.wake(id);
        }
        for &id in &healed {
            // A node that has been running knows the membership, unless it forgets what is committed.
            if !was_asleep.contains(&id) && self.dice.once_in(3) {
                self.note(Restart, id);
                self.world.crash(id as usize - 1);
                self.wake(id);
            }
        }
        for id in &self.members - &healed {
            let fault = *self.dice.pick(&FAULTS);
            self.note(fault, id);
            self.afflict(id, fault);
        }
        healed
    }

    /// Prefers the nodes that have slept, because they know least.
    fn choose_healed(&mut self, sets: &[BTreeSet<u64>]) -> BTreeSet<u64> {
        let full = BTreeSet::from_iter(self.world.full_hosts());
        let mut healed = self.asleep.clone();
        healed.retain(|_| !self.dice.once_in(4));
        for voters in sets.iter().rev() {
            while !is_majority(&healed, voters) || (&healed & voters).is_disjoint(&full) {
                healed.insert(*self.dice.pick(&Vec::from_iter(voters - &healed)));
            }
        }
        let others = self.members.iter().filter(|id| sets.iter().all(|it| !it.contains(id)));
        healed.extend(others.filter(|_| self.dice.once_in(2)));
        healed
    }

    fn afflict(&mut self, id: u64, fault: Lasting) {
        match fault {
            Lasting::Down => self.world.crash(id as usize - 1),
            Lasting::Paused => self.world.host(id, |host| host.pause_until(u64::MAX)),
            Lasting::ShortDisk => self.world.host(id, |host| host.disk.set_short(true)),
            Lasting::StalledDisk => self.world.host(id, |host| host.disk.stall_until(u64::MAX)),
            Lasting::WrongClock => {
                let off_ms = *self.dice.pick(&[-3_600_000, -30_000, 30_000, 3_600_000]);
                self.world.host(id, |host| host.clock.set_off(off_ms));
            }
            Lasting::DeadLinks | Lasting::FailingCalls | Lasting::LossyLinks | Lasting::SlowLinks => {
                for (from, to) in (1..=MACHINES).flat_map(|other| [(id, other), (other, id)]) {
                    let conditions = self.bad_link(fault);
                    self.world.net.set_conditions(from, to, conditions);
                }
            }
        }
    }

    fn bad_link(&mut self, fault: Lasting) -> Conditions {
        let mut link = Conditions::default();
        match fault {
            Lasting::FailingCalls if self.dice.once_in(4) => {}
            Lasting::FailingCalls => link.largest_bytes = 0,
            Lasting::LossyLinks => link.resent_permille = self.dice.of(50..800),
            Lasting::SlowLinks => link.delay_ms = 0..self.dice.of(50..1_500),
            _ => link.blocked = self.dice.once_in(2),
        }
        link
    }
}

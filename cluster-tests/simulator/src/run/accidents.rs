//! What outlasts the faults of a storm: distance, a broken link, and the accidents of virtual machines. Each begins
//! with a cluster at rest.

use std::collections::BTreeSet;

use quorate_core::UserId;
use quorate_core::audit::Chain;
use quorate_raft::RaftStatus;
use quorate_raft::ports::Pace;

use super::{Run, SECOND_STORM_MS};
use crate::clients::Clients;
use crate::dice::Dice;
use crate::faults::{BROKEN_LINK, CLONE, DISTANCE, Faults, REVERT};
use crate::history::Action;
use crate::host::Image;
use crate::invariants::Watch;
use crate::network::address_of;
use crate::world::World;

/// How long the cluster may take to notice a clone or a conflict, in ms.
const NOTICE_MS: u64 = 5_000;
/// The longest pause of a node while its clone starts, in ms.
const ORIGINAL_PAUSE_MS: u64 = 1_500;
/// How long users log in between two steps, in ms.
const LOAD_MS: u64 = 1_000;
/// So many changes outgrow the lost history, and a snapshot after them purges where it began.
const PURGED_CHANGES: usize = 400;
/// How long one such change takes, in ms.
const CHANGE_MS: u64 = 15;

pub struct Trial<'a> {
    pub run: &'a mut Run,
    pub faults: &'a mut Faults,
    pub clients: &'a mut Clients,
    pub users: &'a [UserId],
    pub dice: Dice,
}

impl Trial<'_> {
    /// Performs the trial of an odd seed.
    pub fn perform(&mut self, seed: u64) -> Result<(), String> {
        self.until_all_vote()?;
        let (name, found) = match seed % 8 {
            1 => (DISTANCE, self.distance()),
            3 => (CLONE, self.clone_a_node()),
            5 => (REVERT, self.revert_a_majority()),
            _ => (BROKEN_LINK, self.break_a_link()),
        };
        self.faults.count(name);
        found.map_err(|found| format!("{}: {found}", name.to_lowercase()))
    }

    /// The storm may have removed the last node, or still be removing it. It is a learner for a moment when it returns.
    /// If it dialled the leader while that was down, it first waits out that attempt: the simulated network repeats no
    /// handshake.
    fn until_all_vote(&mut self) -> Result<(), String> {
        let patience_ms = Pace::Slow.connect_timeout().as_millis() as u64 + NOTICE_MS;
        for _ in 0..patience_ms / LOAD_MS {
            let voters = Vec::from_iter(self.run.world.hosts.iter().map(|host| host.id));
            let is_settled = |status: RaftStatus| status.voters == voters && status.committed == status.last_log;
            if !self.run.world.is_removing() && self.run.world.statuses().all(is_settled) {
                return Ok(());
            }
            self.run.world.readmit_last();
            (0..LOAD_MS).try_for_each(|_| self.run.tick(false))?;
        }
        Err(format!("not all nodes vote; {}", self.run.describe()))
    }

    /// An entry that is still on its way to the intact nodes cannot survive the revert of a majority.
    fn until_all_hold_the_log(&mut self) -> Result<(), String> {
        for _ in 0..NOTICE_MS {
            let newest = self.run.world.statuses().map(|status| status.last_log).max().flatten();
            if self
                .run
                .world
                .hosts
                .iter()
                .all(|host| host.disk.durable_last() == newest)
            {
                return Ok(());
            }
            self.run.tick(false)?;
        }
        Err(format!("the logs differ; {}", self.run.describe()))
    }

    /// The sites move apart at once, and the timers stay as they are.
    fn distance(&mut self) -> Result<(), String> {
        self.run.world.net.set_round_trip(self.dice.of(160..301));
        self.run.storm(self.faults, self.clients, SECOND_STORM_MS)?;
        if let Some(leader) = self.run.world.leader() {
            self.run.world.restart_id(leader);
        }
        self.heal()?;
        self.run.world.net.set_round_trip(0);
        self.heal()
    }

    /// Every node serves logins although one does not reach the leader, also if it needs a snapshot.
    fn break_a_link(&mut self) -> Result<(), String> {
        let (leader, followers) = self.roles()?;
        let follower = *self.dice.pick(&followers);
        self.run.world.net.set_broken(Some([leader, follower]));
        if self.dice.once_in(2) {
            self.crash(&[follower]);
            self.load(2 * LOAD_MS)?;
            self.run
                .world
                .spawn(leader, |parts| async move { parts.raft.snapshot().await });
        }
        self.load(LOAD_MS)?;
        self.heal()?;
        self.run.world.net.set_broken(None);
        Ok(())
    }

    /// A copy of a running node gets nowhere, stops, and is reported, even if the original is paused at first.
    fn clone_a_node(&mut self) -> Result<(), String> {
        let index = self.dice.of(0..self.run.world.hosts.len() as u64) as usize;
        self.run.world.crash(index);
        let mut clone = self.run.world.hosts[index].clone_machine().map_err(|e| e.to_string())?;
        self.heal()?;
        let until_ms = self.run.world.now_ms() + self.dice.of(0..ORIGINAL_PAUSE_MS);
        self.run.world.hosts[index].pause_until(until_ms);
        clone.start().map_err(|e| e.to_string())?;
        for _ in 0..NOTICE_MS {
            self.load(1)?;
            clone.tick(self.run.world.now_ms());
            let mut addresses = self
                .run
                .world
                .statuses()
                .filter_map(|mut it| it.nodes.remove(&clone.id));
            if addresses.any(|info| info.cluster != address_of(clone.id)) {
                return Err("the clone has taken the seat".to_owned());
            }
            if clone.fatal().is_some() {
                break;
            }
        }
        let is_reported = self.run.world.statuses().any(|status| status.cloned == [clone.id]);
        if clone.fatal().is_none() || !is_reported {
            return Err("the clone was not stopped and reported".to_owned());
        }
        clone.crash();
        self.heal()
    }

    /// An intact node keeps a reverted majority from undoing anything. If they cannot reach it in time, it keeps its
    /// state, and every node reports the conflict.
    fn revert_a_majority(&mut self) -> Result<(), String> {
        let (leader, followers) = self.roles()?;
        let (others, intact) = followers.split_at(followers.len() / 2);
        let reverted = [&[leader], others].concat();
        self.crash(&reverted);
        let hosts = self.run.world.hosts.iter().filter(|host| reverted.contains(&host.id));
        let images = hosts.map(|host| Ok((host.id, host.take_image()?)));
        let images: Vec<_> = images.collect::<std::io::Result<_>>().map_err(|e| e.to_string())?;
        self.heal()?;
        self.load(LOAD_MS)?;
        self.heal()?;
        self.until_all_hold_the_log()?;

        // A leader would simply repair them.
        intact.iter().for_each(|id| self.run.world.restart_id(*id));
        self.revert(&images)?;
        // While they lack space, they cannot campaign and so give the reverted nodes every chance.
        for id in intact {
            self.run.world.host(*id, |host| host.disk.set_short(true));
        }
        reverted.iter().for_each(|id| self.run.world.start_id(*id));
        (0..2 * LOAD_MS).try_for_each(|_| self.run.tick(false))?;
        if self.run.world.leader().is_some_and(|leader| reverted.contains(&leader)) {
            return Err(format!("a reverted node leads; {}", self.run.describe()));
        }
        self.heal()?;

        self.crash(intact);
        self.revert(&images)?;
        self.expect_conflict(&reverted, intact)
    }

    /// The invariants are off here: the reverted nodes make a history of their own. Either side may lead afterwards,
    /// and may have purged the entries in which they differ.
    fn expect_conflict(&mut self, reverted: &[u64], intact: &[u64]) -> Result<(), String> {
        let world = &mut self.run.world;
        // Each round raises their term.
        for _ in 0..self.dice.of(1..9) {
            reverted.iter().for_each(|id| world.restart_id(*id));
            (0..2 * LOAD_MS).for_each(|_| world.tick());
        }
        let host = *world
            .full_hosts()
            .iter()
            .find(|id| reverted.contains(id))
            .ok_or("no full node")?;
        for change in 0..*self.dice.pick(&[1, PURGED_CHANGES, PURGED_CHANGES]) {
            let action = [Action::Disable, Action::Enable][change % 2];
            self.clients.act(world, host, 0, action);
            (0..CHANGE_MS).for_each(|_| world.tick());
        }
        (0..world.hosts.len()).for_each(|index| world.snapshot(index));
        (0..LOAD_MS).for_each(|_| world.tick());

        let audits = |world: &World| Vec::from_iter(world.applied().map(|(_, view, _)| view.state.audit().clone()));
        intact.iter().for_each(|id| world.start_id(*id));
        let before = audits(world);
        (0..NOTICE_MS).for_each(|_| world.tick());
        if let Some(failure) = world.failure.take() {
            return Err(failure);
        }
        if !before
            .iter()
            .zip(audits(world))
            .all(|(before, after)| continues(&after, before))
        {
            return Err(format!("a node has lost its history; {}", self.run.describe()));
        }
        let set = |ids: &[u64]| BTreeSet::from_iter(ids.iter().copied());
        let reports = |status: RaftStatus| [set(reverted), set(intact)].contains(&set(&status.in_conflict));
        if !world.statuses().all(reports) {
            return Err(format!("the conflict was not reported; {}", self.run.describe()));
        }
        Ok(())
    }

    fn revert(&mut self, images: &[(u64, Image)]) -> Result<(), String> {
        for (id, image) in images {
            let index = self.run.world.index_of(*id).ok_or("no such node")?;
            self.run.world.crash(index);
            self.run.world.hosts[index].revert(image).map_err(|e| e.to_string())?;
        }
        // Their votes and their times have gone back.
        self.run.watch = Watch::beginning_now(&self.run.world);
        Ok(())
    }

    fn roles(&self) -> Result<(u64, Vec<u64>), String> {
        let leader = self.run.world.leader().ok_or("there is no leader")?;
        let ids = self.run.world.hosts.iter().map(|host| host.id);
        Ok((leader, ids.filter(|id| *id != leader).collect()))
    }

    fn crash(&mut self, ids: &[u64]) {
        for index in Vec::from_iter(ids.iter().filter_map(|id| self.run.world.index_of(*id))) {
            self.run.world.crash(index);
        }
    }

    fn load(&mut self, duration_ms: u64) -> Result<(), String> {
        (0..duration_ms).try_for_each(|_| {
            self.clients.tick(&self.run.world);
            self.run.tick(true)
        })
    }

    fn heal(&mut self) -> Result<(), String> {
        self.run.heal(self.faults, self.clients, self.users)
    }
}

/// Whether an audit has all the records that it had before. A run is too short to close a segment.
fn continues(after: &Chain, before: &Chain) -> bool {
    before
        .open_records()
        .all(|(seq, record)| after.open_record(seq) == Some(record))
}

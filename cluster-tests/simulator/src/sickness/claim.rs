//! Whenever `status` says that the cluster survives a failure, it does, while every node stays as sick as it is.

use std::path::Path;
use std::sync::mpsc;
use std::time::Duration;

use anyhow::{Result, bail};
use quorate_app::limits::{HAND_OVER_DEADLINE, HEALTH_DEADLINE};
use quorate_sickness::{Dependency, Sickness};
use tokio::time::Instant;

use super::layout::Layout;
use super::{Run, symptoms};
use crate::dice::Dice;
use crate::run::Report;

/// How long the sicknesses may develop before they are frozen, in ms.
const DEVELOPMENT_MS: u64 = 12_000;
/// How long the nodes then have to notice them, in ms. No one can know that a flush is slow before it has waited.
const NOTICE_MS: u64 = 4_000;
/// How long `status` is asked, in ms. A claim that shows only now and then counts too.
const ASKING_MS: u64 = 8_000;
/// How long the cluster may take to accept a login after the failure, in ms.
const RECOVERY_MS: u64 = 60_000;
/// How long a device waits for an answer, in ms.
const WAIT_MS: u64 = 10_000;

#[derive(Clone, Copy, Debug)]
enum Failure {
    KillLeader,
    KillVoter,
    DrainLeader,
    RestartAll,
}

/// Runs one seed with its files in `folder`. With `traced`, prints what happens to standard error.
///
/// # Errors
/// If the cluster cannot be founded. Violations are in the report.
pub fn run(seed: u64, folder: &Path, traced: bool) -> Result<Report> {
    let mut dice = Dice::new(seed);
    let layout = Layout::draw(&mut dice);
    let mut run = Run::found(&layout, dice.fork(1), folder, traced)?;
    let sick = draw_sick(&layout, &mut dice);
    let is_of_clock = |it: &Sickness| matches!(it.of, Dependency::ClockAhead | Dependency::ClockBehind);
    let wrong_clocks = (1..=layout.voters).filter(|voter| sick.iter().any(|(id, it)| id == voter && is_of_clock(it)));
    run.world.time_was_wrong = wrong_clocks.count() as u64 > layout.voters / 2;
    run.symptoms.begin(sick, run.world.now_ms());
    run.devices.start(run.world.now_ms());
    let found = test_claim(&mut run, &layout, &mut dice);
    let case = match &found {
        Ok(Some(failure)) => format!("{failure:?}"),
        Ok(None) => "NoClaim".to_owned(),
        Err(_) => "Violation".to_owned(),
    };
    let mut report = run.report(seed, found.map(drop));
    report.faults.insert(case, 1);
    Ok(report)
}

/// Any nodes may be sick. In a third of the runs all are, for one cause such as shared storage.
fn draw_sick(layout: &Layout, dice: &mut Dice) -> Vec<(u64, Sickness)> {
    let common = dice.once_in(3).then(|| symptoms::draw(dice));
    let certain = dice.of(1..layout.voters + 1);
    let mut sick = Vec::new();
    for node in 1..=layout.nodes() {
        let own = match &common {
            Some(common) => common.clone(),
            None if node == certain || dice.once_in(2) => symptoms::draw(dice),
            None => Vec::new(),
        };
        sick.extend(own.into_iter().map(|it| (node, it)));
    }
    sick
}

/// Returns the failure that the cluster has survived; none if it never claimed to survive one.
fn test_claim(run: &mut Run, layout: &Layout, dice: &mut Dice) -> Result<Option<Failure>> {
    run.pass(dice.of(1_000..DEVELOPMENT_MS))?;
    run.symptoms.freeze(run.world.now_ms());
    run.pass(NOTICE_MS)?;
    if !is_claimed(run, dice)? {
        return Ok(None);
    }
    let failure = *dice.pick(&[
        Failure::KillLeader,
        Failure::KillVoter,
        Failure::DrainLeader,
        Failure::RestartAll,
    ]);
    run.trace.print(&run.world, format_args!("{failure:?}"));
    let until_ms = run.world.now_ms() + RECOVERY_MS;
    let voter = dice.of(1..layout.voters + 1);
    let leader = run.world.leader().unwrap_or(voter);
    match failure {
        Failure::KillLeader => kill_after_entry(run, leader, voter)?,
        Failure::KillVoter => run.world.crash(voter as usize - 1),
        Failure::DrainLeader => drain(run, leader, until_ms)?,
        Failure::RestartAll => (1..=layout.nodes()).for_each(|node| run.world.restart_id(node)),
    }
    if !is_served(run, until_ms)? {
        bail!("survives_as_claimed: no login after {failure:?}; {}", run.describe());
    }
    Ok(Some(failure))
}

/// Asks one node after the other what `status` would say there.
fn is_claimed(run: &mut Run, dice: &mut Dice) -> Result<bool> {
    let (sender, outlooks) = mpsc::channel();
    for passed_ms in 0..ASKING_MS {
        if passed_ms.is_multiple_of(250) {
            let (node, sender) = (*dice.pick(&run.world.full_hosts()), sender.clone());
            run.world.spawn(node, |parts| async move {
                let _ = sender.send(parts.nodes.resilience(HEALTH_DEADLINE).await.outlook());
            });
        }
        run.tick()?;
        if outlooks.try_iter().any(|outlook| outlook.failures() >= Some(1)) {
            return Ok(true);
        }
    }
    Ok(false)
}

/// Kills the leader when its last entry is on its way to one voter only.
fn kill_after_entry(run: &mut Run, leader: u64, receiver: u64) -> Result<()> {
    run.world.net.set_heard_only_by(leader, receiver);
    run.devices.ask(&run.world, leader);
    run.pass(20)?;
    run.world.crash(leader as usize - 1);
    Ok(())
}

/// The steps of `quorate drain` that concern consensus. The node stays drained.
fn drain(run: &mut Run, leader: u64, until_ms: u64) -> Result<()> {
    let (sender, done) = mpsc::channel();
    run.world.spawn(leader, |parts| async move {
        let _standing_back = parts.raft.stand_back();
        let _ = parts.raft.hand_over(Instant::now() + HAND_OVER_DEADLINE).await;
        let _ = sender.send(());
        tokio::time::sleep(Duration::from_millis(RECOVERY_MS)).await;
    });
    while done.try_recv().is_err() && run.world.now_ms() < until_ms {
        run.tick()?;
    }
    Ok(())
}

/// Each node has a device that knows only this node, and starts a new login whenever it has waited in vain.
fn is_served(run: &mut Run, until_ms: u64) -> Result<bool> {
    while run.world.now_ms() < until_ms {
        let nodes = run.world.full_hosts().into_iter();
        let asked = Vec::from_iter(nodes.map(|node| (run.devices.ask(&run.world, node), node)));
        for _ in 0..WAIT_MS.min(until_ms - run.world.now_ms()) {
            run.tick()?;
            if asked
                .iter()
                .any(|(login, node)| run.devices.has_accepted(*node, *login))
            {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

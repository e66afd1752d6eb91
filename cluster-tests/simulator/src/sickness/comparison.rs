//! A sick minority is no worse than a dead one. The same load runs twice: with those nodes sick, and with them dead.

use std::collections::BTreeSet;
use std::path::Path;

use anyhow::{Result, ensure};

use super::layout::Layout;
use super::{Run, symptoms};
use crate::dice::Dice;
use crate::run::Report;

/// How long the cluster has to adapt, in ms.
const ADAPTATION_MS: u64 = 30_000;
/// How long logins are counted after that, in ms.
const COUNTED_MS: u64 = 30_000;
/// The share of the dead run's accepts that the sick run must reach.
const PERCENT: usize = 90;

/// Runs one seed with its files in `folder`. With `traced`, prints what happens in the sick run to standard error.
///
/// # Errors
/// If a cluster cannot be founded. Violations are in the report.
pub fn run(seed: u64, folder: &Path, traced: bool) -> Result<Report> {
    let mut dice = Dice::new(seed);
    let layout = Layout::draw(&mut dice);
    let founding = dice.fork(1);
    let mut sick = Run::found(&layout, founding.clone(), &folder.join("sick"), traced)?;
    let mut dead = Run::found(&layout, founding, &folder.join("dead"), false)?;

    let minority = draw_minority(&layout, sick.world.leader(), &mut dice);
    let mut sicknesses = Vec::new();
    for node in &minority {
        sicknesses.extend(symptoms::draw(&mut dice).into_iter().map(|it| (*node, it)));
        dead.world.crash(*node as usize - 1);
    }
    sick.symptoms.begin(sicknesses, sick.world.now_ms());
    let found = compare(&mut sick, &mut dead, &minority);
    Ok(sick.report(seed, found))
}

/// In half of the runs, the leader is among them.
fn draw_minority(layout: &Layout, leader: Option<u64>, dice: &mut Dice) -> BTreeSet<u64> {
    let mut nodes = BTreeSet::new();
    if dice.once_in(2) {
        nodes.extend(leader);
    }
    let voters = dice.of(1..layout.voters / 2 + 1) as usize;
    while nodes.len() < voters {
        nodes.insert(dice.of(1..layout.voters + 1));
    }
    if dice.once_in(2) {
        nodes.extend(layout.replica());
    }
    nodes
}

fn compare(sick: &mut Run, dead: &mut Run, minority: &BTreeSet<u64>) -> Result<()> {
    let (with_sick, with_dead) = (count(sick, minority)?, count(dead, minority)?);
    ensure!(
        with_dead.at_first_try > 0,
        "majority_serves: no login with {minority:?} dead; {}",
        dead.describe()
    );
    ensure!(
        100 * with_sick.all >= PERCENT * with_dead.all
            && 100 * with_sick.at_first_try >= PERCENT * with_dead.at_first_try,
        "no_worse_than_dead: {with_sick:?} with sick nodes, {with_dead:?} with dead ones; {}",
        sick.describe()
    );
    Ok(())
}

#[derive(Debug)]
struct Accepts {
    all: usize,
    /// Only at the healthy nodes.
    at_first_try: usize,
}

fn count(run: &mut Run, minority: &BTreeSet<u64>) -> Result<Accepts> {
    let from_ms = run.world.now_ms() + ADAPTATION_MS;
    run.devices.start(run.world.now_ms());
    run.pass(ADAPTATION_MS + COUNTED_MS)?;
    run.devices.stop();
    while run.devices.are_waiting() {
        run.tick()?;
    }
    let logins = run.devices.logins().iter();
    let accepted = logins.filter(|login| login.begun_ms >= from_ms && login.is_accepted);
    Ok(Accepts {
        all: accepted.clone().count(),
        at_first_try: accepted
            .filter(|login| matches!(login.tried[..], [node] if !minority.contains(&node)))
            .count(),
    })
}

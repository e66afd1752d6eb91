//! `simulate --mutants`: whether, and how soon, the simulator finds planted bugs.

use std::collections::BTreeSet;

use anyhow::{Context, Result, bail};
use quorate_mutants::Mutant;

use super::{Arguments, run_all, run_one};

/// A bug that is not found within this many seeds has escaped.
const SEEDS: u64 = 200;

/// Plants the bug with this name in this process.
pub fn plant(name: Option<&str>) -> Result<()> {
    if let Some(name) = name {
        quorate_mutants::plant(Mutant::named(name).with_context(|| format!("there is no mutant {name}"))?);
    }
    Ok(())
}

/// Prints one line per bug, as a table in Markdown.
pub fn hunt(arguments: &Arguments) -> Result<()> {
    println!("| Planted bug | What is wrong | First seed | Found by |");
    println!("|---|---|---|---|");
    let (mut escaped, mut seeds) = (Vec::new(), BTreeSet::new());
    for mutant in Mutant::ALL.into_iter().chain(Mutant::STANDSTILLS) {
        let (name, what) = (mutant.name(), mutant.what());
        match first_violation(mutant, arguments) {
            Some((seed, violation)) => {
                println!("| {name} | {what} | {seed} | {} |", named(&violation));
                seeds.insert((seed, Mutant::STANDSTILLS.contains(&mutant)));
            }
            None => {
                println!("| {name} | {what} | none in {SEEDS} | |");
                escaped.push(name);
            }
        }
    }
    // A seed that fails anyway proves nothing about a planted bug.
    for (seed, liveness) in seeds {
        let mode = Vec::from_iter(liveness.then(|| "--liveness".to_owned()));
        let failure = run_one(seed, &mode).map_or_else(|error| Some(format!("{error:#}")), |report| report.violation);
        if let Some(failure) = failure {
            bail!("seed {seed} also fails without a planted bug: {failure}");
        }
    }
    if escaped.is_empty() {
        return Ok(());
    }
    bail!("not found within {SEEDS} seeds: {}", escaped.join(", "))
}

/// Returns the first seed that shows the bug, and its violation.
fn first_violation(mutant: Mutant, arguments: &Arguments) -> Option<(u64, String)> {
    let mut rounds = (arguments.seed..arguments.seed + SEEDS).step_by(arguments.jobs);
    rounds.find_map(|seed| {
        let round = Arguments {
            seed,
            seeds: arguments.jobs as u64,
            minutes: None,
            mutant: Some(mutant.name()),
            liveness: Mutant::STANDSTILLS.contains(&mutant),
            ..*arguments
        };
        let mut reports = run_all(&round).into_iter();
        reports.find_map(|report| Some((report.seed, report.violation?)))
    })
}

/// The name of the violated invariant, or a short description of the failure.
fn named(violation: &str) -> String {
    let name = violation.split([':', ';']).next().unwrap_or(violation);
    match name.strip_prefix("node ") {
        // `node 3 could not be started`
        Some(rest) => rest.split_once(' ').map_or(rest, |(_, what)| what).to_owned(),
        None => name.to_owned(),
    }
}

//! How well the risk model tells intruders from users, and what it costs.
//!
//! `simulation` generates logins, and `csv` reads recorded ones. `evaluation` passes either kind through the real
//! model, and `report` prints the result. `rate` measures the cost in a real cluster.

mod csv;
mod evaluation;
pub mod rate;
mod replay;
mod report;
mod simulation;

use std::{fs::File, io::BufReader, path::PathBuf};

use anyhow::{Context, Result, ensure};
use clap::{Args, value_parser};
use quorate_core::{Thresholds, limits::RISK_SCORE_MAX};

use self::replay::Client;
use crate::table::whole;

#[derive(Args)]
pub struct Options {
    /// Seed of the first simulated organisation. Seeds below 100 are for tuning the model
    #[arg(long, default_value_t = 1_000)]
    seed: u32,
    /// Sizes of the simulated organisations. --rate uses the largest
    #[arg(long, value_delimiter = ',', default_values_t = [50, 1_000, 100_000])]
    #[arg(value_parser = value_parser!(u64).range(1..=1_000_000))]
    users: Vec<u64>,
    /// Combine small organisations with consecutive seeds until they have this many users
    #[arg(long, default_value_t = 20_000, value_name = "USERS")]
    pool: u32,
    /// Lowest score that is rated Low
    #[arg(long, default_value_t = Thresholds::default().low)]
    low: u8,
    /// Lowest score that is rated Moderate
    #[arg(long, default_value_t = Thresholds::default().moderate)]
    moderate: u8,
    /// Lowest score that is rated High
    #[arg(long, default_value_t = Thresholds::default().high)]
    high: u8,
    /// Evaluate the RBA data set (github.com/das-group/rba-dataset) instead of a simulation
    #[arg(long, value_name = "FILE", conflicts_with_all = ["seed", "users", "pool", "rate"])]
    csv: Option<PathBuf>,
    /// Measure the login rate of three nodes with and without a risk policy
    #[arg(long, conflicts_with_all = ["seed", "pool", "low", "moderate", "high"])]
    pub rate: bool,
    /// Rounds of --rate. Each takes up to a minute
    #[arg(long, default_value_t = 7, requires = "rate", value_parser = value_parser!(u8).range(1..))]
    rounds: u8,
}

pub fn run(options: &Options) -> Result<()> {
    if options.rate {
        let users = options.users.iter().max().context("--users is empty")?;
        return rate::run(*users as usize, options.rounds);
    }
    let Options {
        low, moderate, high, ..
    } = *options;
    ensure!(
        [1, low, moderate, high, RISK_SCORE_MAX].is_sorted(),
        "--low, --moderate and --high must be in ascending order, from 1 to {RISK_SCORE_MAX}"
    );
    let thresholds = Thresholds { low, moderate, high };
    println!("Thresholds: Low {low}, Moderate {moderate}, High {high}.");
    match &options.csv {
        Some(path) => {
            let file = File::open(path).with_context(|| format!("cannot open {}", path.display()))?;
            let results = csv::evaluate(BufReader::new(file), thresholds)?;
            println!("The data set has no device cookies, coordinates or address lists.\n");
            report::print(&[("recorded".to_owned(), results)]);
        }
        None => simulate(options, thresholds),
    }
    Ok(())
}

fn simulate(options: &Options, thresholds: Thresholds) {
    let (seed, days) = (u64::from(options.seed), simulation::DAYS);
    println!(
        "SIMULATED logins of {days} days, from seed {seed}. The results are not comparable with published ones.\n"
    );
    for (client, title) in [
        (Client::Browser, "Browsers"),
        (Client::Radius, "RADIUS, with the address only"),
    ] {
        let columns = options.users.iter().map(|users| {
            let organisations = u64::from(options.pool).div_ceil(*users).max(1);
            let results = replay::evaluate(seed..seed + organisations, *users, client, thresholds);
            (format!("{} users × {organisations}", whole(*users as f64)), results)
        });
        println!("{title} (simulated):");
        report::print(&Vec::from_iter(columns));
    }
}

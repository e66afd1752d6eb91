//! Compares the counts and the main rates with those of another program, and fails on a loss beyond the noise.

use std::path::PathBuf;

use anyhow::{Result, ensure};
use clap::{Args, value_parser};

use crate::overload::servers::{Kind, Servers};
use crate::{counts, rounds};

/// Of each round that measures a rate.
const ROUND_S: usize = 3;

#[derive(Args)]
pub struct Options {
    /// The quorate program to compare with, built in the same way
    #[arg(long, value_name = "FILE")]
    baseline: PathBuf,
    /// Rounds, after one to warm up
    #[arg(long, default_value_t = 7, value_parser = value_parser!(u8).range(5..))]
    rounds: u8,
}

pub fn run(options: &Options) -> Result<()> {
    let mut losses = counts::run(&counts::Options {
        baseline: vec![options.baseline.clone()],
        in_flight: vec![1, 256],
        rounds: options.rounds,
        users: 50_000,
    })?;
    for kind in [Kind::Passwords, Kind::Directory, Kind::Peap] {
        let mut sides = [
            Servers::quorate(kind, Some(&options.baseline))?,
            Servers::quorate(kind, None)?,
        ];
        let rate = |side: usize, _| Ok(vec![("logins/s", 1, sides[side].capacity(ROUND_S)?)]);
        let comparison = rounds::compare(&["baseline", "this program"], options.rounds, rate)?;
        println!("{}, three nodes:", kind.name());
        comparison.table.print();
        losses.extend(comparison.losses.iter().map(|it| format!("{it} with {}", kind.name())));
    }
    ensure!(losses.is_empty(), "worse than the baseline: {}", losses.join("; "));
    Ok(())
}

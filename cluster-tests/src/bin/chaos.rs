//! `chaos`: real processes under all faults at once, for as long as you like. See [`cluster_tests::chaos`].

use std::{path::PathBuf, time::Duration};

use anyhow::{Context, Result, bail};
use clap::Parser;
use cluster_tests::chaos::{self, Options};

/// Drive a real cluster through random, overlapping faults
///
/// Needs root, for network namespaces, FUSE and control groups. The exit code is 0 if everything passed.
#[derive(Parser)]
#[command(name = "chaos")]
struct Arguments {
    /// Duration in minutes
    #[arg(long, default_value_t = 10.0)]
    minutes: f64,
    /// Number of nodes
    #[arg(long, default_value_t = 3, value_parser = clap::value_parser!(u8).range(3..=9))]
    nodes: u8,
    /// Seed for the faults and the nodes they hit
    #[arg(long, default_value_t = 1)]
    seed: u64,
    /// Also write the report to this file
    #[arg(long)]
    report: Option<PathBuf>,
}

fn main() -> Result<()> {
    let arguments = Arguments::parse();
    let report = chaos::run(Options {
        duration: Duration::from_secs_f64(arguments.minutes * 60.0),
        nodes: usize::from(arguments.nodes),
        seed: arguments.seed,
    })?;
    print!("{report}");
    if let Some(file) = arguments.report {
        std::fs::write(&file, report.to_string()).with_context(|| format!("cannot write {}", file.display()))?;
    }
    if report.verdict.is_err() {
        bail!("the run found errors, see the report");
    }
    Ok(())
}

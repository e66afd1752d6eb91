//! Runs three nodes under steady mixed load, and checks that their memory, file descriptors and disk level off.
//!
//! `mix` lists the requests, `load` repeats and counts them, and `resources` measures the nodes. `bench/README.md`
//! describes the method.

mod accounting;
pub mod load;
pub mod mix;
mod resources;

use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use clap::{Args, value_parser};
use cluster_tests::{Cluster, Environment, cluster::Sources};

use self::load::{Load, repeat_all, require_served};
use self::resources::{History, SNAPSHOT_AFTER_LOG_MIB};
use crate::site::Site;
use crate::table::{Table, whole};
use crate::usage::{Watch, pids};

/// The first third of a run is a warm-up. It must outlast everything that nodes keep about a request.
const CONCLUSIVE_MINUTES: u16 = 45;

const SAMPLE_INTERVAL_S: usize = 5;

#[derive(Args)]
pub struct Options {
    /// Length of the run; one of less than 45 minutes does not check whether the nodes level off
    #[arg(long, default_value_t = 60, value_parser = value_parser!(u16).range(1..))]
    minutes: u16,
    /// Multiply all rates by this number, from 0.1 to 10
    #[arg(long, default_value_t = 1.0)]
    scale: f64,
}

pub fn run(options: &Options) -> Result<()> {
    ensure!((0.1..=10.0).contains(&options.scale), "--scale must be from 0.1 to 10");
    let mut cluster = Cluster::empty(Sources::LOOPBACK)?;
    let limits = format!("\n[limits]\nsnapshot_after_log_mib = {SNAPSHOT_AFTER_LOG_MIB}\n");
    cluster.ground = Environment::with_sections(limits);
    cluster.grow_to(3)?;
    endure(&cluster, options).inspect_err(|_| cluster.explain())
}

fn endure(cluster: &Cluster, options: &Options) -> Result<()> {
    let site = Site::of(cluster)?;
    let loads = mix::prepare(cluster, &site)?;
    let history = repeat_all(&loads, options.scale, || observe(cluster, &loads, options.minutes))?;
    let (table, growing) = history.evaluate();
    table.print();
    // Nodes that do no work would level off too.
    require_served(&loads)?;
    if options.minutes < CONCLUSIVE_MINUTES {
        println!("It takes a run of {CONCLUSIVE_MINUTES} minutes to tell whether the nodes level off.");
        return Ok(());
    }
    ensure!(growing.is_empty(), "these did not level off: {}", growing.join("; "));
    println!("Memory, file descriptors and disk levelled off on every node.");
    Ok(())
}

/// Samples the nodes, and prints a report every minute.
fn observe(cluster: &Cluster, loads: &[Load<'_>], minutes: u16) -> Result<History> {
    let (mut history, mut due) = (History::default(), Instant::now());
    for minute in 1..=minutes {
        let watch = Watch::start(pids(cluster)?)?;
        for _ in 0..60 / SAMPLE_INTERVAL_S {
            due += Duration::from_secs(SAMPLE_INTERVAL_S as u64);
            thread::sleep(due.saturating_duration_since(Instant::now()));
            history.sample(cluster)?;
        }
        let used = watch.stop()?;
        let (nodes, generator) = (used.processors(), used.own_processors * 100.0);
        println!("Minute {minute}; CPU: nodes {nodes} %, generator {generator:.0} %");
        history.latest().print();
        report(loads, minute);
    }
    Ok(history)
}

fn report(loads: &[Load<'_>], minutes: u16) {
    let mut table = Table::new(&["since the start", "succeeded", "per second", "failed"]);
    for load in loads {
        let (succeeded, failed) = load.counts();
        let rate = format!("{:.1}", succeeded as f64 / f64::from(minutes) / 60.0);
        table.row(vec![
            load.name.into(),
            whole(succeeded as f64),
            rate,
            whole(failed as f64),
        ]);
    }
    table.print();
}

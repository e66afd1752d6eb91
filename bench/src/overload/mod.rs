//! Accepts in time against offered load, and the recovery from a backlog, beside FreeRADIUS. `bench/README.md` describes
//! the method.

mod chart;
mod devices;
pub mod servers;

use std::path::PathBuf;
use std::time::Duration;

use anyhow::Result;
use clap::{Args, ValueEnum, value_parser};
use cluster_tests::{process::Usage, sickness::ProcessorLimit};

use self::chart::Curve;
use self::devices::Second;
use self::servers::{Kind, Servers};
use crate::table::{Table, whole};

/// How long the capacity is measured. That includes the indexing that a node defers.
const CAPACITY_S: usize = 21;

/// How long the loads up to the capacity last. No queue builds up there.
const CALM_S: usize = 8;

/// The backlog holds this many seconds of the capacity. New logins count from as many seconds later, for as long.
const BACKLOG_S: usize = 10;

#[derive(Args)]
pub struct Options {
    /// Kinds of login
    #[arg(long, value_enum, value_delimiter = ',', default_values_t = Kind::value_variants().to_vec())]
    kinds: Vec<Kind>,
    /// Offered loads, as multiples of each server's own capacity
    #[arg(long, value_delimiter = ',', default_values_t = [0.5, 1.0, 2.0, 10.0])]
    times: Vec<f64>,
    /// Seconds of each load above the capacity
    #[arg(long, default_value_t = 60, value_parser = value_parser!(u16).range(1..))]
    seconds: u16,
    /// Processors for all servers together; needs root [default: 0.06 to 0.3, and no limit for local passwords]
    #[arg(long)]
    processors: Option<f64>,
    /// Leave FreeRADIUS out
    #[arg(long)]
    alone: bool,
    /// Draw the curves into this SVG file
    #[arg(long, value_name = "FILE")]
    chart: Option<PathBuf>,
}

pub fn run(options: &Options) -> Result<()> {
    let mut curves = Vec::new();
    for &kind in &options.kinds {
        curves.push(measure(kind, false, Servers::quorate(kind, None)?, options)?);
        if !options.alone
            && let Some(peer) = Servers::freeradius(kind)?
        {
            curves.push(measure(kind, true, peer, options)?);
        }
    }
    if let Some(file) = &options.chart {
        std::fs::write(file, chart::draw(&curves))?;
    }
    Ok(())
}

fn measure(kind: Kind, is_peer: bool, mut servers: Servers, options: &Options) -> Result<Curve> {
    let processors = options.processors.or(kind.processors());
    crate::usage::until_idle(&servers.pids)?;
    let _limit = processors
        .map(|it| ProcessorLimit::sharing(&servers.pids, it))
        .transpose()?;
    let (capacity, mut curve) = (servers.capacity(CAPACITY_S)?, Curve::new(kind, is_peer));
    println!("{}: a capacity of {} logins/s", curve.name(), whole(capacity));
    let mut table = Table::new(&[
        "offered",
        "logins/s",
        "accepts/s",
        "% of capacity",
        "rejects",
        "peak MB",
    ]);
    for &times in &options.times {
        let seconds = if times > 1.0 { options.seconds.into() } else { CALM_S };
        let mut devices = servers.devices()?;
        devices.offer(times * capacity, Duration::from_secs(seconds as u64))?;
        let all = devices.finish()?;
        let during = &all[..seconds.min(all.len())];
        let [offered, accepts] = [sum(during, |it| it.begun), sum(during, |it| it.accepts_heard)];
        let [offered, accepts] = [offered, accepts].map(|it| it / seconds as f64);
        curve.points.push((offered / capacity, accepts / capacity));
        let peaks = servers.pids.iter().map(|pid| Ok(Usage::of(*pid)?.peak_bytes));
        let peak = peaks.collect::<Result<Vec<_>>>()?.into_iter().max().unwrap_or_default();
        let rejects = sum(&all, |it| it.rejected);
        let figures = [offered, accepts, 100.0 * accepts / capacity, rejects, peak as f64 / 1e6];
        table.row([&[format!("{:.1} times", offered / capacity)], &figures.map(whole)[..]].concat());
    }
    table.print();
    let share = 100.0 * after_backlog(&mut servers, capacity)?;
    println!("  {share:.0} % of new logins were accepted, from {BACKLOG_S} s after a backlog\n");
    Ok(curve)
}

/// The share of new logins that are accepted, at half the capacity.
fn after_backlog(servers: &mut Servers, capacity: f64) -> Result<f64> {
    let mut devices = servers.devices()?;
    devices.release(BACKLOG_S * capacity as usize)?;
    devices.offer(capacity / 2.0, Duration::from_secs(2 * BACKLOG_S as u64))?;
    let later = devices.finish()?.split_off(BACKLOG_S);
    Ok(sum(&later, |it| it.accepted) / sum(&later, |it| it.begun))
}

fn sum(seconds: &[Second], figure: fn(&Second) -> usize) -> f64 {
    seconds.iter().map(figure).sum::<usize>() as f64
}

#[cfg(test)]
mod programs {
    use super::*;

    #[test]
    #[ignore = "needs FreeRADIUS: run ops/test programs"]
    fn the_devices_log_in_at_freeradius() -> Result<()> {
        for kind in [Kind::Passwords, Kind::Peap] {
            assert!(Servers::freeradius(kind)?.unwrap().capacity(2)? > 0.0);
        }
        Ok(())
    }
}

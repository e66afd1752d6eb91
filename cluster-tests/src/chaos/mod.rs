//! All faults at once, at random.
//!
//! Every node has its own machine, disk and clock, and there is a relay on every link. The cluster is driven through
//! *storms*: for some twenty seconds, faults begin and end, overlapping, on any nodes, sometimes on a majority or on
//! all of them. Then all faults end, and processes that have exited are restarted, as a service manager would do.
//! Nothing else helps the cluster: it must recover before the next storm. All the time, a contested load and an
//! administrator are at work; at the end, [`trial`] checks the results.
//!
//! Slow disks and lines, wrong clocks, and limits on processor and memory take their sizes from the table of
//! [`sickness`](crate::sickness)es.
//!
//! The seed decides which faults occur, where and for how long. The timing depends on the machine, so a run cannot be
//! repeated exactly. Needs root.

mod fault;
mod report;

use std::{
    collections::BTreeMap,
    time::{Duration, Instant},
};

use anyhow::{Context, Result};

use self::fault::{Active, Kind};
pub use self::report::Report;
use crate::{
    Cluster,
    dice::Dice,
    faketime::Clocks,
    figures::longest_gap,
    load::Load,
    namespaces::Network,
    relay::Relay,
    trial,
    users::{self, Person},
};

/// How long new faults begin in a storm.
const STORM: Duration = Duration::from_secs(20);

/// How long a fault lasts: from a moment to more than two elections.
const LASTS_MS: std::ops::Range<u64> = 200..6_000;

/// Time between the beginnings of two faults: short enough for several to overlap.
const BETWEEN_MS: std::ops::Range<u64> = 100..3_000;

/// What to run.
#[derive(Clone, Copy, Debug)]
pub struct Options {
    pub duration: Duration,
    pub nodes: usize,
    pub seed: u64,
}

/// What happened in a run.
#[derive(Debug, Default)]
pub struct Summary {
    /// How often each kind of fault occurred, and how long in total.
    pub faults: BTreeMap<Kind, (u64, Duration)>,
    /// The highest number of simultaneous faults.
    pub overlap: usize,
    /// Processes that exited by themselves, because their disk failed or was damaged.
    pub ended_by_themselves: u64,
    /// From the end of each storm until every node had accepted a login.
    pub healed_in: Vec<Duration>,
    /// The longest time without an accept in each storm.
    pub gaps: Vec<Duration>,
}

/// Builds a cluster, drives it through storms, and checks the results.
///
/// # Errors
/// If the cluster cannot be built. Errors found by the checks are in the report.
pub fn run(options: Options) -> Result<Report> {
    let network = Network::build(options.nodes)?;
    network.at_router(|| {
        let mut cluster = build(&network, options)?;
        let mut summary = Summary::default();
        let verdict = trial::under_load(&mut cluster, |cluster, load| {
            let mut storms = Storms {
                network: &network,
                dice: Dice::new(options.seed),
                summary: &mut summary,
            };
            storms.run(cluster, load, options.duration)
        });
        if verdict.is_err() {
            cluster.explain();
        }
        Ok(Report {
            options,
            summary,
            verdict,
        })
    })
}

fn build(network: &Network, options: Options) -> Result<Cluster> {
    let mut cluster = Cluster::empty(Network::SOURCES)?;
    cluster.ground.disks = true;
    cluster.ground.own_programs = true;
    cluster.ground.relay = Some(Relay::start(options.nodes, Network::SOURCES.gateway, options.seed)?);
    for machine in 0..options.nodes {
        // On every other node, the monotonic clock can be shifted as well.
        let which = if machine % 2 == 0 {
            Clocks::Realtime
        } else {
            Clocks::All
        };
        cluster.ground.clocks = Some(which);
        let (address, name) = (Network::address(machine), Some(network.machine(machine)));
        match machine {
            0 => cluster.found(address, name)?,
            _ => drop(cluster.join(address, name)?),
        }
    }
    Ok(cluster)
}

/// Creates the storms.
struct Storms<'a> {
    network: &'a Network,
    dice: Dice,
    summary: &'a mut Summary,
}

impl Storms<'_> {
    fn run(&mut self, cluster: &mut Cluster, load: &Load, duration: Duration) -> Result<()> {
        let until = Instant::now() + duration;
        // Two storms take less time than three codes of one user, so users take turns.
        let mut witnesses = users::import(&cluster.api()?, "storm-witness", 2 * cluster.nodes.len())?;
        while Instant::now() < until {
            let begun = Instant::now();
            self.storm(cluster)?;
            let count = cluster.nodes.len();
            witnesses.rotate_left(count);
            self.calm(cluster, load, &mut witnesses[..count], begun)?;
        }
        Ok(())
    }

    /// Begins and ends faults; those still in effect at the end are ended too.
    fn storm(&mut self, cluster: &mut Cluster) -> Result<()> {
        let until = Instant::now() + STORM;
        let mut active: Vec<Active> = Vec::new();
        while Instant::now() < until {
            let next = Instant::now() + self.millis(BETWEEN_MS);
            let kind = *self.dice.pick(&Kind::all());
            let lasts = self.millis(LASTS_MS);
            self.count_exits(cluster)?;
            if let Some(fault) = fault::begin(kind, cluster, self.network, &mut self.dice, lasts)? {
                let (times, in_all) = self.summary.faults.entry(kind).or_default();
                *times += 1;
                *in_all += lasts;
                active.push(fault);
                self.summary.overlap = self.summary.overlap.max(active.len());
            }
            while let Some(first) = soonest(&active).filter(|at| active[*at].ends <= next) {
                advance_until(active[first].ends, &mut active, cluster)?;
                active.swap_remove(first).end(cluster, self.network)?;
            }
            advance_until(next, &mut active, cluster)?;
        }
        active
            .into_iter()
            .try_for_each(|fault| fault.end(cluster, self.network))
    }

    /// Ends what is left of the storm, and waits until the cluster has recovered.
    fn calm(&mut self, cluster: &mut Cluster, load: &Load, witnesses: &mut [Person], begun: Instant) -> Result<()> {
        let calm = Instant::now();
        self.count_exits(cluster)?;
        fault::end_all_faults(cluster, self.network)?;
        self.summary.ended_by_themselves += trial::wait_for_recovery(cluster, witnesses).context("after a storm")?;
        self.summary.healed_in.push(calm.elapsed());
        load.wait_for_accepts(trial::PER_SECOND)?;
        let gap = longest_gap(&load.so_far().accepts, begun, begun.elapsed());
        self.summary.gaps.push(gap);
        eprintln!(
            "storm {}: recovered in {:?}, longest gap {gap:?}",
            self.summary.gaps.len(),
            calm.elapsed()
        );
        Ok(())
    }

    fn count_exits(&mut self, cluster: &mut Cluster) -> Result<()> {
        for node in &mut cluster.nodes {
            self.summary.ended_by_themselves += u64::from(node.has_ended()?);
        }
        Ok(())
    }

    fn millis(&mut self, range: std::ops::Range<u64>) -> Duration {
        Duration::from_millis(self.dice.of(range))
    }
}

/// Lets sicknesses creep in, or come and go.
fn advance_until(until: Instant, active: &mut [Active], cluster: &Cluster) -> Result<()> {
    while let Some(left) = until.checked_duration_since(Instant::now()) {
        std::thread::sleep(left.min(crate::limits::SICKNESS_STEP));
        active.iter_mut().try_for_each(|fault| fault.advance(cluster))?;
    }
    Ok(())
}

fn soonest(active: &[Active]) -> Option<usize> {
    (0..active.len()).min_by_key(|at| active[*at].ends)
}

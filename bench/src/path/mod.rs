//! Where the time of a lone login goes: when it passes each station, and what it costs each node.
//!
//! Logins come one at a time, at each node in turn. Three rounds keep the measurements from disturbing each other: one
//! for time and context switches, one for system calls, and one in which the nodes log the stations.
//!
//! Caveat: each station costs a line of the log, so the timeline ends later than an unobserved login does.

mod costs;
mod timeline;

use std::time::Duration;

use anyhow::{Result, ensure};
use clap::Args;
use cluster_tests::{Cluster, Node, figures::percentile, users};

use self::costs::{Scheduled, SystemCalls};
use crate::armed::Armed;
use crate::generator::{Outcome, Pace};
use crate::table::{Table, whole};
use crate::{ceilings, usage};

const ROUND: Duration = Duration::from_secs(3);
/// More than one client gets done.
const SIGNED_PER_S: f64 = 10_000.0;

#[derive(Args)]
pub struct Options {
    /// Users in the cluster
    #[arg(long, default_value_t = 60_000)]
    users: usize,
    /// Nodes of the cluster
    #[arg(long, default_value_t = 3)]
    nodes: usize,
}

pub fn run(options: &Options) -> Result<()> {
    let cluster = Cluster::on_loopback(options.nodes)?;
    let people = users::import(&cluster.api()?, "u", options.users)?;
    let mut armed = Armed::new(cluster, people);
    restart(&mut armed.cluster, "info,openraft=off")?;
    print_costs(&mut armed)?;
    restart(&mut armed.cluster, &format!("{}=trace", timeline::TARGET))?;
    armed.load(SIGNED_PER_S, ROUND);
    round(&mut armed)?;
    let logs = armed
        .cluster
        .nodes
        .iter()
        .map(|node| std::fs::read_to_string(node.log_file()));
    timeline::table(&logs.collect::<Result<Vec<_>, _>>()?)?.print();
    Ok(())
}

fn print_costs(armed: &mut Armed) -> Result<()> {
    let (pids, leader) = (usage::pids(&armed.cluster)?, armed.cluster.leader()?);
    let scheduled = || pids.iter().copied().map(Scheduled::of).collect::<Result<Vec<_>>>();
    armed.load(SIGNED_PER_S, ROUND);
    let (sync, before) = (ceilings::sync_now()?, scheduled()?);
    let timed = round(armed)?;
    let after = scheduled()?;

    armed.load(SIGNED_PER_S, ROUND);
    let counters = Vec::from_iter(pids.iter().copied().map(SystemCalls::start));
    let counted = round(armed)?;

    let mut table = Table::new(&[
        "per login",
        "µs of processor",
        "wake-ups",
        "context switches",
        "system calls",
    ]);
    let each = |count: u64, of: &Outcome| format!("{:.1}", count as f64 / of.accepted as f64);
    for (node, counter) in counters.into_iter().enumerate() {
        let used = after[node].since(&before[node]);
        let calls = counter.and_then(SystemCalls::stop);
        let calls = calls.inspect_err(|error| eprintln!("  system calls are not counted: {error:#}"));
        table.row(vec![
            if node == leader { "leader" } else { "follower" }.to_owned(),
            each(used.processor_ns / 1_000, &timed),
            each(used.wake_ups, &timed),
            each(used.wake_ups + used.preemptions, &timed),
            calls.map_or("?".to_owned(), |calls| each(calls, &counted)),
        ]);
    }
    println!(
        "{} logins/s; median {} µs at the client; one fdatasync {} µs\n",
        whole(timed.per_second()),
        percentile(&timed.latencies, 0.5).as_micros(),
        sync.as_micros()
    );
    table.print();
    Ok(())
}

fn round(armed: &mut Armed) -> Result<Outcome> {
    let outcome = armed.fire(Pace::Closed { in_flight: 1 }, ROUND)?;
    ensure!(outcome.refused + outcome.lost == 0, "not every login was accepted");
    Ok(outcome)
}

fn restart(cluster: &mut Cluster, log_filter: &str) -> Result<()> {
    cluster.nodes.iter_mut().try_for_each(Node::stop)?;
    for node in &mut cluster.nodes {
        node.start_with(&[("RUST_LOG", log_filter)])?;
    }
    cluster.nodes.iter().try_for_each(Node::ready)?;
    cluster.converged()?;
    usage::until_idle(&usage::pids(cluster)?)
}

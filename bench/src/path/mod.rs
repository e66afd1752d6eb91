//! Where the time of a lone login goes: when it passes each station.
//!
//! Logins come one at a time, at each node in turn.
//!
//! Caveat: each station costs a line of the log, so the timeline ends later than an unobserved login does.

mod timeline;

use std::time::Duration;

use anyhow::{Result, ensure};
use clap::Args;
use cluster_tests::{Cluster, Node, figures::percentile, users};

use crate::armed::Armed;
use crate::generator::Pace;
use crate::table::whole;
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
    restart(&mut armed.cluster, &format!("{}=trace", timeline::TARGET))?;
    armed.load(SIGNED_PER_S, ROUND);
    let sync = ceilings::sync_now()?;
    let outcome = armed.fire(Pace::Closed { in_flight: 1 }, ROUND)?;
    ensure!(outcome.refused + outcome.lost == 0, "not every login was accepted");
    println!(
        "{} logins/s; median {} µs at the client; one fdatasync {} µs\n",
        whole(outcome.per_second()),
        percentile(&outcome.latencies, 0.5).as_micros(),
        sync.as_micros()
    );
    let logs = armed
        .cluster
        .nodes
        .iter()
        .map(|node| std::fs::read_to_string(node.log_file()));
    timeline::table(&logs.collect::<Result<Vec<_>, _>>()?)?.print();
    Ok(())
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

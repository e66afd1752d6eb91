//! How long nobody is let in when the leader is killed.

use anyhow::{Context, Result};
use clap::Args;
use cluster_tests::{Cluster, failover, figures::percentile, load::Load};

use crate::{ceilings, table::milliseconds};

#[derive(Args)]
pub struct Options {
    /// Leaders to kill
    #[arg(long, default_value_t = 20)]
    kills: usize,
    /// Logins per second meanwhile
    #[arg(long, default_value_t = 200)]
    rate: u32,
}

pub fn run(options: &Options) -> Result<()> {
    let ceilings = ceilings::run()?;
    let mut cluster = Cluster::on_loopback(3)?;
    let people = cluster.add_users("u", options.rate as usize * 36)?;
    let load = Load::start(cluster.servers(), cluster.sources.passcode, people, options.rate);
    load.wait_for_accepts(options.rate + 1)?;
    let (mut gaps, mut elections) = (Vec::new(), Vec::new());
    for kill in 1..=options.kills {
        let failover = match failover::kill_the_leader(&mut cluster, &load, options.rate) {
            Ok(failover) => failover,
            Err(error) => {
                cluster.explain();
                // A load that has failed looks like a cluster that does not serve.
                let lost = load.stop().with_context(|| format!("{error:#}"))?.lost;
                return Err(error.context(format!("{} logins were lost, the last: {:?}", lost.len(), lost.last())));
            }
        };
        let (elected, gap) = (milliseconds(failover.elected), milliseconds(failover.gap));
        println!("  kill {kill:>3}: leader after {elected:>8} ms, gap {gap:>8} ms");
        elections.push(failover.elected);
        gaps.push(failover.gap);
    }
    let account = load.stop()?;
    gaps.sort_unstable();
    elections.sort_unstable();
    println!(
        "\n{} leaders killed with -9 under {} logins/s, one fdatasync {} ms:\n  \
         a new leader after p50 {} ms, maximum {} ms\n  gap p50 {} ms, p99 {} ms, maximum {} ms\n  \
         {} logins, {} lost for a client that asks again after 1 s, three times",
        options.kills,
        options.rate,
        milliseconds(ceilings.sync),
        milliseconds(percentile(&elections, 0.5)),
        milliseconds(percentile(&elections, 1.0)),
        milliseconds(percentile(&gaps, 0.5)),
        milliseconds(percentile(&gaps, 0.99)),
        milliseconds(percentile(&gaps, 1.0)),
        account.sent,
        account.lost.len(),
    );
    for lost in &account.lost {
        println!("  lost: {lost}");
    }
    Ok(())
}

//! What replicas at distant branches cost the logins at the voters, at a light load.
//!
//! The same three voters are measured before and after the replicas join. Branches reach only the voters.
//!
//! Caveat: the replicas run on the voters' machine, at idle priority and with their data in memory.

use std::fs;
use std::net::Ipv4Addr;
use std::os::unix::fs::{DirBuilderExt, symlink};
use std::path::Path;
use std::process::Command;
use std::time::Duration;

use anyhow::{Result, ensure};
use cluster_tests::relay::{Conditions, Relay};
use cluster_tests::{Cluster, Environment, Node, cluster::Sources, figures::percentile, load::Load};

use super::system::NODES;
use crate::table::{Table, milliseconds};

/// Between each replica and each voter, in ms.
const BRANCH_ROUND_TRIP_MS: u64 = 150;

/// Between the voters, in ms: at one site, and at three sites in one region.
const VOTER_ROUND_TRIPS_MS: [u64; 2] = [0, 20];

const PER_SECOND: u32 = 20;

/// Logins in one measurement, which then takes fifteen seconds.
const LOGINS: u32 = 300;

/// Until the nodes have measured a new round trip.
const SETTLING: Duration = Duration::from_secs(3);

pub fn run(replicas: usize) -> Result<()> {
    let memory = tempfile::tempdir_in("/dev/shm")?;
    let mut cluster = Cluster::empty(Sources::LOOPBACK)?;
    cluster.ground = Environment {
        relay: Some(Relay::start(NODES + replicas, Ipv4Addr::LOCALHOST.into(), 1)?),
        ..Environment::default()
    };
    cluster.grow_to(NODES)?;
    let mut without = Vec::new();
    for ms in VOTER_ROUND_TRIPS_MS {
        without.push(measure(&cluster, ms)?);
    }
    cluster.relay()?.clear();
    for _ in 0..replicas {
        let name = format!("n{}", cluster.nodes.len() + 1);
        keep_data_in(&memory.path().join(&name), &cluster.folder().join(&name))?;
        let replica = cluster.join_replica(Ipv4Addr::LOCALHOST.into(), None)?;
        run_when_idle(&cluster.nodes[replica])?;
    }
    let mut table = Table::new(&["Between voters ms", "Replicas", "p50 ms", "p99 ms", "p50 change"]);
    for (ms, without) in VOTER_ROUND_TRIPS_MS.into_iter().zip(without) {
        let with = measure(&cluster, ms)?;
        let change = format!("{:+.0} %", 100.0 * (with[0].div_duration_f64(without[0]) - 1.0));
        for (count, times, change) in [(0, without, "-".to_owned()), (replicas, with, change)] {
            let [median, slow] = times.map(milliseconds);
            table.row(vec![ms.to_string(), count.to_string(), median, slow, change]);
        }
    }
    table.print();
    Ok(())
}

/// A real replica has a disk of its own, so its writes must not queue before those of the voters.
fn keep_data_in(folder: &Path, home: &Path) -> Result<()> {
    fs::create_dir(home)?;
    fs::DirBuilder::new().mode(0o700).create(folder)?;
    Ok(symlink(folder, home.join("data"))?)
}

/// A real replica has processors of its own, so these get only the time that the voters leave.
fn run_when_idle(node: &Node) -> Result<()> {
    let pid = node.pid()?.to_string();
    let status = Command::new("chrt")
        .args(["--all-tasks", "--idle", "--pid", "0", &pid])
        .status()?;
    ensure!(status.success(), "chrt failed");
    Ok(())
}

/// The median and the 99th percentile of logins at all voters.
fn measure(cluster: &Cluster, voter_round_trip_ms: u64) -> Result<[Duration; 2]> {
    let (relay, count) = (cluster.relay()?, cluster.nodes.len());
    eprintln!("  … {} replicas, voters {voter_round_trip_ms} ms apart", count - NODES);
    let users = cluster.add_users(&format!("u-{count}-{voter_round_trip_ms}-"), 2 * LOGINS as usize)?;
    for (from, to) in (0..count).flat_map(|from| (0..count).map(move |to| (from, to))) {
        let conditions = match (from < NODES, to < NODES) {
            (true, true) => Conditions::with_round_trip_ms(voter_round_trip_ms),
            (false, false) => Conditions::DEAD,
            _ => Conditions::with_round_trip_ms(BRANCH_ROUND_TRIP_MS),
        };
        relay.set(from, to, conditions);
    }
    std::thread::sleep(SETTLING);
    let voters = cluster.nodes[..NODES].iter().map(|node| node.radius).collect();
    let load = Load::start(voters, cluster.sources.passcode, users, PER_SECOND);
    load.wait_for_accepts(LOGINS)?;
    let mut account = load.stop()?;
    ensure!(account.lost.is_empty(), "logins were lost: {:?}", account.lost);
    account.latencies.sort_unstable();
    Ok([0.5, 0.99].map(|share| percentile(&account.latencies, share)))
}

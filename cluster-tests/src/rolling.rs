//! Nodes on machines of their own, restarted in turn at 200 logins a second: the test of every layout in `ops/`.

use std::net::SocketAddr;

use anyhow::{Result, ensure};
use serde_json::json;

use crate::load::{Account, Load};
use crate::{Cluster, Person, limits, namespaces::Network, wait};

pub const LOGINS_PER_SECOND: u32 = 200;

/// Returns how many logins of a load have been accepted so far.
pub type Accepted<'a> = &'a dyn Fn() -> u64;

/// Runs `test` on the router, with voters on the first `nodes` machines.
///
/// # Panics
/// If the test fails, with its error.
pub fn with_machines(network: &Network, nodes: usize, test: impl FnOnce(&mut Cluster) -> Result<()> + Send) {
    let mut cluster = Cluster::empty(Network::SOURCES).expect("a folder for the cluster");
    let result = network.at_router(|| {
        cluster.found(Network::address(0), Some(network.machine(0)))?;
        for at in 1..nodes {
            cluster.join(Network::address(at), Some(network.machine(at)))?;
        }
        test(&mut cluster)
    });
    cluster.conclude(result);
}

/// Enough people that their codes never run out.
pub fn people(cluster: &Cluster) -> Result<Vec<Person>> {
    cluster.add_users("rolling", 30 * LOGINS_PER_SECOND as usize)
}

/// Does `work` while a NAS sends logins to `servers`. Fails if one of them does.
pub fn under_radius_load(
    cluster: &mut Cluster,
    servers: Vec<SocketAddr>,
    people: Vec<Person>,
    work: impl FnOnce(&mut Cluster, Accepted<'_>) -> Result<()>,
) -> Result<()> {
    let retries =
        json!({"retry_timeout_ms": limits::GUIDE_RETRY.as_secs() * 1_000, "retry_tries": limits::GUIDE_TRIES});
    cluster.api()?.patch("/api/v1/clients/passcode-only", &retries)?;
    let load = Load::patient(servers, cluster.sources.passcode, people, LOGINS_PER_SECOND);
    let worked = work(cluster, &|| load.accepted());
    worked.and(none_failed(&load.stop()?))
}

/// Prints the result of a load, and fails if a login did.
pub fn none_failed(account: &Account) -> Result<()> {
    let (sent, latencies, lost) = (account.sent, &account.latencies, &account.lost);
    let slow = latencies.iter().filter(|took| **took >= limits::NAS_RETRY).count();
    let slowest = latencies.iter().max().copied().unwrap_or_default();
    println!(
        "{sent} logins, {} failed, {slow} took a second or more, the slowest {slowest:.2?}",
        lost.len()
    );
    ensure!(lost.is_empty(), "failed: {:?}", &lost[..lost.len().min(3)]);
    Ok(())
}

/// Stops each node with SIGTERM and starts it again. Logins must go on while it is down, and after it is back.
pub fn restart_in_turn(cluster: &mut Cluster, accepted: Accepted<'_>) -> Result<()> {
    for at in 0..cluster.nodes.len() {
        cluster.nodes[at].stop_within(limits::COMMAND)?;
        more_logins(accepted)?;
        cluster.restart(at)?;
        cluster.until_voter(at)?;
        retries_pass(accepted)?;
    }
    Ok(())
}

/// Waits for a quarter of a second's worth of accepts.
pub fn more_logins(accepted: Accepted<'_>) -> Result<()> {
    accepts(accepted, u64::from(LOGINS_PER_SECOND / 4))
}

/// Waits for the accepts of one timeout of the NAS. If the next node goes away sooner, the outage can travel in step
/// with a login's tries, and meet each of them.
pub fn retries_pass(accepted: Accepted<'_>) -> Result<()> {
    accepts(accepted, limits::GUIDE_RETRY.as_secs() * u64::from(LOGINS_PER_SECOND))
}

fn accepts(accepted: Accepted<'_>, count: u64) -> Result<()> {
    let enough = accepted() + count;
    wait::until("more logins", limits::READY, || (accepted() >= enough).then_some(()))
}

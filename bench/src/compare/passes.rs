//! Checks of web passes at a follower 80 ms from the other nodes, without and with local reads, and the time that a
//! revocation takes.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use anyhow::{Result, ensure};
use cluster_tests::figures::percentile;
use cluster_tests::relay::Conditions;
use cluster_tests::{Cluster, Environment, Person, http::Request, limits, wait};
use futures_util::{TryStreamExt, stream::FuturesUnordered};
use tokio::{runtime, time};

use super::system::NODES;
use crate::armed::Armed;
use crate::connection::Connection;
use crate::forward_auth::{beside_livez, sign_in_all};
use crate::site::{HOST, Site};
use crate::table::{Table, milliseconds};

const ROUND_TRIP_MS: u64 = 80;

/// Connections to the follower, each with its own user.
const CONNECTIONS: usize = 64;

/// While latency is measured, each connection sends a check this often. That is longer than two quorum reads, so a
/// slow check does not hold back the ones that would be slow too.
const CHECK_INTERVAL: Duration = Duration::from_millis(400);

/// Rounds of one second in which the rate is measured.
const RATE_ROUNDS: u8 = 7;

/// Revocations in each situation.
const REVOCATIONS: usize = 3;

/// Until the nodes have measured a new round trip, and a new leader has waited for earlier leases.
const SETTLING: Duration = Duration::from_secs(3);

pub fn run(ground: Environment, lasts: Duration) -> Result<()> {
    let Armed {
        cluster, mut people, ..
    } = Armed::start_on(ground, NODES, CONNECTIONS)?;
    let (site, requests) = sign_in_all(&cluster, &mut people)?;
    let checks = Vec::from_iter(requests.iter().map(|it| it.to_bytes(HOST)));

    let mut table = Table::new(&["Local reads", "Checks", "p50 ms", "p99 ms"]);
    settle(&cluster)?;
    table.row(latency("off", &cluster, &site, &checks, lasts)?);
    cluster.nodes[0].cli("settings sites --local-reads")?;
    until_leased(&cluster)?;
    table.row(latency("on", &cluster, &site, &checks, lasts)?);
    println!("Pass checks at a follower, at a light load and a round trip of {ROUND_TRIP_MS} ms:");
    table.print();

    println!("With local reads, on {CONNECTIONS} connections:");
    beside_livez(&cluster, &site, &checks, RATE_ROUNDS, Duration::from_secs(1))?.print();

    let (mut table, mut users) = (
        Table::new(&["Cut off", "p50 ms", "Longest ms"]),
        people.iter().zip(&requests),
    );
    for (name, cut_off) in [("no node", None), ("a follower", Some(1)), ("the leader", Some(0))] {
        let users = users.by_ref().take(REVOCATIONS);
        let times = users.map(|(user, check)| revocation(&cluster, &site, (user, check), cut_off));
        let mut times = times.collect::<Result<Vec<_>>>()?;
        times.sort_unstable();
        table.row(row(vec![name.to_owned()], &times, 1.0));
    }
    println!("Disabling a user through a follower, with local reads:");
    table.print();
    Ok(())
}

fn settle(cluster: &Cluster) -> Result<()> {
    cluster.relay()?.set_all(Conditions::with_round_trip_ms(ROUND_TRIP_MS));
    cluster.nodes.iter().try_for_each(|node| node.ready())?;
    std::thread::sleep(SETTLING);
    Ok(())
}

fn until_leased(cluster: &Cluster) -> Result<()> {
    cluster.nodes.iter().try_for_each(|node| {
        let is_held = || Ok(node.metric("quorate_read_lease_held")? == 1.0);
        wait::until_true("a read lease", limits::READY, is_held)
    })
}

/// Adds the median of sorted times, and another percentile.
fn row(mut cells: Vec<String>, times: &[Duration], share: f64) -> Vec<String> {
    cells.extend([0.5, share].map(|share| milliseconds(percentile(times, share))));
    cells
}

fn latency(name: &str, cluster: &Cluster, site: &Site, checks: &[Vec<u8>], lasts: Duration) -> Result<Vec<String>> {
    let runtime = runtime::Builder::new_current_thread().enable_all().build()?;
    let mut times = runtime.block_on(paced(site, site.nodes[cluster.follower()?], checks, lasts))?;
    times.sort_unstable();
    Ok(row(vec![name.to_owned(), times.len().to_string()], &times, 0.99))
}

/// The connections take turns, evenly spread over the interval.
async fn paced(site: &Site, node: SocketAddr, checks: &[Vec<u8>], lasts: Duration) -> Result<Vec<Duration>> {
    let mut connections = Vec::new();
    for check in checks {
        connections.push((Connection::open(site, node).await?, check));
    }
    let (started, step) = (time::Instant::now(), CHECK_INTERVAL / checks.len() as u32);
    let loops = connections
        .iter_mut()
        .zip(0..)
        .map(|((connection, check), turn)| async move {
            let (mut ticks, mut times) = (time::interval_at(started + step * turn, CHECK_INTERVAL), Vec::new());
            while ticks.tick().await < started + lasts {
                let sent = Instant::now();
                connection.exchange(check).await?;
                times.push(sent.elapsed());
            }
            anyhow::Ok(times)
        });
    time::timeout(lasts + limits::PAGE, FuturesUnordered::from_iter(loops).try_concat()).await?
}

/// Disables a user just after a node was cut off, which is given by how many places it comes after the leader.
fn revocation(
    cluster: &Cluster,
    site: &Site,
    (user, check): (&Person, &Request),
    cut_off: Option<usize>,
) -> Result<Duration> {
    settle(cluster)?;
    until_leased(cluster)?;
    let leader = cluster.leader()?;
    let (holder, api) = (
        (leader + cut_off.unwrap_or(1)) % NODES,
        cluster.nodes[(leader + 2) % NODES].api(),
    );
    let proxy = site.client(holder);
    ensure!(proxy.send(check)?.status == 200, "a valid pass was refused");
    if cut_off.is_some() {
        cluster.relay()?.set_around(holder, NODES, Conditions::DEAD);
    }
    let begun = Instant::now();
    let status = api.status("POST", &format!("/api/v1/users/{}/disable", user.name))?;
    let took = begun.elapsed();
    ensure!(status == 200, "the revocation has failed with status {status}");
    ensure!(proxy.send(check)?.status != 200, "a revoked pass was accepted");
    Ok(took)
}

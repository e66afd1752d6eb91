//! A node whose standard error is not read, as when a central log collector hangs.

use std::io::{BufRead, BufReader};

use anyhow::{Context, Result, ensure};
use cluster_tests::process::Background;
use cluster_tests::{Cluster, limits, wait, with_cluster};
use serde_json::json;

/// Their lines fill a pipe several times.
const REQUESTS: usize = 1_000;

#[test]
fn logins_continue_and_the_lines_arrive_later() {
    with_cluster(1, stall);
}

fn stall(cluster: &mut Cluster) -> Result<()> {
    let mut user = cluster.add_users("u", 1)?.remove(0);
    cluster.nodes[0].stop()?;
    let (reader, writer) = std::io::pipe()?;
    let _node = Background::start(cluster.nodes[0].command(&["run"])?.stderr(writer))?;
    let api = cluster.nodes[0].api();
    wait::until_true("the node", limits::READY, || {
        Ok(cluster.nodes[0].readiness().is_ok_and(|it| it.status == 200))
    })?;
    for _ in 0..REQUESTS {
        ensure!(api.ask("POST", "/api/v1/users", Some(&json!({})))?.status == 422);
    }
    cluster.accepts(0, &mut user)?;
    ensure!(cluster.nodes[0].metric("quorate_log_lines_dropped_total")? == 0.0);

    let lines = BufReader::new(reader).lines().map_while(Result::ok);
    let mut requests = lines.filter(|line| line.contains("status=422"));
    requests.nth(REQUESTS - 1).map(drop).context("lines are missing")
}

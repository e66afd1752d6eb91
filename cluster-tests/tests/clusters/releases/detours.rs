//! A node loses its route to the directory while the cluster still has nodes of release 0.5.

use anyhow::{Result, ensure};
use cluster_tests::{Cluster, released::V0_5, with_cluster_on};
use quorate_directories::{PASSWORD, Slapd};

use crate::programs::detours::route::{Fault, Route};
use crate::programs::detours::{add_directory, ask_only_for_passwords, until_answered};

#[test]
fn only_an_upgraded_peer_asks_the_directory_for_another_node() {
    with_cluster_on(V0_5.environment(), 3, |cluster| {
        upgrade(cluster, 0)?;
        let (api, (_, slapd)) = (cluster.api()?, Slapd::with_authority()?);
        slapd.add_people("p", 2)?;
        let route = Route::tcp(slapd.address(), cluster.nodes[0].pid()?)?;
        add_directory(&api, &route)?;
        ask_only_for_passwords(&api, "gateway")?;
        cluster.nodes[0].cli("directory remember-passwords office --hours 8")?;
        cluster.converged()?;
        ensure!(cluster.gateway_login(0, "p1@example.org", PASSWORD, None)?.is_accept());
        route.take_count(PASSWORD.as_bytes());

        route.set(Some(Fault::Cut));
        ensure!(until_answered(cluster, "p1@example.org", PASSWORD)?.is_accept());
        ensure!(
            route.take_count(PASSWORD.as_bytes()) == (0, 0),
            "it was not the remembered one"
        );

        upgrade(cluster, 1)?;
        ensure!(until_answered(cluster, "p2@example.org", PASSWORD)?.is_accept());
        ensure!(route.take_count(PASSWORD.as_bytes()) == (0, 1));
        Ok(())
    });
}

fn upgrade(cluster: &mut Cluster, node: usize) -> Result<()> {
    cluster.nodes[node].stop()?;
    cluster.nodes[node].program = None;
    cluster.nodes[node].start_and_wait()?;
    cluster.converged()
}

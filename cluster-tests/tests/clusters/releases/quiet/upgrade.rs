//! An upgrade from each release, one node at a time, with the two real programs and under logins.

use std::{net::Ipv4Addr, path::PathBuf};

use anyhow::{Result, ensure};
use cluster_tests::released::{self, CURRENT_LEVEL, Release};
use cluster_tests::trial::{PER_SECOND, costs_no_login};
use cluster_tests::{Cluster, Expect, Node, limits, load::Load, process, wait, with_cluster_on};
use serde_json::json;

use crate::programs::certificates::{is_renewed, lasts};
use crate::releases::upgrade::states_are_equal;

/// Gives a node another program, as an operator does: drain, stop, install, start.
fn exchange(cluster: &mut Cluster, at: usize, program: Option<PathBuf>) -> Result<()> {
    drain(&cluster.nodes[at])?;
    cluster.nodes[at].stop()?;
    cluster.nodes[at].program = program;
    cluster.restart(at)
}

/// By the API: `quorate drain` of release 0.1 reports a failure if it happens to look during a further election.
fn drain(node: &Node) -> Result<()> {
    node.api().post("/api/v1/cluster/hand-over", &json!(null)).map(drop)
}

/// Gives every node another program, one by one, and lets each node lead while two versions run.
fn exchange_all(cluster: &mut Cluster, load: &Load, program: Option<&PathBuf>) -> Result<()> {
    for at in 0..cluster.nodes.len() {
        exchange(cluster, at, program.cloned())?;
        for _ in 0..2 {
            let leader = cluster.leader()?;
            drain(&cluster.nodes[leader])?;
            load.wait_for_accepts(PER_SECOND)?;
        }
    }
    Ok(())
}

fn level(cluster: &Cluster, at: usize) -> Result<u64> {
    Ok(cluster.nodes[at].json(&["upgrade", "status", "--json"])?["level"]
        .as_u64()
        .unwrap_or(0))
}

/// The error of `quorate upgrade finalize`, which must fail.
fn refused(cluster: &Cluster, at: usize) -> Result<String> {
    let output = cluster.nodes[at].try_quorate(&["upgrade", "finalize"])?;
    ensure!(!output.status.success(), "finalized with a member that is not ready");
    Ok(process::text(&output))
}

#[test]
fn release_0_1_is_upgraded_without_losing_a_login() {
    upgrade_under_load(released::V0_1);
}

/// The releases between the oldest and the newest.
mod extended {
    use super::*;

    #[test]
    fn release_0_2_is_upgraded_without_losing_a_login() {
        upgrade_under_load(released::V0_2);
    }

    #[test]
    fn release_0_3_is_upgraded_without_losing_a_login() {
        upgrade_under_load(released::V0_3);
    }

    #[test]
    fn release_0_4_is_upgraded_without_losing_a_login() {
        upgrade_under_load(released::V0_4);
    }
}

#[test]
fn release_0_5_is_upgraded_without_losing_a_login() {
    upgrade_under_load(released::V0_5);
}

/// Upgrades a cluster of this release, takes it back, upgrades it again, and finalizes the upgrade.
fn upgrade_under_load(release: Release) {
    let former = release.program().expect("the released program");
    with_cluster_on(release.environment(), 3, |cluster| {
        costs_no_login(
            cluster,
            "upgraded, taken back, upgraded and finalized",
            |cluster, load| {
                exchange(cluster, 0, None)?;
                let why = refused(cluster, 0)?;
                why.must_have([&format!("n2 still runs version {}", release.version)])?;
                exchange_all(cluster, load, None)?;
                ensure!(level(cluster, 0)? == release.level, "the level rose by itself");
                ensure!(
                    release.level > 1 || lasts(&cluster.nodes[0], 3_650)?,
                    "release 0.1 could not renew this certificate"
                );
                exchange_all(cluster, load, Some(&former))?;
                exchange_all(cluster, load, None)?;

                cluster.nodes[2].kill()?;
                let why = wait::for_command("the cluster to notice a dead node", limits::READY, || {
                    let why = refused(cluster, 0)?;
                    why.must_have(["n3 does not answer"]).map(|()| why)
                })?;
                ensure!(why.contains("remove it"), "{why}");
                cluster.restart(2)?;
                wait::for_command("the upgrade to be finalized", limits::READY, || {
                    cluster.nodes[0].quorate(&["upgrade", "finalize"])
                })?;
                cluster.converged()?;
                for at in 0..3 {
                    ensure!(
                        level(cluster, at)? == CURRENT_LEVEL,
                        "n{} is not at level {CURRENT_LEVEL}",
                        at + 1
                    );
                    is_renewed(&cluster.nodes[at], 0)?;
                }
                load.wait_for_accepts(PER_SECOND)
            },
        )?;
        states_are_equal(cluster)?;

        // The former program cannot go on from here, and says why; nothing is lost by the attempt.
        cluster.nodes[1].stop()?;
        cluster.nodes[1].program = Some(former.clone());
        cluster.nodes[1].start()?;
        cluster.nodes[1].ended()?;
        let newer_level = format!("this is data of cluster level {CURRENT_LEVEL}");
        let reasons = [&newer_level, "holds a command that does not decode", "unknown table"];
        ensure!(
            reasons.iter().any(|reason| cluster.nodes[1].has_logged(reason)),
            "the former program gave no reason"
        );
        cluster.nodes[1].program = None;
        cluster.restart(1)?;

        // Nor can it join, and the attempt does not cost the join token.
        let token = cluster.join_token(0)?;
        let host = cluster.nodes[0].cluster.to_string();
        let mut newcomer = cluster.prepare(Ipv4Addr::LOCALHOST.into(), None)?;
        let turned_away = process::text(&newcomer.try_quorate(&["join", &host, "--token", &token])?);
        let reason = format!("does not support cluster level {CURRENT_LEVEL}");
        ensure!(turned_away.contains(&reason), "{turned_away}");
        newcomer.program = None;
        newcomer.quorate(&["join", &host, "--token", &token]).map(drop)
    });
}

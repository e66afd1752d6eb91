//! Replicas: full nodes that never vote.

use std::net::Ipv4Addr;

use anyhow::{Context, Result, ensure};
use cluster_tests::cluster::{audit_of, role_of};
use cluster_tests::{Cluster, Environment, limits, wait, with_cluster, with_cluster_on};

use crate::product::backup::refused;
use crate::product::damaged::Damage;

#[test]
fn a_replica_serves_without_a_vote_until_it_is_promoted() {
    with_cluster(2, |cluster| {
        let branch = cluster.join_replica(Ipv4Addr::LOCALHOST.into(), None)?;
        accepts_a_login(cluster, branch, "first")?;
        let status = cluster.nodes[0].cli("status")?;
        ensure!(status.contains("replica") && status.contains("no failure"), "{status}");

        // Its successor is a replica too.
        cluster.nodes[branch].stop()?;
        Damage::to_the_log_of(&cluster.nodes[branch])?;
        cluster.nodes[branch].start()?;
        wait::until_true("the damaged replica to be replaced", limits::VOTER, || {
            let status = cluster.nodes[0].status()?;
            Ok(role_of(&status, 3).is_none() && role_of(&status, 4).is_some())
        })?;
        cluster.until_role(branch, &["replica"])?;

        // It does not count as a voter that could take over.
        let leader = cluster.leader()?;
        let (name, other) = (cluster.nodes[leader].name.clone(), 1 - leader);
        cluster.nodes[branch].quorate(&["demote", &name])?;
        cluster.until_role(leader, &["replica"])?;
        let last = &["demote", &cluster.nodes[other].name];
        refused(&cluster.nodes[branch], last, "there is no other voter")?;
        cluster.nodes[leader].kill()?;
        cluster.restart(leader)?;
        accepts_a_login(cluster, leader, "second")?;
        ensure!(cluster.nodes[other].metric("quorate_raft_voters")? == 1.0);

        for node in [&name, "n3", "n3"] {
            cluster.nodes[other].quorate(&["promote", node])?;
        }
        ensure!(audit_of(&cluster.api()?, "kind=node_promoted")?.len() == 2);
        ensure!(audit_of(&cluster.api()?, "kind=node_demoted")?.len() == 1);
        cluster.nodes[other].kill()?;
        cluster.leader()?;
        accepts_a_login(cluster, branch, "third")
    });
}

#[test]
fn a_lost_replica_is_a_warning_and_holds_up_no_maintenance() {
    let rule = |name| format!("[[alert]]\nrule = \"{name}\"\nafter_s = 0\n");
    let sections = rule("member_down") + &rule("replica_down");
    with_cluster_on(Environment::with_sections(sections), 1, |cluster| {
        let branch = cluster.join_replica(Ipv4Addr::LOCALHOST.into(), None)?;
        ensure!(cluster.nodes[branch].metric("quorate_replica")? == 1.0);
        cluster.nodes[branch].kill()?;
        let voter = &cluster.nodes[0];
        voter.wait_for_log("the replica n2 has been unreachable since 20")?;
        ensure!(!voter.has_logged("the node n2 has been down"));
        ensure!(voter.cli("status")?.contains("replica n2: down since 20"));
        ensure!(voter.metric("quorate_member_replica")? == 1.0);
        let doctor: serde_json::Value = serde_json::from_slice(&voter.try_quorate(&["doctor", "--json"])?.stdout)?;
        let findings = doctor.as_array();
        let finding = findings.and_then(|all| all.iter().find(|it| it["check"] == "replica"));
        ensure!(finding.with_context(|| doctor.to_string())?["warning"] == true);

        refused(voter, &["promote", "n2"], "is not ready to vote")?;
        voter.cli("restart-turn take")?;
        voter.cli("restart-turn end")?;
        refused(voter, &["upgrade", "finalize"], "the replica n2 does not answer")?;
        voter.cli("upgrade finalize --force")?;
        refused(voter, &["key", "rotate"], "lack the current key: n2")?;
        voter.cli("key rotate --force --grace 0")?;

        cluster.nodes[branch].start_and_wait_for_api()?;
        cluster.nodes[branch].wait_for_log("this node lacks application key 2")?;
        ensure!(cluster.nodes[branch].readiness()?.status == 503);
        wait::until_true("the key's status to name the replica", limits::READY, || {
            Ok(cluster.nodes[0].cli_json("key status")?["nodes"][1]["state"] == "outdated")
        })?;
        cluster.nodes[branch].stop()?;
        let key_file = cluster.nodes[0].key_file();
        cluster.nodes[branch].quorate(&["key", "import", &key_file.to_string_lossy()])?;
        cluster.restart(branch)?;
        accepts_a_login(cluster, branch, "back")?;

        // A replica that is cut off blames no voter.
        cluster.nodes[0].kill()?;
        let replica = &cluster.nodes[branch];
        replica.wait_for_log("quorum_lost")?;
        ensure!(replica.metric("quorate_raft_voters_up")? == 0.0 && !replica.has_logged("member_down"));
        Ok(())
    });
}

#[test]
fn a_replica_follows_a_ca_rotation_and_can_be_recovered_from() {
    with_cluster(1, |cluster| {
        let branch = cluster.join_replica(Ipv4Addr::LOCALHOST.into(), None)?;
        cluster.nodes[0].cli("authority rotate")?;
        cluster.nodes[0].cli("authority finish")?;
        cluster.converged()?;
        cluster.nodes[branch].kill()?;
        cluster.restart(branch)?;
        accepts_a_login(cluster, branch, "rotated")?;

        cluster.nodes[0].kill()?;
        cluster.nodes[branch].stop()?;
        cluster.nodes[branch].quorate(&["recover", "--gone", "n1"])?;
        cluster.restart(branch)?;
        ensure!(cluster.nodes[branch].metric("quorate_replica")? == 0.0);
        accepts_a_login(cluster, branch, "recovered")
    });
}

#[test]
fn a_voter_and_a_replica_that_have_missed_joins_serve_without_the_voters_that_they_know() {
    with_cluster(3, |cluster| {
        let branch = cluster.join_replica(Ipv4Addr::LOCALHOST.into(), None)?;
        let mut users = cluster.add_users("u", 2)?;
        cluster.nodes[2].stop()?;
        cluster.nodes[branch].stop()?;
        for _ in 0..2 {
            cluster.join(Ipv4Addr::LOCALHOST.into(), None)?;
        }
        cluster.nodes[0].kill()?;
        cluster.nodes[1].kill()?;
        cluster.nodes[branch].start()?;
        cluster.restart(2)?;
        cluster.nodes[branch].ready()?;
        cluster.accepts(2, &mut users[0])?;
        cluster.accepts(branch, &mut users[1])
    });
}

fn accepts_a_login(cluster: &Cluster, node: usize, stem: &str) -> Result<()> {
    let (mut user, mut client) = (cluster.add_users(stem, 1)?.remove(0), cluster.passcode_client());
    let request = user.login(client.secret());
    ensure!(cluster.reply(&mut client, node, request)?.is_accept());
    Ok(())
}

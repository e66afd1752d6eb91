//! Clocks that jump under load.

use std::time::Duration;

use anyhow::{Result, ensure};
use cluster_tests::trial::{PER_SECOND, costs_no_login};
use cluster_tests::{
    Cluster, Environment, crowd::Login, faketime::Clocks, limits, load::Load, users, wait, with_cluster_on,
};

#[test]
fn a_leader_whose_wall_clock_jumps_judges_nothing_until_it_is_corrected() {
    with_cluster_on(Environment::with_clocks(Clocks::Realtime), 3, |cluster| {
        costs_no_login(
            cluster,
            "the leader's wall clock an hour ahead, then 30 s behind",
            |cluster, load| {
                let leader = cluster.leader()?;
                cluster.nodes[leader].clock()?.ahead(Duration::from_secs(3600))?;
                is_fenced(cluster, load, leader)?;
                cluster.nodes[leader].clock()?.behind(Duration::from_secs(30))?;
                is_fenced(cluster, load, leader)?;
                cluster.nodes[leader].clock()?.set_right()
            },
        )
    });
}

#[test]
fn a_leader_whose_clocks_all_jump_judges_nothing_until_it_is_restarted() {
    with_cluster_on(Environment::with_clocks(Clocks::All), 3, |cluster| {
        costs_no_login(cluster, "all clocks of the leader 90 s ahead", |cluster, load| {
            let leader = cluster.leader()?;
            cluster.nodes[leader].clock()?.ahead(Duration::from_secs(90))?;
            is_fenced(cluster, load, leader)?;
            cluster.nodes[leader].kill()?;
            cluster.nodes[leader].clock()?.set_right()?;
            cluster.nodes[leader].start()
        })
    });
}

/// Waits until the node reports that its clock is wrong. After that, valid codes sent only to this node are judged by
/// others, and it does not lead, while the other nodes serve.
fn is_fenced(cluster: &Cluster, load: &Load, node: usize) -> Result<()> {
    wait::until_ok("the node to notice that its clock is wrong", limits::READY, || {
        let in_time = cluster.nodes[node].metric("quorate_clock_in_time")?;
        let readiness = cluster.nodes[node].api().ask("GET", "/readyz", None)?;
        ensure!(
            in_time == 0.0 && readiness.status == 503,
            "in time {in_time}, {readiness:?}"
        );
        Ok(())
    })?;
    let mut asked = users::import(&cluster.api_except(node)?, &format!("fenced{}-", load.accepted()), 10)?;
    let mut client = cluster.passcode_client();
    for person in &mut asked {
        let login = Login {
            retry: limits::SILENCE,
            ..Login::once(person.login(client.secret()), cluster.nodes[node].radius)
        };
        client.send((), login)?;
    }
    load.wait_for_accepts(2 * PER_SECOND)?;
    ensure!(cluster.leader()? != node, "n{} leads despite its wrong clock", node + 1);
    client.all_ended()?;
    let (fenced, other) = (cluster.nodes[node].id()?, (node + 1) % cluster.nodes.len());
    for person in &asked {
        let list = format!("audit list --user {} --result accepted", person.name);
        let accepts = cluster.nodes[other].cli_json(&list)?;
        let is_single = accepts.as_array().is_some_and(|records| records.len() == 1);
        ensure!(is_single && accepts[0]["node"] != fenced, "{accepts}");
    }
    Ok(())
}

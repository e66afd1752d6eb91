//! A node that a firewall cuts off from the others.

use crate::product::cut_off::accepts_in_the_end;
use anyhow::{Result, ensure};
use cluster_tests::crowd::{Crowd, Login};
use cluster_tests::{Cluster, Person, cluster::role_of, namespaces::Network};

#[test]
fn an_isolated_node_accepts_nothing_and_recovers_by_itself() {
    let network = Network::build(3).expect("network namespaces (need root)");
    let mut cluster = Cluster::empty(Network::SOURCES).expect("a folder for the cluster");
    let result = cut_off_in_turn(&network, &mut cluster);
    cluster.conclude(result);
}

fn cut_off_in_turn(network: &Network, cluster: &mut Cluster) -> Result<()> {
    cluster.found(Network::address(0), Some(network.machine(0)))?;
    for machine in 1..3 {
        cluster.join(Network::address(machine), Some(network.machine(machine)))?;
    }
    let mut people = cluster.add_users("u", 40)?;
    let (follower, leader) = (cluster.follower()?, cluster.leader()?);
    for (alone, people) in [follower, leader].into_iter().zip(people.chunks_mut(20)) {
        network.cut_off(alone)?;
        network.at_router(|| serves_without(cluster, alone, people))?;
        network.reconnect()?;
        cluster.nodes[alone].ready()?;
        cluster.converged()?;
        network.at_router(|| cluster.accepts(alone, &mut people[0]))?;
    }
    let status = cluster.nodes[0].status()?;
    for node in &cluster.nodes {
        ensure!(
            matches!(role_of(&status, node.id()?), Some("leader" | "voter")),
            "no longer a voter: {status}"
        );
    }
    Ok(())
}

/// Checks that node `alone`, which hears its clients but not its peers, accepts nothing, while the others accept.
fn serves_without(cluster: &Cluster, alone: usize, people: &mut [Person]) -> Result<()> {
    let others: Vec<usize> = (0..3).filter(|node| *node != alone).collect();
    // Half of the codes go only to the isolated node, the other half to the other nodes at the same time.
    let (mut client, mut majority): (Crowd<()>, Crowd<()>) = (cluster.passcode_client(), cluster.passcode_client());
    for (at, person) in people.iter_mut().enumerate() {
        let code = person.code();
        client.send(
            (),
            Login::once(person.login_with(client.secret(), &code), cluster.nodes[alone].radius),
        )?;
        if at % 2 == 0 {
            let servers = [at / 2 % 2, 1 - at / 2 % 2]
                .map(|other| cluster.nodes[others[other]].radius)
                .to_vec();
            majority.send(
                (),
                Login::with_retries(person.login_with(majority.secret(), &code), servers),
            )?;
        }
    }
    for ended in majority.all_ended()? {
        ensure!(
            ended.is_accept(),
            "the majority answered a valid code with {:?}",
            ended.reply
        );
    }
    // Waits until no reply can arrive any more: none is sent later than 10 s after its request.
    let accepts = accepts_in_the_end(&mut client)?;
    ensure!(
        accepts == 0,
        "n{} accepted {accepts} codes while it was isolated",
        alone + 1
    );
    let readiness = cluster.nodes[alone].api().ask("GET", "/readyz", None)?;
    ensure!(
        readiness.status == 503,
        "a node without a quorum reports its readiness as {readiness:?}"
    );
    Ok(())
}

//! Once a disable is acknowledged, every node refuses the user, whatever it was doing meanwhile.

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, Person, crowd::Login, users::PASSWORD, with_cluster};

#[test]
fn a_disabled_user_is_refused_on_every_node_as_soon_as_the_disable_returns() {
    with_cluster(3, |cluster| {
        let mut people = cluster.add_users("u", 24)?;
        for (round, person) in people.iter_mut().enumerate() {
            // Through the command line, on a leader or a follower.
            cluster.nodes[round % 3].quorate(&["user", "disable", &person.name])?;
            no_node_accepts(cluster, person)?;
        }
        // Cross-check: when they are enabled again, the same people can log in.
        for person in people.iter_mut().take(3) {
            cluster.nodes[0].quorate(&["user", "enable", &person.name])?;
            cluster.accepts(1, person)?;
        }
        Ok(())
    });
}

#[test]
fn a_node_that_was_paused_during_the_disable_refuses_too() {
    with_cluster(3, |cluster| {
        let mut people = cluster.add_users("u", 3)?;
        for (round, person) in people.iter_mut().enumerate() {
            let sleeper = if round == 0 {
                cluster.leader()?
            } else {
                cluster.follower()?
            };
            cluster.nodes[sleeper].pause()?;
            // The login reaches the paused node's socket before the disable, and is judged after it.
            let mut client = cluster.passcode_client();
            let request = person.login(client.secret());
            client.send((), Login::once(request, cluster.nodes[sleeper].radius))?;
            let awake = (0..3).find(|node| *node != sleeper).context("no other node")?;
            cluster.nodes[awake].quorate(&["user", "disable", &person.name])?;
            cluster.nodes[sleeper].resume()?;
            for ended in client.all_ended()? {
                ensure!(
                    !ended.is_accept(),
                    "n{} accepted a login from before its pause",
                    sleeper + 1
                );
            }
            no_node_accepts(cluster, person)?;
            cluster.nodes[sleeper].ready()?;
        }
        Ok(())
    });
}

#[test]
fn a_disable_voids_remembered_accepts() {
    with_cluster(3, |cluster| {
        let mut people = cluster.add_users("u", 1)?;
        let mut client = cluster.passcode_client();
        let request = people[0].login(client.secret());
        let reply = cluster.reply(&mut client, 0, request.clone())?;
        ensure!(reply.is_accept(), "a valid code was answered with {reply:?}");
        cluster.nodes[0].quorate(&["user", "disable", &people[0].name])?;
        for node in 0..3 {
            let again = cluster.ask(&mut client, node, request.clone())?;
            ensure!(
                !again.is_some_and(|reply| reply.is_accept()),
                "n{} repeated the accept of a disabled user",
                node + 1
            );
        }
        Ok(())
    });
}

/// Sends an unused code, and the password with that code, to every node at once.
fn no_node_accepts(cluster: &Cluster, person: &mut Person) -> Result<()> {
    let (mut client, mut gateway) = (cluster.passcode_client(), cluster.gateway());
    let code = person.code();
    for (node, server) in cluster.nodes[..3].iter().map(|it| it.radius).enumerate() {
        let request = person.login_with(client.secret(), &code);
        client.send(node, Login::once(request, server))?;
        let request = person.login_with(gateway.secret(), &format!("{PASSWORD}{code}"));
        gateway.send(node, Login::once(request, server))?;
    }
    for ended in client.all_ended()?.into_iter().chain(gateway.all_ended()?) {
        let accepted = ended.is_accept();
        ensure!(
            !accepted,
            "n{} accepted {} after the disable was acknowledged",
            ended.tag + 1,
            person.name
        );
    }
    Ok(())
}

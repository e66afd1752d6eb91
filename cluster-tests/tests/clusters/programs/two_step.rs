//! Logins with password and code through every node, and across nodes; and repeated requests.

use anyhow::{Context, Result, ensure};
use cluster_tests::cluster::{ACCEPTED, audit};
use cluster_tests::users::{self, PASSWORD};
use cluster_tests::wire::{Reply, Request};
use cluster_tests::{Cluster, Person, crowd::Login, with_cluster};

#[test]
fn radclient_logs_in_through_every_node_and_across_every_pair_of_nodes() {
    with_cluster(3, |cluster| {
        let mut people = cluster.add_users("u", 9)?.into_iter();
        for first in 0..3 {
            for second in 0..3 {
                let mut person = people.next().context("not enough people")?;
                let challenge = cluster.nodes[first].radclient(&person.name, PASSWORD, None)?;
                let code = person.code();
                let answer = cluster.nodes[second].radclient(&person.name, &code, Some(challenge.state()?))?;
                ensure!(answer.code == 2, "n{} then n{}: {answer:?}", first + 1, second + 1);
            }
        }
        Ok(())
    });
}

#[test]
fn radclient_logs_in_with_password_and_code_in_one_field_and_is_refused_with_either_wrong() {
    with_cluster(1, |cluster| {
        let mut people = users::import(&cluster.api()?, "u", 3)?;
        let node = &cluster.nodes[0];
        let code = people[0].code();
        let right = node.radclient(&people[0].name, &format!("{PASSWORD}{code}"), None)?;
        ensure!(right.code == 2, "password and code were answered with {right:?}");
        let again = node.radclient(&people[0].name, &format!("{PASSWORD}{code}"), None)?;
        ensure!(again.code == 3, "a used code was answered with {again:?}");
        let guess = format!("{PASSWORD}{}", people[1].wrong_code(1));
        let wrong = node.radclient(&people[1].name, &guess, None)?;
        ensure!(wrong.code == 3, "a wrong code was answered with {wrong:?}");
        let code = people[2].code();
        let wrong = node.radclient(&people[2].name, &format!("not it{code}"), None)?;
        ensure!(wrong.code == 3, "a wrong password was answered with {wrong:?}");
        Ok(())
    });
}

#[test]
fn an_unknown_user_and_a_wrong_password_get_the_same_reply() {
    with_cluster(1, |cluster| {
        let people = users::import(&cluster.api()?, "u", 1)?;
        let refused = |name: &str| cluster.gateway_login(0, name, "not the password", None);
        let (known, unknown) = (refused(&people[0].name)?, refused("nobody")?);
        ensure!(known.is_reject(), "a wrong password was answered with {known:?}");
        // Compares everything except identifier, authenticators and signatures.
        ensure!(known == unknown, "the replies differ: {known:?} and {unknown:?}");
        Ok(())
    });
}

#[test]
fn a_lost_reply_is_repeated_by_every_node_and_consumes_nothing() {
    with_cluster(3, |cluster| {
        let mut people = cluster.add_users("u", 3)?;
        let mut gateway = cluster.gateway();
        for (first, person) in people.iter_mut().enumerate() {
            let state = challenge(cluster, first, person)?;
            let code = person.code();
            let request = Request::access(gateway.secret(), &person.name, code.as_bytes(), Some(&state));
            // The client ignores this node's reply, and sends the identical datagram to the other nodes …
            let lost = cluster.reply(&mut gateway, first, request.clone())?;
            ensure!(lost.is_accept(), "a valid code was answered with {lost:?}");
            for other in 0..3 {
                let again = cluster.reply(&mut gateway, other, request.clone())?;
                ensure!(again.is_accept(), "the identical request at {other}: {again:?}");
            }
            // … and then a new request, with another Identifier and Authenticator, but the same State and code.
            for other in 0..3 {
                let again = cluster.gateway_login(other, &person.name, &code, Some(&state))?;
                ensure!(again.is_accept(), "the same completion at {other}: {again:?}");
            }
            accepted_once(cluster, person)?;
            // The code is used now, so another conversation cannot use it.
            let state = challenge(cluster, first, person)?;
            let refused = cluster.gateway_login((first + 1) % 3, &person.name, &code, Some(&state))?;
            ensure!(
                refused.is_reject(),
                "a used code in another conversation was answered with {refused:?}"
            );
        }
        Ok(())
    });
}

#[test]
fn a_completion_raced_to_all_nodes_gets_one_verdict() {
    with_cluster(3, |cluster| {
        let mut people = cluster.add_users("u", 10)?;
        for person in &mut people {
            let state = challenge(cluster, 0, person)?;
            let code = person.code();
            let mut racers = cluster.gateway();
            for (at, node) in cluster.nodes[..3].iter().enumerate() {
                let request = Request::access(racers.secret(), &person.name, code.as_bytes(), Some(&state));
                racers.send(at, Login::once(request, node.radius))?;
            }
            for ended in racers.all_ended()? {
                ensure!(ended.is_accept(), "{ended:?}");
            }
            accepted_once(cluster, person)?;
        }
        Ok(())
    });
}

#[test]
fn the_state_of_one_user_or_client_is_refused_from_another() {
    with_cluster(3, |cluster| {
        let mut people = cluster.add_users("u", 3)?;
        let (mut gateway, mut other_gateway) = (cluster.gateway(), cluster.other_gateway());

        let state = challenge(cluster, 0, &people[0])?;
        let code = people[1].code();
        let stolen = Request::access(gateway.secret(), &people[1].name, code.as_bytes(), Some(&state));
        let reply = cluster.ask(&mut gateway, 1, stolen)?;
        ensure!(!accepted(&reply), "another user's State was answered with {reply:?}");

        let state = challenge(cluster, 0, &people[2])?;
        let code = people[2].code();
        let moved = Request::access(other_gateway.secret(), &people[2].name, code.as_bytes(), Some(&state));
        let reply = cluster.ask(&mut other_gateway, 1, moved)?;
        ensure!(
            !accepted(&reply),
            "a State of another client was answered with {reply:?}"
        );

        let mut forged = challenge(cluster, 0, &people[2])?;
        let middle = forged.len() / 2;
        forged[middle] ^= 1;
        let code = people[2].code();
        let request = Request::access(gateway.secret(), &people[2].name, code.as_bytes(), Some(&forged));
        let reply = cluster.ask(&mut gateway, 2, request)?;
        ensure!(!accepted(&reply), "an altered State was answered with {reply:?}");
        Ok(())
    });
}

fn accepted(reply: &Option<Reply>) -> bool {
    reply.as_ref().is_some_and(Reply::is_accept)
}

/// The State of the challenge with which `node` answers the right password.
fn challenge(cluster: &Cluster, node: usize, person: &Person) -> Result<Vec<u8>> {
    let reply = cluster.gateway_login(node, &person.name, PASSWORD, None)?;
    Ok(reply.challenge()?.to_vec())
}

/// Checks that the audit of every node has exactly one accept of this person.
fn accepted_once(cluster: &Cluster, person: &Person) -> Result<()> {
    cluster.converged()?;
    for node in &cluster.nodes {
        let records = audit(&node.api(), &person.name)?;
        let accepts = records.iter().filter(|record| record["kind"] == ACCEPTED);
        ensure!(accepts.count() == 1, "{}: {records:?}", node.name);
    }
    Ok(())
}

//! All nodes are killed at once. Everything that was acknowledged survives, and used codes stay used. This is a crash,
//! not a power loss: the kernel keeps running and saves what was written but not synced.

use std::collections::BTreeSet;

use anyhow::{Context, Result, ensure};
use cluster_tests::{
    Cluster, Node, Person, cluster, crowd::Login, trial::audit_holds_everywhere, users, wire::Request, with_cluster,
};
use serde_json::json;

const ROUNDS: usize = 3;

#[test]
fn kill_all_three_at_once_and_nothing_acknowledged_is_lost() {
    with_cluster(3, |cluster| {
        let mut known = BTreeSet::new();
        for round in 0..ROUNDS {
            let mut people = users::import(&cluster.api()?, &format!("r{round}-"), 60)?;
            known.extend(people.iter().map(|person| person.name.clone()));
            let used = use_codes(cluster, &mut people[..40])?;
            let (disabled, changed) = (people[40].name.clone(), people[41].name.clone());
            cluster.nodes[round % 3].quorate(&["user", "disable", &disabled])?;
            let password = json!({"password": "A 2nd password"});
            let path = format!("/api/v1/users/{changed}/password");
            cluster.api()?.put(&path, &password)?;
            // Some logins are in progress when the nodes die.
            let mut in_hand = cluster.passcode_client();
            for (at, person) in people[42..].iter_mut().enumerate() {
                let request = person.login(in_hand.secret());
                in_hand.send(at, Login::once(request, cluster.nodes[at % 3].radius))?;
            }
            cluster.nodes.iter_mut().try_for_each(Node::kill)?;
            cluster.nodes.iter_mut().try_for_each(Node::start)?;
            cluster.nodes.iter().try_for_each(Node::ready)?;
            cluster.converged()?;
            everything_is_there(cluster, &known)?;
            used_codes_stay_used(cluster, &used)?;
            for node in 0..3 {
                password_is(cluster, node, &changed, "A 2nd password")?;
                let user = cluster.nodes[node].api().get(&format!("/api/v1/users/{disabled}"))?;
                ensure!(user["enabled"] == false, "a disable was lost: {user}");
            }
        }
        audit_holds_everywhere(cluster)
    });
}

/// Logs people in, and returns the codes whose accept was acknowledged.
fn use_codes(cluster: &Cluster, people: &mut [Person]) -> Result<Vec<(String, String)>> {
    let mut client = cluster.passcode_client();
    for (at, person) in people.iter_mut().enumerate() {
        let code = person.code();
        let request = person.login_with(client.secret(), &code);
        client.send(
            (person.name.clone(), code),
            Login::with_retries(request, cluster.servers_from(at)),
        )?;
    }
    let ended = client.all_ended()?;
    let accepted = ended.iter().filter(|login| login.is_accept()).count();
    ensure!(accepted == people.len(), "only {accepted} valid codes were accepted");
    Ok(ended.into_iter().map(|login| login.tag).collect())
}

fn used_codes_stay_used(cluster: &Cluster, used: &[(String, String)]) -> Result<()> {
    let mut client = cluster.passcode_client();
    for (name, code) in used {
        for node in &cluster.nodes {
            let request = Request::access(client.secret(), name, code.as_bytes(), None);
            client.send(name.clone(), Login::once(request, node.radius))?;
        }
    }
    for ended in client.all_ended()? {
        let reply = ended.reply.context("no answer")?;
        ensure!(
            !reply.is_accept(),
            "{}'s code was accepted again after the crash",
            ended.tag
        );
    }
    Ok(())
}

fn everything_is_there(cluster: &Cluster, known: &BTreeSet<String>) -> Result<()> {
    for node in &cluster.nodes {
        let found: BTreeSet<String> = cluster::user_names(&node.api())?;
        let missing: Vec<_> = known.difference(&found).collect();
        ensure!(missing.is_empty(), "{} has lost {missing:?}", node.name);
    }
    Ok(())
}

fn password_is(cluster: &Cluster, node: usize, name: &str, password: &str) -> Result<()> {
    let reply = cluster.gateway_login(node, name, password, None)?;
    ensure!(
        reply.state().is_some(),
        "n{} answered the acknowledged password with {reply:?}",
        node + 1
    );
    Ok(())
}

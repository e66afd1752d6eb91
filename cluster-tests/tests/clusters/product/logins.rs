//! Logins of an application over HTTPS, at three nodes: the same verdicts as over RADIUS, under the same faults.

use anyhow::{Context, Result, ensure};
use cluster_tests::application::{self, Application};
use cluster_tests::cluster::{self, ACCEPTED};
use cluster_tests::users::{self, PASSWORD};
use cluster_tests::{Cluster, Expect, Person, with_cluster};
use serde_json::{Value, json};

fn login(person: &Person, typed: &str) -> Value {
    json!({"user": person.name, "typed": typed, "address": "198.51.100.7"})
}

/// The same with an idempotency key, which allows the caller to repeat it.
fn named(mut login: Value, key: &str) -> Value {
    login["idempotency_key"] = json!(format!("{key}-0123456789abcdef"));
    login
}

fn answering(mut login: Value, challenge: &Value) -> Value {
    login["state"] = challenge["state"].clone();
    login
}

fn accepts(cluster: &Cluster, person: &Person) -> Result<usize> {
    cluster.converged()?;
    let records = cluster::audit(&cluster.api()?, &person.name)?;
    Ok(records.iter().filter(|record| record["kind"] == ACCEPTED).count())
}

#[test]
fn a_password_at_one_node_and_the_code_at_another() {
    with_cluster(3, |cluster| {
        let mut people = users::import(&cluster.api()?, "u", 7)?.into_iter();
        let shop = Application::create(cluster, "shop")?;
        cluster.converged()?;
        for (first, second) in [(0, 1), (1, 2), (2, 0), (0, 0)] {
            let mut person = people.next().context("not enough people")?;
            let challenge = shop.judge(&cluster.nodes[first], &login(&person, PASSWORD))?;
            ensure!(challenge["result"] == "challenge", "{challenge}");
            ensure!(challenge["message"].is_string(), "{challenge}");
            let code = person.code();
            let answer = answering(login(&person, &code), &challenge);
            let judged = shop.judge(&cluster.nodes[second], &answer)?;
            ensure!(judged == json!({"result": "accepted"}), "{judged}");
            // The code is used now, whoever sends it.
            let again = shop.judge(&cluster.nodes[first], &login(&person, &format!("{PASSWORD}{code}")))?;
            ensure!(again == json!({"result": "rejected"}), "{again}");
            ensure!(accepts(cluster, &person)? == 1);
        }
        Ok(())
    });
}

#[test]
fn the_same_request_to_all_nodes_uses_one_code_while_the_leader_is_killed() {
    with_cluster(3, |cluster| {
        let mut people = users::import(&cluster.api()?, "u", 6)?;
        let shop = Application::create(cluster, "shop")?;
        cluster.converged()?;
        for (round, person) in people.iter_mut().enumerate() {
            let typed = format!("{PASSWORD}{}", person.code());
            let request = named(login(person, &typed), &format!("round-{round}"));
            let asked: Vec<_> = Result::from_iter(cluster.nodes.iter().map(|node| shop.begin(node, &request)))?;
            let killed = if round == 2 { Some(cluster.leader()?) } else { None };
            if let Some(leader) = killed {
                cluster.nodes[leader].kill()?;
            }
            for connection in asked {
                // The killed node does not answer; a node that reached no leader returns an error.
                if let Ok(answer) = application::answer(connection) {
                    let accepted = answer.body["result"] == "accepted";
                    ensure!(accepted || answer.status == 503, "{answer}");
                }
            }
            if let Some(leader) = killed {
                cluster.restart(leader)?;
            }
            // A client that lost the answer gets it again, from any node.
            for node in &cluster.nodes {
                let again = shop.judge(node, &request)?;
                ensure!(again["result"] == "accepted", "{} returned {again}", node.name);
            }
            ensure!(accepts(cluster, person)? == 1, "round {round}: not exactly one accept");
            let anew = named(login(person, &typed), &format!("other-{round}"));
            let refused = shop.judge(&cluster.nodes[round % 3], &anew)?;
            refused.must_have(json!({"result": "rejected"}))?;
        }
        Ok(())
    });
}

#[test]
fn forty_guesses_over_three_nodes_are_judged_exactly_five_times() {
    with_cluster(3, |cluster| {
        let mut people = users::import(&cluster.api()?, "u", 1)?;
        let person = &mut people[0];
        let shop = Application::create(cluster, "shop")?;
        let api = cluster.api()?;
        api.patch(
            "/api/v1/clients/shop",
            &json!({"modes": {"one_step": false, "two_step": false, "passcode_only": true}}),
        )?;
        cluster.converged()?;
        let guesses: Vec<_> = (0..40_u32)
            .map(|guess| {
                let node = &cluster.nodes[guess as usize % 3];
                shop.begin(node, &login(person, &person.wrong_code(guess)))
            })
            .collect::<Result<_>>()?;
        for guess in guesses {
            let answer = application::answer(guess)?;
            ensure!(answer.body["result"] == "rejected", "{answer}");
        }
        cluster.converged()?;
        let records = cluster::audit(&api, &person.name)?;
        let judged = records.iter().filter(|record| record["reason"] == "wrong_code").count();
        ensure!(judged == 5, "{judged} guesses were judged");
        let code = person.code();
        for node in &cluster.nodes {
            let refused = shop.judge(node, &login(person, &code))?;
            ensure!(refused["result"] == "rejected", "{} returned {refused}", node.name);
        }
        Ok(())
    });
}

#[test]
fn a_disabled_user_a_disabled_client_and_a_revoked_token_are_refused_everywhere() {
    with_cluster(3, |cluster| {
        let mut people = users::import(&cluster.api()?, "u", 3)?;
        let shop = Application::create(cluster, "shop")?;
        let till = Application::create(cluster, "till")?;
        cluster.converged()?;
        let typed = format!("{PASSWORD}{}", people[0].code());
        let request = named(login(&people[0], &typed), "before");
        ensure!(shop.judge(&cluster.nodes[0], &request)?["result"] == "accepted");
        cluster.nodes[1].quorate(&["user", "disable", &people[0].name])?;
        for node in &cluster.nodes {
            let repeated = shop.judge(node, &request)?;
            ensure!(repeated["result"] == "rejected", "{} returned {repeated}", node.name);
        }

        let typed = format!("{PASSWORD}{}", people[1].code());
        cluster.nodes[1].quorate(&["client", "disable", "shop"])?;
        for node in &cluster.nodes {
            let refused = shop.judge(node, &login(&people[1], &typed))?;
            ensure!(refused["result"] == "rejected", "{} returned {refused}", node.name);
        }

        // The token is valid for logins only, and after its deletion for nothing.
        for (method, path) in [
            ("GET", "users"),
            ("POST", "users"),
            ("GET", "cluster"),
            ("GET", "audit"),
        ] {
            let refused = till.try_path(&cluster.nodes[0], method, path)?;
            ensure!(refused.status == 403, "{method} {path}: {refused}");
        }
        cluster.nodes[2].quorate(&["api-token", "delete", "till"])?;
        for node in &cluster.nodes {
            let refused = till.ask(node, &login(&people[1], &typed))?;
            ensure!(refused.status == 401, "{} returned {refused}", node.name);
        }
        Ok(())
    });
}

#[test]
fn a_trusted_device_is_known_to_every_node() {
    with_cluster(3, |cluster| {
        let mut people = users::import(&cluster.api()?, "u", 2)?;
        let [alice, bob] = &mut people[..] else {
            unreachable!("two people")
        };
        let shop = Application::create(cluster, "shop")?;
        cluster.converged()?;
        // A login with a code at n1, which remembers the browser.
        let remembered = remember(&shop, cluster, 0, alice, None)?;
        let by_device = |person: &Person, node: usize, secret: &Value| -> Result<Value> {
            let mut request = login(person, PASSWORD);
            request["browser"] = json!({"device": secret});
            Ok(shop.judge(&cluster.nodes[node], &request)?["result"].clone())
        };
        // A preview revokes no trust.
        let preview = "/api/v1/clients/shop/disable?preview=true";
        cluster.api()?.post(preview, &Value::Null)?;

        // At the other nodes, the password alone is enough, but only for this user.
        for node in [1, 2, 0] {
            ensure!(by_device(alice, node, &remembered)? == "accepted", "n{}", node + 1);
            ensure!(by_device(bob, node, &remembered)? == "challenge", "n{}", node + 1);
        }
        // Another user starts to use the browser, at n2.
        let bobs = remember(&shop, cluster, 1, bob, Some(&remembered))?;
        for node in 0..3 {
            ensure!(by_device(alice, node, &remembered)? == "challenge", "n{}", node + 1);
            ensure!(by_device(bob, node, &bobs)? == "accepted", "n{}", node + 1);
        }
        // After the devices are revoked at n3, every node asks for a code.
        cluster.nodes[2].quorate(&["user", "revoke-devices", &bob.name])?;
        for node in 0..3 {
            ensure!(by_device(bob, node, &bobs)? == "challenge", "n{}", node + 1);
        }
        Ok(())
    });
}

/// Logs in with password and code, and returns the secret that the browser has to keep.
fn remember(
    shop: &Application,
    cluster: &Cluster,
    node: usize,
    person: &mut Person,
    shown: Option<&Value>,
) -> Result<Value> {
    let typed = format!("{PASSWORD}{}", person.code());
    let mut request = login(person, &typed);
    request["browser"] = json!({"remember_as": "Firefox on Linux"});
    if let Some(shown) = shown {
        request["browser"]["device"] = shown.clone();
    }
    let accepted = shop.judge(&cluster.nodes[node], &request)?;
    ensure!(accepted["result"] == "accepted", "{accepted}");
    let secret = accepted["device"]["secret"].clone();
    ensure!(secret.is_string(), "{accepted}");
    Ok(secret)
}

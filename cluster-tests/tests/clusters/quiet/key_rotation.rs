//! Rotations while logins go on and nodes die.

use std::{fs, net::Ipv4Addr};

use anyhow::{Context, Result, ensure};
use cluster_tests::users::{self, PASSWORD};
use cluster_tests::{Cluster, Person, application::Application, cluster::with_cluster_on, load::Load};
use serde_json::{Value, json};

use crate::product::keys::{ROTATE, ground, logs_in, reaches, scan::Needles};

#[test]
fn a_rotation_under_load_survives_its_leader_and_loses_no_login() {
    with_cluster_on(ground(), 3, |cluster| {
        let mut people = users::import(&cluster.api()?, "u", 730)?;
        let mut few = people.split_off(720);
        cluster.converged()?;
        let former = Needles::sealed_by_first_key(&cluster.nodes[0].data_dir())?;
        let stolen = fs::read(cluster.nodes[0].key_file())?;
        let load = Load::start(cluster.servers(), cluster.sources.passcode, people, 20);

        load.wait_for_accepts(20)?;
        let late = logins_span_a_switch(cluster, &mut few[..3])?;

        let (leader, other) = (cluster.leader()?, cluster.follower()?);
        cluster.nodes[other]
            .api()
            .post("/api/v1/key/rotate", &json!({"grace_ms": 0}))?;
        cluster.nodes[leader].kill()?;
        reaches(&cluster.nodes[other], "cleaning", 2)?;
        let why = format!("{} does not answer", cluster.nodes[leader].name);
        cluster.nodes[other].exits_with(3, &ROTATE, &why)?;
        let waited_for = format!("{} (not answering)", cluster.nodes[leader].name);
        cluster.nodes[other].exits_with(0, &["key", "status"], &waited_for)?;
        cluster.restart(leader)?;
        reaches(&cluster.nodes[other], "settled", 3)?;
        load.wait_for_accepts(20)?;
        let account = load.stop()?;
        ensure!(account.lost.is_empty(), "lost: {:?}", account.lost);
        println!("{} logins during two rotations, none lost", account.sent);

        // Whoever has the former key could have made this challenge.
        let (shop, mut answer) = late;
        answer["typed"] = json!(few[2].code());
        let verdict = shop.judge(&cluster.nodes[other], &answer)?;
        ensure!(verdict["result"] == "rejected", "{verdict}");

        cluster.join(Ipv4Addr::LOCALHOST.into(), None)?;
        for (node, person) in few[3..7].iter_mut().enumerate() {
            logs_in(cluster, node, person)?;
        }
        for node in &mut cluster.nodes {
            ensure!(node.metric("quorate_key_id")? == 3.0);
            node.kill()?;
        }
        for node in &cluster.nodes {
            former.are_not_in(&node.home)?;
        }
        fs::write(cluster.nodes[0].key_file(), stolen)?;
        cluster.nodes[0].exits_with(3, &["run"], "lacks application key 3")
    });
}

/// A challenge can be answered, and a request repeated, under the next key. Returns a challenge that is still open.
fn logins_span_a_switch(cluster: &Cluster, people: &mut [Person]) -> Result<(Application, Value)> {
    let shop = Application::create(cluster, "shop")?;
    let (here, there) = (&cluster.nodes[0], &cluster.nodes[1]);
    let challenged = |person: &mut Person| -> Result<Value> {
        let challenge = shop.judge(here, &json!({"user": person.name, "typed": PASSWORD}))?;
        let state = challenge["state"].as_str().context("no challenge")?;
        let name = format!("a-long-login-of-{}", person.name);
        Ok(json!({"user": person.name, "typed": person.code(), "state": state, "idempotency_key": name}))
    };
    let (repeated, open) = (challenged(&mut people[0])?, challenged(&mut people[1])?);
    let late = challenged(&mut people[2])?;
    ensure!(shop.judge(here, &repeated)?["result"] == "accepted");
    here.quorate(&["key", "rotate", "--no-wait"])?;
    reaches(there, "grace", 3)?;
    for login in [repeated, open] {
        let verdict = shop.judge(there, &login)?;
        ensure!(verdict["result"] == "accepted", "{login}: {verdict}");
    }
    Ok((shop, late))
}

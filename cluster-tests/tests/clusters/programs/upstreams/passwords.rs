//! Logins that Quorate decides itself, with FreeRADIUS behind it or in front of it.

use std::process::Command;

use anyhow::{Context, Result, ensure};
use cluster_tests::freeradius::{self, FreeRadius, Setup};
use cluster_tests::radclient::{self, Habits};
use cluster_tests::wire::{ACCESS_ACCEPT, ACCESS_CHALLENGE, ACCESS_REJECT, Request, Secret};
use cluster_tests::{Cluster, Person, cluster::SECRET, limits, ports, process, users, wait, with_cluster};
use quorate_directories::PASSWORD;
use serde_json::json;

use super::{CHALLENGE_POLICY, add_upstream, change, expect, pap, request};
use crate::root::directory_mschap as mschap;

#[test]
fn an_upstream_checks_passwords_and_the_logins_of_users_without_a_token() {
    with_cluster(2, |cluster| {
        let users = format!("DEFAULT Cleartext-Password := \"{PASSWORD}\"");
        let nps = FreeRadius::start(Setup {
            users: &users,
            policy: CHALLENGE_POLICY,
            ..Setup::default()
        })?;
        add_upstream(cluster, "nps", &[ports::free(), nps.address], &[])?;
        users_migrate_one_by_one(cluster)?;
        the_second_factor_stays_here(cluster)
    });
}

fn users_migrate_one_by_one(cluster: &Cluster) -> Result<()> {
    let (api, nodes, mut mia) = (cluster.api()?, cluster.servers(), Person::new("mia"));
    api.add_user("mia")?;
    change(cluster, "client change gateway --migration-upstream nps")?;
    for (code, result) in [("111111", ACCESS_REJECT), ("246810", ACCESS_ACCEPT)] {
        let challenge = expect(ACCESS_CHALLENGE, nodes[0], "mia", &pap("begin"))?;
        ensure!(challenge.attribute("Reply-Message") == Some("Code from the old token"));
        expect(
            result,
            nodes[1],
            "mia",
            &format!("{}, State = {}", pap(code), challenge.state()?),
        )?;
    }
    expect(ACCESS_ACCEPT, nodes[0], "mia", &pap(PASSWORD))?;
    expect(ACCESS_REJECT, nodes[0], "stranger", &pap(PASSWORD))?;
    api.add_totp("mia", &mia.seed)?;
    cluster.converged()?;
    expect(ACCESS_REJECT, nodes[1], "mia", &pap(PASSWORD))?;
    expect(
        ACCESS_ACCEPT,
        nodes[1],
        "mia",
        &pap(&format!("{}{}", users::PASSWORD, mia.code())),
    )
    .map(drop)
}

fn the_second_factor_stays_here(cluster: &Cluster) -> Result<()> {
    let (api, nodes) = (cluster.api()?, cluster.servers());
    let (mut alice, mut bob) = (users::create(&api, "alice")?, users::create(&api, "bob")?);
    change(
        cluster,
        "client change gateway --password-upstream nps --method pap,chap,mschapv2",
    )?;
    expect(ACCESS_REJECT, nodes[0], "alice", &pap(users::PASSWORD))?;
    let challenge = expect(ACCESS_CHALLENGE, nodes[0], "alice", &pap(PASSWORD))?;
    expect(
        ACCESS_ACCEPT,
        nodes[1],
        "alice",
        &format!("{}, State = {}", pap(&alice.code()), challenge.state()?),
    )?;

    // The input ends at the NUL, so the code is still due.
    let padded = format!("{PASSWORD}\0{}", users::create(&api, "carol")?.code());
    let padded = Request::access(&Secret::new(SECRET), "carol", padded.as_bytes(), None);
    ensure!(cluster.reply(&mut cluster.gateway(), 0, padded)?.code == ACCESS_CHALLENGE);

    let (name, chap) = (
        format!("alice,{}", alice.code()),
        format!("CHAP-Password = \"{PASSWORD}\""),
    );
    expect(ACCESS_REJECT, nodes[0], "alice", &chap)?;
    expect(ACCESS_REJECT, nodes[0], &name, "CHAP-Password = wrong")?;
    expect(ACCESS_ACCEPT, nodes[0], &name, &chap)?;

    let name = format!("bob,{}", bob.code());
    mschap::rejected(cluster, 0, "bob", PASSWORD)?;
    mschap::rejected(cluster, 0, &name, "wrong")?;
    mschap::accepted(cluster, 1, &name)
}

#[test]
fn a_tunnel_password_reaches_the_device_through_a_proxy_and_no_one_else() {
    with_cluster(1, |cluster| {
        let (node, api, longest) = (&cluster.nodes[0], cluster.api()?, "x".repeat(239));
        let (mut alice, secret) = (users::create(&api, "alice")?, "sesame-{not}-a-placeholder");
        for invalid in ["********", "", &format!("{longest}x")] {
            let rule = json!({"name": "l2tp", "attributes": [{"name": "Tunnel-Password", "value": invalid}]});
            let refused = api.ask("POST", "/api/v1/reply-rules", Some(&rule))?;
            ensure!(refused.invalid_fields() == ["attributes.Tunnel-Password"], "{refused}");
        }
        node.cli(&format!("reply create l2tp --attribute tunnel-password={secret}"))?;
        node.cli(&format!(
            "reply change l2tp --attribute Tunnel-Password:3={longest} --attribute Tunnel-Password=********"
        ))?;
        node.cli("key rotate --grace 0")?;
        wait::until_true("the rotation to end", limits::VOTER, || {
            Ok(node.metric("quorate_key_id")? == 2.0 && node.metric("quorate_key_rotating")? == 0.0)
        })?;

        let direct = expect(
            ACCESS_ACCEPT,
            node.radius,
            "alice",
            &pap(&format!("{}{}", users::PASSWORD, alice.code())),
        )?;
        ensure!(direct.attribute("Tunnel-Password:3") == Some(&longest), "{direct:?}");
        let front = FreeRadius::start(Setup {
            proxy_to: Some(node.radius),
            ..Setup::default()
        })?;
        let habits = Habits {
            secret: freeradius::SECRET,
            ..Habits::default()
        };
        let ask = |attributes: &str| {
            radclient::send(front.address, habits, &request("alice", attributes))?.context("no reply")
        };
        let challenge = ask(&pap(users::PASSWORD))?;
        let proxied = ask(&format!("{}, State = {}", pap(&alice.code()), challenge.state()?))?;
        ensure!(proxied.attribute("Tunnel-Password:0") == Some(secret), "{proxied:?}");

        for command in [
            "reply show l2tp",
            "policy explain --user alice --client gateway",
            "audit list",
        ] {
            let shown = node.cli(&format!("{command} --json"))?;
            ensure!(shown.contains("********") && !shown.contains(secret), "{shown}");
        }
        let mut search = Command::new("grep");
        search.args(["-rlF", secret]).arg(&node.home);
        let found = process::finish(search)?;
        ensure!(found.stdout.is_empty(), "{}", process::text(&found));
        Ok(())
    });
}

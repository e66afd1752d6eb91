//! Proxying by realm to a FreeRADIUS that accepts any name with the right password.

use std::net::UdpSocket;

use anyhow::{Context, Result, ensure};
use cluster_tests::eapol::Supplicant;
use cluster_tests::freeradius::{FreeRadius, Setup};
use cluster_tests::wire::{ACCESS_ACCEPT, ACCESS_CHALLENGE, ACCESS_REJECT, Request, Secret};
use cluster_tests::{Cluster, cluster::SECRET, ports, with_cluster};
use quorate_directories::{PASSWORD, SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd, person};
use serde_json::json;

use super::{CHALLENGE_POLICY, add_upstream, change, expect, home_certificate, pap};
use crate::programs::eap::exchange;
use crate::root::directory_mschap as mschap;

const VISITOR: &str = "bob@home.example";

#[test]
fn foreign_realms_are_proxied_and_our_own_names_are_not() {
    with_cluster(2, |cluster| {
        let (_, certificate) = home_certificate(cluster)?;
        let users = format!(
            "DEFAULT Cleartext-Password := \"{PASSWORD}\"\n\tReply-Message = \"%{{User-Name}}\", \
             Tunnel-Password:2 = \"longer than a single block\", Tunnel-Private-Group-Id = 7, Cisco-AVPair = admin"
        );
        let certificate = Some((&*certificate, &*certificate));
        let home = FreeRadius::start(Setup {
            users: &users,
            certificate,
            policy: CHALLENGE_POLICY,
            proxy_to: None,
        })?;
        let silent = UdpSocket::bind("127.0.0.1:0")?;
        add_upstream(
            cluster,
            "home",
            &[silent.local_addr()?, ports::free(), home.address],
            &["home.example", "*"],
        )?;
        expect(ACCESS_REJECT, cluster.nodes[0].radius, VISITOR, &pap(PASSWORD)).context("before opting in")?;
        change(cluster, "client change gateway --proxy-to home")?;
        conversations_stay_with_their_server(cluster)?;
        cluster
            .api()?
            .patch("/api/v1/upstreams/home", &json!({"servers": [home.address]}))?;
        change(cluster, "upstream change home --strip-realm true")?;
        methods_and_attributes_are_translated(cluster)?;
        own_names_stay_here(cluster)?;
        a_loop_is_rejected(cluster)?;
        disabling_ends_proxying(cluster)
    });
}

/// Only the first node finds out that two servers are down.
fn conversations_stay_with_their_server(cluster: &Cluster) -> Result<()> {
    let nodes = cluster.servers();
    let challenge = expect(ACCESS_CHALLENGE, nodes[0], VISITOR, &pap("begin"))?;
    let requests = || cluster.nodes[0].metric("quorate_upstream_requests_total");
    ensure!(requests()? == 3.0);
    expect(ACCESS_REJECT, nodes[0], VISITOR, &pap("wrong"))?;
    ensure!(requests()? == 4.0, "a dead server was asked again");
    expect(
        ACCESS_ACCEPT,
        nodes[1],
        VISITOR,
        &format!("{}, State = {}", pap("246810"), challenge.state()?),
    )?;

    let device = Supplicant::new("peap-mschapv2", VISITOR)
        .password(PASSWORD)
        .text("anonymous_identity", "@home.example");
    let mut turns = nodes.iter().cycle();
    device
        .run_through(|request| exchange(*turns.next().context("no node")?, request))?
        .must_succeed()?;
    ensure!(!cluster.nodes[1].has_logged("an upstream server has failed"));
    cluster.converged()?;
    let audit = |kind| cluster_tests::cluster::audit_of(&cluster.api()?, &format!("kind=proxied_login_{kind}"));
    let (accepts, rejects) = (audit("accepted")?, audit("rejected")?);
    ensure!(
        accepts.len() == 2 && accepts[0]["user"] == VISITOR && accepts[0]["details"]["upstream"] == "home",
        "{accepts:?}"
    );
    ensure!(
        rejects.len() == 1 && rejects[0]["reason"] == "rejected_by_upstream",
        "{rejects:?}"
    );
    cluster.nodes[1].wait_for_log("RADIUS login proxied")
}

fn methods_and_attributes_are_translated(cluster: &Cluster) -> Result<()> {
    let accepted = |user, attributes: &str| expect(ACCESS_ACCEPT, cluster.nodes[0].radius, user, attributes);
    accepted(VISITOR, &format!("CHAP-Password = \"{PASSWORD}\""))?;
    accepted(VISITOR, &format!("MS-CHAP-Password = \"{PASSWORD}\""))?;
    mschap::accepted(cluster, 1, VISITOR)?;
    for (typed, received) in [(VISITOR, "bob"), ("bob@other.example", "bob@other.example")] {
        let reply = accepted(typed, &format!("{}, Proxy-State = 0x07", pap(PASSWORD)))?;
        let names = reply.attributes.iter().map(|(name, _)| name);
        ensure!(
            names.eq(["Message-Authenticator", "Reply-Message", "Proxy-State"]),
            "{reply:?}"
        );
        ensure!(reply.attribute("Reply-Message") == Some(received), "{reply:?}");
    }
    change(
        cluster,
        "upstream change home --allow-attribute Tunnel-Password --allow-attribute Cisco-AVPair",
    )?;
    let reply = accepted(VISITOR, &pap(PASSWORD))?;
    let values = ["Tunnel-Password:2", "Cisco-AVPair", "Tunnel-Private-Group-Id:0"].map(|name| reply.attribute(name));
    ensure!(
        values == [Some("longer than a single block"), Some("admin"), None],
        "{reply:?}"
    );
    Ok(())
}

fn own_names_stay_here(cluster: &Cluster) -> Result<()> {
    let (node, api) = (&cluster.nodes[0], cluster.api()?);
    let (authority, mut slapd) = Slapd::with_authority()?;
    slapd.add(&person("erin", ""))?;
    let directory = json!({"name": "office", "domain": "office", "aliases": ["office.example"], "settings": {
        "controllers": [format!("ldaps://{}", slapd.tls_address())], "base": SUFFIX, "ca_pem": authority.pem,
        "account": SERVICE, "account_password": SERVICE_PASSWORD, "sync_every_s": 0,
    }});
    api.post("/api/v1/directories", &directory)?;
    api.add_user("carol@home.example")?;
    api.add_user("dave@branch.example")?;
    change(cluster, "policy change --local-domain corp.example")?;
    expect(ACCESS_ACCEPT, node.radius, "stranger@example.org", &pap(PASSWORD))?;
    let before = node.metric("quorate_upstream_requests_total")?;
    for name in [
        "alice",
        "alice@",
        "alice@CORP.example",
        "alice@corp.example.",
        "alice@corp.example,123456",
        "alice@ｃorp.example",
        "alice@corp.example@other.example",
        "corp.example!alice@other.example",
        r"OTHER\alice",
        "@corp.example",
        "anonymous@office.example",
        "Carol@home.example",
        "carol,123456@home.example",
        "anonymous@branch.example",
        "erin@example.org",
    ] {
        expect(ACCESS_REJECT, node.radius, name, &pap("wrong"))?;
        ensure!(
            node.metric("quorate_upstream_requests_total")? == before,
            "{name} was proxied"
        );
    }
    slapd.kill();
    expect(ACCESS_REJECT, node.radius, "stranger@example.org", &pap(PASSWORD))?;
    expect(ACCESS_ACCEPT, node.radius, VISITOR, &pap(PASSWORD)).map(drop)
}

fn a_loop_is_rejected(cluster: &Cluster) -> Result<()> {
    let back = FreeRadius::start(Setup {
        proxy_to: Some(cluster.nodes[1].radius),
        ..Setup::default()
    })?;
    add_upstream(cluster, "back", &[back.address], &["loop.example"])?;
    for (options, name) in [
        ("--proxy-to back", "bob@loop.example"),
        ("--proxy-to home --password-upstream back", "dave@branch.example"),
    ] {
        change(cluster, &format!("client change gateway {options}"))?;
        expect(ACCESS_REJECT, cluster.nodes[0].radius, name, &pap(PASSWORD))?;
    }
    ensure!(cluster.nodes[1].metric("quorate_upstream_loops_total")? == 2.0);
    Ok(())
}

fn disabling_ends_proxying(cluster: &Cluster) -> Result<()> {
    let request = Request::access(&Secret::new(SECRET), VISITOR, PASSWORD.as_bytes(), None);
    let mut device = cluster.gateway();
    ensure!(cluster.reply(&mut device, 0, request.clone())?.is_accept());
    change(cluster, "upstream disable home")?;
    expect(ACCESS_REJECT, cluster.nodes[0].radius, VISITOR, &pap(PASSWORD))?;
    change(cluster, "upstream enable home")?;
    change(cluster, "client disable gateway")?;
    ensure!(cluster.reply(&mut device, 0, request)?.is_reject());
    Ok(())
}

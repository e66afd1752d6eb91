//! Proxied logins that must fail although the upstream would accept them.

use std::net::SocketAddr;

use anyhow::{Result, ensure};
use cluster_tests::eapol::Supplicant;
use cluster_tests::freeradius::{FreeRadius, Setup};
use cluster_tests::users::PASSWORD;
use cluster_tests::wire::{ACCESS_ACCEPT, ACCESS_REJECT, Request, Secret};
use cluster_tests::{Cluster, Expect, cluster::SECRET, with_cluster};
use serde_json::json;

use super::{add_upstream, change, expect, home_certificate, pap};

const VISITOR: &str = "bob@home.example";
const CLIENT: &str = "/api/v1/clients/gateway";

/// The request's Filter-Id stands for the name that a server has found inside a tunnel.
const NAMING_POLICY: &str = "
    if (&Filter-Id) {
        update reply {
            &User-Name := &Filter-Id
        }
    }
";

#[test]
fn proxying_is_no_way_around_our_own_checks() {
    with_cluster(1, |cluster| {
        let (_, certificate) = home_certificate(cluster)?;
        let home = FreeRadius::start(Setup {
            users: &format!("DEFAULT Cleartext-Password := \"{PASSWORD}\""),
            certificate: Some((&certificate, &certificate)),
            policy: NAMING_POLICY,
            ..Setup::default()
        })?;
        add_upstream(cluster, "home", &[home.address], &["home.example"])?;
        cluster.api()?.add_user("alice")?;
        change(cluster, "policy change --local-domain corp.example")?;
        change(
            cluster,
            "client change gateway --proxy-to home --blocked-network 203.0.113.0/24",
        )?;
        accepts_must_not_name_our_users(cluster)?;
        blocked_and_unsigned_requests_stay_here(cluster)?;
        a_server_with_our_passwords_gets_no_visitors(cluster, home.address)
    });
}

fn visit(cluster: &Cluster, code: u8, attribute: &str) -> Result<()> {
    expect(
        code,
        cluster.nodes[0].radius,
        VISITOR,
        &format!("{}, {attribute}", pap(PASSWORD)),
    )
    .map(drop)
}

fn alice_in_a_tunnel() -> Supplicant {
    Supplicant::new("peap-mschapv2", "alice")
        .password(PASSWORD)
        .text("anonymous_identity", VISITOR)
}

fn accepts_must_not_name_our_users(cluster: &Cluster) -> Result<()> {
    for name in ["bob", "@home.example", "alice@home.example", r"HOME\\bob"] {
        visit(cluster, ACCESS_ACCEPT, &format!("Filter-Id = \"{name}\""))?;
    }
    for name in ["Alice", "alice,123456", "anyone@corp.example", r"CORP\\alice", "a@b@c"] {
        visit(cluster, ACCESS_REJECT, &format!("Filter-Id = \"{name}\""))?;
    }
    alice_in_a_tunnel()
        .argument("-N11:s:alice")
        .run(cluster.nodes[0].radius)?
        .must_be_rejected()?;
    cluster.nodes[0].wait_for_log("the upstream accepted one of our own users")
}

fn blocked_and_unsigned_requests_stay_here(cluster: &Cluster) -> Result<()> {
    let node = &cluster.nodes[0];
    visit(cluster, ACCESS_ACCEPT, "Calling-Station-Id = 192.0.2.7")?;
    let before = node.metric("quorate_upstream_requests_total")?;
    visit(cluster, ACCESS_REJECT, "Calling-Station-Id = 203.0.113.7")?;
    visit(cluster, ACCESS_REJECT, "Framed-IP-Address = 203.0.113.7")?;
    node.cli("audit list --json")?.must_have([VISITOR])?;

    cluster
        .api()?
        .patch(CLIENT, &json!({"require_message_authenticator": false}))?;
    let unsigned = quorate_nas::Request::access(VISITOR.as_bytes())
        .password(PASSWORD.as_bytes())
        .unsigned();
    let unsigned = Request::sign(&unsigned, 1, &Secret::new(SECRET));
    ensure!(cluster.reply(&mut cluster.gateway(), 0, unsigned)?.is_reject());
    ensure!(node.metric("quorate_upstream_requests_total")? == before);
    Ok(())
}

fn a_server_with_our_passwords_gets_no_visitors(cluster: &Cluster, server: SocketAddr) -> Result<()> {
    add_upstream(cluster, "nps", &[server], &[])?;
    change(cluster, "application create other --factor password --factor code")?;
    change(
        cluster,
        "client create other --network 192.0.2.1 --application other --password-upstream nps",
    )?;
    for client in [CLIENT, "/api/v1/clients/other"] {
        cluster
            .api()?
            .get(client)?
            .to_string()
            .must_have(["proxy_target_checks_passwords"])?;
    }
    alice_in_a_tunnel()
        .run(cluster.nodes[0].radius)?
        .must_be_rejected()
        .map(drop)
}

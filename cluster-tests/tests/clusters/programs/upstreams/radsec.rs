//! RadSec with radsecproxy on both sides: radclient → radsecproxy → Quorate → radsecproxy → FreeRADIUS.

use std::io::Write;
use std::net::{SocketAddr, TcpListener, TcpStream};
use std::path::{Path, PathBuf};

use anyhow::{Result, ensure};
use cluster_tests::eapol::Supplicant;
use cluster_tests::freeradius::{self, FreeRadius, Setup};
use cluster_tests::radclient::{self, Habits};
use cluster_tests::radsecproxy::{RadSecProxy, TlsSide};
use cluster_tests::users::{self, PASSWORD};
use cluster_tests::wire::{ACCESS_ACCEPT, ACCESS_CHALLENGE, ACCESS_REJECT};
use cluster_tests::{Cluster, Expect, cluster::SECRET, limits, ports, wait, with_cluster};
use serde_json::json;

use super::{add_upstream, change, expect, file, home_certificate, pap, request};
use crate::programs::eap::certificates::DeviceCa;
use crate::programs::isolation::next_code;

#[test]
fn radsecproxy_connects_in_both_directions_until_its_certificate_is_no_longer_trusted() {
    with_cluster(1, |cluster| {
        let devices = DeviceCa::new(cluster.folder(), "Devices")?;
        let (ca, radsec) = (
            create_profile(cluster, "in", &file(cluster, "devices.pem", &devices.pem())?)?,
            ports::free(),
        );
        listen_on_a_port_that_is_taken_at_first(cluster, radsec)?;
        let connect = |certificate: &Path| RadSecProxy::to_radsec(radsec, SECRET, tls_side(certificate, &ca));
        let certificate = devices.issue("branch")?;
        let branch = connect(&certificate)?.connected()?;

        let mut alice = users::create(&cluster.api()?, "alice")?;
        let challenge = expect(ACCESS_CHALLENGE, branch.address, "alice", &pap(PASSWORD))?;
        expect(
            ACCESS_ACCEPT,
            branch.address,
            "alice",
            &format!("{}, State = {}", pap(&alice.code()), challenge.state()?),
        )?;
        let start = "User-Name = alice, Acct-Status-Type = Start, Acct-Session-Id = one\n";
        ensure!(radclient::account(branch.address, Habits::default(), start)?);
        visitors_are_proxied_over_radsec(cluster, branch.address)?;
        is_dropped(cluster, cluster.nodes[0].radius, "alice", "unknown_client")?;

        TcpStream::connect(radsec)?.write_all(b"this is not TLS")?;
        reports(cluster, "tls_handshake")?;
        let stranger = connect(&DeviceCa::new(cluster.folder(), "Strangers")?.issue("stranger")?)?;
        reports(cluster, "certificate_untrusted")?;
        drop(stranger);

        change(cluster, "client disable gateway")?;
        expect(ACCESS_REJECT, branch.address, "alice", &pap(PASSWORD))?;
        change(cluster, "client enable gateway")?;
        change(cluster, "client change gateway --radsec-name successor")?;
        is_dropped(cluster, branch.address, "alice", "certificate_name")?;
        let successor = connect(&devices.issue("successor")?)?.connected()?;
        expect(ACCESS_CHALLENGE, successor.address, "alice", &pap(PASSWORD))?;
        change(
            cluster,
            &format!(
                "tls-profile change in --crl-file {}",
                devices.revoke("successor")?.display()
            ),
        )?;
        is_dropped(cluster, successor.address, "alice", "certificate_revoked")?;
        cluster.nodes[0].stop()
    });
}

#[test]
fn an_isolated_node_serves_radsec_and_proxies_visitors() {
    with_cluster(2, |cluster| {
        let devices = DeviceCa::new(cluster.folder(), "Devices")?;
        let ca = create_profile(cluster, "in", &file(cluster, "devices.pem", &devices.pem())?)?;
        let (radsec, certificate) = (ports::free(), devices.issue("branch")?);
        listen_on_a_port_that_is_taken_at_first(cluster, radsec)?;
        let users = format!("DEFAULT Cleartext-Password := \"{PASSWORD}\"");
        let home = FreeRadius::start(Setup {
            users: &users,
            ..Setup::default()
        })?;
        add_upstream(cluster, "home", &[home.address], &["home.example"])?;
        let alice = users::create(&cluster.api()?, "alice")?;
        change(
            cluster,
            "client change gateway --proxy-to home --isolation-nodes n1 --isolation-level 2",
        )?;
        cluster.api()?.until_allowed("n1")?;

        cluster.nodes[1].kill()?;
        cluster.api()?.until_isolated()?;
        let branch = RadSecProxy::to_radsec(radsec, SECRET, tls_side(&certificate, &ca))?.connected()?;
        let typed = format!("{PASSWORD}{}", next_code(&alice));
        expect(ACCESS_ACCEPT, branch.address, "alice", &pap(&typed))?;
        expect(ACCESS_ACCEPT, branch.address, "bob@home.example", &pap(PASSWORD))?;
        expect(ACCESS_REJECT, branch.address, "bob@home.example", &pap("wrong"))?;

        cluster.restart(1)?;
        cluster.api()?.until_returned()?;
        let report = cluster.nodes[0].cli_json("isolation report")?;
        report.must_have(json!({"accepted": 2, "rejected": 1, "withdrawn": 0}))
    });
}

fn listen_on_a_port_that_is_taken_at_first(cluster: &mut Cluster, address: SocketAddr) -> Result<()> {
    let (node, taken) = (&mut cluster.nodes[0], TcpListener::bind(address)?);
    node.kill()?;
    node.write_config_with("[radius]\n", &format!("[radius]\nradsec_listen = \"{address}\"\n"))?;
    node.start_and_wait()?;
    node.cli("client change gateway --radsec-profile in --radsec-name branch")?;
    node.wait_for_log("cannot serve RadSec")?;
    drop(taken);
    node.wait_for_log("serving RadSec")
}

fn visitors_are_proxied_over_radsec(cluster: &Cluster, branch: SocketAddr) -> Result<()> {
    let (home_ca, certificate) = home_certificate(cluster)?;
    let ca = create_profile(cluster, "out", &home_ca)?;
    let users = format!("DEFAULT Cleartext-Password := \"{PASSWORD}\"");
    let home = FreeRadius::start(Setup {
        users: &users,
        certificate: Some((&certificate, &certificate)),
        ..Setup::default()
    })?;
    let start = || RadSecProxy::to_udp(home.address, freeradius::SECRET, tls_side(&certificate, &ca));
    let (first, second, visitor) = (start()?, start()?, "bob@home.example");
    let upstream = json!({
        "name": "home", "servers": [first.address, second.address], "realms": ["*"],
        "radsec_profile": "out", "radsec_name": "home.example",
    });
    cluster.api()?.post("/api/v1/upstreams", &upstream)?;
    change(cluster, "client change gateway --proxy-to home")?;
    let device = Supplicant::new("peap-mschapv2", visitor)
        .password(PASSWORD)
        .text("anonymous_identity", visitor);
    device.run(branch)?.must_succeed()?;
    drop(first);
    expect(ACCESS_ACCEPT, branch, visitor, &pap(PASSWORD))?;
    change(cluster, "upstream change home --radsec-name other.example")?;
    is_dropped(cluster, branch, visitor, "upstream_unavailable")
}

/// A RadSec server named `home.example` in front of FreeRADIUS, and the TLS profile `out` to connect to it.
pub fn in_front_of(cluster: &Cluster, home: &FreeRadius) -> Result<RadSecProxy> {
    let (home_ca, certificate) = home_certificate(cluster)?;
    let ca = create_profile(cluster, "out", &home_ca)?;
    RadSecProxy::to_udp(home.address, freeradius::SECRET, tls_side(&certificate, &ca))
}

/// Returns the file of the profile's own CA.
fn create_profile(cluster: &Cluster, name: &str, peer_ca: &Path) -> Result<PathBuf> {
    let options = format!(
        "--server-name quorate.example --key-type ecdsa --peer-ca-file {}",
        peer_ca.display()
    );
    change(cluster, &format!("tls-profile create {name} {options}"))?;
    file(
        cluster,
        &format!("{name}-ca.pem"),
        &cluster.nodes[0].cli(&format!("tls-profile ca {name}"))?,
    )
}

fn tls_side<'a>(certificate: &'a Path, peer_ca: &'a Path) -> TlsSide<'a> {
    TlsSide {
        certificate,
        key: certificate,
        peer_ca,
        peer_name: "quorate.example",
    }
}

fn is_dropped(cluster: &Cluster, server: SocketAddr, user: &str, cause: &str) -> Result<()> {
    let habits = Habits {
        timeout_s: 1,
        ..Habits::default()
    };
    let reply = radclient::send(server, habits, &request(user, &pap(PASSWORD)))?;
    ensure!(reply.is_none(), "{cause}: {reply:?}");
    reports(cluster, cause)
}

fn reports(cluster: &Cluster, cause: &str) -> Result<()> {
    wait::until_true(cause, limits::READY, || {
        Ok(cluster
            .api()?
            .get("/api/v1/cluster/vitals")?
            .to_string()
            .contains(cause))
    })
}

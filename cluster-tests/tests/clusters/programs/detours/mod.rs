//! One node loses its route to a directory, an upstream or a message gateway, and a peer does that work.

mod extended;
mod partial;
pub mod route;

use std::net::{Ipv4Addr, SocketAddr};

use anyhow::{Context, Result, ensure};
use cluster_tests::crowd::Login;
use cluster_tests::eapol::Supplicant;
use cluster_tests::freeradius::{self, FreeRadius, Setup};
use cluster_tests::wire::{Reply, Request};
use cluster_tests::{Cluster, Expect, api::Api, limits, users, wait, with_cluster};
use quorate_directories::{PASSWORD, PASSWORD_ADMINISTRATOR, SERVICE, SERVICE_PASSWORD, SUFFIX, Slapd};
use quorate_gateways::{Server, mail_server};
use serde_json::{Value, json};

use self::route::{Fault, Route};
use crate::programs::ldap_front::Front;
use crate::programs::sent_codes::{digits_in, everything_reported};
use crate::root::directory_mschap as mschap;

const NEW_PASSWORD: &str = "changed-Passw0rd";

#[test]
fn a_node_that_loses_its_route_to_the_directory_lets_a_peer_ask_it() {
    with_cluster(3, |cluster| {
        let front = Front::open(cluster, 0)?;
        let (api, (_, mut slapd)) = (cluster.api()?, Slapd::with_authority()?);
        slapd.add_people("p", 6)?;
        let route = Route::tcp(slapd.address(), cluster.nodes[0].pid()?)?;
        add_directory(&api, &route)?;
        ask_only_for_passwords(&api, "gateway")?;
        cluster.nodes[0].cli("directory remember-passwords office --hours 8")?;
        let ldap = json!({"directory": "office", "exempt_dns": [PASSWORD_ADMINISTRATOR]});
        let wiki = json!({"name": "wiki", "networks": ["127.0.0.1/32"], "application": "plain", "ldap": ldap});
        api.post("/api/v1/clients", &wiki)?;
        cluster.converged()?;
        ensure!(cluster.gateway_login(0, "p1@example.org", PASSWORD, None)?.is_accept());
        ensure!(route.take_count(PASSWORD.as_bytes()) == (1, 0));

        // The node remembers the previous password, and must not use it while its peers reach the directory.
        change_password(&slapd)?;
        route.set(Some(Fault::Cut));
        let reply = until_answered(cluster, "p1@example.org", PASSWORD)?;
        ensure!(reply.is_reject(), "the previous password got {reply:?}");

        each_password_arrives_once(cluster, &route)?;
        every_way_in_works(cluster, &front, &route)?;
        is_named_everywhere(cluster, 0, "directory", "office")?;
        let synchronised = cluster.nodes[0].cli_json("directory sync office")?;
        synchronised.must_have(json!({"created": 2, "gone": 0}))?;

        route.set(None);
        wait::until_true("the own route to be used again", limits::CHORE, || {
            ensure!(cluster.gateway_login(0, "p2@example.org", PASSWORD, None)?.is_accept());
            Ok(route.take_count(PASSWORD.as_bytes()) == (1, 0))
        })?;

        // A peer may still report the probe that it has just made. Only the device's retransmission is then answered.
        slapd.kill();
        let reply = until_answered(cluster, "p2@example.org", PASSWORD)?;
        ensure!(
            reply.is_accept(),
            "without any route, a remembered password got {reply:?}"
        );
        cluster.nodes.iter().try_for_each(|node| node.ready())
    });
}

fn change_password(slapd: &Slapd) -> Result<()> {
    slapd.modify(&format!(
        "dn: uid=p1,ou=people,{SUFFIX}\nchangetype: modify\nreplace: userPassword\nuserPassword: {NEW_PASSWORD}\n"
    ))
}

fn each_password_arrives_once(cluster: &Cluster, route: &Route) -> Result<()> {
    route.take_count(PASSWORD.as_bytes());
    for (password, is_right) in [(PASSWORD, true), ("wrong-Passw0rd", false), (PASSWORD, true)] {
        let reply = cluster.gateway_login(0, "p2@example.org", password, None)?;
        ensure!(reply.is_accept() == is_right, "{password}: {reply:?}");
        let count = route.take_count(password.as_bytes());
        ensure!(count == (0, 1), "{password} arrived {count:?} times");
    }
    Ok(())
}

fn every_way_in_works(cluster: &Cluster, front: &Front, route: &Route) -> Result<()> {
    let (node, ca_file) = (&cluster.nodes[0], cluster.folder().join("wifi-ca.pem"));
    let profile = json!({"name": "wifi", "server_name": "radius.test", "key_type": "ecdsa"});
    node.api().post("/api/v1/tls-profiles", &profile)?;
    std::fs::write(&ca_file, node.cli("tls-profile ca wifi")?)?;
    let radius = json!({"radius": {"methods": ["pap", "ttls_pap"], "eap_profile": "wifi"}});
    node.api().patch("/api/v1/clients/gateway", &radius)?;
    cluster.converged()?;
    let device = Supplicant::new("ttls-pap", "p3@example.org").password(PASSWORD);
    device.trusting(&ca_file).run(node.radius)?.must_succeed()?;
    ensure!(route.take_count(PASSWORD.as_bytes()) == (0, 1));

    front.bind(0, &format!("uid=p4,ou=people,{SUFFIX}"), PASSWORD)?;
    ensure!(route.take_count(PASSWORD.as_bytes()) == (0, 1));
    front.bind(49, "p4", "wrong-Passw0rd")?;
    let search = format!("ldapsearch -b ou=people,{SUFFIX} -E pr=2/noprompt uid");
    let found = front.run(0, (PASSWORD_ADMINISTRATOR, SERVICE_PASSWORD), &search)?;
    found.must_have(["uid: p1", "uid: p6"])
}

#[test]
fn a_node_that_loses_its_route_to_an_upstream_lets_a_peer_ask_it() {
    with_cluster(2, |cluster| {
        let (api, upstream) = (cluster.api()?, upstream()?);
        let route = Route::udp(upstream.address, cluster.nodes[0].pid()?)?;
        add_upstream(&api, &route, "gateway")?;
        let mut alice = users::create(&api, "alice")?;
        let to_nps = Route::udp(upstream.address, cluster.nodes[0].pid()?)?;
        to_nps.ignore_status_server();
        let nps = json!({"name": "nps", "servers": [to_nps.address], "secret": freeradius::SECRET});
        api.post("/api/v1/upstreams", &nps)?;
        cluster.nodes[0].cli("client change gateway --password-upstream nps --method pap,mschapv2")?;
        cluster.converged()?;
        route.set(Some(Fault::Cut));
        ensure!(until_answered(cluster, "first@home.example", PASSWORD)?.is_accept());

        ensure!(
            cluster
                .gateway_login(0, "guest@home.example", "wrong", None)?
                .is_reject()
        );
        ensure!(route.take_count(b"guest") == (0, 1));
        is_named_everywhere(cluster, 0, "upstream", "home")?;

        to_nps.set(Some(Fault::Cut));
        until_answered(cluster, "alice", PASSWORD)?.challenge()?;
        to_nps.take_count(b"alice");
        mschap::accepted(cluster, 0, &format!("alice,{}", alice.code()))?;
        ensure!(to_nps.take_count(b"alice") == (0, 1));

        route.set(None);
        wait::until_true("the own route to be used again", limits::CHORE, || {
            ensure!(
                cluster
                    .gateway_login(0, "guest@home.example", PASSWORD, None)?
                    .is_accept()
            );
            Ok(route.take_count(b"guest") == (1, 0))
        })
    });
}

#[test]
fn a_node_that_loses_its_route_to_a_message_gateway_lets_a_peer_send_each_code_once() {
    with_cluster(2, |cluster| {
        let (api, mailbox) = (cluster.api()?, mail_server(&[], None));
        let route = Route::tcp(address_of(&mailbox), cluster.nodes[0].pid()?)?;
        api.add_mail_gateway(route.address.port())?;
        add_recipients(&api, 2)?;
        cluster.converged()?;
        route.set(Some(Fault::Cut));
        // The first code discovers the fault, and the second is passed on at once.
        for number in 0..2 {
            let name = recipient(number);
            let challenge = cluster.gateway_login(0, &name, users::PASSWORD, None)?;
            let state = challenge.challenge()?;
            let code = wait::until("the code", limits::CODE, || code_to(&mailbox, number))?;
            let reply = cluster.gateway_login(0, &name, &code, Some(state))?;
            ensure!(reply.is_accept(), "{name}: {reply:?}");
        }
        everything_reported(cluster, None)?;
        ensure!(mailbox.recorded().len() == 2, "{:?}", mailbox.recorded());
        is_named_everywhere(cluster, 0, "gateway", "mail")
    });
}

/// Repeats a login at the first node, as a device with one server does.
pub fn until_answered(cluster: &Cluster, name: &str, password: &str) -> Result<Reply> {
    let mut gateway = cluster.gateway();
    let request = Request::access(gateway.secret(), name, password.as_bytes(), None);
    let login = Login {
        retry: limits::GUIDE_RETRY,
        tries: 10,
        ..Login::once(request, cluster.nodes[0].radius)
    };
    gateway.ask(login)?.context("n1 does not answer")
}

/// The sick node stays ready, and every node says that it is on a detour.
fn is_named_everywhere(cluster: &Cluster, sick: usize, kind: &str, name: &str) -> Result<()> {
    let sick = &cluster.nodes[sick].name;
    let place = format!("at {sick}: ");
    let (title, series) = (
        format!("{kind} {name}"),
        format!("quorate_service_detour{{kind=\"{kind}\",name=\"{name}\",sick_node=\"{sick}\"}} 1"),
    );
    for node in &cluster.nodes {
        node.ready()?;
        node.cli("status")?
            .must_have([&title[..], &place, "its requests go through n"])?;
        let doctor: Vec<Value> = serde_json::from_slice(&node.try_quorate(&["doctor", "--json"])?.stdout)?;
        let finding = doctor.iter().find(|it| it["check"] == "services").context("no check")?;
        ensure!(
            finding["ok"] == true,
            "logins work, so this is only a warning: {finding}"
        );
        finding.to_string().must_have([&title[..], &place])?;
        wait::until_true("the metric", limits::READY, || Ok(node.metrics()?.contains(&series)))?;
    }
    Ok(())
}

/// Without TLS, so that the relay can count the passwords.
pub fn add_directory(api: &Api, route: &Route) -> Result<()> {
    let settings = json!({
        "kind": "ldap", "controllers": [format!("plain://{}", route.address)], "base": SUFFIX, "account": SERVICE,
        "account_password": SERVICE_PASSWORD, "user_filter": "(&(objectClass=inetOrgPerson)(uid={name}))",
        "groups": {}, "sync_every_s": 0,
    });
    api.add_directory("office", "example.org", &settings).map(drop)
}

pub fn ask_only_for_passwords(api: &Api, client: &str) -> Result<()> {
    api.add_application("plain", &["password"])?;
    let path = format!("/api/v1/clients/{client}");
    api.patch(&path, &json!({"application": "plain"})).map(drop)
}

fn upstream() -> Result<FreeRadius> {
    FreeRadius::start(Setup {
        users: &format!("DEFAULT Cleartext-Password := \"{PASSWORD}\""),
        ..Setup::default()
    })
}

fn add_upstream(api: &Api, route: &Route, client: &str) -> Result<()> {
    let (secret, realms) = (freeradius::SECRET, ["home.example"]);
    let upstream = json!({"name": "home", "servers": [route.address], "secret": secret, "realms": realms});
    api.post("/api/v1/upstreams", &upstream)?;
    let path = format!("/api/v1/clients/{client}");
    api.patch(&path, &json!({"radius": {"proxy_to": ["home"]}})).map(drop)
}

fn address_of(mailbox: &Server) -> SocketAddr {
    (Ipv4Addr::LOCALHOST, mailbox.port("port")).into()
}

fn recipient(number: usize) -> String {
    format!("r{number}")
}

/// Local users who get their codes by email.
fn add_recipients(api: &Api, count: usize) -> Result<()> {
    let hash = users::password_hash();
    let rows = |number| {
        let token = json!({"kind": "email", "address": format!("r{number}@example.net"), "verified": true});
        [
            json!({"user": {"name": recipient(number), "password_hash": hash}}),
            json!({"token": {"owner": recipient(number), "token": token}}),
        ]
    };
    users::import_rows(api, (0..count).flat_map(rows))
}

fn code_to(mailbox: &Server, number: usize) -> Option<String> {
    let (letters, to) = (mailbox.recorded(), json!([format!("r{number}@example.net")]));
    let letter = letters.iter().rfind(|letter| letter["to"] == to)?;
    digits_in(letter["content"].as_str()?, "\r\n    ")
}

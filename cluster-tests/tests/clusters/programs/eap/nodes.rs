//! Conversations that belong to another client, that come over RadSec, that are abandoned, or whose node fails.

use std::{fs, mem::replace, net::UdpSocket};

use anyhow::{Context, ensure};
use cluster_tests::radsecproxy::{RadSecProxy, TlsSide};
use cluster_tests::{Expect, cluster::SECRET, limits, ports, process::Usage, users::PASSWORD, wait, wire};
use quorate_nas::{ReplyCode, Request, rfc2869::EAP_MESSAGE_TYPE};
use rustls::{ClientConnection, version::TLS12};

use super::scripted::{self, NAK, PEAP, Script, TTLS, Tunnel};
use super::{SERVER_NAME, exchange, with_wifi};

#[test]
fn a_conversation_whose_owner_dies_is_rejected_and_the_next_attempt_succeeds() {
    with_wifi(3, |wifi| {
        let mut script = Script::new(wifi.server())?.start(PEAP)?;
        script.socket = UdpSocket::bind((wifi.cluster.sources.other_gateway, 0))?;
        wifi.explains("eap_lost", || script.respond(&[NAK, TTLS])?.must_be_rejected())
            .context("another client's State")?;

        let device = wifi.device_of(&mut wifi.user("alice")?, "peap-mschapv2")?;
        let owner = wifi.cluster.leader()?;
        let servers = wifi.cluster.servers_from(owner);
        let mut forgotten = Script::new(servers[0])?.start(PEAP)?;
        let mut route = [0, 1, 2].into_iter();
        let run = device.run_through(|request| match route.next() {
            Some(node) => exchange(servers[node], request),
            None => wifi.cluster.nodes[owner]
                .kill()
                .and_then(|()| exchange(servers[1], request)),
        });
        run?.must_be_rejected()?;
        ensure!(
            wifi.rejects()?
                .get(1)
                .is_some_and(|reject| reject["reason"] == "eap_lost")
        );
        let mut survivors = servers[1..].iter().cycle();
        device
            .run_through(|request| exchange(*survivors.next().context("no node")?, request))?
            .must_succeed()?;

        wifi.cluster.restart(owner)?;
        forgotten.server = servers[1];
        wifi.explains("eap_lost", || forgotten.respond(&[NAK, TTLS])?.must_be_rejected())
    });
}

#[test]
fn a_node_that_cannot_commit_opens_no_conversation() {
    with_wifi(2, |wifi| {
        wifi.cluster.nodes[1].kill()?;
        let node = &wifi.cluster.nodes[0];
        wait::until_true("the quorum to be lost", limits::READY, || {
            Ok(node.status()?["quorum"] == false)
        })?;
        let identity = Request::access(b"anonymous").attribute(EAP_MESSAGE_TYPE, b"\x02\0\0\x0e\x01anonymous");
        let sent = identity.encode(0, wire::random(), SECRET.as_bytes())?;
        let socket = UdpSocket::bind((wifi.cluster.sources.gateway, 0))?;
        socket.send_to(sent.datagram(), node.radius)?;
        wait::until_true("the packet to be dropped", limits::READY, || {
            Ok(node
                .metrics()?
                .contains("quorate_radius_drops_total{reason=\"not_serving\"} 1"))
        })?;
        ensure!(node.metric("quorate_eap_conversations_bytes")? == 0.0);

        wifi.cluster.restart(1)?;
        wifi.cluster.nodes[0].ready()?;
        let reply = super::exchange_on(&socket, wifi.server(), sent.datagram())?;
        ensure!(sent.verify(&reply, SECRET.as_bytes())?.code == ReplyCode::Challenge);
        Ok(())
    });
}

/// The profile has the defaults: an RSA key, and no TLS 1.3 for EAP.
#[test]
fn packets_that_arrive_over_radsec_are_forwarded_too() {
    with_wifi(2, |wifi| {
        let (devices, certificate) = (
            wifi.cluster.folder().join("devices.pem"),
            wifi.device_ca.issue("branch")?,
        );
        fs::write(&devices, wifi.device_ca.pem())?;
        wifi.change(&format!(
            "tls-profile create usual --server-name {SERVER_NAME} --peer-ca-file {}",
            devices.display()
        ))?;
        fs::write(&wifi.ca_file, wifi.cluster.nodes[0].cli("tls-profile ca usual")?)?;
        let addresses = [ports::free(), ports::free()];
        for (node, address) in wifi.cluster.nodes.iter_mut().zip(addresses) {
            node.kill()?;
            node.write_config_with("[radius]\n", &format!("[radius]\nradsec_listen = \"{address}\"\n"))?;
            node.start_and_wait()?;
        }
        wifi.change("client change gateway --eap-profile usual --radsec-profile usual --radsec-name branch")?;
        let tls = TlsSide {
            certificate: &certificate,
            key: &certificate,
            peer_ca: &wifi.ca_file,
            peer_name: SERVER_NAME,
        };
        let mut proxies = Vec::new();
        for (node, address) in wifi.cluster.nodes.iter().zip(addresses) {
            node.wait_for_log("serving RadSec")?;
            proxies.push(RadSecProxy::to_radsec(address, SECRET, tls)?.connected()?);
        }
        let device = wifi
            .device_of(&mut wifi.user("alice")?, "peap-mschapv2")?
            .tls13(true)
            .argument("-r1");
        let mut next = 0;
        let run = device.phase1("tls_disable_session_ticket=0").run_through(|request| {
            wifi.cluster.converged()?;
            exchange(proxies[replace(&mut next, 1)].address, request)
        })?;
        run.must_succeed()?
            .output
            .must_have(["Using TLS version TLSv1.2", "resumed=1"])
    });
}

mod extended {
    use super::*;

    #[test]
    fn ten_thousand_abandoned_handshakes_take_bounded_memory_and_block_no_login() {
        with_wifi(1, |wifi| {
            let (mut alice, device) = (wifi.user("alice")?, scripted::device(wifi, &TLS12)?);
            let mut hello = vec![PEAP, 0];
            ClientConnection::new(device.clone(), SERVER_NAME.try_into()?)?.write_tls(&mut hello)?;
            let resident = || Usage::of(wifi.cluster.nodes[0].pid()?).map(|usage| usage.resident_bytes);
            let before = resident()?;
            for _ in 0..10_000 {
                ensure!(Script::new(wifi.server())?.start(PEAP)?.respond(&hello)?.code == ReplyCode::Challenge);
            }
            let (estimated, grown) = (
                wifi.metric("quorate_eap_conversations_bytes")?,
                resident()?.saturating_sub(before),
            );
            ensure!(
                estimated <= f64::from(64 << 20) && grown < 128 << 20,
                "{estimated}, {grown}"
            );
            let mut tunnel = Tunnel::open(wifi.server(), PEAP, &device)?;
            ensure!(
                tunnel
                    .peap_login(&format!("alice,{}", alice.code()), PASSWORD, &[])?
                    .code
                    == ReplyCode::Accept
            );
            Ok(())
        });
    }
}

//! `quorate doctor` on machines that really have the faults: it names each, with its remedy.

use std::fs::{self, Permissions};
use std::net::UdpSocket;
use std::os::unix::fs::{PermissionsExt, chown};

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, Node, Person, limits, namespaces::Network, process, wait};
use serde_json::Value;

#[test]
fn every_fault_is_named_with_its_remedy() -> Result<()> {
    let network = Network::build(2)?;
    let run = |machine: usize, line: &str| process::succeed(network.shell(machine, line));
    // A link that drops large packets and tells nobody.
    run(1, "ip link set eth0 mtu 1300")?;
    let mut cluster = Cluster::empty(Network::SOURCES)?;
    cluster.found(Network::address(0), Some(network.machine(0)))?;
    cluster.join(Network::address(1), Some(network.machine(1)))?;
    names(&cluster.nodes[0], "MTU", "the route's MTU is 1500", "tracepath")?;
    names(&cluster.nodes[1], "MTU", "bytes get through", "")?;
    names(&cluster.nodes[0], "flush speed", " ms", "*")?;

    // What a balancer looks like that puts its own address in place of the client's.
    cluster.sources.passcode = Network::address(1);
    network.at_machine(1, || {
        let mut client = cluster.passcode_client();
        let request = Person::new("alice").login(client.secret());
        cluster.ask(&mut client, 0, request).map(drop)
    })?;
    let balancer = Network::address(1).to_string();
    names(&cluster.nodes[0], "balancers", &balancer, "radius.proxies")?;

    run(0, "ip link set eth0 mtu 1100")?;
    names(&cluster.nodes[0], "MTU", "nodes need 1228", "raise the MTU")?;

    // Without a route, no name server can be asked.
    run(0, "ip route del default")?;
    cluster.nodes[1].kill()?;
    let node = &mut cluster.nodes[0];
    node.kill()?;
    let radius = node.radius;
    let _taken = network.at_machine(0, || Ok(UdpSocket::bind(radius)?))?;
    let config = node
        .config()
        .replace("[radius]", "[radius]\nreceive_buffer_bytes = 268435456");
    let own = format!("advertise = \"{}\"", node.cluster);
    fs::write(
        node.config_file(),
        config.replace(&own, "advertise = \"n1.invalid:7443\""),
    )?;
    fs::set_permissions(node.key_file(), Permissions::from_mode(0o644))?;
    chown(node.data_dir().join("log"), Some(4_711), None)?;
    names(node, "RADIUS port", "in use", "ss -lnp")?;
    names(node, "UDP buffers", "of 262144 KiB", "net.core.rmem_max=268435456")?;
    names(node, "DNS", "n1.invalid:7443 does not resolve", "resolv.conf")?;
    names(node, "application key", "accessible to others", "chmod 600")?;
    names(node, "permissions", "different owner", "chown -R")
}

#[test]
fn unprotected_admins_are_named_until_the_policy_decides() -> Result<()> {
    let cluster = Cluster::on_loopback(1)?;
    let node = &cluster.nodes[0];
    let created = node.try_quorate(&["user", "create", "ann", "--no-password", "--role", "admin"])?;
    ensure!(String::from_utf8(created.stderr)?.contains("--protect-admins"));
    names(node, "admins", "other admins' passwords", "--protect-admins")?;
    node.cli("policy set --protect-admins=false")?;
    ensure!(!process::text(&node.try_quorate(&["doctor"])?).contains("--protect-admins"));
    Ok(())
}

#[test]
fn a_key_file_that_is_left_behind_after_sealing_is_found() -> Result<()> {
    let cluster = Cluster::empty(cluster_tests::cluster::Sources::LOOPBACK)?;
    let node = cluster.prepare([127, 0, 0, 1].into(), None)?;
    node.quorate(&["init"])?;
    let (key, passphrase) = (node.key_file(), node.home.join("passphrase"));
    let warning = format!("{} holds an unencrypted key", key.display());
    let warns = || anyhow::Ok(process::text(&node.try_quorate(&["doctor", "--json"])?).contains(&warning));
    ensure!(!warns()?, "the configured key file is no mistake");

    fs::write(&passphrase, "seven seals on a scroll")?;
    let sealed = format!("passphrase_file = {passphrase:?}");
    node.write_config_with(&format!("file = {key:?}"), &sealed)?;
    node.quorate(&["key", "import", &key.to_string_lossy()])?;
    names(&node, "application key", &warning, "shred -u")?;
    fs::remove_file(&key)?;
    ensure!(!warns()?);
    Ok(())
}

#[test]
fn doctor_says_which_node_it_examined_if_other_commands_use_another() -> Result<()> {
    let cluster = Cluster::empty(cluster_tests::cluster::Sources::LOOPBACK)?;
    let node = cluster.prepare([127, 0, 0, 1].into(), None)?;
    let said = |socket: &str| {
        let mut command = node.command(&["doctor", "--json"])?;
        command.env("QUORATE_SOCKET", socket);
        anyhow::Ok(process::text(&process::finish(command)?))
    };
    let other = node.home.join("other.sock").display().to_string();
    let warned = said(&other)?;
    let own = warned
        .split_once("examined the node at ")
        .and_then(|(_, rest)| rest.split_once(&format!(", but QUORATE_SOCKET is {other}")));
    let (own, _) = own.with_context(|| warned.clone())?;
    ensure!(!said(own)?.contains("QUORATE_SOCKET"));
    Ok(())
}

/// Waits for a finding with these words. Its remedy must be empty for `""`, and may be any for `"*"`.
fn names(node: &Node, check: &str, found: &str, remedy: &str) -> Result<()> {
    wait::for_command(&format!("{check}: {found}"), limits::READY, || {
        let findings: Vec<Value> = serde_json::from_slice(&node.try_quorate(&["doctor", "--json"])?.stdout)?;
        let advises = |advice: &Value| match remedy {
            "" => advice == "",
            _ => remedy == "*" || advice.to_string().contains(remedy),
        };
        let fits =
            |it: &Value| it["check"] == check && it["found"].to_string().contains(found) && advises(&it["advice"]);
        ensure!(findings.iter().any(fits), "{findings:?}");
        Ok(())
    })
}

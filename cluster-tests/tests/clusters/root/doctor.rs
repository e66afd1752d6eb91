//! `quorate doctor` on machines that really have the faults: it names each, with its remedy.

use std::fs::{self, Permissions};
use std::net::UdpSocket;
use std::os::unix::fs::{PermissionsExt, chown};

use crate::product::doctor::names;
use anyhow::Result;
use cluster_tests::{Cluster, Person, namespaces::Network, process};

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

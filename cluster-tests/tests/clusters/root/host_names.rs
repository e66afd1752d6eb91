//! Nodes whose names have addresses that do not work, on systems where `[::]` means only IPv6 by default.

use std::fs::{self, Permissions};
use std::net::TcpStream;
use std::os::unix::fs::PermissionsExt;

use anyhow::Result;
use cluster_tests::{Cluster, Expect, Node, cluster::SECRET, namespaces::Network, process, users};

/// The first address of each name is on the local network, where no one has it. The second has no route.
const HOSTS: &str = "\
2001:db8:1::11 n1.test\n2001:db8:2::11 n1.test\n10.77.1.1 n1.test\n\
2001:db8:1::12 n2.test\n2001:db8:2::12 n2.test\n10.77.2.1 n2.test\n";

#[test]
fn nodes_join_and_restart_although_the_first_addresses_of_their_names_are_dead() -> Result<()> {
    let network = Network::build(2)?;
    let mut cluster = Cluster::empty(Network::SOURCES)?;
    let result = form_and_restart(&network, &mut cluster);
    cluster.conclude(result);
    Ok(())
}

fn form_and_restart(network: &Network, cluster: &mut Cluster) -> Result<()> {
    for at in 0..2 {
        let node = machine(network, cluster, at)?;
        cluster.nodes.push(node);
    }
    cluster.nodes[0].quorate(&["init"])?;
    cluster.nodes[0].start_and_wait()?;
    let first = format!("n1.test:{}", cluster.nodes[0].cluster.port());
    cluster.nodes[1].quorate(&["join", &first, "--token", &cluster.join_token(0)?])?;
    cluster.nodes[1].start()?;
    cluster.until_voter(1)?;

    cluster.nodes.iter_mut().try_for_each(Node::kill)?;
    cluster.nodes.iter_mut().try_for_each(Node::start)?;
    cluster.nodes.iter().try_for_each(Node::ready)?;
    let https = cluster.nodes[0].https;
    network.at_router(|| Ok(TcpStream::connect(https)?))?;
    radius_status_finds_the_first_node(cluster)?;
    let found = process::text(&cluster.nodes[1].try_quorate(&["doctor", "--json"])?);
    found.must_have([&format!("{first} is 2001:db8:1::11, 10.77.1.1, but has no route to 2001:db8:2::11")[..]])
}

fn radius_status_finds_the_first_node(cluster: &Cluster) -> Result<()> {
    let (api, secret) = (cluster.nodes[0].api(), cluster.folder().join("secret"));
    api.add_application(users::APPLICATION, &["password", "code"])?;
    users::create_client(&api, "second", Network::address(1), SECRET, false)?;
    fs::write(&secret, SECRET)?;
    let (port, secret) = (cluster.nodes[0].radius.port(), secret.display());
    let line = format!("radius status --server n1.test:{port} --secret-file {secret} --tries 1");
    cluster.nodes[1].cli(&line).map(drop)
}

/// A node that listens on `[::]`, advertises its name, and has [`HOSTS`] as its hosts file.
fn machine(network: &Network, cluster: &Cluster, at: usize) -> Result<Node> {
    let prepare = "echo 1 >/proc/sys/net/ipv6/bindv6only && ip address add 2001:db8:1::1/64 dev eth0 nodad";
    process::succeed(network.shell(at, prepare))?;
    let mut node = cluster.prepare(Network::address(at), Some(network.machine(at)))?;
    let (ip, name) = (Network::address(at), &node.name);
    let config = node
        .config()
        .replace(&format!("advertise = \"{ip}"), &format!("advertise = \"{name}.test"));
    fs::write(node.config_file(), config.replace(&ip.to_string(), "[::]"))?;

    let (hosts, script) = (node.home.join("hosts"), node.home.join("quorate"));
    fs::write(&hosts, HOSTS)?;
    let with_hosts = r#"exec unshare --mount sh -c 'mount --bind "$0" /etc/hosts && exec "$@"'"#;
    fs::write(
        &script,
        format!("#!/bin/sh\n{with_hosts} {hosts:?} {:?} \"$@\"\n", process::quorate()?),
    )?;
    fs::set_permissions(&script, Permissions::from_mode(0o755))?;
    node.program = Some(script);
    Ok(node)
}

//! A replica with no open port, behind NAT or a proxy.

use std::fs::{self, Permissions};
use std::net::{SocketAddr, TcpStream};
use std::os::unix::fs::PermissionsExt;

use anyhow::{Result, ensure};
use cluster_tests::process::{self, Background, copy_folder};
use cluster_tests::rolling::with_machines;
use cluster_tests::{Cluster, Expect, Node, limits, namespaces::Network, ports, wait};

use super::until_links_use;

const OUTBOUND_ONLY: &str = "outbound_only = true\n";

#[test]
fn a_replica_behind_nat_keeps_its_seat_through_new_addresses_leaders_and_a_clone() -> Result<()> {
    const BRANCH: usize = 3;
    let network = Network::build(5)?;
    network.translate(BRANCH, 1)?;
    with_machines(&network, 3, |cluster| {
        let mut users = cluster.add_users("u", 3)?;
        cluster.nodes[0].cli("settings sites --local-reads")?;
        let node = prepare(&network, cluster, BRANCH, OUTBOUND_ONLY)?;
        cluster.join_prepared(node, &["--replica"])?;
        cluster.until_role(BRANCH, &["replica"])?;
        until_links_use(cluster, "tcp", 3)?;
        let port = cluster.nodes[BRANCH].cluster.port();
        process::succeed(network.shell(BRANCH, &format!("test -z \"$(ss -Hlntu sport = :{port})\"")))?;
        cluster.nodes[0].cli("status")?.must_have(["(outbound only)"])?;
        cluster.nodes[0].exits_with(3, &["promote", "n4"], "only dials out")?;
        serves(cluster, BRANCH)?;
        cluster.accepts(BRANCH, &mut users[0])?;

        network.translate(BRANCH, 2)?;
        serves(cluster, BRANCH)?;
        let leader = cluster.leader()?;
        cluster.nodes[leader].kill()?;
        cluster.leader()?;
        serves(cluster, BRANCH)?;
        cluster.accepts(BRANCH, &mut users[1])?;
        cluster.restart(leader)?;
        ensure!(
            !cluster.has_logged("a copy of a running node"),
            "a second tunnel is no clone"
        );

        a_clone_stops(&network, cluster, BRANCH)?;
        serves(cluster, BRANCH)?;
        cluster.accepts(BRANCH, &mut users[2])
    });
    Ok(())
}

#[test]
fn a_replica_gives_up_its_port_and_is_promoted_when_it_has_one_again() -> Result<()> {
    const BRANCH: usize = 2;
    let network = Network::build(3)?;
    with_machines(&network, 2, |cluster| {
        cluster.nodes[0].cli("settings sites --local-reads")?;
        cluster.join_prepared(prepare(&network, cluster, BRANCH, "")?, &["--replica"])?;
        cluster.until_role(BRANCH, &["replica"])?;
        let restart_with = |cluster: &mut Cluster, lines: &str| {
            cluster.nodes[BRANCH].stop()?;
            cluster.nodes[BRANCH].cluster_lines = lines.to_owned();
            cluster.nodes[BRANCH].write_config()?;
            cluster.restart(BRANCH)?;
            serves(cluster, BRANCH)
        };
        restart_with(cluster, OUTBOUND_ONLY)?;
        cluster.nodes[0].cli("status")?.must_have(["(outbound only)"])?;

        restart_with(cluster, "")?;
        wait::until_ok("the promotion", limits::VOTER, || cluster.nodes[0].cli("promote n3"))?;
        cluster.until_voter(BRANCH)
    });
    Ok(())
}

fn a_clone_stops(network: &Network, cluster: &mut Cluster, original: usize) -> Result<()> {
    let mut clone = prepare(network, cluster, original + 1, OUTBOUND_ONLY)?;
    clone.name.clone_from(&cluster.nodes[original].name);
    clone.write_config()?;
    cluster.nodes[original].stop()?;
    copy_folder(&cluster.nodes[original].data_dir(), &clone.data_dir())?;
    fs::copy(cluster.nodes[original].key_file(), clone.key_file())?;
    cluster.restart(original)?;
    serves(cluster, original)?;
    clone.start()?;
    ensure!(clone.exit_status()?.code() == Some(3));
    ensure!(clone.has_logged("this machine is a copy of a node that is running"));
    ensure!(!cluster.nodes[original].has_ended()?);
    Ok(())
}

#[test]
fn a_replica_joins_through_squid_with_a_password_at_a_port_that_ssl_ports_lists() -> Result<()> {
    const BRANCH: usize = 1;
    const PROXY: usize = 2;
    let network = Network::build(3)?;
    network.block(&format!("iifname to-m{BRANCH} oifname to-m0"))?;
    network.block(&format!("iifname to-m0 oifname to-m{BRANCH}"))?;
    with_machines(&network, 1, |cluster| {
        let second_port = ports::free().port();
        let second = format!("second_tcp_port = {second_port}\n");
        cluster.nodes[0].stop()?;
        cluster.nodes[0].cluster_lines.clone_from(&second);
        cluster.nodes[0].write_config()?;
        cluster.restart(0)?;
        let mut users = cluster.add_users("u", 1)?;

        let proxy = SocketAddr::new(Network::address(PROXY), 3128);
        let _squid = start_squid(&network, cluster, PROXY, second_port)?;
        wait::until_ok("Squid to listen", limits::READY, || Ok(TcpStream::connect(proxy)?))?;
        let password = cluster.folder().join("proxy.password");
        fs::write(&password, "wrong\n")?;
        fs::set_permissions(&password, Permissions::from_mode(0o600))?;
        let lines = format!("{OUTBOUND_ONLY}proxy = \"branch@{proxy}\"\nproxy_password_file = {password:?}\n");
        let mut node = prepare(&network, cluster, BRANCH, &lines)?;
        let (address, token) = (cluster.nodes[0].cluster, cluster.join_token(0)?);
        let join = ["join", &address.to_string(), "--token", &token, "--replica"];
        let tried = format!("TCP port {} through the proxy", address.port());
        process::words(&node.try_quorate(&join)?).must_have([&tried[..], "403"])?;
        node.cluster_lines.push_str(&second);
        node.write_config()?;
        process::words(&node.try_quorate(&join)?).must_have(["407"])?;

        fs::write(&password, "secret\n")?;
        cluster.join_prepared(node, &["--replica"])?;
        cluster.until_role(BRANCH, &["replica"])?;
        cluster.accepts(BRANCH, &mut users[0])?;
        let command = cluster.nodes[BRANCH].cli("join-token create")?;
        command.must_have([&format!("quorate join {address} ")[..]])
    });
    Ok(())
}

/// Starts Squid with Debian's settings, the manual's line, and the password `secret` for the user `branch`.
fn start_squid(network: &Network, cluster: &Cluster, at: usize, port: u16) -> Result<Background> {
    let file = cluster.folder().join("squid.conf");
    let lines = format!(
        "auth_param basic program /usr/bin/sed -u -e s/^branch.secret$/OK/ -e /^OK$/!s/.*/ERR/\n\
         acl SSL_ports port {port}\nacl branches proxy_auth REQUIRED\n{}\n\
         pid_filename none\naccess_log none\ncache_log /dev/null\npinger_enable off\nvisible_hostname proxy\n\
         dns_nameservers 127.0.0.1\nshutdown_lifetime 0 seconds\n",
        fs::read_to_string("/etc/squid/squid.conf")?
            .replace("http_access allow localhost\n", "http_access allow branches\n")
    );
    fs::write(&file, lines)?;
    // The name keeps its shared memory apart from that of any other Squid.
    let line = format!("exec squid -N -n test{} -f {}", std::process::id(), file.display());
    Background::logging_to(&cluster.folder().join("squid.log"), &mut network.shell(at, &line))
}

fn prepare(network: &Network, cluster: &Cluster, at: usize, lines: &str) -> Result<Node> {
    let mut node = cluster.prepare(Network::address(at), Some(network.machine(at)))?;
    node.cluster_lines = lines.to_owned();
    node.write_config()?;
    Ok(node)
}

/// Waits until the replica has applied a new entry, is ready, and holds a read lease.
fn serves(cluster: &Cluster, replica: usize) -> Result<()> {
    cluster.join_token(cluster.leader()?)?;
    cluster.converged()?;
    cluster.nodes[replica].ready()?;
    wait::until_true("a read lease", limits::READY, || {
        Ok(cluster.nodes[replica].metric("quorate_read_lease_held")? == 1.0)
    })
}

/// An isolation starts only after 30 s.
mod extended {
    use cluster_tests::cluster::{ACCEPTED, audit};

    use super::*;
    use crate::programs::isolation::next_code;

    #[test]
    fn a_replica_without_a_port_serves_in_isolation_and_hands_in_its_journal() -> Result<()> {
        let network = Network::build(2)?;
        network.translate(1, 1)?;
        with_machines(&network, 1, |cluster| {
            let user = cluster.add_users("u", 1)?.remove(0);
            cluster.join_prepared(prepare(&network, cluster, 1, OUTBOUND_ONLY)?, &["--replica"])?;
            cluster.until_role(1, &["replica"])?;
            cluster.nodes[0].cli("client set passcode-only --isolation-nodes n2 --isolation-level 2")?;
            cluster.nodes[0].api().until_allowed("n2")?;
            network.cut_off(1)?;
            cluster.nodes[1].api().until_isolated()?;
            ensure!(cluster.passcode_login(1, &user.name, &next_code(&user))?.is_accept());
            network.reconnect()?;
            cluster.nodes[1].api().until_returned()?;
            wait::until_true("the login in the voter's audit log", limits::READY, || {
                let records = audit(&cluster.nodes[0].api(), &user.name)?;
                Ok(records.iter().any(|record| record["kind"] == ACCEPTED))
            })
        });
        Ok(())
    }
}

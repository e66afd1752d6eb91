//! Clients that were set up with an earlier release keep working after a recovery and a restore.

use std::net::SocketAddr;
use std::{fs, process::Command};

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{self, Client};
use cluster_tests::process::Background;
use cluster_tests::users::{self, PASSWORD};
use cluster_tests::{Cluster, Expect, Node, Person, limits, otp, ports, released, repository, wait, with_cluster_on};

use crate::programs::prometheus::{Prometheus, bearer};
use crate::programs::recover_clients::{back_up, restore};
use crate::programs::windows_logon::{machine::Machine, machine_token};
use crate::root::pam::Linux;

#[test]
fn clients_that_were_set_up_with_release_0_3_need_no_change() {
    let ground = released::V0_3.environment();
    with_cluster_on(ground, 2, |cluster| {
        let clients = Clients::set_up(cluster)?;
        let backup = back_up(&cluster.nodes[0])?;
        for node in 0..2 {
            cluster.nodes[node].stop()?;
            cluster.nodes[node].program = None;
            cluster.restart(node)?;
        }
        wait::for_command("the upgrade", limits::READY, || {
            cluster.nodes[0].cli("upgrade finalize")
        })?;
        cluster.nodes.iter_mut().try_for_each(Node::stop)?;

        let printed = cluster.nodes[0].cli("recover --gone n2")?;
        printed.must_have(["keeps the CA"])?;
        cluster.restart(0)?;
        clients.work(cluster, "alice")?;

        cluster.nodes[1].start()?;
        ensure!(cluster.nodes[1].exit_status()?.code() == Some(3));
        clients.sees(r#"ALERTS{alertname="QuorateFormerNode"}"#)?;

        restore(&mut cluster.nodes[0], &backup, "")?.must_have(["keeps the CA"])?;
        clients.work(cluster, "bob")
    });
}

/// Each has its own copy of the CA, or its fingerprint, from the time when it was set up.
struct Clients {
    balancer: SocketAddr,
    _haproxy: Background,
    script_token: String,
    prometheus: Prometheus,
    linux: Linux,
    windows: Machine,
}

impl Clients {
    fn set_up(cluster: &Cluster) -> Result<Clients> {
        let (node, balancer) = (&cluster.nodes[0], ports::free());
        Ok(Clients {
            balancer,
            _haproxy: haproxy(cluster, balancer)?,
            script_token: bearer(node, "script --role admin")?,
            prometheus: Prometheus::start(cluster, &bearer(node, "prometheus --metrics")?)?,
            linux: Linux::start(cluster)?,
            windows: Machine::enrol(cluster, &machine_token(cluster)?, "walter")?,
        })
    }

    /// `newcomer` is an account on the Linux machine. A new authenticator app does not have to wait.
    fn work(&self, cluster: &Cluster, newcomer: &str) -> Result<()> {
        wait::until_ok("the API behind the balancer", limits::READY, || {
            let request = http::Request::get("/api/v1/users").bearer(&self.script_token);
            Client::plain(self.balancer)
                .send(&request)?
                .text()?
                .must_have(["walter"])
        })?;
        self.sees(&format!("up == 1 and timestamp(up) > {}", otp::now_s()))?;

        let mut user = Person::new(newcomer);
        users::import_all(&cluster.api()?, &[user.clone()])?;
        ensure!(self.linux.sudo(newcomer, &[PASSWORD, &user.code()])? == "root\n");

        cluster.nodes[0].quorate(&["token", "verify", &self.windows.token, &self.windows.code()])?;
        self.windows.log_on()
    }

    fn sees(&self, query: &str) -> Result<()> {
        wait::for_command(query, limits::VOTER, || self.prometheus.finds(query))
    }
}

/// The shipped configuration, with the nodes' addresses and name, and without TLS towards its own clients.
fn haproxy(cluster: &Cluster, address: SocketAddr) -> Result<Background> {
    let folder = cluster.folder().join("haproxy");
    fs::create_dir(&folder)?;
    fs::copy(cluster.nodes[0].ca_file(), folder.join("quorate-ca.pem"))?;
    let shipped = fs::read_to_string(repository("ops/haproxy/haproxy.cfg"))?;
    let (settings, _) = shipped.split_once("    server ").context("no servers")?;
    let mut settings = settings
        .replace(":443 ssl crt /etc/haproxy/mfa.example.org.pem", &address.to_string())
        .replace("/etc/haproxy/", "")
        .replace("mfa.example.org", "localhost");
    for node in &cluster.nodes {
        settings += &format!("    server {} {}\n", node.name, node.https);
    }
    fs::write(folder.join("haproxy.cfg"), settings)?;
    Background::start(
        Command::new("haproxy")
            .args(["-db", "-f", "haproxy.cfg"])
            .current_dir(folder),
    )
}

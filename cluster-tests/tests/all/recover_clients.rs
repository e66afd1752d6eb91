//! What surrounds a cluster keeps working after a recovery and a restore: the clients that trust its CA, and the users
//! whose logins a risk policy rates.

use std::net::{Ipv4Addr, SocketAddr};
use std::{fs, process::Command};

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{self, Client};
use cluster_tests::process::Background;
use cluster_tests::users::{self, APPLICATION, PASSWORD};
use cluster_tests::{
    Cluster, Environment, Expect, Node, Person, limits, otp, ports, released, repository, wait, wire::Request,
    with_cluster, with_cluster_on,
};
use serde_json::json;

use crate::certificates::serves_https;
use crate::pam::Linux;
use crate::prometheus::{Prometheus, bearer};
use crate::windows_logon::{machine::Machine, machine_token};

#[test]
fn clients_that_were_set_up_with_release_0_3_need_no_change() {
    let Some(program) = released::V0_3.program() else {
        return;
    };
    let ground = Environment {
        program: Some(program),
        ..Default::default()
    };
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

#[test]
fn the_ca_is_replaced_on_request_and_if_its_key_may_have_been_stolen() {
    with_cluster(1, |cluster| {
        let windows = Machine::enrol(cluster, &machine_token(cluster)?, "walter")?;
        let node = &mut cluster.nodes[0];
        let (backup, pinned) = (back_up(node)?, node.home.join("pinned.pem"));
        fs::copy(node.ca_file(), &pinned)?;
        let is_replaced = |node: &Node, printed: String| {
            serves_https(node, &node.ca_file())?;
            ensure!(serves_https(node, &pinned).is_err(), "the previous CA still signs");
            printed.must_have(["The CA was replaced", "Prometheus", "PAM", "CaFile"])
        };

        node.stop()?;
        let printed = node.cli("recover --reverted --new-ca")?;
        node.start_and_wait()?;
        is_replaced(node, printed)?;
        let printed = restore(node, &backup, "--new-ca")?;
        is_replaced(node, printed)?;
        wait::until_ok("the machine", limits::READY, || Ok(windows.agent().check_in()?))?;

        node.cli("key rotate --grace 0")?;
        let printed = restore(node, &backup, "")?;
        printed.must_have(["--keep-ca"])?;
        is_replaced(node, printed)?;
        restore(node, &backup, "--keep-ca")?;
        let error = windows
            .agent()
            .check_in()
            .err()
            .context("the machine trusts the replaced CA")?;
        error.to_string().must_have(["not trusted"])?;
        serves_https(node, &pinned)
    });
}

#[test]
fn users_who_cannot_be_stepped_up_log_in_from_where_they_did_before() {
    const HOME: Ipv4Addr = Ipv4Addr::new(203, 0, 113, 7);
    const ELSEWHERE: Ipv4Addr = Ipv4Addr::new(198, 51, 100, 7);
    let only_home_works = |cluster: &Cluster| {
        ensure!(is_accepted_from(cluster, HOME)?, "the user is locked out");
        ensure!(!is_accepted_from(cluster, ELSEWHERE)?, "the policy is not enforced");
        Ok(())
    };
    with_cluster(1, |cluster| {
        let (node, api) = (&cluster.nodes[0], cluster.api()?);
        users::import_all(&api, &[Person::new("alice")])?;
        let modes = json!({"one_step": true, "two_step": false, "passcode_only": false});
        api.patch("/api/v1/clients/gateway", &json!({"modes": modes}))?;
        node.cli("client delete passcode-only --yes")?;
        node.cli("risk-policy create staff")?;
        node.cli(&format!(
            "application change {APPLICATION} --factor password --risk-policy staff --risk-factor code"
        ))?;
        ensure!(is_accepted_from(cluster, HOME)?);
        node.cli("risk-policy change staff --mode enforce --allow-lockout")?;
        only_home_works(cluster)?;
        let backup = back_up(node)?;

        cluster.nodes[0].stop()?;
        cluster.nodes[0].cli("recover --reverted")?;
        cluster.restart(0)?;
        only_home_works(cluster)?;
        restore(&mut cluster.nodes[0], &backup, "")?;
        only_home_works(cluster)
    });
}

fn is_accepted_from(cluster: &Cluster, address: Ipv4Addr) -> Result<bool> {
    let mut gateway = cluster.gateway();
    let request = Request::calling_from(gateway.secret(), 1, "alice", PASSWORD.as_bytes(), address.into());
    Ok(cluster.reply(&mut gateway, 0, request)?.is_accept())
}

fn back_up(node: &Node) -> Result<String> {
    let file = node.home.join("quorate.backup").display().to_string();
    node.quorate(&["backup", "create", &file])?;
    Ok(file)
}

/// Restores on the same machine, starts the node, and returns what `restore` printed.
fn restore(node: &mut Node, backup: &str, options: &str) -> Result<String> {
    node.stop()?;
    fs::remove_dir_all(node.data_dir())?;
    let printed = node.cli(&format!("restore {backup} {options}"))?;
    node.start_and_wait()?;
    Ok(printed)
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

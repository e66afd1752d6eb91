//! `ops/prometheus` with the real Prometheus: its configuration scrapes running nodes with a token, and every query of
//! the dashboard and every selector of the rules finds data.

use std::fs::{self, File};
use std::{net::SocketAddr, path::PathBuf, process::Command};

use anyhow::{Context, Result, ensure};
use cluster_tests::http::{Client, Request, encode};
use cluster_tests::process::{self, Background};
use cluster_tests::{Cluster, Node, limits, ports, repository, users, wait, with_cluster};
use quorate_gateways::ClosedPort;
use serde_json::{Value, json};

#[test]
fn every_alert_passes_its_unit_test() -> Result<()> {
    let mut promtool = Command::new("promtool");
    promtool.args(["test", "rules"]).arg(shipped("rules.test.yml"));
    process::succeed(promtool)?;
    let tests = fs::read_to_string(shipped("rules.test.yml"))?;
    for line in fs::read_to_string(shipped("rules.yml"))?.lines() {
        ensure!(
            line.split_once("alert: ").is_none_or(|(_, name)| tests.contains(name)),
            "no test: {line}"
        );
    }
    Ok(())
}

#[test]
fn every_query_finds_data_and_a_dead_member_raises_its_alert() {
    let closed = ClosedPort::new();
    with_cluster(2, |cluster| {
        let node = &mut cluster.nodes[0];
        node.sections = format!(
            "[metrics]\nnetworks = [\"127.0.0.9\"]\n[backup]\ndirectory = \"{}/backups\"\n\
             [[syslog]]\naddress = \"127.0.0.1:{}\"\ntransport = \"tcp\"\n",
            node.home.display(),
            closed.number()
        );
        fs::create_dir(node.home.join("backups"))?;
        node.write_config()?;
        node.stop()?;
        cluster.restart(0)?;
        let node = &cluster.nodes[0];
        let token = bearer(node, "prometheus --metrics")?;
        only_those_read_metrics_who_may(node, &token)?;
        let shop = connect_services(node, closed.number())?;
        let prometheus = Prometheus::start(cluster, &token)?;
        // A rate needs a counter that grows between two scrapes.
        for query in queries()? {
            wait::for_command(&query, limits::VOTER, || {
                let found = prometheus.finds(&query);
                if found.is_err() {
                    log_in(cluster, &shop)?;
                }
                found
            })?;
        }
        cluster.nodes.iter().try_for_each(promtool_finds_nothing)?;
        cluster.nodes[1].kill()?;
        wait::for_command("the alert", limits::VOTER, || {
            prometheus.finds(r#"ALERTS{alertname="QuorateMemberDown", name="n2"}"#)
        })
    });
}

fn only_those_read_metrics_who_may(node: &Node, token: &str) -> Result<()> {
    let (client, with_token) = (Client::of(node), |path| Request::get(path).bearer(token));
    let allowed = client.clone().with_source("127.0.0.9".parse()?);
    for (client, request, status) in [
        (&client, Request::get("/metrics"), 401),
        (&allowed, Request::get("/metrics"), 200),
        (&client, with_token("/metrics"), 200),
        (&client, with_token("/api/v1/cluster"), 403),
        (&client, with_token("/api/v1/users"), 403),
    ] {
        let response = client.send(&request)?;
        ensure!(response.status == status, "{request:?}: {response}");
    }
    Ok(())
}

/// Creates a gateway, a directory and an API client, and returns the token of the last.
fn connect_services(node: &Node, port: u16) -> Result<String> {
    for line in [
        format!("gateway create mail --smtp starttls://127.0.0.1:{port} --from quorate@example.org"),
        format!("client create shop --api --application {}", users::APPLICATION),
    ] {
        node.cli(&line)?;
    }
    let directory = format!(
        "directory create office --domain office.test --controller ldaps://127.0.0.1:{port} --base dc=test \
         --account cn=quorate,dc=test --account-password-stdin"
    );
    let password = node.home.join("password");
    fs::write(&password, "secret\n")?;
    let mut create = node.command(&Vec::from_iter(directory.split(' ')))?;
    let created = create.stdin(File::open(password)?).output()?;
    ensure!(created.status.success(), "{}", process::text(&created));
    users::import_all(&node.api(), &[cluster_tests::Person::new("alice")])?;
    bearer(node, "shop --client shop")
}

/// One request of each kind: a wrong code, a packet that is dropped, and a login over the API.
fn log_in(cluster: &Cluster, shop: &str) -> Result<()> {
    let (mut client, node) = (cluster.passcode_client(), &cluster.nodes[0]);
    let request = cluster_tests::Person::new("alice").login(client.secret());
    cluster.ask(&mut client, 0, request)?;
    std::net::UdpSocket::bind("127.0.0.1:0")?.send_to(b"no RADIUS", node.radius)?;
    let login = Request::post("/api/v1/logins").json(&json!({"user": "alice", "typed": "wrong"}));
    Client::of(node).send(&login.bearer(shop)).map(drop)
}

/// Those of the dashboard as Grafana would send them, and the selectors in the rules.
fn queries() -> Result<Vec<String>> {
    let text = fs::read_to_string(shipped("dashboard.json"))?;
    let dashboard: Value = serde_json::from_str(&text.replace("$job", "quorate").replace("$__rate_interval", "5m"))?;
    let mut queries = Vec::new();
    for panel in dashboard["panels"].as_array().context("no panels")? {
        for target in panel["targets"].as_array().context("no targets")? {
            queries.push(target["expr"].as_str().context("no query")?.to_owned());
        }
    }
    let rules = fs::read_to_string(shipped("rules.yml"))?;
    let words = rules.split([' ', '\n', '(', ')', '[']);
    // `quorate_console` is a label, not a metric.
    let selectors = words.filter(|word| word.contains("quorate_") && !word.contains("quorate_console"));
    queries.extend(selectors.map(str::to_owned));
    Ok(queries)
}

fn promtool_finds_nothing(node: &Node) -> Result<()> {
    let file = node.home.join("metrics");
    fs::write(&file, node.metrics()?)?;
    let checked = Command::new("promtool")
        .args(["check", "metrics"])
        .stdin(File::open(file)?)
        .output()?;
    ensure!(checked.status.success(), "{}", process::text(&checked));
    Ok(())
}

pub struct Prometheus {
    address: SocketAddr,
    _process: Background,
}

impl Prometheus {
    pub fn start(cluster: &Cluster, token: &str) -> Result<Self> {
        let (folder, address) = (cluster.folder(), ports::free());
        let example = fs::read_to_string(shipped("prometheus.yml"))?.replace(": 5s", ": 1s");
        let (settings, _) = example.split_once("targets:").context("no targets")?;
        let targets = Vec::from_iter(cluster.nodes.iter().map(|node| node.https.to_string()));
        let settings = format!("{settings}targets: {targets:?}\n");
        fs::write(folder.join("prometheus.yml"), settings)?;
        fs::write(folder.join("quorate.token"), token)?;
        fs::copy(shipped("rules.yml"), folder.join("rules.yml"))?;
        fs::copy(cluster.nodes[0].ca_file(), folder.join("quorate-ca.pem"))?;
        let mut command = Command::new("prometheus");
        command.args(["--config.file=prometheus.yml", "--storage.tsdb.path=series"]);
        command.args(["--log.level=warn", &format!("--web.listen-address={address}")]);
        let _process = Background::start(command.current_dir(folder))?;
        Ok(Self { address, _process })
    }

    pub fn finds(&self, query: &str) -> Result<()> {
        let request = Request::post("/api/v1/query").form(&encode(&[("query", query)]));
        let answer = Client::plain(self.address).send(&request)?.json(200)?;
        let mut series = answer["data"]["result"].as_array().into_iter().flatten();
        ensure!(series.any(|one| one["value"][1] != "NaN"), "{answer}");
        Ok(())
    }
}

pub fn bearer(node: &Node, options: &str) -> Result<String> {
    let made = node.cli_json(&format!("api-token create {options}"))?;
    Ok(made["bearer"].as_str().context("no bearer token")?.to_owned())
}

fn shipped(name: &str) -> PathBuf {
    repository("ops/prometheus").join(name)
}

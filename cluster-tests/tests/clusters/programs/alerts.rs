//! Alerts from real nodes, to a receiver in a separate process that checks their signatures independently.

use std::net::{SocketAddr, TcpStream};
use std::{fs, path::PathBuf, process::Command};

use anyhow::{Context, Result, ensure};
use cluster_tests::{
    Cluster, Environment, Expect, Node, crowd::Login, limits, ports, process::Background, radclient, repository,
    risky_logins, wait, with_cluster_on,
};
use quorate_gateways::{ClosedPort, mail_server};
use serde_json::{Value, json};
use tempfile::TempDir;

/// By the default policy.
const WRONG_CODES_TO_LOCK: u32 = 5;

/// The receiver from the tests of the crate `quorate-alerts`.
pub struct Receiver {
    pub address: SocketAddr,
    _process: Background,
    folder: TempDir,
}

impl Receiver {
    pub fn started() -> Result<Self> {
        let folder = tempfile::tempdir()?;
        let address = ports::free();
        fs::write(folder.path().join("secret"), "a secret of the cluster tests\n")?;
        fs::write(folder.path().join("behaviour"), "fine")?;
        let mut python = Command::new("/usr/bin/python3");
        python.arg(repository("node/connectors/alerts/tests/receiver.py"));
        python.arg(address.port().to_string()).arg(folder.path());
        let _process = Background::logging_to(&folder.path().join("log"), &mut python)?;
        wait::until("the receiver to listen", limits::READY, || {
            TcpStream::connect(address).ok()
        })?;
        Ok(Self {
            address,
            _process,
            folder,
        })
    }

    /// Nodes with these rules, which send their alerts to this path of the receiver.
    pub fn ground(&self, rules: &str, path: &str) -> Environment {
        let (url, secret) = (format!("http://{}/{path}", self.address), self.secret_file());
        Environment::with_sections(format!(
            "{rules}\n[[webhook]]\nurl = {url:?}\nsecret_file = {secret:?}\n"
        ))
    }

    pub fn secret_file(&self) -> PathBuf {
        self.folder.path().join("secret")
    }

    /// The file with the requests it received, one per line, with signature and body.
    pub fn file(&self) -> PathBuf {
        self.folder.path().join("received")
    }

    /// The alerts it received. Each must have a valid signature, and the ID given in the header.
    pub fn alerts(&self) -> Result<Vec<Value>> {
        let text = fs::read_to_string(self.file()).unwrap_or_default();
        let whole = text.rfind('\n').map_or("", |end| &text[..end]);
        let mut alerts = Vec::new();
        for line in whole.lines() {
            let request: Value = serde_json::from_str(line)?;
            ensure!(
                request["genuine"] == true && request["key"] == request["body"]["id"],
                "{request}"
            );
            alerts.push(request["body"].clone());
        }
        Ok(alerts)
    }

    /// Waits for an alert of this rule and phase for which `is_it` returns true.
    pub fn until(&self, rule: &str, phase: &str, is_it: impl Fn(&Value) -> bool) -> Result<Value> {
        wait::until_ok(&format!("{rule} to be {phase}"), limits::VOTER, || {
            let alerts = self.alerts()?;
            let fits = |alert: &&Value| alert["rule"] == rule && alert["phase"] == phase && is_it(alert);
            alerts.iter().find(fits).cloned().with_context(|| format!("{alerts:?}"))
        })
    }
}

#[test]
fn the_leader_reports_lockouts_once_and_a_node_reports_its_lost_quorum() {
    let receiver = Receiver::started().expect("a receiver");
    let rules = "[[alert]]\nrule = 'lockouts'\ncount = 2\nwithin_s = 600\n\
                 [[alert]]\nrule = 'quorum_lost'\nafter_s = 2\ninterval_s = 1";
    with_cluster_on(receiver.ground(rules, "quorate"), 3, |cluster| {
        lockouts(cluster, &receiver, 2)?;
        quorum(cluster, &receiver)
    });
}

/// After a crash, a node does not know that the last entry of its log was committed. It applies that entry, here a
/// lockout, once there is a leader again, and that may be the node itself.
#[test]
fn lockouts_are_not_reported_again_after_a_restart() {
    let receiver = Receiver::started().expect("a receiver");
    let rule = "[[alert]]\nrule = 'lockouts'\ncount = 1\nwithin_s = 600\ninterval_s = 1";
    with_cluster_on(receiver.ground(rule, "quorate"), 3, |cluster| {
        lockouts(cluster, &receiver, 1)?;
        cluster.nodes.iter_mut().try_for_each(Node::kill)?;
        cluster.nodes.iter_mut().try_for_each(Node::start)?;
        cluster.nodes.iter().try_for_each(Node::ready)?;
        lock_out(cluster, "later", 1)?;
        receiver.until("lockouts", "continues", |alert| {
            alert["text"].to_string().contains("later")
        })?;
        let alerts = receiver.alerts()?;
        let begun = alerts.iter().filter(|alert| alert["phase"] == "begun");
        ensure!(begun.count() == 1, "{alerts:?}");
        Ok(())
    });
}

/// Locks out this many users, which is as many as the rule requires.
pub fn lockouts(cluster: &Cluster, receiver: &Receiver, count: usize) -> Result<()> {
    lock_out(cluster, "u", count)?;
    let alert = receiver.until("lockouts", "begun", |_| true)?;
    ensure!(alert["count"] == count && alert["urgency"] == "warning", "{alert}");
    Ok(())
}

fn lock_out(cluster: &Cluster, stem: &str, count: usize) -> Result<()> {
    let people = cluster.add_users(stem, count)?;
    let mut client = cluster.passcode_client();
    for attempt in 0..WRONG_CODES_TO_LOCK {
        for person in &people {
            let request = person.login_with(client.secret(), &person.wrong_code(attempt));
            client.send((), Login::with_retries(request, cluster.servers_from(attempt as usize)))?;
        }
        client.all_ended()?;
    }
    Ok(())
}

/// Kills two of three nodes. The third reports that it has lost the quorum, and later that it is back. By then all
/// alerts have arrived, and only the leader has reported the lockouts.
fn quorum(cluster: &mut Cluster, receiver: &Receiver) -> Result<()> {
    let left = cluster.follower()?;
    let name = cluster.nodes[left].name.clone();
    let killed: Vec<usize> = (0..3).filter(|node| *node != left).collect();
    for node in &killed {
        cluster.nodes[*node].kill()?;
    }
    let lost = receiver.until("quorum_lost", "begun", |alert| alert["node"] == name.as_str())?;
    let runbook = format!(
        "https://{}/manual/operate/runbooks/lost-majority",
        cluster.nodes[left].https
    );
    ensure!(
        lost["urgency"] == "critical" && lost["manual"] == runbook.as_str(),
        "{lost}"
    );
    for node in &killed {
        cluster.nodes[*node].start()?;
    }
    cluster.leader()?;
    receiver.until("quorum_lost", "over", |alert| {
        alert["node"] == name.as_str() && alert["since_ms"] == lost["since_ms"]
    })?;
    let alerts = receiver.alerts()?;
    let is_lockout = |alert: &&Value| alert["rule"] == "lockouts" && alert["phase"] == "begun";
    ensure!(alerts.iter().filter(is_lockout).count() == 1, "{alerts:?}");
    Ok(())
}

#[test]
fn a_gateway_and_a_directory_that_are_down_are_reported_by_mail() {
    let mailbox = mail_server(&[], None);
    let sections = "\n[[alert]]\nrule = \"gateway_down\"\nafter_s = 1\n\
                   \n[[alert]]\nrule = \"directory_down\"\nafter_s = 1\n\
                   \n[[mail]]\nto = \"operators@example.org\"\n";
    with_cluster_on(Environment::with_sections(sections), 1, |cluster| {
        let (api, nobody) = (cluster.api()?, ClosedPort::new());
        api.add_mail_gateway(mailbox.port("port"))?;
        let url = format!("http://127.0.0.1:{}/ok", nobody.number());
        let sms = json!({"name": "provider", "channels": ["sms"], "settings": {"kind": {"http": {"url": url}}}});
        api.post("/api/v1/gateways", &sms)?;
        let tested = api.post("/api/v1/gateways/provider/test", &json!({"address": "+491711234567"}))?;
        ensure!(tested["steps"][0]["outcome"] == "failed", "{tested}");
        let office = json!({"name": "office", "domain": "example.org", "settings": {
            "controllers": [format!("plain://127.0.0.1:{}", nobody.number())], "base": "dc=example",
            "account": "cn=quorate", "account_password": "secret",
        }});
        api.post("/api/v1/directories", &office)?;
        radclient::ask(cluster.nodes[0].radius, "alice@example.org", "secret", None)?;
        let letters = String::from_iter(mailbox.wait_for(2).iter().map(|letter| letter["content"].to_string()));
        letters.must_have(["Message gateway provider is down", "Directory office is down"])?;
        letters.must_have(["Manual: https://", "/manual/operate/alerts#a-directory-is-down"])?;
        let metric = cluster.nodes[0].metric("quorate_gateway_up{gateway=\"provider\"}")?;
        ensure!(metric == 0.0, "{metric}");
        Ok(())
    });
}

#[test]
fn an_address_source_is_reported_until_it_has_loaded() {
    let receiver = Receiver::started().expect("a receiver");
    let rule = "[[alert]]\nrule = 'address_source_stale'\nafter_s = 0\ninterval_s = 1";
    with_cluster_on(receiver.ground(rule, "quorate"), 1, |cluster| {
        let (node, file) = (&cluster.nodes[0], cluster.folder().join("exits").display().to_string());
        std::fs::write(&file, "0.0.0.0/0")?;
        node.quorate(&["address-source", "create", "exits", "--kind", "tor", "--file", &file])?;
        let alert = receiver.until("address_source_stale", "begun", |alert| alert["subject"] == "exits")?;
        alert["text"].to_string().must_have(["has no data"])?;
        std::fs::write(&file, "192.0.2.1")?;
        node.quorate(&["address-source", "refresh", "exits"])?;
        receiver.until("address_source_stale", "over", |_| true).map(drop)
    });
}

#[test]
fn high_risk_logins_and_spraying_are_reported_and_counted_once() {
    let receiver = Receiver::started().expect("a receiver");
    let rules = "[[alert]]\nrule = 'high_risk_login'\n[[alert]]\nrule = 'password_spraying'";
    with_cluster_on(receiver.ground(rules, "quorate"), 2, |cluster| {
        risky_logins::play(cluster, "gateway")?;
        receiver.until("high_risk_login", "begun", |alert| alert["subject"] == "phished")?;
        let spraying = receiver.until("password_spraying", "begun", |_| true)?;
        spraying["text"]
            .to_string()
            .must_have([risky_logins::SPRAYING_ADDRESS])?;
        until_risk_metrics(&cluster.nodes[0], [3.0, 1.0, 2.0, 1.0, 1.0])?;
        let alerts = receiver.alerts()?;
        ensure!(
            alerts.iter().filter(|it| it["phase"] == "begun").count() == 2,
            "{alerts:?}"
        );
        // The statistics count these logins again after a crash, which must not look like new High logins.
        cluster.nodes[0].kill()?;
        cluster.restart(0)?;
        cluster.converged()?;
        until_risk_metrics(&cluster.nodes[0], [0.0, 0.0, 0.0, 0.0, 1.0])
    });
}

fn until_risk_metrics(node: &Node, expected: [f64; 5]) -> Result<()> {
    let names = [
        "quorate_risk_logins_total{level=\"safe\"}",
        "quorate_risk_logins_total{level=\"high\"}",
        "quorate_risk_step_ups_total",
        "quorate_risk_refusals_total",
        "quorate_risk_spraying_addresses",
    ];
    wait::until_ok("the risk metrics", limits::VOTER, || {
        ensure!(
            node.metric("quorate_statistics_behind_records")? == 0.0,
            "still counting"
        );
        let found = names.map(|name| node.metric(name).ok());
        ensure!(found == expected.map(Some), "{found:?}");
        Ok(())
    })
}

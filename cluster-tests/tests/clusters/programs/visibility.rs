//! What an operator sees: a member that is down, a node that was removed, the live view, and the support bundle.

use std::fs::{self, File};
use std::process::{Command, Stdio};

use anyhow::{Context, Result, ensure};
use cluster_tests::{
    Cluster, Environment, Expect, Node, cluster::SECRET, limits, process, users, wait, with_cluster, with_cluster_on,
};

use crate::programs::guide::{Stage, perform};

const REMOVED: &str = "this node was removed from its cluster";

#[test]
fn a_dead_member_is_named_on_every_node_and_told_of_its_removal() {
    let sections = "[[alert]]\nrule = \"member_down\"\nafter_s = 0\n";
    with_cluster_on(Environment::with_sections(sections), 3, |cluster| {
        cluster.nodes[2].kill()?;
        cluster.nodes[..2].iter().try_for_each(says_down)?;

        // A node that starts later learns from the other since when. Its own start is at least 3 s after that.
        let since_ms = down_since_ms(&cluster.nodes[0])?;
        cluster.nodes[1].kill()?;
        cluster.restart(1)?;
        wait::until_true("both to name the same time", limits::READY, || {
            Ok(down_since_ms(&cluster.nodes[1])?.abs_diff(since_ms) < 2_000)
        })?;

        cluster.nodes[cluster.leader()?].quorate(&["remove", "n3", "--yes"])?;
        for _ in 0..3 {
            cluster.nodes[2].exits_with(3, &["run"], REMOVED)?;
        }
        let log = fs::read_to_string(cluster.nodes[0].log_file())?;
        ensure!(log.matches("refused a node").count() <= 1, "{log}");
        ensure!(!cluster.nodes[0].metrics()?.contains("n3"));
        the_last_but_one_stops_only_when_it_is_not_needed(cluster)
    });
}

fn says_down(node: &Node) -> Result<()> {
    let since_ms = wait::until_ok("n3 to be down", limits::READY, || down_since_ms(node))?;
    for command in ["status", "doctor"] {
        let told = String::from_utf8(node.try_quorate(&[command])?.stdout)?;
        ensure!(told.contains("n3: down since 20"), "{told}");
    }
    wait::until_ok("the metric and the alert", limits::READY, || {
        let since_s = node.metric("quorate_member_down_since_timestamp_seconds")?;
        ensure!((since_s - since_ms as f64 / 1e3).abs() < 2.0 && node.metric("quorate_raft_voters_up")? == 2.0);
        node.wait_for_log("the node n3 has been down since 20")?;
        Ok(())
    })
}

fn down_since_ms(node: &Node) -> Result<u64> {
    node.status()?["nodes"][2]["down_since_ms"]
        .as_u64()
        .context("n3 is not down")
}

fn the_last_but_one_stops_only_when_it_is_not_needed(cluster: &mut Cluster) -> Result<()> {
    let leader = cluster.leader()?;
    let other = cluster.nodes[1 - leader].name.clone();
    cluster.nodes[leader].quorate(&["remove", &other, "--yes"])?;
    cluster.nodes[1 - leader].ended()?;
    cluster.nodes[1 - leader].wait_for_log(REMOVED)?;
    cluster.nodes[leader].ready()
}

#[test]
fn the_live_view_follows_logins_and_a_stop_in_80_columns() {
    with_cluster(1, |cluster| {
        let (node, screen) = (&cluster.nodes[0], cluster.folder().join("screen"));
        let line = format!(
            "stty cols 80 rows 24; exec {} status --watch",
            process::quorate()?.display()
        );
        let mut terminal = Command::new("script")
            .args(["--quiet", "--command", &line, "/dev/null"])
            .env("QUORATE_CONFIG", node.config_file())
            .stdin(Stdio::piped())
            .stdout(File::create(&screen)?)
            .spawn()?;
        let watched = log_in_and_stop(cluster, |words| {
            wait::until(words, limits::READY, || {
                fs::read_to_string(&screen).ok()?.contains(words).then_some(())
            })
        });
        terminal.kill()?;
        terminal.wait()?;
        let shown = fs::read_to_string(&screen)?;
        let shown = ["\x1b[H", "\x1b[K", "\x1b[J"]
            .iter()
            .fold(shown, |text, control| text.replace(control, ""));
        ensure!(shown.lines().all(|line| line.chars().count() <= 80), "{shown}");
        watched.context(shown)
    });
}

fn log_in_and_stop(cluster: &mut Cluster, shows: impl Fn(&str) -> Result<()>) -> Result<()> {
    shows("0.0 per second accepted")?;
    let mut person = users::import(&cluster.api()?, "u", 1)?.remove(0);
    let mut client = cluster.passcode_client();
    for request in [
        person.login(client.secret()),
        person.login_with(client.secret(), &person.wrong_code(0)),
    ] {
        cluster.ask(&mut client, 0, request)?;
    }
    shows("0.1 per second accepted")?;
    shows("rejected: wrong_code")?;
    cluster.nodes[0].stop()?;
    shows("no node is running")
}

#[test]
fn the_chapter_on_monitoring_works_and_its_bundle_has_no_secret() {
    let receiver = crate::programs::alerts::Receiver::started().expect("a receiver");
    let rule = "# hunter2\n[[alert]]\nrule = \"lockouts\"\ncount = 1";
    with_cluster_on(receiver.ground(rule, "hunter2"), 1, |cluster| {
        let person = users::import(&cluster.api()?, "zelda", 1)?.remove(0);
        let mut client = cluster.passcode_client();
        for attempt in 0..12 {
            let request = person.login_with(client.secret(), &person.wrong_code(attempt));
            cluster.ask(&mut client, 0, request)?;
        }
        let (node, join_token) = (&cluster.nodes[0], cluster.join_token(0)?);
        node.wait_for_log("zelda")?;
        let file = cluster.folder().join("support.txt").display().to_string();
        let log = node.log_file().display().to_string();
        let stage = Stage::default().replace("support.txt", format!("{file} --log {log}"));
        perform(cluster, "operate/monitoring", &stage)?;

        let (node, bundle) = (&cluster.nodes[0], fs::read_to_string(&file)?);
        bundle.must_have(["[[webhook]]", "flush speed", "wrong_code"])?;
        bundle.must_have(["quorate_build_info", "ready to serve"])?;
        let keys = fs::read_to_string(receiver.secret_file())? + &fs::read_to_string(node.key_file())?;
        let secrets = ["hunter2", "zelda", "qat1", "PRIVATE KEY"];
        let secrets = secrets.into_iter().chain([SECRET, users::PASSWORD, &join_token]);
        for secret in keys.lines().filter(|line| line.len() > 8).chain(secrets) {
            ensure!(!bundle.contains(secret), "the bundle has {secret}");
        }
        let again = node.try_quorate(&["support-bundle", &file, "--log", &log])?;
        ensure!(
            !again.status.success() && fs::read_to_string(&file)? == bundle,
            "it was overwritten"
        );
        Ok(())
    });
}

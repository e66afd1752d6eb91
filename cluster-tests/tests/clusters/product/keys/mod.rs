//! The application key: where it comes from, its rotation, and what a thief finds.

mod guide;
pub mod scan;
mod sources;

use std::process::{Command, Output};

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, Expect, Node, Person, cluster::Environment, crowd::Login, limits, process, wait};

pub const ROTATE: [&str; 4] = ["key", "rotate", "--grace", "0"];

/// Nodes whose files are small enough to be read to their ends.
pub fn ground() -> Environment {
    Environment::with_sections("\n[limits]\ndisk_reserve_mib = 1\n")
}

/// Runs a command with these lines on its standard input.
fn typing(node: &Node, lines: &str, arguments: &[&str]) -> Result<Output> {
    let mut bash = Command::new("bash");
    bash.args(["-c", r#""$@" <<< "$0""#, lines]).arg(process::quorate()?);
    bash.args(arguments).env("QUORATE_CONFIG", node.config_file());
    process::finish(bash)
}

/// The command has ended with this exit code, and said these words.
fn says(output: &Output, code: i32, words: &str) -> Result<()> {
    let said = process::words(output);
    ensure!(output.status.code() == Some(code), "{}: {said}", output.status);
    said.must_have([words])
}

/// Waits for a phase of the rotation, and for every running node's answer.
pub fn reaches(node: &Node, phase: &str, answering: usize) -> Result<()> {
    wait::until_ok(phase, limits::VOTER, || {
        let status = node.api().get("/api/v1/key")?;
        let nodes = status["nodes"].as_array().context("no nodes")?.iter();
        let answers = nodes.filter(|node| node["state"] != "no_answer").count();
        ensure!(status["phase"] == phase && answers == answering, "{status}");
        Ok(())
    })
}

pub fn logs_in(cluster: &Cluster, node: usize, person: &mut Person) -> Result<()> {
    let mut client = cluster.passcode_client();
    let request = person.login(client.secret());
    let reply = client.ask(Login::with_retries(request, vec![cluster.nodes[node].radius]))?;
    ensure!(
        reply.as_ref().is_some_and(|reply| reply.is_accept()),
        "node {node}: {reply:?}"
    );
    Ok(())
}

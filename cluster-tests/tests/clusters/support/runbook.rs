//! Follows a page of `docs/guide/operate/runbooks` as an operator would: block by block, each on the machine that the test
//! names. Between two blocks, the test can look at the cluster.
//!
//! Nodes under test have no service manager, no user of their own and other paths. So the harness carries out lines
//! such as `systemctl stop quorate`, and the standard paths become those of the node.

use std::collections::VecDeque;

use anyhow::{Context, Result, bail, ensure};
use cluster_tests::{Node, process};
use rustix::process::Signal;

use crate::programs::guide::{blocks, shell};

/// The `sh` blocks of a runbook that have not been run yet.
pub struct Runbook {
    blocks: VecDeque<String>,
    examples: Vec<(&'static str, String)>,
}

impl Runbook {
    pub fn open(page: &str) -> Result<Self> {
        Ok(Self {
            blocks: blocks(&format!("operate/runbooks/{page}"), "sh")?.into(),
            examples: Vec::new(),
        })
    }

    /// From now on, this value takes the place of an example in the text.
    pub fn fill_in(&mut self, example: &'static str, value: impl Into<String>) {
        self.examples.retain(|(known, _)| *known != example);
        self.examples.push((example, value.into()));
    }

    /// Runs the next block in the node's home, and returns what it printed. Every command must succeed.
    pub fn step(&mut self, node: &mut Node) -> Result<String> {
        let block = self.blocks.pop_front().context("the runbook has no further block")?;
        let (mut printed, mut script) = (String::new(), String::new());
        for line in self.place(&block, node).lines() {
            match line.split_whitespace().collect::<Vec<_>>()[..] {
                ["systemctl", verb, "quorate", ..] | ["systemctl", verb, "--now", "quorate", ..] => {
                    printed += &shell(node, &node.home, &std::mem::take(&mut script))?;
                    manage(node, verb)?;
                }
                _ => script.extend([line, "\n"]),
            }
        }
        Ok(printed + &shell(node, &node.home, &script)?)
    }

    /// Fails if the test has left out a block.
    pub fn finish(self) -> Result<()> {
        ensure!(self.blocks.is_empty(), "not run: {:?}", self.blocks);
        Ok(())
    }

    fn place(&self, block: &str, node: &Node) -> String {
        let examples = self.examples.iter();
        examples
            .fold(block.to_owned(), |text, (example, value)| text.replace(example, value))
            .replace("runuser -u quorate -- ", "")
            .replace("/var/lib/quorate", &node.data_dir().to_string_lossy())
            .replace("/etc/quorate", &node.home.to_string_lossy())
    }
}

fn manage(node: &mut Node, verb: &str) -> Result<()> {
    node.has_ended()?;
    match verb {
        "start" | "enable" => node.start(),
        "stop" | "disable" if node.is_running() => node.stop(),
        "stop" | "disable" => Ok(()),
        "restart" => manage(node, "stop").and_then(|()| node.start()),
        "reload" => process::signal(node.pid()?, Signal::HUP),
        _ => bail!("the harness cannot {verb} a node"),
    }
}

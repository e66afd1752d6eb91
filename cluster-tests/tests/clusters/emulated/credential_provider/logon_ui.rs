//! Drives the stand-in for LogonUI, `node/clients/windows/examples/logonui`.

use std::io::{BufRead, BufReader, Write};
use std::process::{Child, Stdio};
use std::sync::mpsc::{self, Receiver};
use std::thread;

use anyhow::{Context, Result, ensure};
use cluster_tests::limits;
use serde_json::{Value, json};

use super::machine::Machine;

/// The Windows password of every account in the stand-in.
pub const PASSWORD: &str = "Pässwort 🔑";

pub struct LogonUi {
    process: Child,
    lines: Receiver<String>,
}

impl LogonUi {
    pub fn start(machine: &Machine) -> Result<Self> {
        let mut command = machine.program("examples/logonui.exe");
        let mut process = command.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn()?;
        let output = BufReader::new(process.stdout.take().context("no output")?);
        let (sender, lines) = mpsc::channel();
        thread::spawn(move || {
            output
                .lines()
                .map_while(Result::ok)
                .try_for_each(|line| sender.send(line))
        });
        Ok(Self { process, lines })
    }

    pub fn send(&self, command: &[&str]) -> Result<Step> {
        writeln!(self.process.stdin.as_ref().context("no input")?, "{}", json!(command))?;
        let line = self
            .lines
            .recv_timeout(limits::READY)
            .with_context(|| format!("no result for {command:?}"))?;
        Ok(Step(serde_json::from_str(&line)?))
    }

    /// Types into a text box and presses the submit button.
    pub fn enter(&self, label: &str, text: &str) -> Result<Step> {
        self.send(&["type", label, text])?;
        self.send(&["submit"])
    }

    /// Opens a new screen, and submits a name with the correct password.
    pub fn start_logon(&self, usage: &str, user: &str) -> Result<Step> {
        self.send(&["open", usage])?;
        self.send(&["type", "User name", user])?;
        self.enter("Password", PASSWORD)
    }

    pub fn hides_password_tile(&self, usage: &str) -> Result<bool> {
        Ok(self.send(&["filter", usage])?.has("/quorate", true)?.0["password"] == false)
    }

    pub fn close(mut self) -> Result<()> {
        let status = self.process.wait()?;
        ensure!(status.success(), "{status}");
        Ok(())
    }
}

impl Drop for LogonUi {
    fn drop(&mut self) {
        let _ = self.process.kill().and_then(|()| self.process.wait());
    }
}

/// The result of a command.
pub struct Step(Value);

impl Step {
    pub fn text(&self, pointer: &str) -> &str {
        self.0.pointer(pointer).and_then(Value::as_str).unwrap_or_default()
    }

    pub fn has(self, pointer: &str, expected: impl Into<Value>) -> Result<Self> {
        let (found, expected) = (self.0.pointer(pointer).unwrap_or(&Value::Null), expected.into());
        ensure!(
            *found == expected,
            "{pointer} is not {expected}: {:.1000}",
            self.0.to_string()
        );
        Ok(self)
    }

    /// The tile shows these words, and Windows got no buffer.
    pub fn shows(self, words: &str) -> Result<Self> {
        let text = self.text("/tile/text");
        ensure!(
            text.contains(words),
            "expected {words:?}, found {text:?} after {}",
            self.0["calls"]
        );
        self.has("/buffer", Value::Null)
    }

    /// Windows got an interactive logon for this user, with the password protected once.
    pub fn logs_on(self, user: &str) -> Result<Self> {
        self.has("/buffer", json!([2, ["CORP", user, format!("protected:{PASSWORD}")]]))
    }
}

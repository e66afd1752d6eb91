//! A peer's process: started in a directory of its own, its words kept in a file, ended by its process id.

use std::{fs::Permissions, os::unix::fs::PermissionsExt, path::PathBuf, process::Command, time::Duration};

use anyhow::{Context, Result};
use cluster_tests::process::Background;

/// A clean end: MariaDB leaves its group and writes its buffers.
const STOP: Duration = Duration::from_secs(60);

pub struct Daemon {
    log: PathBuf,
    process: Option<Background>,
}

impl Daemon {
    /// A daemon that does not run yet.
    pub fn new(log: PathBuf) -> Self {
        Self { log, process: None }
    }

    pub fn start(&mut self, mut command: Command) -> Result<()> {
        self.process = Some(Background::logging_to(&self.log, &mut command)?);
        Ok(())
    }

    pub fn pid(&self) -> Option<u32> {
        self.process.as_ref().map(Background::pid)
    }

    /// kill -9, and waits for the end.
    pub fn kill(&mut self) {
        self.process = None;
    }

    /// SIGTERM, and waits for the end.
    pub fn stop(&mut self) -> Result<()> {
        let stopped = self.process.take().map(|process| process.stop(STOP));
        stopped.transpose().map(drop).with_context(|| self.last_words())
    }

    /// The end of what it said.
    pub fn last_words(&self) -> String {
        let said = std::fs::read(&self.log).unwrap_or_default();
        let said = String::from_utf8_lossy(&said).into_owned();
        let lines: Vec<&str> = said.lines().collect();
        format!(
            "{} ends:\n{}",
            self.log.display(),
            lines[lines.len().saturating_sub(12)..].join("\n")
        )
    }
}

/// Where a program is: in `PATH`, or where Debian puts what only root calls.
pub fn find(program: &str) -> Option<PathBuf> {
    let path = std::env::var_os("PATH").unwrap_or_default();
    std::env::split_paths(&path)
        .chain(["/usr/sbin", "/sbin"].map(PathBuf::from))
        .map(|folder| folder.join(program))
        .find(|file| file.is_file())
}

/// The same, or a sentence that says what to install.
pub fn need(program: &str, peer: &str) -> Result<PathBuf> {
    find(program)
        .with_context(|| format!("{program} is not installed: run `ops/dev/peers {peer}`, or leave it out with --only"))
}

/// A folder that may be entered by a server under another account, removed at the end.
pub fn folder(peer: &str) -> Result<tempfile::TempDir> {
    let folder = tempfile::Builder::new().prefix(&format!("bench-{peer}-")).tempdir()?;
    std::fs::set_permissions(folder.path(), Permissions::from_mode(0o755))?;
    Ok(folder)
}

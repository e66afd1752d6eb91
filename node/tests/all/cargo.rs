//! Asks cargo about the workspace.

use std::process::Command;

use cluster_tests::{process, repository};

/// What `cargo LINE` prints. It neither changes the lock file nor uses the network.
pub fn cargo(line: &str) -> String {
    let mut cargo = Command::new(std::env::var("CARGO").unwrap_or_else(|_| "cargo".to_owned()));
    cargo.args(line.split_whitespace()).current_dir(repository(""));
    cargo.args(["--locked", "--offline", "--color=never"]);
    let output = cargo.output().expect("cargo runs");
    assert!(output.status.success(), "cargo {line}: {}", process::text(&output));
    String::from_utf8(output.stdout).expect("cargo prints UTF-8")
}

//! `quorate config export` and `quorate config apply`.

mod mistakes;
mod round_trip;
mod safeguards;
mod undo;

use std::{fs, net::TcpListener, process::Output};

use anyhow::{Result, ensure};
use cluster_tests::{Expect, Node, process};
use quorate_directories::Authority;
use serde_json::Value;

const SECRET: &str = "a-secret-that-no-output-may-contain";

/// A file with every section, whose servers are all at a port of this test.
struct Everything {
    text: String,
    url: String,
    /// The key of a client certificate.
    key: String,
    _server: TcpListener,
}

impl Everything {
    fn for_node(node: &Node) -> Result<Self> {
        fs::write(node.home.join("logo.png"), b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR")?;
        let server = TcpListener::bind("127.0.0.1:0")?;
        let address = server.local_addr()?;
        let text = include_str!("everything.toml").replace("SERVER", &address.to_string());
        let text = text.replace("PORT", &address.port().to_string());
        let certified = Authority::new("Example CA")?.certify(&["quorate"])?;
        Ok(Self {
            text: text.replace("CLIENT_CERTIFICATE", &certified.certificate_pem),
            key: certified.key_pem,
            url: format!("https://{address}/{SECRET}"),
            _server: server,
        })
    }

    fn apply(&self, node: &Node, options: &str) -> Result<String> {
        ends(
            apply_with(
                node,
                &self.text,
                options,
                &[("SECRET", SECRET), ("URL", &self.url), ("KEY", &self.key)],
            )?,
            0,
        )
    }
}

fn export(node: &Node) -> Result<String> {
    node.cli("config export")
}

/// Applies a file, and returns what the command has printed if it ends with this code.
fn apply(node: &Node, file: impl AsRef<[u8]>, options: &str, code: i32) -> Result<String> {
    ends(apply_with(node, file, options, &[])?, code)
}

fn apply_with(node: &Node, file: impl AsRef<[u8]>, options: &str, variables: &[(&str, &str)]) -> Result<Output> {
    let path = node.home.join("cluster.toml");
    fs::write(&path, file)?;
    let mut command = node.command(&["config", "apply"])?;
    command
        .arg(path)
        .args(options.split_whitespace())
        .envs(variables.iter().copied());
    process::finish(command)
}

fn preview(node: &Node, file: impl AsRef<[u8]>) -> Result<Value> {
    Ok(serde_json::from_slice(
        &apply_with(node, file, "--preview --json", &[])?.stdout,
    )?)
}

fn ends(output: Output, code: i32) -> Result<String> {
    let text = process::text(&output);
    ensure!(
        output.status.code() == Some(code) && !text.contains(SECRET),
        "{}: {text}",
        output.status
    );
    Ok(process::words(&output))
}

fn is_unchanged(printed: String) -> Result<()> {
    printed.must_have(["No changes."])
}

fn exports(node: &Node, expected: &str) -> Result<()> {
    let actual = export(node)?;
    ensure!(
        actual == expected,
        "{:?} in:\n{actual}",
        actual.lines().zip(expected.lines()).find(|(a, b)| a != b)
    );
    Ok(())
}

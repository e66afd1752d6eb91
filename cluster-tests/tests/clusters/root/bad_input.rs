//! What a node says when it lacks a permission or disk space.

use std::{
    fs,
    os::unix::fs::{PermissionsExt, chown},
    process::{Command, Output},
};

use crate::product::bad_input::{explains, with_prepared_node};
use anyhow::{Context, Result};
use cluster_tests::{Cluster, Node, process};

/// Debian's user `nobody`, for operations that root would be allowed.
const NOBODY: u32 = 65534;

#[test]
fn a_port_without_permission_is_explained() {
    with_prepared_node(|cluster, node| {
        let config = node.config().replace(&node.radius.to_string(), "127.0.0.1:812");
        fs::write(node.config_file(), config)?;
        node.quorate(&["init"])?;
        give_to_nobody(cluster)?;
        explains(&as_nobody(node, &["run"])?, &["812", "not permitted"])
    });
}

#[test]
fn an_unwritable_directory_is_explained() {
    with_prepared_node(|cluster, node| {
        give_to_nobody(cluster)?;
        chown(&node.home, Some(0), Some(0))?;
        fs::set_permissions(&node.home, fs::Permissions::from_mode(0o555))?;
        explains(
            &as_nobody(node, &["init"])?,
            &["ermission", &node.home.to_string_lossy()],
        )
    });
}

#[test]
fn a_full_disk_is_explained() {
    with_prepared_node(|_, node| {
        fs::create_dir(node.data_dir())?;
        // A separate disk that is too small for a node, in a separate mount namespace.
        let script = "mount -t tmpfs -o size=32k none \"$0\" && exec \"$@\"";
        let mut command = Command::new("unshare");
        command.args(["--mount", "sh", "-c", script]).arg(node.data_dir());
        command.arg(process::quorate()?).arg("init");
        command.env("QUORATE_CONFIG", node.config_file());
        explains(&process::finish(command)?, &["o space left", "free some space"])
    });
}

/// Makes `nobody` the owner of everything in the cluster's folder.
fn give_to_nobody(cluster: &Cluster) -> Result<()> {
    let mut command = Command::new("chown");
    command.args(["-R", &NOBODY.to_string()]).arg(cluster.folder());
    process::succeed(command).context("this test needs root").map(drop)
}

fn as_nobody(node: &Node, arguments: &[&str]) -> Result<Output> {
    // The binary is copied to a place that `nobody` can read: the home directory may be closed.
    let binary = node.home.parent().context("no folder")?.join("quorate");
    fs::copy(process::quorate()?, &binary)?;
    fs::set_permissions(&binary, fs::Permissions::from_mode(0o755))?;
    let mut command = Command::new("setpriv");
    let id = NOBODY.to_string();
    command.args(["--reuid", &id, "--regid", &id, "--clear-groups"]);
    command
        .arg(binary)
        .args(arguments)
        .env("QUORATE_CONFIG", node.config_file());
    process::finish(command)
}

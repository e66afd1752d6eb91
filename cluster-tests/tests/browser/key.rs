//! The application key. It has a cluster of its own, because a rotation ends everyone's sessions.

use std::fs;

use anyhow::{Context, Result};
use cluster_tests::{Cluster, Node, limits, wait};

use crate::harness::{Stage, play_on_three_nodes};

#[test]
fn another_node_is_unsealed_and_the_key_rotated() {
    play_on_three_nodes(unseal_and_rotate);
}

const PASSPHRASE: &str = "seven seals on a scroll";

fn unseal_and_rotate(stage: &mut Stage) -> Result<()> {
    let mut cluster = Cluster::on_loopback(2)?;
    seal(&mut cluster.nodes[1])?;
    let node = &cluster.nodes[0];
    node.ready()?;
    node.api()
        .post("/api/v1/users", &serde_json::json!({"name": "keeper"}))?;
    node.api().patch(
        "/api/v1/users/keeper/access",
        &serde_json::json!({"role": "super_admin"}),
    )?;
    let link = node.json(&["console", "link", "keeper", "--json"])?;
    let link = link["url"].as_str().and_then(|url| url.splitn(4, '/').nth(3));
    let url = |path| format!("https://localhost:{}/{path}", node.https.port());
    stage.open(&url(link.context("no link")?))?;
    stage.see("Recent events")?;
    stage.open(&url("key"))?;
    stage.see("Sealed, needs its passphrase")?;
    stage.fill("Passphrase", "not the right one")?;
    stage.click("Unseal")?;
    stage.see("The passphrase is wrong")?;
    stage.fill("Passphrase", PASSPHRASE)?;
    stage.click("Unseal")?;
    stage.see("The node is unsealed.")?;
    stage.click_and_confirm("Rotate the key")?;
    stage.see("Key 2 is in use")?;

    stage.fill("Accept the previous key for", "0")?;
    stage.click_and_confirm("Rotate the key")?;
    wait::until_true("the former keys to be retired", limits::READY, || {
        Ok(node.metric("quorate_key_rotating")? == 0.0)
    })?;
    stage.open(&url("key"))?;
    stage.see("Sign in")?;
    stage.lacks("Key 3 is in use")
}

pub fn seal(node: &mut Node) -> Result<()> {
    node.stop()?;
    let [key, passphrase] = ["application.key", "passphrase"].map(|name| node.home.join(name).display().to_string());
    let in_file = format!("file = {key:?}");
    let with_file = fs::read_to_string(node.config_file())?;
    let configure = |source: &str| fs::write(node.config_file(), with_file.replace(&in_file, source));
    fs::write(&passphrase, PASSPHRASE)?;
    configure(&format!("passphrase_file = {passphrase:?}"))?;
    node.quorate(&["key", "import", &key])?;
    configure("unseal = true")?;
    node.start()?;
    wait::until_ok("the sealed node to listen", limits::READY, || node.status().map(drop))
}

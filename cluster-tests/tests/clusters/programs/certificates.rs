//! The CA is rotated while the cluster serves. OpenSSL and curl judge the certificates.

use std::path::{Path, PathBuf};
use std::{fs, process::Command, time::Duration};

use anyhow::{Result, ensure};
use cluster_tests::{Environment, Expect, Node, faketime::Clocks};
use cluster_tests::{limits, process, wait, with_cluster_on};

pub fn file(node: &Node, name: &str) -> PathBuf {
    node.data_dir().join("certificates").join(name)
}

/// Whether the node's certificate is still valid in so many days, by the true time.
pub fn lasts(node: &Node, days: u64) -> Result<bool> {
    let mut openssl = Command::new("openssl");
    openssl.args(["x509", "-inform", "der", "-in"]);
    openssl.arg(file(node, "node.der"));
    openssl.args(["-checkend", &(days * 86_400).to_string()]);
    let said = process::text(&process::finish(openssl)?);
    ensure!(said.contains("Certificate will"), "{said}");
    Ok(said.contains("will not expire"))
}

/// Waits until the node has a certificate of 30 days that was issued so many days from now.
pub fn is_renewed(node: &Node, day: u64) -> Result<()> {
    let what = format!("{} to have a certificate of day {day}", node.name);
    wait::for_command(&what, limits::READY, || {
        ensure!(lasts(node, day + 29)? && !lasts(node, day + 30)?, "it has another");
        Ok(())
    })
}

/// The command fails with these words.
pub fn is_refused(node: &Node, command: &[&str], words: &str) -> Result<()> {
    let output = node.try_quorate(command)?;
    let said = process::words(&output);
    ensure!(!output.status.success() && said.contains(words), "{command:?}: {said}");
    Ok(())
}

pub fn serves_https(node: &Node, ca: &Path) -> Result<()> {
    let mut curl = Command::new("curl");
    curl.args(["-sSf", "--noproxy", "*", "--cacert"]).arg(ca);
    curl.arg(format!("https://{}/livez", node.https));
    process::succeed(curl).map(drop)
}

#[test]
fn a_node_that_was_frozen_during_a_rotation_names_its_certificate_and_not_its_clock() {
    for knows_new_ca in [false, true] {
        with_cluster_on(Environment::with_clocks(Clocks::All), 3, |cluster| {
            let (leader, frozen) = (&cluster.nodes[cluster.leader()?], &cluster.nodes[cluster.follower()?]);
            // What is sent on an open connection waits in the node's socket, and would bring it up to date.
            let freeze = || {
                frozen.pause()?;
                leader.wait_for_log("cannot connect peer=")
            };
            if knows_new_ca {
                leader.quorate(&["authority", "rotate"])?;
                wait::until_true("both CAs", limits::READY, || {
                    Ok(fs::read_to_string(frozen.ca_file())?.matches("BEGIN").count() == 2)
                })?;
                freeze()?;
            } else {
                freeze()?;
                leader.quorate(&["authority", "rotate"])?;
            }
            leader.quorate(&["authority", "finish", "--force"])?;
            wait::until_true("the previous CA to be gone", limits::READY, || {
                let mut others = cluster.nodes.iter().filter(|node| node.name != frozen.name);
                let has_one = |pem: String| pem.matches("BEGIN").count() == 1;
                Ok(others.all(|node| fs::read_to_string(node.ca_file()).is_ok_and(has_one)))
            })?;
            // To the node, this is a pause of a minute.
            frozen.clock()?.ahead(Duration::from_secs(60))?;
            frozen.resume()?;
            wait::for_command("the cause", limits::READY, || {
                let found = process::text(&frozen.try_quorate(&["doctor", "--json"])?);
                found.must_have(["certificates from different CAs", "the cluster's time is not known"])
            })?;
            ensure!(frozen.status()?["clock_in_time"] == true);
            leader.ready()
        });
    }
}

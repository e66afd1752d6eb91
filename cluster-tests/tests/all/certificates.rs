//! The CA is rotated while the cluster serves. OpenSSL and curl judge the certificates.

use std::path::{Path, PathBuf};
use std::{fs, net::Ipv4Addr, process::Command, time::Duration};

use anyhow::{Result, ensure};
use cluster_tests::trial::{PER_SECOND, costs_no_login};
use cluster_tests::{Environment, Expect, Node, cluster::audit_of, faketime::Clocks};
use cluster_tests::{limits, process, wait, with_cluster, with_cluster_on};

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
fn the_authority_is_rotated_without_losing_a_login() {
    with_cluster(3, |cluster| {
        cluster.nodes.iter().try_for_each(|node| is_renewed(node, 0))?;
        let [old, both] = ["old.pem", "both.pem"].map(|name| cluster.folder().join(name));
        fs::copy(file(&cluster.nodes[0], "ca.pem"), &old)?;
        let token = cluster.join_token(0)?;
        let finish = &["authority", "finish"];
        is_refused(&cluster.nodes[0], finish, "no rotation is in progress")?;

        costs_no_login(cluster, "the CA was rotated", |cluster, load| {
            let [first, second, _] = &cluster.nodes[..] else {
                unreachable!()
            };
            first.quorate(&["authority", "rotate"])?;
            is_refused(first, &["authority", "rotate"], "a rotation is in progress")?;
            fs::write(&both, first.quorate(&["authority", "show", "--pem"])?)?;
            serves_https(first, &old)?;
            serves_https(first, &both)?;
            second.quorate(&["authority", "finish"])?;
            load.wait_for_accepts(PER_SECOND)
        })?;

        for node in &cluster.nodes {
            serves_https(node, &both)?;
            wait::for_command("the old CA to be gone", limits::READY, || {
                ensure!(!fs::read_to_string(file(node, "ca.pem"))?.contains(&fs::read_to_string(&old)?));
                serves_https(node, &file(node, "ca.pem"))
            })?;
            ensure!(
                serves_https(node, &old).is_err(),
                "the old CA still vouches for {}",
                node.name
            );
        }
        for step in ["prepared", "switched", "retired"] {
            ensure!(
                audit_of(&cluster.api()?, &format!("kind=authority_{step}"))?.len() == 1,
                "{step}"
            );
        }

        let mut another = cluster.prepare(Ipv4Addr::LOCALHOST.into(), None)?;
        let host = cluster.nodes[0].cluster.to_string();
        is_refused(&another, &["join", &host, "--token", &token], "the CA was rotated")?;

        // A backup from the middle of a rotation restores with both CAs, and the rotation can be finished.
        let backup = cluster.folder().join("backup").display().to_string();
        cluster.nodes[0].quorate(&["authority", "rotate"])?;
        cluster.nodes[0].quorate(&["backup", "create", &backup])?;
        fs::copy(cluster.nodes[0].key_file(), another.key_file())?;
        another.quorate(&["restore", &backup])?;
        another.start_and_wait()?;
        fs::write(&both, cluster.nodes[0].quorate(&["authority", "show", "--pem"])?)?;
        ensure!(fs::read(another.ca_file())? == fs::read(&both)?, "the CAs differ");
        serves_https(&another, &both)?;
        another.quorate(&["authority", "finish"])?;
        serves_https(&another, &both)?;
        another.stop()
    });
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

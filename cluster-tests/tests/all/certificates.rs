//! The CA is rotated while the cluster serves. OpenSSL and curl judge the certificates.

use std::{
    fs,
    net::Ipv4Addr,
    path::{Path, PathBuf},
    process::Command,
};

use anyhow::{Result, ensure};
use cluster_tests::{
    Node,
    cluster::audit_of,
    limits, process,
    trial::{PER_SECOND, under_load, wait_for_accepts},
    wait, with_cluster,
};

pub fn file(node: &Node, name: &str) -> PathBuf {
    node.data_dir().join("certificates").join(name)
}

/// Whether the node's certificate is still valid in so many days, by the true time.
pub fn lasts(node: &Node, days: u64) -> Result<bool> {
    let mut openssl = Command::new("openssl");
    openssl.args([
        "x509",
        "-inform",
        "der",
        "-checkend",
        &(days * 86_400).to_string(),
        "-in",
    ]);
    openssl.arg(file(node, "node.der"));
    let said = process::text(&process::finish(openssl)?);
    ensure!(said.contains("Certificate will"), "{said}");
    Ok(said.contains("will not expire"))
}

/// Waits until the node has a certificate of 30 days that was issued so many days from now.
pub fn is_renewed(node: &Node, day: u64) -> Result<()> {
    wait::until_ok(
        &format!("{} to have a certificate of day {day}", node.name),
        limits::READY,
        || {
            ensure!(lasts(node, day + 29)? && !lasts(node, day + 30)?, "it has another");
            Ok(())
        },
    )
}

/// The command fails with these words.
pub fn is_refused(node: &Node, command: &[&str], words: &str) -> Result<()> {
    let output = node.try_quorate(command)?;
    let said = process::text(&output).split_whitespace().collect::<Vec<_>>().join(" ");
    ensure!(!output.status.success() && said.contains(words), "{command:?}: {said}");
    Ok(())
}

pub fn serves_https(node: &Node, ca: &Path) -> Result<()> {
    let mut curl = Command::new("curl");
    curl.args([
        "-sSf",
        "--noproxy",
        "*",
        &format!("https://{}/livez", node.https),
        "--cacert",
    ])
    .arg(ca);
    process::succeed(curl).map(drop)
}

#[test]
fn the_authority_is_rotated_without_losing_a_login() {
    with_cluster(3, |cluster| {
        cluster.nodes.iter().try_for_each(|node| is_renewed(node, 0))?;
        let [old, both] = ["old.pem", "both.pem"].map(|name| cluster.folder().join(name));
        fs::copy(file(&cluster.nodes[0], "ca.pem"), &old)?;
        let token = cluster.join_token(0)?;
        is_refused(
            &cluster.nodes[0],
            &["authority", "finish"],
            "no rotation is in progress",
        )?;

        let verdict = under_load(cluster, |cluster, load| {
            let [first, second, _] = &cluster.nodes[..] else {
                unreachable!()
            };
            first.quorate(&["authority", "rotate"])?;
            is_refused(first, &["authority", "rotate"], "a rotation is in progress")?;
            fs::write(&both, first.quorate(&["authority", "show", "--pem"])?)?;
            serves_https(first, &old)?;
            serves_https(first, &both)?;
            second.quorate(&["authority", "finish"])?;
            wait_for_accepts(load, PER_SECOND)
        })?;
        verdict.print_summary("the CA was rotated");
        verdict.lost_nothing()?;

        for node in &cluster.nodes {
            serves_https(node, &both)?;
            wait::until_ok("the old CA to be gone", limits::READY, || {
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

        // A backup from the middle of a rotation restores, as a cluster with a CA of its own.
        let backup = cluster.folder().join("backup").display().to_string();
        cluster.nodes[0].quorate(&["authority", "rotate"])?;
        cluster.nodes[0].quorate(&["backup", "create", &backup])?;
        fs::copy(
            cluster.nodes[0].home.join("application.key"),
            another.home.join("application.key"),
        )?;
        another.quorate(&["restore", &backup])?;
        another.start()?;
        another.ready()?;
        another.quorate(&["authority", "rotate"])?;
        another.quorate(&["authority", "finish"])?;
        another.stop()
    });
}

//! The CA is rotated under load.

use std::{fs, net::Ipv4Addr};

use crate::programs::certificates::{file, is_refused, is_renewed, serves_https};
use anyhow::ensure;
use cluster_tests::cluster::audit_of;
use cluster_tests::trial::{PER_SECOND, costs_no_login};
use cluster_tests::{limits, wait, with_cluster};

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

//! The chapter on the key and the runbook for its theft, as they are written.

use std::fs;

use anyhow::ensure;
use cluster_tests::cluster::{audit_of, with_cluster_on};
use cluster_tests::users;

use super::{ground, logs_in};
use crate::programs::guide::{Stage, perform};
use crate::support::runbook::Runbook;

#[test]
fn after_the_runbook_a_stolen_key_is_worthless() {
    with_cluster_on(ground(), 2, |cluster| {
        let mut people = users::import(&cluster.api()?, "u", 2)?;
        // The chapter leaves a rotation in its grace, which must not hold up the next one.
        perform(cluster, "operate/keys", &Stage::default())?;
        let node = &mut cluster.nodes[1];
        let [stolen, backup] =
            ["stolen.key", "after-rotation.backup"].map(|name| node.home.join(name).display().to_string());
        fs::copy(node.key_file(), &stolen)?;
        let authority = node.quorate(&["authority", "show", "--pem"])?;

        let mut book = Runbook::open("key-stolen")?;
        book.fill_in("gate-1", "gateway");
        for _ in 0..5 {
            book.step(node)?;
        }
        book.finish()?;

        node.exits_with(3, &["backup", "verify", &backup, "--key", &stolen], "key 3")?;
        ensure!(!node.quorate(&["authority", "show", "--pem"])?.contains(&authority));
        ensure!(audit_of(&node.api(), "kind=key_rotated")?.len() == 2);
        ensure!(audit_of(&node.api(), "kind=key_retired")?.len() == 1);
        logs_in(cluster, 0, &mut people[0])?;
        logs_in(cluster, 1, &mut people[1])
    });
}

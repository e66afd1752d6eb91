//! An applied file that is not confirmed is undone as a whole.

use cluster_tests::{limits, wait, with_cluster};
use serde_json::json;

use super::*;

#[test]
fn creations_changes_and_deletions_are_undone_by_the_next_leader() {
    with_cluster(3, |cluster| {
        let mut users = cluster.add_users("user", 1)?;
        let (leader, follower) = (cluster.leader()?, cluster.follower()?);
        let node = &cluster.nodes[follower];
        let (before, file) = (export(node)?, Everything::for_node(node)?);
        let printed = file.apply(node, "--yes --prune --allow-lockout --confirm-within 5s")?;
        cluster.nodes[leader].kill()?;
        printed.must_have(["- delete client \"gateway\"", "+ create portal", "~ change policy"])?;
        wait::until_ok("the undo", limits::READY, || exports(&cluster.nodes[follower], &before))?;
        cluster.restart(leader)?;
        cluster.converged()?;
        cluster.accepts(leader, &mut users[0])
    });
}

#[test]
fn deleted_secrets_return_after_a_key_rotation_and_a_restart() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        let file = Everything::for_node(node)?;
        file.apply(node, "--yes")?;
        let before = export(node)?;
        let bare = "[backup]\n[[client]]\nname = 'new'\napi = true\napplication = 'console'";
        apply(node, bare, "--yes --prune --confirm-within 1h", 0)?.must_have(["quorate pending confirm p-"])?;
        node.cli("pending list")?.must_have(["apply_configuration"])?;
        node.exits_with(3, &["captcha", "create", "meanwhile"], "pending")?;
        node.api()
            .post("/api/v1/api-tokens", &json!({"name": "of-new", "client": "new"}))?;
        node.cli("key rotate --grace 0")?;
        crate::product::keys::reaches(node, "settled", 1)?;
        cluster.nodes[0].stop()?;
        cluster.restart(0)?;

        let node = &cluster.nodes[0];
        node.cli("pending undo")?;
        exports(node, &before)?;
        ensure!(!node.cli("api-token list")?.contains("of-new"));
        is_unchanged(file.apply(node, "")?)
    });
}

#[test]
fn what_the_file_did_not_change_can_be_disabled_meanwhile_and_stays_disabled() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        let stolen = "[[oauth_client]]\nname = 'stolen'\nrole = 'admin'";
        apply(node, stolen, "--yes", 0)?;
        apply(node, "[[captcha]]\nname = 'new'", "--yes --confirm-within 1h", 0)?;
        node.cli("oauth-client disable stolen")?;
        node.exits_with(3, &["oauth-client", "enable", "stolen"], "pending")?;
        node.exits_with(3, &["captcha", "disable", "new"], "pending")?;
        node.cli("pending undo")?;
        is_unchanged(apply(node, format!("{stolen}\nenabled = false"), "", 0)?)
    });
}

//! A change that is not confirmed in time is reverted on every node, whatever happens to the node that made it.

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, Expect, cluster::audit_of, limits, process, users::PASSWORD, wait, with_cluster};
use serde_json::{Value, json};

/// Access-Accept, Access-Reject (RFC 2865 section 4).
const ACCEPT: u8 = 2;
const REJECT: u8 = 3;

/// Long enough to kill a leader, and to confirm a change.
const WITHIN_MS: u64 = 15_000;

#[test]
fn an_unconfirmed_change_is_reverted_even_if_the_leader_dies() {
    with_cluster(3, |cluster| {
        let api = cluster.api()?;
        let light = json!({"name": "light", "factors": [["password"]]});
        api.post("/api/v1/applications", &light)?;
        api.add_user("guest-1")?;
        let rule = json!({"name": "guests", "when": {"user": "guest-*"}, "application": "light"});
        let before = api.post("/api/v1/rules", &rule)?;
        let kept = api.post(
            &format!("/api/v1/rules?confirm_within_ms={WITHIN_MS}"),
            &json!({"name": "kept", "when": {"user": "nobody"}, "refuse": true}),
        )?;
        let id = only_pending(&api.get("/api/v1/pending-changes")?)?;
        api.post(&format!("/api/v1/pending-changes/{id}/confirm"), &json!(null))?;
        cluster.converged()?;
        everywhere(cluster, ACCEPT).context("with the original rule")?;

        let (leader, follower) = (cluster.leader()?, cluster.follower()?);
        let asked = cluster.nodes[follower].api();
        let path = format!("/api/v1/rules/guests?confirm_within_ms={WITHIN_MS}&allow_lockout=1");
        asked.patch(&path, &json!({"refuse": true}))?;
        cluster.converged()?;
        everywhere(cluster, REJECT).context("the change must take effect at once")?;
        let other = cluster.api_except(follower)?;
        let meanwhile = other.ask("POST", "/api/v1/rules/guests/disable?allow_lockout=1", None)?;
        ensure!(meanwhile.status == 409, "{meanwhile:?}");
        cluster.nodes[leader].kill()?;
        cluster.restart(leader)?;

        for node in &cluster.nodes {
            let back = || {
                let now = node.api().get("/api/v1/rules/guests")?;
                ensure!(same(&now, &before), "{now}");
                Ok(())
            };
            wait::until_ok(&format!("{} to have the original rule", node.name), limits::READY, back)?;
            let waiting = node.api().get("/api/v1/pending-changes")?;
            ensure!(waiting["items"] == json!([]), "{}: {waiting}", node.name);
            let stays = node.api().get("/api/v1/rules/kept")?;
            ensure!(stays == kept, "{}: {stays}", node.name);
        }
        everywhere(cluster, ACCEPT).context("with the restored rule")?;
        let api = cluster.api()?;
        ensure!(
            audit_of(&api, "kind=change_not_confirmed")?.len() == 1,
            "not reverted exactly once"
        );
        Ok(())
    });
}

#[test]
fn a_command_announces_only_its_own_pending_change() {
    with_cluster(1, |cluster| {
        let node = &cluster.nodes[0];
        let run = |line: &str| -> Result<String> {
            let arguments = Vec::from_iter(line.split(' ').chain(["--confirm-within", "1h"]));
            let output = node.try_quorate(&arguments)?;
            ensure!(output.status.success(), "{line}: {}", process::text(&output));
            Ok(process::words(&output))
        };
        let said = run("policy set --issuer Example")?;
        let id = only_pending(&node.api().get("/api/v1/pending-changes")?)?;
        said.must_have([format!("quorate pending confirm {id}").as_str()])?;
        ensure!(!said.contains("is permanent"), "{said}");

        let said = run("application create light --factor password")?;
        ensure!(said.matches("is permanent").count() == 1, "{said}");
        ensure!(!said.contains(&id), "{said}");
        Ok(())
    });
}

/// Compares everything except the revision, which is a new one.
fn same(now: &Value, before: &Value) -> bool {
    let without = |rule: &Value| {
        let mut rule = rule.clone();
        rule.as_object_mut().map(|fields| fields.remove("revision"));
        rule
    };
    without(now) == without(before)
}

fn only_pending(listed: &Value) -> Result<String> {
    let items = listed["items"].as_array().context("not a list")?;
    ensure!(items.len() == 1, "{listed}");
    Ok(items[0]["id"].as_str().context("no ID")?.to_owned())
}

fn everywhere(cluster: &Cluster, code: u8) -> Result<()> {
    for node in &cluster.nodes {
        let reply = node.radclient("guest-1", PASSWORD, None)?;
        ensure!(reply.code == code, "at {}: {reply:?}", node.name);
    }
    Ok(())
}

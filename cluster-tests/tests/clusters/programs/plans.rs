//! What a login has to prove is decided in the same way by every node: rules take effect everywhere at once, and an
//! expired password is changed in a dialogue with three nodes.

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, otp, radclient::Reply, users::PASSWORD, with_cluster};
use serde_json::json;

/// Access-Accept, Access-Reject, Access-Challenge (RFC 2865 section 4).
const ACCEPT: u8 = 2;
const REJECT: u8 = 3;
const CHALLENGE: u8 = 11;

#[test]
fn a_rule_holds_at_every_node_from_the_moment_it_is_acknowledged() {
    with_cluster(3, |cluster| {
        let api = cluster.api()?;
        api.add_application("light", &["password"])?;
        for name in ["guest-1", "alice"] {
            api.add_user(name)?;
        }
        let seed = [5; 20];
        api.add_totp("alice", &seed)?;
        cluster.converged()?;
        everywhere(cluster, "guest-1", REJECT).context("without a rule or a token")?;
        let rule = json!({"name": "guests", "when": {"user": "guest-*"}, "application": "light"});
        api.post("/api/v1/rules", &rule)?;
        cluster.converged()?;
        everywhere(cluster, "guest-1", ACCEPT).context("with the rule")?;
        everywhere(cluster, "alice", CHALLENGE).context("not affected by the rule")?;
        api.post("/api/v1/rules/guests/disable?allow_lockout=1", &json!(null))?;
        cluster.converged()?;
        everywhere(cluster, "guest-1", REJECT).context("with the rule disabled")
    });
}

#[test]
fn every_node_sends_the_reply_texts_of_an_application() {
    with_cluster(3, |cluster| {
        let api = cluster.api()?;
        let texts =
            json!({"accept": "Welcome.", "reject": "No entry. Help: extension 555", "challenge": "Code, please"});
        api.patch("/api/v1/applications/gateway", &json!({"replies": texts}))?;
        api.add_user("alice")?;
        let seed = [7; 20];
        api.add_totp("alice", &seed)?;
        cluster.converged()?;
        for node in 0..3 {
            let asked = ask(cluster, node, PASSWORD, None)?;
            said(&asked, "Code, please")?;
            let state = asked.state()?;
            let reply = ask(cluster, node, "000000", Some(state))?;
            said(&reply, "No entry. Help: extension 555")?;
        }
        let asked = ask(cluster, 0, PASSWORD, None)?;
        let state = asked.state()?;
        let reply = ask(cluster, 1, &otp::code(&seed, otp::timestep()), Some(state))?;
        said(&reply, "Welcome.")
    });
}

fn said(reply: &Reply, text: &str) -> Result<()> {
    let message = reply.attribute("Reply-Message");
    ensure!(message.is_some_and(|message| message.contains(text)), "{reply:?}");
    Ok(())
}

#[test]
fn a_password_that_is_due_is_changed_in_a_dialogue_with_three_nodes() {
    const NEW: &str = "Another-4-tomorrow";
    with_cluster(3, |cluster| {
        let api = cluster.api()?;
        let user = json!({"name": "alice", "password": PASSWORD, "must_change_password": true});
        api.post("/api/v1/users", &user)?;
        let seed = [6; 20];
        api.add_totp("alice", &seed)?;
        cluster.converged()?;
        let mut reply = ask(cluster, 0, PASSWORD, None)?;
        for (node, typed) in [(1, NEW), (2, NEW)] {
            let state = reply.state().with_context(|| format!("before {typed}"))?.to_owned();
            reply = ask(cluster, node, typed, Some(&state))?;
            cluster.converged()?;
        }
        let state = reply.state().context("after the new password")?.to_owned();
        let accepted = ask(cluster, 0, &otp::code(&seed, otp::timestep()), Some(&state))?;
        ensure!(accepted.code == ACCEPT, "{accepted:?}");
        let former = ask(cluster, 1, PASSWORD, None)?;
        ensure!(
            former.code == REJECT,
            "the former password was answered with {former:?}"
        );
        let shown = api.get("/api/v1/users/alice")?;
        ensure!(shown["must_change_password"] != true, "{shown}");
        Ok(())
    });
}

#[test]
fn a_code_typed_before_the_password_is_judged_after_it_and_locks_no_one_out() {
    with_cluster(3, |cluster| {
        let api = cluster.api()?;
        let code_first = json!({"name": "code-first", "factors": [["totp"], ["password"]]});
        api.post("/api/v1/applications", &code_first)?;
        api.post(
            "/api/v1/rules",
            &json!({"name": "all", "when": {}, "application": "code-first"}),
        )?;
        api.add_user("alice")?;
        let seed = [7; 20];
        api.add_totp("alice", &seed)?;
        cluster.converged()?;

        // Fifteen wrong codes would lock a user out, but none of them is checked without the password.
        let code = otp::code(&seed, otp::timestep());
        let wrong = if code == "000000" { "111111" } else { "000000" };
        for guess in 0..15 {
            let state = ask(cluster, guess % 3, wrong, None)?.state()?.to_owned();
            if guess == 0 {
                let refused = ask(cluster, 1, "not the password", Some(&state))?;
                ensure!(refused.code == REJECT, "{refused:?}");
            }
        }
        cluster.converged()?;
        let shown = api.get("/api/v1/users/alice")?;
        ensure!(shown["code_failures"] == 0, "{shown}");
        let state = ask(cluster, 0, &code, None)?.state()?.to_owned();
        let accepted = ask(cluster, 1, PASSWORD, Some(&state))?;
        ensure!(accepted.code == ACCEPT, "another node answered {accepted:?}");
        cluster.converged()?;
        let again = ask(cluster, 2, PASSWORD, Some(&state))?;
        ensure!(
            again.code == ACCEPT,
            "the third node answered the same request with {again:?}"
        );
        let state = ask(cluster, 0, &code, None)?.state()?.to_owned();
        let used = ask(cluster, 2, PASSWORD, Some(&state))?;
        ensure!(used.code == REJECT, "a used code was answered with {used:?}");
        Ok(())
    });
}

fn everywhere(cluster: &Cluster, user: &str, code: u8) -> Result<()> {
    for node in &cluster.nodes {
        let reply = node.radclient(user, PASSWORD, None)?;
        ensure!(reply.code == code, "{user} at {}: {reply:?}", node.name);
    }
    Ok(())
}

fn ask(cluster: &Cluster, node: usize, typed: &str, state: Option<&str>) -> Result<Reply> {
    cluster.nodes[node].radclient("alice", typed, state)
}

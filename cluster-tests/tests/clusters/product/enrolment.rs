//! First tokens, enrolled during the login: shown by one node, confirmed at another, and created only once, no matter
//! how many nodes get the answer.

use anyhow::{Context, Result, ensure};
use cluster_tests::users::{APPLICATION, PASSWORD};
use cluster_tests::wire::{Reply, Request};
use cluster_tests::{Cluster, crowd::Login, otp, with_cluster};
use serde_json::{Value, json};

#[test]
fn a_first_token_is_shown_by_one_node_confirmed_at_another_and_created_once() {
    with_cluster(3, |cluster| {
        allow(cluster, "password")?;
        cluster.api()?.add_user("alice")?;
        cluster.converged()?;
        let mut gateway = cluster.gateway();
        let shown = cluster.gateway_login(0, "alice", PASSWORD, None)?;
        let (seed, state) = (key(&shown)?, shown.challenge()?.to_vec());
        ensure!(
            tokens(cluster, "alice")?.is_empty(),
            "the token was created before its first code"
        );
        let wrong = otp::wrong_code(&seed, 1);
        let again = cluster.gateway_login(1, "alice", &wrong, Some(&state))?;
        let state = again
            .challenge()
            .context("no new challenge after a wrong code")?
            .to_vec();

        // The same answer to every node at once, each time in a new packet.
        let code = otp::code(&seed, otp::timestep());
        for node in &cluster.nodes {
            let answer = Request::access(gateway.secret(), "alice", code.as_bytes(), Some(&state));
            gateway.send((), Login::with_retries(answer, vec![node.radius]))?;
        }
        for ended in gateway.all_ended()? {
            let reply = ended.reply.context("no answer")?;
            ensure!(reply.is_accept(), "a valid code was answered with {reply:?}");
        }
        cluster.converged()?;
        ensure!(tokens(cluster, "alice")?.len() == 1, "{:?}", tokens(cluster, "alice")?);

        // The code is used, and from now on the token works like any other.
        let asked = cluster.gateway_login(2, "alice", PASSWORD, None)?;
        let used = cluster.gateway_login(0, "alice", &code, Some(asked.challenge()?))?;
        ensure!(used.is_reject(), "a used code was answered with {used:?}");
        let asked = cluster.gateway_login(2, "alice", PASSWORD, None)?;
        let next = otp::code(&seed, otp::timestep() + 1);
        let accepted = cluster.gateway_login(1, "alice", &next, Some(asked.challenge()?))?;
        ensure!(accepted.is_accept(), "the next code was answered with {accepted:?}");
        Ok(())
    });
}

#[test]
fn a_registration_code_creates_one_token_no_matter_which_nodes_receive_it() {
    with_cluster(3, |cluster| {
        allow(cluster, "registration_code")?;
        cluster.api()?.add_user("bob")?;
        cluster.converged()?;
        let mut gateway = cluster.gateway();
        let without = cluster.gateway_login(0, "bob", PASSWORD, None)?;
        ensure!(without.is_reject(), "without a registration code: {without:?}");
        let given = cluster.nodes[0].json(&["token", "create", "bob", "--kind", "registration", "--json"])?;
        let code = given["codes"][0]
            .as_str()
            .with_context(|| format!("no code in {given}"))?;
        cluster.converged()?;

        // Two concurrent logins are each shown a key, but only one of them gets a token.
        let mut answers = Vec::new();
        for node in 0..2 {
            let asked = cluster.gateway_login(node, "bob", PASSWORD, None)?;
            let shown = cluster.gateway_login(node + 1, "bob", code, Some(asked.challenge()?))?;
            let typed = otp::code(&key(&shown)?, otp::timestep());
            let answer = Request::access(gateway.secret(), "bob", typed.as_bytes(), Some(shown.challenge()?));
            answers.push(answer);
        }
        for (node, answer) in answers.into_iter().enumerate() {
            gateway.send((), Login::with_retries(answer, vec![cluster.nodes[node].radius]))?;
        }
        let replies: Option<Vec<Reply>> = gateway.all_ended()?.into_iter().map(|ended| ended.reply).collect();
        let replies = replies.context("no answer")?;
        let accepts = replies.iter().filter(|reply| reply.is_accept()).count();
        ensure!(accepts == 1 && replies.iter().any(Reply::is_reject), "{replies:?}");
        cluster.converged()?;
        let kinds = tokens(cluster, "bob")?;
        ensure!(kinds == ["totp"], "{kinds:?}");
        Ok(())
    });
}

pub fn allow(cluster: &Cluster, enrolment: &str) -> Result<()> {
    let path = format!("/api/v1/applications/{APPLICATION}");
    cluster.api()?.patch(&path, &json!({"enrolment": enrolment})).map(drop)
}

/// Extracts the key from the text of a challenge: eight groups of four base32 characters.
pub fn key(reply: &Reply) -> Result<Vec<u8>> {
    let is_base32 = |byte: u8| byte.is_ascii_uppercase() || byte.is_ascii_digit();
    let is_four = |word: &&str| word.len() == 4 && word.bytes().all(is_base32);
    let message = &reply.message;
    let fours: String = message.split([' ', '.']).filter(is_four).collect();
    otp::seed_from_base32(&fours).with_context(|| format!("no key in {message:?}"))
}

fn tokens(cluster: &Cluster, user: &str) -> Result<Vec<Value>> {
    let listed = cluster.nodes[2].json(&["token", "list", user, "--json"])?;
    let listed = listed.as_array().context("not a list of tokens")?;
    Ok(listed.iter().map(|token| token["kind"].clone()).collect())
}

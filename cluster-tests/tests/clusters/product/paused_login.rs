//! A node is paused while it handles a login, and meanwhile the password is reset or the policy tightened. When it
//! resumes, the login is judged by the new state, because verdicts carry the revisions they were judged by.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use cluster_tests::crowd::{Crowd, Login};
use cluster_tests::users::{self, PASSWORD};
use cluster_tests::{Cluster, cluster::ACCEPTED, limits, otp, wait, wire::Request, with_cluster};
use serde_json::{Value, json};

/// Enough rounds for the pause to fall before, into and after the hashing of the password.
const ROUNDS: usize = 12;

#[test]
fn a_password_reset_during_the_pause_refuses_the_old_password() {
    with_cluster(3, |cluster| {
        let mut people = cluster.add_users("u", ROUNDS)?;
        let mut judged_late = 0;
        for (round, person) in people.iter_mut().enumerate() {
            let (sleeper, awake) = choose_nodes(cluster, round)?;
            let mut gateway = cluster.gateway();
            let code = otp::code(&person.seed, otp::timestep());
            let request = person.login_with(gateway.secret(), &format!("{PASSWORD}{code}"));
            if pause_with(cluster, &mut gateway, sleeper, request, round)? {
                let reset = json!({"password": "The 2nd password"});
                cluster.nodes[awake]
                    .api()
                    .put(&format!("/api/v1/users/{}/password", person.name), &reset)?;
                cluster.nodes[sleeper].resume()?;
                judged_late += judged_after_the_change(cluster, &mut gateway, awake, &person.name)?;
                cluster.nodes[sleeper].ready()?;
            }
        }
        ensure!(
            judged_late >= ROUNDS / 2,
            "only {judged_late} of {ROUNDS} logins were in progress during the pause"
        );
        Ok(())
    });
}

#[test]
fn a_policy_tightened_during_the_pause_refuses_what_the_old_one_allowed() {
    with_cluster(3, |cluster| {
        let people = cluster.add_users("u", ROUNDS)?;
        let mut judged_late = 0;
        for (round, person) in people.iter().enumerate() {
            let (sleeper, awake) = choose_nodes(cluster, round)?;
            let api = cluster.nodes[awake].api();
            // Far from the end of a timestep, so that the next timestep does not begin during the round.
            wait::until("the first half of a timestep", limits::READY, || {
                (otp::now_s() % 30 < 15).then_some(())
            })?;
            let mut client = cluster.passcode_client();
            let next = otp::code(&person.seed, otp::timestep() + 1);
            let request = person.login_with(client.secret(), &next);
            if pause_with(cluster, &mut client, sleeper, request, round)? {
                api.patch("/api/v1/policy", &json!({"totp_window": 0}))?;
                cluster.nodes[sleeper].resume()?;
                judged_late += judged_after_the_change(cluster, &mut client, awake, &person.name)?;
                cluster.nodes[sleeper].ready()?;
                api.patch("/api/v1/policy", &json!({"totp_window": 1}))?;
                cluster.converged()?;
            }
        }
        ensure!(
            judged_late >= ROUNDS / 2,
            "only {judged_late} of {ROUNDS} logins were in progress during the pause"
        );
        // Cross-check: with the old policy, such a code is valid, so it was the policy that refused it.
        let late = users::create(&cluster.api()?, "late")?;
        cluster.converged()?;
        let reply = cluster.passcode_login(0, &late.name, &otp::code(&late.seed, otp::timestep() + 1))?;
        ensure!(
            reply.is_accept(),
            "with a window of 1, a code of the next timestep was answered with {reply:?}"
        );
        Ok(())
    });
}

/// Chooses a node to pause (the leader every third time) and one that keeps running.
fn choose_nodes(cluster: &Cluster, round: usize) -> Result<(usize, usize)> {
    let sleeper = if round % 3 == 2 {
        cluster.leader()?
    } else {
        cluster.follower()?
    };
    let awake = (0..3).find(|node| *node != sleeper).context("no other node")?;
    Ok((sleeper, awake))
}

/// Pauses a node while it has `request`. In even rounds, the request waits in the node's socket; in odd rounds, the
/// node is paused while it judges it. Returns false if it answered before it was paused; then it is running again.
fn pause_with(
    cluster: &Cluster,
    crowd: &mut Crowd<()>,
    sleeper: usize,
    request: Request,
    round: usize,
) -> Result<bool> {
    let login = Login::once(request, cluster.nodes[sleeper].radius);
    if round.is_multiple_of(2) {
        cluster.nodes[sleeper].pause()?;
        crowd.send((), login)?;
        return Ok(true);
    }
    crowd.send((), login)?;
    cluster.nodes[sleeper].pause()?;
    let answered = !crowd.ended(Duration::from_millis(1))?.is_empty();
    if answered {
        cluster.nodes[sleeper].resume()?;
    }
    Ok(!answered)
}

/// Collects the answer of the node that was paused. Returns 1 if the login was judged after the change and refused.
/// Returns 0 if its accept was committed before the change and only the reply was late, which the order in the audit
/// proves.
fn judged_after_the_change(cluster: &Cluster, crowd: &mut Crowd<()>, awake: usize, name: &str) -> Result<usize> {
    let ended = crowd.all_ended()?.pop().context("no login has ended")?;
    if !ended.is_accept() {
        return Ok(1);
    }
    let latest = cluster.nodes[awake].api().get("/api/v1/audit?last=50")?;
    let records = latest["items"].as_array().context("no audit records")?;
    let is_accept = |record: &Value| record["kind"] == ACCEPTED && record["user"] == name;
    let accepted = records.iter().rposition(is_accept);
    let changed = records.iter().rposition(|record| !record["actor"].is_null());
    let changed = changed.context("the change is not in the audit")?;
    let accepted = accepted.with_context(|| format!("no accept of {name} in {latest}"))?;
    ensure!(
        accepted < changed,
        "accepted after the change, but by the state before it: {latest}"
    );
    Ok(0)
}

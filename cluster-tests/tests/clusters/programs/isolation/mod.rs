//! A site that is cut off, restarted and reconnected, with radclient, eapol_test and OpenLDAP's tools as its clients.
//! `federation::isolated` has web applications and a flapping link, and the console's tests have a browser.

mod branch;
mod journal;

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use cluster_tests::cluster::audit_of;
use cluster_tests::relay::{Conditions, with_relay};
use cluster_tests::users::PASSWORD;
use cluster_tests::{Cluster, Expect, Node, Person, otp, process, wire};
use serde_json::{Value, json};

use self::branch::{Branch, LEVEL_1, LEVEL_2, ROUTER, UNSERVED};
use crate::programs::sent_codes::name;

/// The node that is cut off, and one of the majority.
const SITE: usize = 0;
const OTHER: usize = 1;

const REFUSED_FACTOR: &str = "factor_not_in_isolation";

#[test]
fn a_site_serves_while_it_is_cut_off_and_its_logins_reach_the_audit_once() {
    with_relay(3, |cluster| {
        let mut branch = Branch::set_up(cluster)?;
        let sent_before = branch.send_code(0)?.1;
        cluster.nodes[OTHER].api().until_allowed("n1")?;
        serving(&cluster.nodes[SITE])?.must_have(json!({"ready": true, "isolated": false}))?;
        journal::a_healthy_node_has_none(cluster)?;

        cluster.relay()?.set_around(SITE, 3, Conditions::DEAD);
        disable_on_the_other_side(&cluster.nodes[OTHER])?;
        let isolation = cluster.nodes[SITE].api().until_isolated()?;
        let began_ms = isolation["started_ms"].as_u64().context("no start")?;
        codes(cluster, &mut branch, began_ms)?;
        sent_codes(cluster, &mut branch, &sent_before)?;
        branch.other_protocols(cluster)?;
        is_shown_on_both_sides(cluster)?;
        pause(&cluster.nodes[SITE], &mut branch)?;
        restart(cluster, &mut branch, &isolation)?;
        journal::root_sees_a_lockout_and_unlocks(&cluster.nodes[SITE], &mut branch)?;
        journal::no_command_loses_it_silently(cluster, &branch)?;
        end(cluster, &branch)?;

        cluster.relay()?.clear();
        cluster.nodes[SITE].api().until_returned()?;
        cluster.nodes[SITE].ready()?;
        cluster.converged()?;
        is_audited(cluster, &branch, &isolation["id"])?;
        is_reported(cluster, &branch)?;
        has_rejoined(cluster, &branch)?;
        journal::a_removed_node_and_a_survivor_warn_of_it(cluster)
    });
}

/// The code of the next timestep, which is valid, and later than the start of an isolation that has begun.
pub fn next_code(user: &Person) -> String {
    otp::code(&user.seed, otp::timestep() + 1)
}

fn serving(node: &Node) -> Result<Value> {
    node.api().get("/servez")
}

fn disable_on_the_other_side(node: &Node) -> Result<()> {
    node.ready()?;
    let output = node.try_quorate(&["user", "disable", "dora"])?;
    let said = process::words(&output);
    ensure!(output.status.success(), "{said}");
    said.must_have(["node n1 has not heard of this change, and may serve in isolation until"])
}

fn codes(cluster: &Cluster, branch: &mut Branch, began_ms: u64) -> Result<()> {
    let [alice, hugo] = ["alice", "hugo"].map(|name| branch.user(name));
    let early = otp::code(&alice.seed, began_ms / 1_000 / otp::PERIOD_S);
    branch.rejects(LEVEL_2, "alice", &format!("{PASSWORD}{early}"), REFUSED_FACTOR)?;
    let hotp = otp::code(&hugo.seed, 0);
    branch.rejects(LEVEL_2, "hugo", &format!("{PASSWORD}{hotp}"), REFUSED_FACTOR)?;
    branch.accepts(ROUTER, "dora", PASSWORD)?;
    branch.rejects(ROUTER, "alice", "not her password", "wrong_password")?;
    // The client's second factor is still required.
    branch
        .ask(LEVEL_2, "alice", PASSWORD, None)?
        .context("no answer")?
        .state()?;

    let code = next_code(&alice);
    branch.rejects(LEVEL_1, "alice", &code, REFUSED_FACTOR)?;
    let typed = format!("{PASSWORD}{code}");
    branch.accepts(LEVEL_2, "alice", &typed)?;
    branch.rejects(LEVEL_2, "alice", &typed, "code_used")?;
    // This is what level 2 gives up.
    ensure!(cluster.gateway_login(OTHER, "alice", &typed, None)?.is_accept());
    branch.is_silent(UNSERVED, "alice")
}

/// Only a code that the site has sent counts, and only there.
fn sent_codes(cluster: &Cluster, branch: &mut Branch, sent_before: &str) -> Result<()> {
    branch.rejects(LEVEL_2, &name(0), &format!("{PASSWORD}{sent_before}"), "wrong_code")?;
    let (state, code) = branch.send_code(1)?;
    let elsewhere = cluster.nodes[OTHER].radclient(&name(1), &code, Some(&state))?;
    ensure!(elsewhere.code == wire::ACCESS_REJECT, "{elsewhere:?}");
    branch.expect(LEVEL_2, &name(1), &code, Some(&state), None)
}

fn is_shown_on_both_sides(cluster: &Cluster) -> Result<()> {
    let (site, other) = (&cluster.nodes[SITE], &cluster.nodes[OTHER]);
    serving(site)?.must_have(json!({"ready": false, "isolated": true}))?;
    ensure!(site.readiness()?.status == 503);
    site.cli("isolation status")?.must_have(["serving ", "router until"])?;
    other.cli("isolation status")?.must_have(["MAY BE ISOLATED"])?;
    site.wait_for_log("rule=\"node_isolated\" phase=\"begun\"")?;
    other.wait_for_log("rule=\"member_isolated\" phase=\"begun\" subject=\"n1\"")
}

/// A hypervisor stops the machine for longer than the tolerance between clocks, as it may for a backup.
fn pause(site: &Node, branch: &mut Branch) -> Result<()> {
    site.pause()?;
    std::thread::sleep(Duration::from_secs(9));
    site.resume()?;
    site.wait_for_log("continues to serve clients in isolation")?;
    site.api().until_isolated()?;
    branch.accepts(ROUTER, "bob", PASSWORD)
}

/// Used codes, wrong codes, barred users and the end of the allowance survive a crash.
fn restart(cluster: &mut Cluster, branch: &mut Branch, before: &Value) -> Result<()> {
    let [erik, gustav] = ["erik", "gustav"].map(|name| branch.user(name));
    let guess = |branch: &mut Branch, attempt| {
        let typed = format!("{PASSWORD}{}", gustav.wrong_code(attempt));
        branch.rejects(LEVEL_2, "gustav", &typed, "wrong_code")
    };
    (0..3).try_for_each(|attempt| guess(branch, attempt))?;
    let (site, typed) = (&mut cluster.nodes[SITE], format!("{PASSWORD}{}", next_code(&erik)));
    site.cli("isolation bar bob")?;
    branch.accepts(LEVEL_2, "erik", &typed)?;
    site.kill()?;
    site.start()?;
    let after = site.api().until_isolated()?;
    after.must_have(json!({"id": before["id"], "barred": ["bob"]}))?;
    // A crash may lose the last renewal, so the end can be earlier.
    ensure!(after["until_ms"].as_u64() <= before["until_ms"].as_u64(), "{after}");

    branch.rejects(LEVEL_2, "erik", &typed, "code_used")?;
    (3..5).try_for_each(|attempt| guess(branch, attempt))?;
    let right = format!("{PASSWORD}{}", next_code(&gustav));
    branch.rejects(LEVEL_2, "gustav", &right, "locked")?;
    branch.rejects(ROUTER, "bob", PASSWORD, "not_in_isolation")?;
    site.cli("isolation unbar bob")?;
    branch.accepts(ROUTER, "bob", PASSWORD)
}

fn end(cluster: &Cluster, branch: &Branch) -> Result<()> {
    let site = &cluster.nodes[SITE];
    site.cli("isolation end --yes")?;
    ensure!(site.api().status("GET", "/servez")? == 503);
    branch.is_silent(ROUTER, "bob")
}

/// Every node has exactly the site's verdicts, in their order and marked.
fn is_audited(cluster: &Cluster, branch: &Branch, id: &Value) -> Result<()> {
    for node in &cluster.nodes {
        let mut records = audit_of(&node.api(), "")?;
        records.retain(|record| record["isolated"].is_object());
        for record in &records {
            record["isolated"].must_have(json!({"node": 1, "isolation": id}))?;
        }
        let of_kind = |start: &'static str| {
            let has_start = move |it: &&Value| it["kind"].as_str().is_some_and(|kind| kind.starts_with(start));
            records.iter().filter(has_start)
        };
        let verdicts = Vec::from_iter(of_kind("login_").map(|it| json!([it["user"], it["reason"]])));
        ensure!(verdicts == branch.verdicts, "{:#}", json!([verdicts, branch.verdicts]));
        let acts = Vec::from_iter(of_kind("isolation_").map(|it| it["kind"].clone()));
        let expected =
            ["began", "user_barred", "user_unbarred", "user_unlocked", "ended"].map(|act| format!("isolation_{act}"));
        ensure!(acts == expected, "{acts:?}");
    }
    cluster.nodes[SITE].cli("audit verify").map(drop)
}

fn is_reported(cluster: &Cluster, branch: &Branch) -> Result<()> {
    let node = &cluster.nodes[OTHER];
    let accepted = branch.verdicts.iter().filter(|it| it[1].is_null()).count();
    node.cli_json("isolation report")?.must_have(json!({
        "name": "n1", "accepted": accepted, "rejected": branch.verdicts.len() - accepted,
        "reused_codes": 1, "withdrawn": 1, "lost_entries": 0,
    }))?;
    node.cli("isolation report")?.must_have([
        "a code of alice was accepted on both sides",
        "dora had access to router that the cluster does not allow: user_disabled",
    ])?;
    node.wait_for_log("rule=\"isolation_code_reused\" phase=\"begun\"")?;
    node.wait_for_log("rule=\"isolation_needs_review\" phase=\"begun\"")
}

/// The cluster knows the site's lockout, and the site knows the cluster's change and serves every client.
fn has_rejoined(cluster: &Cluster, branch: &Branch) -> Result<()> {
    let typed = format!("{PASSWORD}{}", next_code(&branch.user("gustav")));
    ensure!(cluster.gateway_login(OTHER, "gustav", &typed, None)?.is_reject());
    let verdict = |client, user| anyhow::Ok(branch.ask(client, user, PASSWORD, None)?.map(|reply| reply.code));
    ensure!(verdict(ROUTER, "dora")? == Some(wire::ACCESS_REJECT));
    ensure!(verdict(UNSERVED, "bob")? == Some(wire::ACCESS_CHALLENGE));
    serving(&cluster.nodes[SITE])?.must_have(json!({"ready": true, "isolated": false}))
}

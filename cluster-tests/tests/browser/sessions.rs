//! Sessions go on at every node, and end at all of them at once.

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use cluster_tests::faketime::{Clocks, FakeClock};
use cluster_tests::{Expect, cluster::audit_of, limits, users::PASSWORD, wait};
use serde_json::json;

use crate::harness::{Stage, play_on_three_nodes};
use crate::sign_in::{NEW_PASSWORD, answer, enter, person};

#[test]
fn the_leader_dies() {
    play_on_three_nodes(leader_dies);
}

#[test]
fn a_nodes_clock_is_wrong() {
    play_on_three_nodes(wrong_clock);
}

#[test]
fn ended_by_their_user() {
    play_on_three_nodes(ended_by_user);
}

#[test]
fn ended_with_the_users_rights() {
    play_on_three_nodes(ended_with_rights);
}

#[test]
fn a_form_outlives_a_step_up() {
    play_on_three_nodes(step_up);
}

#[test]
fn a_form_outlives_its_session() {
    play_on_three_nodes(limits_end_it);
}

const COOKIE: &str = "__Host-session";
const SETTINGS: &str = "/api/v1/console";

/// How many of the running nodes show a page for the browser's cookie.
fn admitting(stage: &Stage) -> Result<usize> {
    stage.cluster.running().try_fold(0, |count, node| {
        let status = stage.get(&(stage.origin_of(node) + "/account"))?.status;
        ensure!(status == 200 || status == 303, "node {node} answers {status}");
        Ok(count + usize::from(status == 200))
    })
}

/// Begins a session that works everywhere, and returns its cookie.
fn begin(stage: &Stage, user: &str) -> Result<String> {
    stage.sign_in_as(user)?;
    stage.open("/account")?;
    ensure!(admitting(stage)? == 3);
    Ok(stage.cookie(COOKIE)?["value"].as_str().context("no cookie")?.to_owned())
}

/// Does something while a limit is one second.
fn with_short(stage: &Stage, limit: &str, action: impl FnOnce() -> Result<()>) -> Result<()> {
    let api = stage.api()?;
    let former = api.get(SETTINGS)?;
    api.patch(SETTINGS, &json!({limit: 1_000}))?;
    let done = action();
    api.patch(SETTINGS, &json!({limit: former[limit]}))?;
    done
}

fn leader_dies(stage: &mut Stage) -> Result<()> {
    let (mut lena, leader) = (person(stage, "lena.vogt", "admin")?, stage.cluster.leader()?);
    stage.open_at(leader, "/account")?;
    enter(stage, &lena.name, PASSWORD)?;
    answer(stage, "Code", &lena.code())?;
    stage.cluster.nodes[leader].kill()?;
    stage.open_at((leader + 1) % 3, "/account")?;
    stage.see("Signed in as lena.vogt")?;
    let cookie = stage.cookie(COOKIE)?;
    stage.click("Sign out")?;
    stage.cluster.restart(leader)?;
    stage.set_cookie(COOKIE, cookie["value"].as_str().context("no cookie")?)?;
    ensure!(admitting(stage)? == 0, "a node that was down has not heard of the end");
    Ok(())
}

fn wrong_clock(stage: &mut Stage) -> Result<()> {
    let (mut emre, late) = (person(stage, "emre.aydin", "admin")?, stage.cluster.follower()?);
    let node = &mut stage.cluster.nodes[late];
    let clock = FakeClock::new(&node.home, Clocks::Realtime)?;
    node.kill()?;
    node.clock = Some(clock);
    stage.cluster.restart(late)?;
    // Taken, so that the node starts again with the real one.
    let clock = stage.cluster.nodes[late].clock.take().context("no clock")?;
    clock.behind(Duration::from_secs(1_800))?;
    let mut sign_in = || {
        wait::until_true("the node to notice", limits::READY, || {
            Ok(stage.cluster.nodes[late].metric("quorate_clock_in_time")? == 0.0)
        })?;
        stage.open_at(late, "/account")?;
        enter(stage, &emre.name, PASSWORD)?;
        answer(stage, "Code", &emre.code())?;
        admitting(stage)
    };
    let nodes = sign_in();
    stage.cluster.nodes[late].kill()?;
    ensure!(nodes? == 3);
    Ok(())
}

fn ended_by_user(stage: &mut Stage) -> Result<()> {
    let user = person(stage, "mara.rossi", "helpdesk")?.name;
    let [oldest, older, own] = [begin(stage, &user)?, begin(stage, &user)?, begin(stage, &user)?];
    let admitted = |cookie: &str| stage.set_cookie(COOKIE, cookie).and_then(|()| admitting(stage));
    stage.picture("account")?;
    stage.click("End session")?;
    ensure!([admitted(&oldest)?, admitted(&older)?, admitted(&own)?] == [3, 0, 3]);
    stage.click_and_confirm("End all other sessions")?;
    ensure!([admitted(&oldest)?, admitted(&own)?] == [0, 3]);
    for (old, says) in [
        ("mistyped", "Current password: is incorrect"),
        (PASSWORD, "Your password was changed"),
    ] {
        stage.fill("Current password", old)?;
        stage.fill("New password", NEW_PASSWORD)?;
        stage.fill("Repeat the new password", NEW_PASSWORD)?;
        stage.click("Change password")?;
        stage.see(says)?;
    }
    ensure!(admitted(&own)? == 0);
    enter(stage, &user, NEW_PASSWORD)?;
    stage.see("Enter your code")
}

fn ended_with_rights(stage: &mut Stage) -> Result<()> {
    let (api, user) = (stage.api()?, person(stage, "rui.costa", "admin")?.name);
    let path = format!("/api/v1/users/{user}");
    begin(stage, &user)?;
    api.patch(&format!("{path}/access"), &json!({"role": "auditor"}))?;
    ensure!(admitting(stage)? == 0, "after another role");
    begin(stage, &user)?;
    for change in ["disable", "enable"] {
        api.ask("POST", &format!("{path}/{change}"), None)?;
        ensure!(admitting(stage)? == 0, "after {change}");
    }
    begin(stage, &user)?;
    api.ask("DELETE", &path, None)?;
    ensure!(admitting(stage)? == 0, "after the deletion");
    Ok(())
}

fn step_up(stage: &mut Stage) -> Result<()> {
    let (api, mut vera) = (stage.api()?, person(stage, "vera.klein", "super_admin")?);
    let former = api.get(SETTINGS)?["idle_ms"].clone();
    begin(stage, &vera.name)?;
    with_short(stage, "step_up_ms", || {
        wait::until_ok("the proof to grow old", limits::PAGE, || {
            let page = stage.post("/access/console", &[("form", "")])?;
            page.body.must_have(["Confirm your identity"])?;
            stage.reload()
        })
    })?;
    stage.open("/access/console")?;
    stage.fill("Idle timeout", "25")?;
    stage.click("Save")?;
    stage.inspect("step-up")?;
    answer(stage, "Password", "mistyped")?;
    answer(stage, "Password", PASSWORD)?;
    ensure!(api.get(SETTINGS)?["idle_ms"] == former, "changed without the code");
    answer(stage, "Code", &vera.code())?;
    stage.see("The settings were saved")?;
    stage.picture("console-settings")?;
    ensure!(api.get(SETTINGS)?["idle_ms"] == 25 * 60_000);
    let record = audit_of(&api, "kind=set_console")?.pop().context("no record")?;
    ensure!(record["actor_name"] == "vera.klein", "{record}");
    api.patch(SETTINGS, &json!({"idle_ms": former})).map(drop)
}

fn limits_end_it(stage: &mut Stage) -> Result<()> {
    let mut ida = person(stage, "ida.holm", "super_admin")?;
    for limit in ["idle_ms", "absolute_ms"] {
        begin(stage, &ida.name)?;
        stage.open("/access/console")?;
        with_short(stage, limit, || {
            wait::until_true(limit, limits::PAGE, || Ok(admitting(stage)? == 0))
        })?;
    }
    stage.fill("Public addresses", "not an address")?;
    stage.click("Save")?;
    stage.see("Your session has ended")?;
    enter(stage, &ida.name, PASSWORD)?;
    answer(stage, "Code", &ida.code())?;
    stage.click("Submit again")?;
    stage.see("use https://HOST")?;
    ensure!(stage.value("Public addresses")? == "not an address");
    Ok(())
}

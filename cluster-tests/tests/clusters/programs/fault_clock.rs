//! Clocks that jump: a node whose clock is wrong judges no codes, the others continue, and it returns once its clock is
//! right. If all clocks were ahead, logins go on once they are right.

use std::{fs, time::Duration};

use anyhow::{Result, ensure};
use cluster_tests::cluster::{SECRET, audit_of};
use cluster_tests::{
    Cluster, Environment, Expect, Node, Person, faketime::Clocks, limits, otp, users, wait, with_cluster_on,
};
use serde_json::json;

use crate::product::resilience::{said, survives};

const HOUR: Duration = Duration::from_secs(3_600);

/// As after a wrong time server. The code of the second user is one of the time that was wrong.
#[test]
fn logins_go_on_after_all_clocks_were_ahead() {
    with_cluster_on(Environment::with_clocks(Clocks::Realtime), 3, |cluster| {
        let mut people = users::import(&cluster.api()?, "user", 2)?;
        let used = log_in_an_hour_ahead(cluster, &people[1])?;
        cluster.nodes[0].stop()?;
        cluster.nodes[1].kill()?;
        cluster.nodes[2].kill()?;
        for node in &cluster.nodes[..3] {
            node.clock()?.set_right()?;
        }
        // One node alone cannot know which time is right, and says what to do.
        cluster.nodes[0].start()?;
        is_named_everywhere(cluster)?;
        cluster.nodes[1].start()?;
        cluster.nodes[2].start()?;
        goes_on(cluster, &mut people, &used)
    });
}

#[test]
fn a_single_node_goes_on_once_its_clock_is_set_right() {
    with_cluster_on(Environment::with_clocks(Clocks::Realtime), 1, |cluster| {
        let mut people = users::import(&cluster.api()?, "user", 2)?;
        let used = log_in_an_hour_ahead(cluster, &people[1])?;
        cluster.nodes[0].clock()?.set_right()?;
        // The clock changes up to a second later. Until then, the node may be unready because of the first jump.
        wait::until_ok("the log's time to be noticed", limits::READY, || {
            let readiness = cluster.nodes[0].readiness()?;
            ensure!(readiness.status == 503, "{readiness:?}");
            readiness.body.to_string().must_have(["no login is answered until"])
        })?;
        goes_on(cluster, &mut people, &used)
    });
}

/// The clocks jump while all nodes are down, so that no process sees it happen.
#[test]
fn a_jump_deletes_no_audit_records_and_is_reported() {
    with_cluster_on(Environment::with_clocks(Clocks::Realtime), 3, |cluster| {
        // Each user and each token has a record, so this closes a segment.
        users::import(&cluster.api()?, "user", 4_100)?;
        cluster.nodes[0].cli("audit retention --max-age 1d")?;
        cluster.nodes.iter_mut().try_for_each(Node::kill)?;
        for node in &mut cluster.nodes {
            node.clock()?.ahead(72 * HOUR)?;
            node.start()?;
        }
        cluster.nodes.iter().try_for_each(Node::ready)?;
        reports_the_jump(&cluster.nodes[0])?;

        let leader = cluster.leader()?;
        cluster.nodes[leader].stop()?;
        cluster.restart(leader)?;
        reports_the_jump(&cluster.nodes[leader])?;
        // The job that prunes also signs, so signatures on a new segment show that it runs on every node.
        users::import(&cluster.api()?, "later", 4_100)?;
        let status = wait::until_ok("all nodes to sign the second segment", limits::READY, || {
            let status = cluster.api()?.get("/api/v1/audit/status")?;
            let heads = status["signed"].as_array().into_iter().flatten();
            ensure!(
                heads.filter(|head| head["records"] == 2 * 8_192).count() == 3,
                "{status}"
            );
            Ok(status)
        })?;
        ensure!(status["first_seq"] == 0, "{status}");
        Ok(())
    });
}

/// Two clocks are right, and two are wrong alike, so a node that starts could not choose between them.
#[test]
fn status_claims_no_spare_node_while_the_clocks_block_a_restart() {
    with_cluster_on(Environment::with_clocks(Clocks::Realtime), 5, |cluster| {
        let asked = &cluster.nodes[0];
        survives(asked, "2 failures", 2.0)?;
        for (node, hours) in [(2, 1), (3, 1), (4, 2)] {
            cluster.nodes[node].clock()?.ahead(HOUR * hours)?;
        }
        wait::for_command("status to blame the clocks", limits::READY, || {
            said(asked, "status")?.must_have(["too few clocks agree"])
        })?;
        cluster.nodes[4].clock()?.set_right()?;
        survives(asked, "2 failures", 2.0)
    });
}

fn reports_the_jump(node: &Node) -> Result<()> {
    wait::for_command("doctor to show the alert", limits::READY, || {
        String::from_utf8(node.try_quorate(&["doctor"])?.stdout)?.must_have(["clock_jumped"])
    })
}

/// Sets all clocks ahead, and returns the code with which `person` then logged in.
fn log_in_an_hour_ahead(cluster: &Cluster, person: &Person) -> Result<String> {
    for node in &cluster.nodes {
        node.clock()?.ahead(HOUR)?;
    }
    wait::until_ok("all nodes to use the wrong time", limits::READY, || {
        let group = json!({"groups": [format!("at-{}", otp::now_s())]});
        cluster
            .api()?
            .patch(&format!("/api/v1/users/{}", person.name), &group)?;
        for node in &cluster.nodes {
            let log = Duration::from_secs_f64(node.metric("quorate_log_time_seconds")?);
            ensure!(log > Duration::from_secs(otp::now_s()) + HOUR / 2, "{log:?}");
            ensure!(node.metric("quorate_clock_in_time")? == 1.0, "{} is fenced", node.name);
        }
        Ok(())
    })?;
    let step = (otp::now_s() + HOUR.as_secs()) / otp::PERIOD_S;
    let code = otp::code(&person.seed, step);
    let reply = cluster.passcode_login(0, &person.name, &code)?;
    ensure!(reply.is_accept(), "an hour ahead: {reply:?}");
    Ok(code)
}

/// Readiness, status, doctor and the test of RADIUS servers all name the cause, until when, and what to do.
fn is_named_everywhere(cluster: &Cluster) -> Result<()> {
    let node = &cluster.nodes[0];
    wait::until_ok("the log's time to be noticed", limits::READY, || {
        let readiness = node.readiness()?;
        ensure!(readiness.status == 503, "{readiness:?}");
        is_named(&readiness.body.to_string())
    })?;
    for command in ["status", "doctor"] {
        let told = node.try_quorate(&[command])?;
        ensure!(!told.status.success(), "{told:?}");
        is_named(&String::from_utf8(told.stdout)?)?;
    }

    let secret = cluster.folder().join("gateway.secret");
    fs::write(&secret, SECRET)?;
    let asked = format!(
        "radius status --tries 1 --server {} --secret-file {}",
        node.radius,
        secret.display()
    );
    let status = node.try_quorate(&Vec::from_iter(asked.split(' ')))?;
    ensure!(status.status.code() == Some(11), "{status:?}");
    is_named(&String::from_utf8(status.stderr)?)
}

fn is_named(text: &str) -> Result<()> {
    text.must_have(["log's time", "no login is answered until", "chronyc makestep"])
}

/// With all clocks right again, an unused code is accepted, and used ones are not.
fn goes_on(cluster: &Cluster, people: &mut [Person], used: &str) -> Result<()> {
    for node in &cluster.nodes {
        node.ready_within(limits::VOTER)?;
    }
    let last = cluster.nodes.len() - 1;
    let code = people[0].code();
    for (person, code, is_right) in [(0, &code[..], true), (0, &code, false), (1, used, false)] {
        let reply = cluster.passcode_login(last, &people[person].name, code)?;
        ensure!(reply.is_accept() == is_right, "{code}: {reply:?}");
    }
    let turned = audit_of(&cluster.api()?, "kind=time_turned_back")?;
    ensure!(turned.len() == 1, "{turned:?}");
    // The search by time covers both the hour that was wrong and the time after it.
    let listed = cluster.nodes[last].json(&["audit", "list", "--since", "30m", "--result", "accepted", "--json"])?;
    ensure!(listed.as_array().is_some_and(|records| records.len() == 2), "{listed}");
    Ok(())
}

//! This version and each release in one cluster, with the two real programs.

use std::{collections::BTreeSet, fs, net::Ipv4Addr, time::Duration};

use anyhow::{Context, Result, ensure};
use cluster_tests::cluster::{ACCEPTED, Environment, audit};
use cluster_tests::radclient::{self, Habits};
use cluster_tests::released::{self, Release};
use cluster_tests::users::{self, PASSWORD};
use cluster_tests::{Cluster, Expect, Node, Person, faketime::Clocks, limits, otp, wait, wire, with_cluster_on};
use serde_json::json;

/// With this many new entries, a node writes a snapshot when it stops.
const WORTH_A_SNAPSHOT: u64 = 300;
/// With this many, the beginning of the log is purged behind a snapshot.
const WORTH_A_PURGE: u64 = 2_400;

fn lengthen_log(cluster: &Cluster, entries: u64) -> Result<()> {
    let api = cluster.api()?;
    (0..entries).try_for_each(|entry| {
        let change = json!({"retry_tries": 3 + entry % 2});
        api.patch("/api/v1/clients/other-gateway", &change).map(drop)
    })
}

/// Stops all nodes at the same entry, compares the snapshots that they leave byte by byte, and starts them again.
/// Running nodes compare digests too seldom for a test. A state that has differed once does so for good.
pub fn states_are_equal(cluster: &mut Cluster) -> Result<()> {
    loop {
        lengthen_log(cluster, WORTH_A_SNAPSHOT)?;
        cluster.converged()?;
        // The leader goes last, or its successor would write another entry.
        let (leader, size) = (cluster.leader()?, cluster.nodes.len());
        (1..=size).try_for_each(|after| cluster.nodes[(leader + after) % size].stop())?;
        let (positions, states): (BTreeSet<_>, BTreeSet<_>) =
            cluster.nodes.iter().map(snapshot).collect::<Result<_>>()?;
        cluster.nodes.iter_mut().try_for_each(Node::start)?;
        cluster.nodes.iter().try_for_each(Node::ready)?;
        // Otherwise a node has signed the audit in between, and there is nothing to compare.
        if positions.len() == 1 {
            ensure!(states.len() == 1, "the nodes have different states at {positions:?}");
            return Ok(());
        }
    }
}

/// The position and the bytes of a node's newest snapshot.
fn snapshot(node: &Node) -> Result<(u64, Vec<u8>)> {
    let files = fs::read_dir(node.data_dir().join("snapshots"))?.flatten();
    let newest = files.max_by_key(fs::DirEntry::file_name).context("no snapshot")?;
    let name = newest.file_name().display().to_string();
    let (position, _) = name.split_once('-').context("no position in the name")?;
    Ok((position.parse()?, fs::read(newest.path())?))
}

#[test]
fn logins_that_the_new_level_rejects_are_named_before_it_rises() {
    let ground = released::V0_3.environment();
    with_cluster_on(ground, 1, |cluster| {
        let node = &mut cluster.nodes[0];
        node.api().add_application("keys", &["password", "yubikey"])?;
        let upstream = json!({"name": "old", "servers": ["127.0.0.1:1"], "secret": "a-secret-of-enough-length"});
        node.api().post("/api/v1/upstreams", &upstream)?;
        node.api().post("/api/v1/users", &json!({"name": "bob"}))?;
        node.cli("client create wifi --network 127.8.0.0/24 --application keys --migration-upstream old")?;
        node.stop()?;
        node.program = None;
        node.start()?;
        node.ready()?;

        let status = node.cli_json("upgrade status")?;
        status["stricter"][0].must_have(json!({"code": "upstream_code", "clients": ["wifi"], "users": ["bob"]}))?;
        node.cli("upgrade status")?
            .must_have(["TOTP or HOTP", "clients: wifi"])?;
        node.wait_for_log("rule=\"stricter_upgrade\" phase=\"begun\" subject=\"upstream_code\"")?;
        let finalized = wait::for_command("the upgrade to be finalized", limits::READY, || {
            node.cli_json("upgrade finalize")
        })?;
        ensure!(finalized["stricter"].is_null(), "{finalized}");
        Ok(())
    });
}

#[test]
fn this_release_follows_release_0_5() {
    side_by_side(released::V0_5, Newcomer::Current);
}

/// All releases but the newest. `quiet/upgrade.rs` also upgrades from the oldest.
mod extended {
    use super::*;

    #[test]
    fn this_release_follows_release_0_1() {
        side_by_side(released::V0_1, Newcomer::Current);
    }

    #[test]
    fn release_0_1_follows_this_one() {
        side_by_side(released::V0_1, Newcomer::Released);
    }

    #[test]
    fn this_release_follows_release_0_2() {
        side_by_side(released::V0_2, Newcomer::Current);
    }

    #[test]
    fn this_release_follows_release_0_3() {
        side_by_side(released::V0_3, Newcomer::Current);
    }

    #[test]
    fn release_0_2_follows_this_one() {
        side_by_side(released::V0_2, Newcomer::Released);
    }

    #[test]
    fn release_0_3_follows_this_one() {
        side_by_side(released::V0_3, Newcomer::Released);
    }

    #[test]
    fn this_release_follows_release_0_4() {
        side_by_side(released::V0_4, Newcomer::Current);
    }

    #[test]
    fn release_0_4_follows_this_one() {
        side_by_side(released::V0_4, Newcomer::Released);
    }
}

#[test]
fn release_0_5_follows_this_one() {
    side_by_side(released::V0_5, Newcomer::Released);
}

/// The program of the node that joins last.
enum Newcomer {
    Current,
    Released,
}

/// The third node runs another program than the first two. It gets their snapshot, logs in with them, and forwards a
/// login to them.
fn side_by_side(release: Release, third: Newcomer) {
    let former = release.program().expect("the released program");
    let (of_most, of_third) = match third {
        Newcomer::Current => (Some(former), None),
        Newcomer::Released => (None, Some(former)),
    };
    let ground = Environment {
        clocks: Some(Clocks::Realtime),
        sections: "\n[limits]\nsnapshot_after_log_mib = 1\n".to_owned(),
        ..release.environment()
    };
    with_cluster_on(ground, 1, |cluster| {
        lengthen_log(cluster, WORTH_A_PURGE)?;
        cluster.nodes[0].stop()?;
        cluster.nodes[0].program.clone_from(&of_most);
        cluster.restart(0)?;
        let snapshot_index = |cluster: &Cluster| cluster.nodes[0].metric("quorate_raft_snapshot_index");
        let before = snapshot_index(cluster)?;
        // More than a MiB of log.
        let mut people = users::import(&cluster.api()?, "u", 4_000)?;
        wait::until("a snapshot", limits::READY, || {
            snapshot_index(cluster).ok().filter(|now| *now > before)
        })?;
        for program in [of_most, of_third] {
            cluster.ground.program = program;
            cluster.join(Ipv4Addr::LOCALHOST.into(), None)?;
        }
        let received = cluster.nodes[2].metric("quorate_raft_snapshots_received_total")?;
        ensure!(received > 0.0, "n3 has caught up without a snapshot");

        for (at, other) in [(0, 2), (2, 0)] {
            log_in_as_levels_differ(cluster, &mut people[at], at, other)?;
        }
        forwards_a_login(cluster, &mut people[1])?;
        states_are_equal(cluster)
    });
}

/// Logins that a later level would record differently, and a challenge that the other program has to finish.
fn log_in_as_levels_differ(cluster: &Cluster, person: &mut Person, at: usize, other: usize) -> Result<()> {
    let name = person.name.clone();
    let send = |at: usize, attributes: String, expected: u8| {
        let station = "Calling-Station-Id = \"203.0.113.9[4500]\"\nMessage-Authenticator = 0x00";
        let request = format!("User-Name = {name}\n{attributes}\n{station}\n");
        let reply = radclient::send(cluster.nodes[at].radius, Habits::default(), &request)?.context("no answer")?;
        ensure!(reply.code == expected, "n{}, {attributes}: {reply:?}", at + 1);
        Ok(reply)
    };
    let typed = |code: &str| format!("User-Password = \"{PASSWORD}{code}\"");
    let challenge = send(at, typed(""), wire::ACCESS_CHALLENGE)?;
    let state = challenge.state()?;
    let answer = format!("User-Password = {}\nState = {state}", person.code());
    send(other, answer, wire::ACCESS_ACCEPT)?;
    send(at, typed(&person.code()), wire::ACCESS_ACCEPT)?;
    let ahead = otp::code(&person.seed, otp::timestep() + 20);
    send(at, typed(&ahead), wire::ACCESS_REJECT)?;
    send(at, "CHAP-Password = secret".to_owned(), wire::ACCESS_REJECT)?;
    send(at, "User-Password = wrong".to_owned(), wire::ACCESS_REJECT).map(drop)
}

/// A node whose clock is wrong has another one judge its logins.
fn forwards_a_login(cluster: &Cluster, person: &mut Person) -> Result<()> {
    let third = &cluster.nodes[2];
    let clock = third.clock()?;
    clock.behind(Duration::from_secs(600))?;
    wait::until_true("n3 to notice that its clock is wrong", limits::READY, || {
        Ok(third.metric("quorate_clock_in_time")? == 0.0)
    })?;
    let field = format!("{PASSWORD}{}", person.code());
    let reply = third.radclient(&person.name, &field, None)?;
    ensure!(reply.code == wire::ACCESS_ACCEPT, "{reply:?}");
    clock.set_right()?;
    cluster.converged()?;
    let (records, id) = (audit(&cluster.api()?, &person.name)?, third.id()?);
    let by_another = records
        .iter()
        .any(|record| record["kind"] == ACCEPTED && record["node"] != id);
    ensure!(by_another, "{records:?}");
    Ok(())
}

//! In an outage, commands, metrics and alerts name its real cause, and the runbook ends it.

mod recording;

use anyhow::{Result, ensure};
use cluster_tests::{
    Cluster, Environment, Node, Person, crowd::Login, limits, process, users, wait, wire::Request, with_cluster,
    with_cluster_on,
};

use self::recording::Recording;
use crate::root::repairs::serves;
use crate::support::runbook::Runbook;

/// Just under a quarter of the reserve of 8 MiB, at which a disk counts as full.
const NEARLY_NOTHING_BYTES: u64 = 1_900 << 10;

#[test]
fn a_lone_leader_reports_its_lost_quorum_and_nothing_else() {
    with_cluster(3, |cluster| {
        let mut alice = users::import(&cluster.api()?, "alice", 1)?.remove(0);
        let (leader, mut recording) = (cluster.leader()?, Recording::default());
        recording.expect(cluster, &[])?;
        let [first, second] = [1, 2].map(|step| (leader + step) % 3);
        cluster.nodes[first].kill()?;
        cluster.nodes[second].kill()?;
        let node = &cluster.nodes[leader];
        gauge_becomes(node, "quorate_quorum", 0.0)?;
        gauge_becomes(node, "quorate_raft_voters_up", 1.0)?;
        let ahead = node.metric("quorate_clock_ahead_seconds")?;

        // This takes ten seconds, in which the clock is compared three hundred times.
        let mut client = cluster.passcode_client();
        client.send((), Login::once(alice.login(client.secret()), node.radius))?;
        only_silence_is(node, "no_quorum")?;
        let drift = node.metric("quorate_clock_ahead_seconds")? - ahead;
        ensure!(drift.abs() < 0.02, "a correct clock has drifted by {drift} s");

        let shown = node.try_quorate(&["user", "show", &alice.name])?;
        ensure!(
            shown.status.success() && process::text(&shown).contains("may be out of date"),
            "{shown:?}"
        );
        let name = |at: usize| cluster.nodes[at].name.as_str();
        let alerts = [
            ("NoLeader", name(leader)),
            ("NoNodeReady", ""),
            ("MemberDown", ""),
            ("TooFewMembers", ""),
            ("NotScraped", name(first)),
            ("NotScraped", name(second)),
        ];
        recording.expect(cluster, &alerts)?;

        cluster.restart(first)?;
        cluster.restart(second)?;
        for node in &cluster.nodes {
            gauge_becomes(node, "quorate_ready", 1.0)?;
            gauge_becomes(node, "quorate_raft_voters_up", 3.0)?;
        }
        recording.expect(cluster, &[])?;
        recording.replay(cluster)
    });
}

#[test]
fn a_node_with_a_full_disk_says_so_and_shows_no_stale_state() {
    on_disks(|cluster| {
        let alice = users::import(&cluster.api()?, "alice", 1)?.remove(0);
        fill_the_audit(cluster)?;
        let (full, leader) = (cluster.follower()?, cluster.leader()?);
        fill(&cluster.nodes[full])?;
        let node = &cluster.nodes[full];
        refuses_as_full(node, &["user", "disable", &alice.name])?;
        right_password_gets_silence(cluster, full, &alice)?;

        cluster.nodes[leader].quorate(&["user", "disable", &alice.name])?;
        for command in [
            &["user", "show", &alice.name][..],
            &["user", "list"],
            &["audit", "retention"],
        ] {
            let said = refuses_as_full(node, command)?;
            ensure!(!said.contains("enabled"), "{said}");
        }
        refuses_as_full(node, &["status"])?;
        let doctor = process::text(&node.try_quorate(&["doctor"])?);
        ensure!(doctor.contains("disk: full") && !blames_the_quorum(&doctor), "{doctor}");
        let mut recording = Recording::default();
        recording.expect(cluster, &[("DiskFailing", &node.name), ("DiskFilling", &node.name)])?;
        recording.replay(cluster)?;

        // The change is committed, but this rule frees nothing, so the node cannot apply it.
        let set = node.try_quorate(&["audit", "retention", "--days", "365"])?;
        ensure!(
            set.status.code() == Some(9) && process::text(&set).contains("The change was made"),
            "{set:?}"
        );
        cluster.nodes[leader].quorate(&["audit", "retention", "--gib", "0.001"])?;
        node.ready()?;
        let shown = node.quorate(&["user", "show", &alice.name])?;
        ensure!(shown.contains("disabled"), "{shown}");
        Ok(())
    });
}

#[test]
fn the_audit_is_announced_before_it_fills_all_disks_and_the_runbook_frees_them() {
    on_disks(|cluster| {
        let alice = users::import(&cluster.api()?, "alice", 1)?.remove(0);
        fill_the_audit(cluster)?;
        let mut recording = Recording::default();
        recording.expect(cluster, &[])?;
        warns_weeks_ahead(&cluster.nodes[0])?;
        recording.expect(cluster, &[("DiskFilling", "n1")])?;

        cluster.nodes.iter().try_for_each(fill)?;
        // An operator may well try a restart first, after which a leader has to be elected on the reserves.
        cluster.nodes.iter_mut().try_for_each(Node::kill)?;
        cluster.nodes.iter_mut().try_for_each(Node::start)?;
        let mut alerts = vec![("NoNodeReady", "")];
        for node in &cluster.nodes {
            wait::until_true("a leader", limits::READY, || Ok(node.status()?["leader"].is_u64()))?;
            refuses_as_full(node, &["status"])?;
            refuses_as_full(node, &["user", "disable", &alice.name])?;
            alerts.extend([("DiskFailing", node.name.as_str()), ("DiskFilling", &node.name)]);
        }
        right_password_gets_silence(cluster, 0, &alice)?;
        recording.expect(cluster, &alerts)?;

        let mut book = Runbook::open("full-disk")?;
        book.fill_in("/mnt/audit", "export");
        book.fill_in("--gib 50", "--gib 0.001");
        let follower = cluster.follower()?;
        book.step(&mut cluster.nodes[follower])?;
        book.step(&mut cluster.nodes[follower])?;
        cluster.nodes.iter().try_for_each(Node::ready)?;
        book.step(&mut cluster.nodes[follower])?;
        book.finish()?;
        serves(cluster, follower, "room")?;
        recording.expect(cluster, &[])?;
        recording.replay(cluster)
    });
}

fn warns_weeks_ahead(node: &Node) -> Result<()> {
    node.disk()?.leave_free(100 << 20);
    node.wait_for_log("the audit log will fill this node's disk")?;
    let findings: Vec<serde_json::Value> = serde_json::from_slice(&node.try_quorate(&["doctor", "--json"])?.stdout)?;
    let warns = findings
        .iter()
        .any(|it| it["check"] == "audit" && it["warning"] == true);
    ensure!(warns, "{findings:?}");
    node.ready()
}

fn on_disks(test: impl FnOnce(&mut Cluster) -> Result<()>) {
    let ground = Environment {
        disks: true,
        sections: "[[alert]]\nrule = \"disk_filling\"\n[[alert]]\nrule = \"disk_full\"\n".to_owned(),
        ..Environment::default()
    };
    with_cluster_on(ground, 3, test);
}

/// Closes five segments, which take more than a node needs to get its reserve back, and waits until they are indexed.
fn fill_the_audit(cluster: &Cluster) -> Result<()> {
    cluster.add_users(&"long-name-".repeat(10), 20_500)?;
    let indexed = |node| gauge_becomes(node, "quorate_audit_segments_indexed", 5.0);
    cluster.nodes.iter().try_for_each(indexed)
}

fn fill(node: &Node) -> Result<()> {
    node.disk()?.leave_free(NEARLY_NOTHING_BYTES);
    node.wait_for_log("this node's disk is full, so the node is not answering logins")
}

/// Wrong passwords cannot be counted, so a challenge would let anyone guess without a limit.
fn right_password_gets_silence(cluster: &Cluster, node: usize, user: &Person) -> Result<()> {
    let (mut gateway, node) = (cluster.gateway(), &cluster.nodes[node]);
    let request = Request::access(gateway.secret(), &user.name, users::PASSWORD.as_bytes(), None);
    gateway.send((), Login::once(request, node.radius))?;
    only_silence_is(node, "disk_full")
}

/// The command exits as unavailable, and names the disk. Returns what it printed.
fn refuses_as_full(node: &Node, arguments: &[&str]) -> Result<String> {
    let output = node.try_quorate(arguments)?;
    let said = process::words(&output);
    ensure!(
        output.status.code() == Some(4) && said.contains("is full") && !blames_the_quorum(&said),
        "{arguments:?} ended with {}: {said}",
        output.status
    );
    Ok(said)
}

fn blames_the_quorum(said: &str) -> bool {
    ["no quorum", "reach a quorum", "quorum NO", "recover"]
        .iter()
        .any(|words| said.contains(words))
}

fn only_silence_is(node: &Node, cause: &str) -> Result<()> {
    gauge_becomes(node, "quorate_login_silences_total", 1.0)?;
    let metrics = node.metrics()?;
    let lines = metrics.lines();
    let counted = lines.filter(|line| line.starts_with("quorate_login_silences_total{") && !line.ends_with(" 0"));
    let counted = Vec::from_iter(counted);
    ensure!(
        counted == [format!("quorate_login_silences_total{{cause=\"{cause}\"}} 1")],
        "{counted:?}"
    );
    Ok(())
}

fn gauge_becomes(node: &Node, name: &str, wanted: f64) -> Result<()> {
    let what = format!("{name} of {} to be {wanted}", node.name);
    wait::until_ok(&what, limits::CHORE, || {
        let found = node.metric(name)?;
        ensure!(found == wanted, "it is {found}");
        Ok(())
    })
}

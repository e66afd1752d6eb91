//! Backup and restore: a code that was used after the backup is refused by the restored cluster, and so is everything
//! else from the former one.

use std::{fs, path::Path, time::Duration};

use anyhow::{Context, Result, ensure};
use cluster_tests::cluster::Sources;
use cluster_tests::users::{self, Person};
use cluster_tests::{Cluster, Expect, node::Node, otp, wait, with_cluster};
use serde_json::{Value, json};

/// An authenticator app works again this long after a restore, at the latest: the window of one timestep, one more, and
/// the rest of the present one.
const APPS_WORK: Duration = Duration::from_secs(4 * otp::PERIOD_S);

const FOB: &[u8; 20] = b"twenty bytes of seed";

/// Codes that users have on paper, or that follow from a counter.
type KnownCodes = Vec<(String, Vec<String>)>;

/// A code that was accepted.
pub struct Used {
    user: String,
    code: String,
    /// For an authenticator app: after its time window, a used code would count as a wrong one.
    timestep: Option<u64>,
}

#[test]
fn no_code_used_after_the_backup_is_valid_after_a_restore() {
    with_cluster(3, |former| {
        let (mut alice, written) = create_users(former)?;
        let file = former.folder().join("quorate.backup");
        let follower = former.follower()?;
        former.nodes[follower].quorate(&["backup", "create", path(&file)?])?;
        let used = use_codes(former, &mut alice, &written)?;

        // At the cluster address of a node that the others still try to reach.
        let lost = former.follower()?;
        former.nodes[lost].kill()?;
        let mut restored = Cluster::empty(Sources::LOOPBACK)?;
        let node = new_machine(&restored, &former.nodes[0], Some(&former.nodes[lost]))?;
        let report = node.json(&["restore", path(&file)?, "--json"])?;
        let mut kinds = kinds(&report["suspended"]);
        kinds.extend(self::kinds(&report["used_up"]));
        kinds.sort();
        ensure!(kinds == ["hotp", "recovery", "temporary"], "{report}");
        start(&mut restored, node)?;

        refuse(&restored, &used)?;
        let listed = restored.nodes[0].quorate(&["audit", "list", "--user", &alice.name])?;
        ensure!(listed.contains("not valid yet after a restore"), "{listed}");
        verify_the_device(&restored, &used)?;
        let mut tried = 0;
        wait::until_ok("a fresh code to be accepted", APPS_WORK, || {
            let now = otp::timestep();
            ensure!(tried < now, "the code of this timestep was already refused");
            tried = now;
            refuse(&restored, &used)?;
            let code = otp::code(&alice.seed, now);
            accepted(&restored, &alice.name, &code)?;
            Ok(())
        })?;
        refuse(&restored, &used)?;
        the_clusters_stay_separate(former, lost, &mut restored)
    });
}

#[test]
fn a_damaged_backup_or_another_key_restores_nothing() {
    with_cluster(1, |cluster| {
        let file = cluster.folder().join("whole");
        users::import(&cluster.api()?, "somebody", 300)?;
        cluster.nodes[0].quorate(&["backup", "create", path(&file)?])?;
        let shown = cluster.nodes[0].json(&["backup", "verify", path(&file)?, "--json"])?;
        ensure!(shown["users"] == 300 && shown["tokens"] == 300, "{shown}");
        let whole = fs::read(&file)?;
        ensure!(
            !whole.windows(8).any(|bytes| bytes == b"somebody"),
            "a name is not encrypted"
        );

        let other = Cluster::empty(Sources::LOOPBACK)?;
        let node = new_machine(&other, &cluster.nodes[0], None)?;
        let damaged = cluster.folder().join("damaged");
        let mut flipped = whole.clone();
        flipped[whole.len() / 2] ^= 1;
        let mut newer = whole.clone();
        newer[19] = 2;
        let cases: [(&[u8], &str); 5] = [
            (&flipped, "damaged in block"),
            (&whole[..whole.len() - 100], "cut off"),
            (&whole[..59 + 65_552], "cut off after block 0"),
            (&newer, "has format 2"),
            (b"something else altogether", "not a Quorate backup"),
        ];
        for (bytes, said) in cases {
            fs::write(&damaged, bytes)?;
            refused(&node, &["restore", path(&damaged)?], said)?;
            refused(&node, &["backup", "verify", path(&damaged)?], said)?;
        }
        fs::rename(node.key_file(), node.home.join("right.key"))?;
        let stranger = Cluster::on_loopback(1)?;
        fs::copy(stranger.nodes[0].key_file(), node.key_file())?;
        refused(&node, &["restore", path(&file)?], "another application key")?;
        ensure!(!node.data_dir().exists(), "a refused restore left something behind");

        refused(&cluster.nodes[0], &["restore", path(&file)?], "is not empty")
    });
}

#[test]
fn after_a_restore_the_missing_audit_is_not_blamed_on_retention() {
    with_cluster(1, |former| {
        // With their tokens, more records than one segment holds.
        users::import(&former.api()?, "person", 4_200)?;
        let (file, audit) = (former.folder().join("backup"), former.folder().join("audit"));
        former.nodes[0].quorate(&["backup", "create", path(&file)?])?;
        let mut restored = Cluster::empty(Sources::LOOPBACK)?;
        let node = new_machine(&restored, &former.nodes[0], None)?;
        node.quorate(&["restore", path(&file)?])?;
        start(&mut restored, node)?;
        let node = &restored.nodes[0];
        node.quorate(&["audit", "export", path(&audit)?])?;
        for verify in [&["audit", "verify"][..], &["audit", "verify", "--dir", path(&audit)?]] {
            let said = node.quorate(verify)?;
            ensure!(said.contains("restore") && !said.contains("retention"), "{said}");
        }
        Ok(())
    });
}

/// Creates users with an authenticator app, an HOTP device, recovery codes and a temporary code. The device and one
/// recovery code are used once.
pub fn create_users(cluster: &Cluster) -> Result<(Person, KnownCodes)> {
    let api = cluster.api()?;
    let alice = users::import(&api, "alice", 1)?.remove(0);
    let give = |user: &str, token: Value| -> Result<Vec<String>> {
        api.post("/api/v1/users", &json!({"name": user}))?;
        let made = api.add_token(user, &token)?;
        let codes = made["codes"].as_array().into_iter().flatten();
        Ok(codes.filter_map(|code| code.as_str().map(str::to_owned)).collect())
    };
    let device = json!({"kind": "hotp", "secret_base32": otp::seed_to_base32(FOB)});
    give("holder", device)?;
    let sheet = give("reader", json!({"kind": "recovery"}))?;
    let once = give("visitor", json!({"kind": "temporary", "uses": 3}))?;
    let counted = (0..5).map(|counter| otp::code(FOB, counter)).collect();
    let written = vec![
        ("holder".to_owned(), counted),
        ("reader".to_owned(), sheet[..3].to_vec()),
        ("visitor".to_owned(), vec![once.concat()]),
    ];

    accepted(cluster, "holder", &written[0].1[0])?;
    accepted(cluster, "reader", &written[1].1[0])?;
    Ok((alice, written))
}

/// Uses every remaining code once, at the cluster that was backed up.
pub fn use_codes(cluster: &Cluster, alice: &mut Person, written: &KnownCodes) -> Result<Vec<Used>> {
    let mut used = Vec::new();
    while let Some((timestep, code)) = alice.fresh_code() {
        accepted(cluster, &alice.name, &code)?;
        used.push(Used {
            user: alice.name.clone(),
            code,
            timestep: Some(timestep),
        });
    }
    for (user, codes) in written {
        let left = if codes.len() > 1 { &codes[1..] } else { &codes[..] };
        for code in left {
            accepted(cluster, user, code)?;
            used.push(Used {
                user: user.clone(),
                code: code.clone(),
                timestep: None,
            });
        }
    }
    Ok(used)
}

pub fn refuse(cluster: &Cluster, used: &[Used]) -> Result<()> {
    let may_be_right = |used: &&Used| used.timestep.is_none_or(|timestep| otp::timestep() <= timestep + 1);
    for Used { user, code, .. } in used.iter().filter(may_be_right) {
        // An assertion, because `wait` would retry after an error, and this must never happen.
        assert!(
            !accepts(cluster, user, code)?,
            "{user}'s used code {code} was accepted again"
        );
    }
    Ok(())
}

/// The device has counted on meanwhile. Its present code puts the token into use again, but that makes no earlier code
/// valid.
pub fn verify_the_device(cluster: &Cluster, used: &[Used]) -> Result<()> {
    let tokens = cluster.api()?.get("/api/v1/users/holder/tokens")?;
    let token = &tokens["items"][0];
    ensure!(token["state"] == "suspended", "{token}");
    let id = token["id"].as_str().context("no ID")?;
    refused(&cluster.nodes[0], &["token", "enable", id], "")?;
    ensure!(
        !accepts(cluster, "holder", &otp::code(FOB, 5))?,
        "a suspended token was accepted"
    );
    cluster.nodes[0].quorate(&["token", "verify", id, &otp::code(FOB, 6)])?;
    accepted(cluster, "holder", &otp::code(FOB, 7))?;
    refuse(cluster, used)
}

/// The other nodes have tried to reach their lost node at the address of the restored one for minutes. Their join
/// tokens are not valid here either.
fn the_clusters_stay_separate(former: &Cluster, lost: usize, restored: &mut Cluster) -> Result<()> {
    let (old, new) = (former.nodes[former.leader()?].status()?, restored.nodes[0].status()?);
    ensure!(old["cluster_id"] != new["cluster_id"], "both clusters have the same ID");
    ensure!(new["nodes"].as_array().map(Vec::len) == Some(1), "{new}");
    let mut old_nodes = old["nodes"].as_array().into_iter().flatten();
    ensure!(old_nodes.all(|node| node["id"] != new["node"]), "{new} reuses an ID");
    let token = former.join_token(former.leader()?)?;
    let newcomer = restored.prepare(restored.nodes[0].radius.ip(), None)?;
    let here = former.nodes[lost].cluster.to_string();
    refused(&newcomer, &["join", &here, "--token", &token], "")?;
    fs::remove_dir_all(&newcomer.home)?;
    restored.join(restored.nodes[0].radius.ip(), None)?;
    let seen = restored.nodes[1].status()?;
    ensure!(seen["nodes"].as_array().map(Vec::len) == Some(2), "{seen}");
    Ok(())
}

fn accepts(cluster: &Cluster, user: &str, code: &str) -> Result<bool> {
    let node = cluster.running().next().context("no node is running")?;
    Ok(cluster.passcode_login(node, user, code)?.is_accept())
}

fn accepted(cluster: &Cluster, user: &str, code: &str) -> Result<()> {
    ensure!(accepts(cluster, user, code)?, "{user}'s code {code} was refused");
    Ok(())
}

/// A new machine with the application key of `of`, and with the cluster address of `instead_of` if given.
pub fn new_machine(cluster: &Cluster, of: &Node, instead_of: Option<&Node>) -> Result<Node> {
    let mut node = cluster.prepare(of.radius.ip(), None)?;
    if let Some(lost) = instead_of {
        node.cluster = lost.cluster;
        node.write_config()?;
    }
    fs::copy(of.key_file(), node.key_file())?;
    Ok(node)
}

pub fn start(cluster: &mut Cluster, mut node: Node) -> Result<()> {
    node.start()?;
    cluster.nodes.push(node);
    cluster.nodes[0].ready()
}

pub fn refused(node: &Node, arguments: &[&str], said: &str) -> Result<()> {
    let output = node.try_quorate(arguments)?;
    ensure!(!output.status.success(), "{arguments:?} succeeded");
    let words = Vec::from_iter(String::from_utf8_lossy(&output.stderr).split_whitespace()).join(" ");
    words.must_have([said])
}

pub fn kinds(tokens: &Value) -> Vec<String> {
    let tokens = tokens.as_array().into_iter().flatten();
    tokens
        .filter_map(|token| token["kind"].as_str().map(str::to_owned))
        .collect()
}

pub fn path(file: &Path) -> Result<&str> {
    file.to_str().context("the path is not UTF-8")
}

//! Statistics of three nodes: every count equals the audit's list under the same filter, whatever happens to the store.

use std::fs::{self, File};
use std::{collections::BTreeMap, path::PathBuf};

use anyhow::{Context, Result, ensure};
use cluster_tests::cluster::{ACCEPTED, audit_of};
use cluster_tests::{
    Cluster, Expect, Node, Person, crowd::Login, limits, users::PASSWORD, wait, wire::Request, with_cluster,
};
use serde_json::{Value, json};

/// More rejects of one client and source than the audit lists one by one: 500 at once and 10 a second.
const FLOOD: usize = 700;

#[test]
fn counts_equal_the_audit_and_survive_crashes_and_damage() {
    with_cluster(3, |cluster| {
        let mut people = cluster.add_users("u", 12)?;
        logins(cluster, &mut people)?;
        send_flood(cluster)?;
        flood_is_audited(cluster)?;
        for node in &cluster.nodes {
            equals_the_audit(node)?;
            last_uses(node, &people)?;
        }
        the_command_line_shows_them(&cluster.nodes[1])?;

        let before = counts(&cluster.nodes[0])?;
        a_crash_counts_nothing_twice(cluster, &before)?;
        damage_is_counted_again(cluster, &before)?;
        a_store_of_a_longer_audit_is_not_believed(cluster)
    });
}

/// Every kind of login, accepted and rejected, at every node.
fn logins(cluster: &Cluster, people: &mut [Person]) -> Result<()> {
    for (at, person) in people.iter_mut().enumerate() {
        let (node, name) = (at % cluster.nodes.len(), person.name.clone());
        let ask = |typed: &str, state: Option<&[u8]>| cluster.gateway_login(node, &name, typed, state);
        match at % 4 {
            0 => {
                let asked = ask(PASSWORD, None)?;
                ensure!(ask(&person.code(), Some(asked.challenge()?))?.is_accept());
            }
            1 => ensure!(ask(&format!("{PASSWORD}{}", person.code()), None)?.is_accept()),
            2 => {
                ensure!(ask(&format!("{PASSWORD}{}", person.wrong_code(0)), None)?.is_reject());
                ensure!(ask("not the password", None)?.is_reject());
            }
            _ => cluster.accepts(node, person)?,
        }
    }
    Ok(())
}

#[test]
fn a_clean_stop_summarises_the_last_rejects() {
    with_cluster(1, |cluster| {
        send_flood(cluster)?;
        cluster.nodes[0].stop()?;
        cluster.restart(0)?;
        flood_is_audited(cluster)
    });
}

fn send_flood(cluster: &Cluster) -> Result<()> {
    let mut client = cluster.passcode_client();
    for _ in 0..FLOOD {
        let request = Request::access(client.secret(), "nobody", b"123456", None);
        // At one node: a reject without a log entry is counted by each node that is asked.
        let login = Login {
            retry: limits::SILENCE,
            ..Login::with_retries(request, vec![cluster.nodes[0].radius])
        };
        client.send((), login)?;
    }
    let answered = client.all_ended()?.into_iter().filter(|ended| ended.reply.is_some());
    ensure!(answered.count() == FLOOD, "not every reject was sent");
    Ok(())
}

/// Waits until every reject is either in the audit or in a summary.
fn flood_is_audited(cluster: &Cluster) -> Result<()> {
    wait::until_ok("the rejects to be summarised", limits::VOTER, || {
        let api = cluster.api()?;
        let listed = audit_of(&api, "user=nobody")?.len() as u64;
        let summarised = summarised(&audit_of(&api, "kind=rejects_summarized")?)?;
        ensure!(
            summarised > 0 && listed + summarised == FLOOD as u64,
            "{listed} + {summarised}"
        );
        Ok(())
    })
}

fn summarised(records: &[Value]) -> Result<u64> {
    let rejects = records.iter().map(|record| record["details"]["rejects"].as_str());
    rejects
        .map(|rejects| Ok(rejects.context("a number of rejects")?.parse::<u64>()?))
        .sum()
}

/// All counts of a node, as soon as it has counted the whole audit.
fn counts(node: &Node) -> Result<Vec<Value>> {
    wait::until_ok("the audit to be counted", limits::VOTER, || {
        let path = "/api/v1/statistics?by=hour,client,method,result,reason";
        let counted = node.api().get(path)?;
        counted.must_have(json!({"behind": 0, "complete_from_ms": null}))?;
        Ok(counted["items"].as_array().context("counts")?.clone())
    })
}

fn equals_the_audit(node: &Node) -> Result<()> {
    let counted = counts(node)?;
    let mut kinds: BTreeMap<&str, u64> = BTreeMap::new();
    for count in &counted {
        let text = |field: &str| count[field].as_str();
        let from_ms = count["at_ms"].as_u64().context("a time")?;
        let mut query = format!("since_ms={from_ms}&until_ms={}", from_ms + 3_600_000);
        query += &format!("&client={}", text("client").context("a client")?);
        let logins = match text("reason") {
            Some(kind @ "rejects_summarized") => summarised(&audit_of(&node.api(), &format!("{query}&kind={kind}"))?)?,
            reason => {
                query += &format!("&result={}", text("result").context("a result")?);
                query += &reason.map(|reason| format!("&reason={reason}")).unwrap_or_default();
                let listed = audit_of(&node.api(), &query)?;
                let of_method = |record: &&Value| record["details"]["method"] == count["method"];
                listed.iter().filter(of_method).count() as u64
            }
        };
        ensure!(
            count["logins"] == logins,
            "{logins} in the audit of {}: {count}",
            node.name
        );
        *kinds.entry(text("reason").unwrap_or(ACCEPTED)).or_default() += logins;
    }
    let total = audit_of(&node.api(), "result=accepted")?.len() as u64;
    ensure!(kinds[ACCEPTED] == total, "{kinds:?}, but {total} were accepted");
    for kind in ["unknown_user", "wrong_password", "wrong_code", "rejects_summarized"] {
        ensure!(kinds.contains_key(kind), "no {kind} in {kinds:?}");
    }
    Ok(())
}

/// The times of the last logins, by token and by client.
fn last_uses(node: &Node, people: &[Person]) -> Result<()> {
    let last_ms = |query: &str| -> Result<Value> {
        let records = audit_of(&node.api(), query)?;
        Ok(records.last().map_or(Value::Null, |record| record["at_ms"].clone()))
    };
    for person in people {
        let uses = node
            .api()
            .get(&format!("/api/v1/statistics/tokens?user={}", person.name))?;
        let accepted = last_ms(&format!("user={}&result=accepted", person.name))?;
        ensure!(uses["items"][0]["last_used_ms"] == accepted, "{uses}, not {accepted}");
    }
    let clients = node.api().get("/api/v1/statistics/clients")?;
    for client in clients["items"].as_array().context("clients")? {
        let name = client["client"].as_str().context("a name")?;
        let logins = ["login_accepted", "login_rejected", "rejects_summarized"]
            .map(|kind| last_ms(&format!("client={name}&kind={kind}")));
        let mut last = None;
        for login in logins {
            last = last.max(login?.as_u64());
        }
        ensure!(client["last_used_ms"].as_u64() == last, "{client}, not {last:?}");
    }
    Ok(())
}

fn the_command_line_shows_them(node: &Node) -> Result<()> {
    let text = node.quorate(&["statistics"])?;
    println!("{text}");
    ensure!(text.lines().all(|line| line.chars().count() <= 80), "{text}");
    for part in ["█", "passcode-only", "two_step", "rejects_summarized"] {
        ensure!(text.contains(part), "no {part} in {text}");
    }
    let json = node.json(&["statistics", "--client", "gateway", "--json"])?;
    let clients = json["by_client"].as_array().context("by_client")?;
    ensure!(
        !clients.is_empty() && clients.iter().all(|count| count["client"] == "gateway"),
        "{json}"
    );
    let unused = node.json(&["statistics", "tokens", "--unused", "1h", "--json"])?;
    ensure!(unused.as_array().is_some_and(|tokens| tokens.len() == 3), "{unused}");
    Ok(())
}

fn recounts(node: &Node) -> Result<f64> {
    node.metric("quorate_statistics_recounts_total")
}

fn a_crash_counts_nothing_twice(cluster: &mut Cluster, before: &[Value]) -> Result<()> {
    for at in 0..cluster.nodes.len() {
        cluster.nodes[at].kill()?;
        cluster.restart(at)?;
        ensure!(
            counts(&cluster.nodes[at])? == before,
            "n{} counts otherwise after a crash",
            at + 1
        );
        ensure!(
            recounts(&cluster.nodes[at])? == 0.0,
            "n{} counted everything again",
            at + 1
        );
    }
    Ok(())
}

fn store(node: &Node) -> PathBuf {
    node.data_dir().join("statistics")
}

/// Does something to the files of a node's store.
type Damage<'a> = &'a dyn Fn(&Node) -> Result<()>;

fn damage_is_counted_again(cluster: &mut Cluster, before: &[Value]) -> Result<()> {
    // Written when a store is opened, and read first.
    let snapshot = |node: &Node| -> Result<PathBuf> {
        let mut files = fs::read_dir(store(node))?.filter_map(|entry| Some(entry.ok()?.path()));
        let is_snapshot = |path: &PathBuf| {
            path.file_name()
                .is_some_and(|name| name.to_string_lossy().starts_with("snap."))
        };
        files.find(is_snapshot).context("sled has written no snapshot")
    };
    let damages: [(&str, Damage); 3] = [
        ("flipped", &|node| {
            let mut bytes = fs::read(snapshot(node)?)?;
            let middle = bytes.len() / 2;
            bytes[middle] ^= 1;
            Ok(fs::write(snapshot(node)?, bytes)?)
        }),
        ("truncated", &|node| {
            Ok(File::options().write(true).open(store(node).join("db"))?.set_len(0)?)
        }),
        ("half written", &|node| {
            let db = store(node).join("db");
            let mut bytes = fs::read(&db)?;
            let half = bytes.len() / 2;
            bytes[half..].fill(0);
            Ok(fs::write(db, bytes)?)
        }),
    ];
    for (at, (what, damage)) in damages.into_iter().enumerate() {
        let node = &mut cluster.nodes[at];
        node.stop()?;
        damage(node)?;
        cluster.restart(at)?;
        let node = &cluster.nodes[at];
        ensure!(counts(node)? == before, "{} counts otherwise: {what}", node.name);
        println!("{what}: counted again {} times", recounts(node)?);
    }
    let node = &cluster.nodes[0];
    ensure!(recounts(node)? == 1.0);
    node.wait_for_log("rebuilding them from the audit log")?;
    Ok(())
}

/// As after a restore of this folder alone, or from another machine.
fn a_store_of_a_longer_audit_is_not_believed(cluster: &mut Cluster) -> Result<()> {
    cluster.nodes[0].stop()?;
    let mut other = Cluster::on_loopback(1)?;
    let node = &mut other.nodes[0];
    node.stop()?;
    fs::remove_dir_all(store(node))?;
    fs::rename(store(&cluster.nodes[0]), store(node))?;
    other.restart(0)?;
    wait::until_ok("the foreign counts to be gone", limits::READY, || {
        let counted = counts(&other.nodes[0])?;
        ensure!(counted.is_empty(), "{counted:?}");
        Ok(())
    })?;
    ensure!(recounts(&other.nodes[0])? == 1.0);
    Ok(())
}

//! Three real nodes and a real rsyslog: every audit record arrives. Without failures it arrives once, and otherwise at
//! least once.

use std::collections::{BTreeMap, BTreeSet};

use anyhow::{Context, Result, ensure};
use cluster_tests::{
    Cluster, Environment, Person, cluster::audit_of, crowd::Login, limits, rsyslog::Rsyslog, wait, with_cluster_on,
};
use serde_json::Value;

#[test]
fn every_record_arrives_despite_dead_nodes_and_restarts() {
    let mut rsyslog = Rsyslog::started().expect("rsyslog");
    let sections = format!("\n[[syslog]]\naddress = \"{}\"\ntransport = \"tcp\"\n", rsyslog.address);
    with_cluster_on(Environment::with_sections(sections), 3, |cluster| {
        let mut people = cluster.add_users("u", 30)?;
        logins(cluster, &mut people[..6])?;
        hostile_login(cluster)?;
        all_arrive(cluster, &rsyslog)?;
        nothing_arrived_twice(&rsyslog)?;
        messages_match_the_audit(cluster, &rsyslog)?;
        metrics_are_right(cluster)?;

        a_clean_restart_repeats_nothing(cluster, &rsyslog, &mut people[6..9])?;

        let leader = cluster.leader()?;
        logins(cluster, &mut people[9..12])?;
        cluster.nodes[leader].kill()?;
        cluster.leader()?;
        logins(cluster, &mut people[12..18])?;
        cluster.restart(leader)?;
        logins(cluster, &mut people[18..21])?;
        all_arrive(cluster, &rsyslog)?;

        rsyslog.stop()?;
        logins(cluster, &mut people[21..27])?;
        rsyslog.start()?;
        all_arrive(cluster, &rsyslog)?;

        the_records_of_a_removed_node_are_sent_again(cluster, &mut rsyslog, &mut people[27..])
    });
}

/// Sends a wrong and a valid login for each of these people, spread over the running nodes. All must be answered.
fn logins(cluster: &Cluster, people: &mut [Person]) -> Result<()> {
    let running: Vec<usize> = cluster.running().collect();
    let mut client = cluster.passcode_client();
    for (at, person) in people.iter_mut().enumerate() {
        let wrong = person.login_with(client.secret(), &person.wrong_code(0));
        let right = person.login(client.secret());
        for request in [wrong, right] {
            let servers = cluster.servers_from(running[at % running.len()]);
            client
                .ask(Login::with_retries(request, servers))?
                .context("no answer")?;
        }
    }
    Ok(())
}

/// Tries to forge a log entry through the user name.
fn hostile_login(cluster: &Cluster) -> Result<()> {
    let mallory = "mallory\" forged=\"1\"]\n<86>1 - forged - - - -";
    ensure!(cluster.passcode_login(1, mallory, "123456")?.is_reject());
    Ok(())
}

/// The sequence numbers of all records that must arrive. Those of `quorate init` are older than the first start, from
/// which on a server receives records.
fn expected(cluster: &Cluster) -> Result<BTreeSet<u64>> {
    let records = audit_of(&cluster.api()?, "since_ms=0")?;
    let of_init = |record: &Value| ["cluster_founded", "level_raised"].contains(&record["kind"].as_str().unwrap_or(""));
    let later = records.iter().filter(|record| !of_init(record));
    Ok(later.filter_map(|record| record["seq"].as_u64()).collect())
}

fn seq(message: &Value) -> Option<u64> {
    message["data"]["seq"].as_str()?.parse().ok()
}

/// How often each record arrived from the node that judged it.
fn arrivals(rsyslog: &Rsyslog) -> Result<BTreeMap<u64, usize>> {
    let mut arrivals = BTreeMap::new();
    for message in rsyslog.arrived()? {
        if message["data"]["for_node"].is_null() {
            *arrivals.entry(seq(&message).context("no number")?).or_default() += 1;
        }
    }
    Ok(arrivals)
}

fn all_arrive(cluster: &Cluster, rsyslog: &Rsyslog) -> Result<()> {
    cluster.converged()?;
    let expected = expected(cluster)?;
    wait::until_ok("every record to arrive at rsyslog", limits::VOTER, || {
        let arrived: BTreeSet<u64> = arrivals(rsyslog)?.into_keys().collect();
        let missing: Vec<&u64> = expected.difference(&arrived).collect();
        ensure!(missing.is_empty(), "these records are missing: {missing:?}");
        Ok(())
    })?;
    let arrivals: usize = arrivals(rsyslog)?.values().sum();
    println!("{} records, {arrivals} arrivals", expected.len());
    Ok(())
}

fn nothing_arrived_twice(rsyslog: &Rsyslog) -> Result<()> {
    let twice: Vec<(u64, usize)> = arrivals(rsyslog)?.into_iter().filter(|(_, times)| *times > 1).collect();
    ensure!(twice.is_empty(), "{twice:?}");
    Ok(())
}

/// Compares the messages with the API, field by field, for every login and change. Each node sends what it judged
/// itself.
fn messages_match_the_audit(cluster: &Cluster, rsyslog: &Rsyslog) -> Result<()> {
    let records = audit_of(&cluster.api()?, "since_ms=0")?;
    let by_seq: BTreeMap<u64, &Value> = records
        .iter()
        .filter_map(|record| Some((record["seq"].as_u64()?, record)))
        .collect();
    let mut judges = BTreeSet::new();
    for message in rsyslog.arrived()? {
        let data = &message["data"];
        let record = by_seq[&seq(&message).context("no number")?];
        for field in ["user", "client", "reason", "source", "actor"] {
            ensure!(data[field] == record[field], "{field}: {message} for {record}");
        }
        for detail in ["method", "name", "object", "request"] {
            ensure!(
                data[detail] == record["details"][detail],
                "{detail}: {message} for {record}"
            );
        }
        let judge = record["node"].as_u64().context("no node")?;
        ensure!(data["node"].as_str() == Some(&judge.to_string()), "{message}");
        ensure!(
            message["host"] == format!("n{judge}"),
            "sent by another node: {message}"
        );
        ensure!(message["id"] == record["kind"], "{message}");
        let (result, pri) = match record["kind"].as_str() {
            Some("login_accepted") => (Value::from("accepted"), "86"),
            Some("login_rejected") => (Value::from("rejected"), "85"),
            Some(kind) if kind.starts_with("create_") => (Value::Null, "109"),
            _ => continue,
        };
        ensure!(data["result"] == result && message["pri"] == pri, "{message}");
        if result == "accepted" {
            judges.insert(judge);
        }
    }
    ensure!(judges == BTreeSet::from([1, 2, 3]), "logins were judged by {judges:?}");
    let forged = "mallory\" forged=\"1\"]\u{fffd}<86>1 - forged - - - -";
    let arrived = rsyslog.arrived()?;
    let hostile = arrived
        .iter()
        .filter(|message| message["data"]["user"] == forged)
        .count();
    ensure!(
        hostile == 1 && arrived.iter().all(|message| message["host"] != "forged"),
        "{arrived:?}"
    );
    Ok(())
}

fn metrics_are_right(cluster: &Cluster) -> Result<()> {
    for node in &cluster.nodes {
        let metric = |name: &str| node.metric(&format!("quorate_syslog_{name}"));
        ensure!(metric("connected")? == 1.0 && metric("lost_total")? == 0.0);
        ensure!(metric("sent_total")? > 0.0 && metric("repeated_total")? == 0.0);
        wait::until_true("all records to be delivered", limits::VOTER, || {
            Ok(metric("behind_records")? == 0.0 && metric("queued")? == 0.0)
        })?;
    }
    Ok(())
}

fn a_clean_restart_repeats_nothing(cluster: &mut Cluster, rsyslog: &Rsyslog, people: &mut [Person]) -> Result<()> {
    logins(cluster, people)?;
    for node in 0..cluster.nodes.len() {
        cluster.nodes[node].stop()?;
        cluster.restart(node)?;
    }
    all_arrive(cluster, rsyslog)?;
    nothing_arrived_twice(rsyslog)
}

/// A node judges logins while rsyslog is down, dies, and never returns. The node that removes it sends its records.
fn the_records_of_a_removed_node_are_sent_again(
    cluster: &mut Cluster,
    rsyslog: &mut Rsyslog,
    people: &mut [Person],
) -> Result<()> {
    rsyslog.stop()?;
    let gone = cluster.follower()?;
    let id = cluster.nodes[gone].id()?;
    for person in people {
        cluster.accepts(gone, person)?;
    }
    cluster.nodes[gone].kill()?;
    let remover = cluster.leader()?;
    cluster.nodes[remover].quorate(&["remove", &id.to_string(), "--yes"])?;
    rsyslog.start()?;
    let judged = audit_of(&cluster.nodes[remover].api(), "kind=login_accepted")?;
    let judged: BTreeSet<u64> = judged
        .iter()
        .filter(|record| record["node"] == id)
        .filter_map(|record| record["seq"].as_u64())
        .collect();
    wait::until_ok("the records of the removed node", limits::VOTER, || {
        let arrived: BTreeSet<u64> = rsyslog.arrived()?.iter().filter_map(seq).collect();
        let missing: Vec<&u64> = judged.difference(&arrived).collect();
        ensure!(missing.is_empty(), "{missing:?} of {judged:?}");
        Ok(())
    })?;
    let arrived = rsyslog.arrived()?;
    let for_it = arrived
        .iter()
        .filter(|message| message["data"]["for_node"].as_str() == Some(&id.to_string()));
    ensure!(for_it.count() >= judged.len());
    Ok(())
}

//! Logins beside eight exports of the users who have not enrolled, and the cost of long lists at ten times the users.

use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use cluster_tests::{Cluster, figures::percentile, load::Load, users};
use serde_json::json;

use crate::pages::visitor::Visitor;
use crate::table::{milliseconds, verdict, whole};
use crate::usage::{self, Watch};

/// Users without a factor. The smaller site has a tenth.
const USERS: usize = 45_000;
const EXPORTS: usize = 8;
const LOGINS_PER_SECOND: u32 = 100;

const COMMANDS: [&str; 2] = [
    "rollout list --limit 100000 --json",
    "invitation send --everybody --dry-run --json",
];
/// Processor time is counted in steps of 10 ms.
const REPEATS: u32 = 5;

const P99_TARGET: Duration = Duration::from_millis(20);
const RATIO_TARGET: f64 = 15.0;

pub fn run() -> Result<()> {
    let (smaller, larger) = (site(USERS / 10)?, site(USERS)?);
    for command in COMMANDS {
        let (few, many) = (cost(&smaller, command)?, cost(&larger, command)?);
        let ratio = many.div_duration_f64(few);
        let ([few, many], verdict) = ([few, many].map(milliseconds), verdict(ratio <= RATIO_TARGET));
        println!(
            "{command}: {few} and {many} ms of processor time; ratio {ratio:.1}, target of {RATIO_TARGET} {verdict}"
        );
    }
    drop(smaller);
    logins_beside_exports(&larger)
}

/// One node whose users have a deadline.
fn site(count: usize) -> Result<Cluster> {
    let (cluster, hash) = (Cluster::on_loopback(1)?, users::password_hash());
    let api = cluster.api()?;
    let row = |number| json!({"user": {"name": format!("new{number}"), "password_hash": hash}});
    users::import_rows(&api, (0..count).map(row))?;
    let deadline = json!({"enrolment": "registration_code", "passthru_until_ms": 4_000_000_000_000_u64});
    api.patch(&format!("/api/v1/applications/{}", users::APPLICATION), &deadline)?;
    users::create(&api, "admin")?;
    api.force_role("admin", "super_admin")?;
    Ok(cluster)
}

fn cost(cluster: &Cluster, command: &str) -> Result<Duration> {
    usage::until_idle(&usage::pids(cluster)?)?;
    let watch = Watch::start(usage::pids(cluster)?)?;
    (0..REPEATS).try_for_each(|_| cluster.nodes[0].cli(command).map(drop))?;
    Ok(watch.stop()?.nodes_total / REPEATS)
}

fn logins_beside_exports(cluster: &Cluster) -> Result<()> {
    let holders = cluster.add_users("u", 40 * LOGINS_PER_SECOND as usize)?;
    let mut visitors = Vec::new();
    for _ in 0..EXPORTS {
        visitors.push(Visitor::sign_in(cluster, "admin")?);
    }
    let page = visitors[0].fetch("/rollout")?;
    let address = page
        .split('"')
        .rfind(|it| it.starts_with("/rollout?") && it.contains("csv="));
    let address = address.context("the roll-out has no export")?.replace("&#38;", "&");
    usage::until_idle(&usage::pids(cluster)?)?;
    let load = Load::start(cluster.servers(), cluster.sources.passcode, holders, LOGINS_PER_SECOND);
    let begun = Instant::now();
    // Enough logins for a p99.
    while begun.elapsed() < Duration::from_secs(10) {
        thread::scope(|scope| {
            let running = Vec::from_iter(visitors.iter_mut().map(|it| scope.spawn(|| it.download(&address))));
            for export in running {
                let rows = export.join().ok().context("an export panicked")??.lines().count();
                ensure!(rows > USERS, "an export has only {rows} rows");
            }
            Ok(())
        })?;
    }
    let mut account = load.stop()?;
    account.latencies.sort();
    let [p99, longest] = [0.99, 1.0].map(|share| percentile(&account.latencies, share));
    let verdict = verdict(p99 <= P99_TARGET && account.lost.is_empty());
    let ([p99, longest], users) = ([p99, longest].map(milliseconds), whole(USERS as f64));
    println!(
        "logins beside {EXPORTS} exports of {users} users: p99 {p99} ms, longest {longest} ms; target of {P99_TARGET:?} {verdict}"
    );
    Ok(())
}

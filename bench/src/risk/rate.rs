//! The login rate of two clusters of three nodes, one with an enforcing risk policy and one without any.
//!
//! The clusters take turns. In each round, every user logs in once over RADIUS with a passcode. That is the cheapest
//! kind of login, so it shows the cost of rating most clearly. The passcode also satisfies any step-up.

use std::{collections::BTreeSet, net::Ipv4Addr, time::Duration};

use anyhow::{Result, ensure};
use cluster_tests::cluster::{SECRET, audit_of};
use cluster_tests::wire::{Request, Secret};
use cluster_tests::{Cluster, users};
use serde_json::json;

use crate::armed::Armed;
use crate::generator::{self, Pace};
use crate::magazine::Magazine;
use crate::table::{Table, whole};
use crate::usage::{self, Watch};

const PACE: Pace = Pace::Closed { in_flight: 256 };
/// A round ends early rather than send codes that have expired.
const ROUND_MAX: Duration = Duration::from_secs(20);

struct Round {
    logins_per_s: f64,
    cpu_us_per_login: f64,
    commands_per_login: f64,
}

pub fn run(users: usize, rounds: u8) -> Result<()> {
    let mut sides = [start(users)?, start(users)?];
    enforce(&sides[1].cluster)?;
    let mut results = [Vec::new(), Vec::new()];
    // Round 0 gives every user a history, and is not counted.
    for number in 0..=u32::from(rounds) {
        for side in if number % 2 == 0 { [0, 1] } else { [1, 0] } {
            let round = measure(&mut sides[side], number)?;
            results[side].extend((number > 0).then_some(round));
        }
    }
    let rated = sides[1].cluster.nodes[0].metric("quorate_risk_logins_total")?;
    ensure!(rated > 0.0, "the policy has not rated any logins");
    println!("3 nodes, {} users, medians of {rounds} rounds:", whole(users as f64));
    print(&results);
    Ok(())
}

fn start(users: usize) -> Result<Armed> {
    let cluster = Cluster::on_loopback(3)?;
    let people = cluster.add_users("u", users)?;
    usage::until_idle(&usage::pids(&cluster)?)?;
    Ok(Armed::new(cluster, people))
}

fn enforce(cluster: &Cluster) -> Result<()> {
    let api = cluster.api()?;
    api.post("/api/v1/risk-policies", &json!({"name": "bench", "mode": "enforce"}))?;
    let application = format!("/api/v1/applications/{}", users::APPLICATION);
    api.patch(&application, &json!({"risk_policy": "bench"}))?;
    cluster.converged()
}

fn measure(armed: &mut Armed, round: u32) -> Result<Round> {
    let secret = Secret::new(SECRET);
    armed.wait_for_codes(armed.people.len());
    let requests = (0..).zip(&mut armed.people).map(|(user, person)| {
        let code = person.code();
        Request::calling_from(
            &secret,
            user as u8,
            &person.name,
            code.as_bytes(),
            address(user, round).into(),
        )
    });
    let (magazine, cluster) = (Magazine::of(requests.collect()), &armed.cluster);
    let commands = || -> Result<f64> {
        cluster
            .nodes
            .iter()
            .map(|it| it.metric("quorate_proposals_total"))
            .sum()
    };
    let (before, watch) = (commands()?, Watch::start(usage::pids(cluster)?)?);
    let outcome = generator::fire(
        &magazine,
        &secret,
        cluster.sources.passcode,
        &cluster.servers(),
        PACE,
        ROUND_MAX,
    )?;
    let (used, after) = (watch.stop()?, commands()?);
    let (refused, lost) = (outcome.refused, outcome.lost);
    if refused > 0 {
        let records = audit_of(&cluster.api()?, "result=rejected")?;
        let reasons = BTreeSet::from_iter(records.iter().filter_map(|it| it["reason"].as_str()));
        eprintln!("  … round {round}: {refused} refused; reasons so far: {reasons:?}");
    }
    // About one code in a million equals its neighbour, and then counts as already used.
    ensure!(
        refused + lost <= outcome.sent.div_ceil(10_000),
        "{refused} logins were refused and {lost} were lost"
    );
    ensure!(outcome.accepted > 0, "there are too few users to measure a rate");
    usage::until_idle(&usage::pids(cluster)?)?;
    Ok(Round {
        logins_per_s: outcome.per_second(),
        cpu_us_per_login: used.nodes_total.as_secs_f64() * 1e6 / outcome.sent as f64,
        commands_per_login: (after - before) / outcome.sent as f64,
    })
}

/// The Calling-Station-Id, in 80.0.0.0/4. A fifth of the users have a new one in each round.
fn address(user: u32, round: u32) -> Ipv4Addr {
    let lease = (user + round) / 5;
    Ipv4Addr::from_bits(80 << 24 | user.wrapping_mul(0x9e37_79b9).wrapping_add(lease << 4) >> 4)
}

fn print([without, with]: &[Vec<Round>; 2]) {
    let mut table = Table::new(&["", "without a policy", "enforcing", "ratio", "range of ratios"]);
    let mut row = |label: &str, decimals: usize, value: fn(&Round) -> f64| {
        let ratios = sorted(without.iter().zip(with).map(|(a, b)| value(b) / value(a)));
        let middle = ratios.len() / 2;
        let median = |rounds: &[Round]| format!("{:.decimals$}", sorted(rounds.iter().map(value))[middle]);
        let range = format!("{:.3} to {:.3}", ratios[0], ratios[ratios.len() - 1]);
        table.row(vec![
            label.to_owned(),
            median(without),
            median(with),
            format!("{:.3}", ratios[middle]),
            range,
        ]);
    };
    row("logins/s", 0, |it| it.logins_per_s);
    row("µs CPU/login, all nodes", 1, |it| it.cpu_us_per_login);
    row("log commands/login", 3, |it| it.commands_per_login);
    table.print();
}

fn sorted(values: impl Iterator<Item = f64>) -> Vec<f64> {
    let mut values = Vec::from_iter(values);
    values.sort_by(f64::total_cmp);
    values
}

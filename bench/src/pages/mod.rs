//! How long the console's pages take with many users and tokens, also for admins with scopes, and while a directory
//! hangs.
//!
//! A time is that of the whole HTML over a new TLS connection. Caveat: no browser draws the page.

mod population;
pub mod visitor;

use std::time::Duration;

use anyhow::{Context, Result, ensure};
use clap::Args;
use cluster_tests::Cluster;

use self::visitor::Visitor;
use crate::directory::Office;
use crate::table::{Table, milliseconds, whole};

/// What any page may take.
const TARGET: Duration = Duration::from_millis(300);

const PAGES: [&str; 36] = [
    "/",
    "/search?q=u000001",
    "/search?q=example",
    "/search?q=nobody",
    "/people/PERSON",
    "/audit",
    "/audit?user=u000001",
    "/audit?result=accepted",
    "/reports",
    "/people",
    "/people?page=500",
    "/people?q=123",
    "/people?state=locked",
    "/people?factor=none",
    "/people?kind=hotp",
    "/people?role=privileged",
    "/people?directory=office",
    "/people?group=staff",
    "/people?sort=state",
    "/people?sort=-factors",
    "/people?sort=-role",
    "/people?sort=-login",
    "/people/invite",
    "/groups",
    "/groups?q=team-1",
    "/tokens",
    "/tokens?page=1500",
    "/tokens?q=123",
    "/tokens?kind=totp",
    "/tokens?state=disabled",
    "/tokens?owner=stock",
    "/tokens?unused=90",
    "/tokens?sort=name",
    "/tokens?sort=kind",
    "/tokens?sort=state",
    "/tokens?sort=-used",
];

#[derive(Args)]
pub struct Options {
    /// Users; a tenth are of a directory, and half of those have no token
    #[arg(long, default_value_t = 50_000)]
    users: usize,
    /// Tokens; one in fifty is in stock
    #[arg(long, default_value_t = 150_000)]
    tokens: usize,
    /// Nodes of the cluster; the last one serves the pages
    #[arg(long, default_value_t = 1)]
    nodes: usize,
    /// How often each page is fetched
    #[arg(long, default_value_t = 5)]
    rounds: usize,
}

pub fn run(options: &Options) -> Result<()> {
    ensure!(
        options.users >= 20 && options.rounds > 0 && options.nodes > 0,
        "at least 20 users, one round and one node"
    );
    let (mut office, cluster) = (Office::open()?, Cluster::on_loopback(options.nodes)?);
    let logins = population::create(&cluster, &mut office, options)?;
    let mut visitor = Visitor::sign_in(&cluster, population::ADMINISTRATOR)?;
    let sizes = [options.users, options.tokens].map(|size| whole(size as f64));
    for ((path, list), size) in [("/people", "users"), ("/tokens", "tokens")].iter().zip(&sizes) {
        let (page, _) = visitor.fetch(path)?;
        ensure!(
            page.contains(&format!(">{size} {list}<")),
            "the console does not list {size} {list}"
        );
    }
    let person = cluster
        .api()?
        .get(&format!("/api/v1/users/{}", population::OF_DIRECTORY))?;
    let person = person["id"].as_str().context("a user without an ID")?;
    let all = |visitor: &mut Visitor| -> Result<Vec<_>> {
        PAGES
            .iter()
            .map(|page| measure(visitor, &page.replace("PERSON", person), options.rounds))
            .collect()
    };
    let mut runs = vec![all(&mut visitor)?];
    for (user, _) in population::SCOPED {
        runs.push(all(&mut Visitor::sign_in(&cluster, user)?)?);
    }
    office.slapd.pause()?;
    runs.push(all(&mut visitor)?);

    let mut table = Table::new(&[
        "page",
        "median ms",
        "worst",
        "one scope",
        "worst",
        "all scopes",
        "worst",
        "directory down",
        "worst",
    ]);
    for (row, page) in PAGES.iter().enumerate() {
        let times = runs.iter().flat_map(|run| run[row]).map(milliseconds);
        table.row([(*page).to_owned()].into_iter().chain(times).collect());
    }
    println!(
        "{} users, {} tokens, {} scopes, {} logins; nodes: {}",
        sizes[0],
        sizes[1],
        population::SCOPES,
        whole(logins as f64),
        options.nodes
    );
    table.print();
    let worst = runs.into_iter().flatten().flatten().max().unwrap_or_default();
    let verdict = if worst <= TARGET { "met" } else { "missed" };
    println!(
        "  worst of all: {} ms; target of {} ms {verdict}",
        milliseconds(worst),
        TARGET.as_millis()
    );
    Ok(())
}

/// The median and the worst time, the first request included.
fn measure(visitor: &mut Visitor, page: &str, rounds: usize) -> Result<[Duration; 2]> {
    let mut times = (0..rounds)
        .map(|_| Ok(visitor.fetch(page)?.1))
        .collect::<Result<Vec<_>>>()?;
    times.sort();
    Ok([times[rounds / 2], times[rounds - 1]])
}

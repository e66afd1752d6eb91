//! How long the console's pages and an administrator's changes take as a site grows, and how much they delay logins.
//!
//! A page's time is that of the whole HTML over a new TLS connection. Caveats: no browser draws the page, and pages
//! share caches, so only the first page that needs a result pays for it.

mod population;
mod routes;
mod saves;
mod timing;
pub mod visitor;

use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use clap::Args;
use cluster_tests::{Cluster, Node, Person, figures::percentile, load::Load};

use self::population::Size;
use self::saves::SAVES;
use self::timing::{Row, measure};
use self::visitor::Visitor;
use crate::directory::Office;
use crate::table::{milliseconds, verdict, whole};
use crate::usage;

const USERS: [usize; 2] = [5_000, 50_000];

/// What any page may take at its first visit, and at later ones.
const FIRST_TARGET: Duration = Duration::from_secs(2);
const LATER_TARGET: Duration = Duration::from_millis(300);
/// By what factor an administrator's work may raise the p99 of logins.
const P99_TARGET: f64 = 2.0;

/// Enough for a p99 within a few seconds.
const LOGINS_PER_SECOND: usize = 100;
/// Tokens for each login per second, so that their codes do not run out.
const TOKENS_PER_RATE: usize = 40;
/// The pages that the working administrator opens, one after each save.
const WORK_PAGES: [&str; 5] = ["/clients", "/", "/people", "/rules", "/weakest"];

#[derive(Args)]
pub struct Options {
    /// Measure only this size, with a client for every 100 users and a rule for every 500 [default: 5000 and 50000]
    #[arg(long)]
    users: Option<usize>,
    /// Tokens of the largest size; of those beyond one for each user, one in fifty is in stock [default: one each]
    #[arg(long)]
    tokens: Option<usize>,
    /// Nodes of the cluster; the last one serves the pages
    #[arg(long, default_value_t = 1)]
    nodes: usize,
    /// How often each page is fetched and each change is made; slow ones are repeated less
    #[arg(long, default_value_t = 4)]
    rounds: usize,
    /// How long logins are measured, alone and while an administrator works
    #[arg(long, default_value_t = 8)]
    seconds: u64,
}

pub fn run(options: &Options) -> Result<()> {
    let largest = options.users.unwrap_or(USERS[1]);
    ensure!(
        largest >= 20 && options.rounds > 0 && options.nodes > 0,
        "at least 20 users, one round and one node"
    );
    let (mut smaller_pages, mut smaller_commands) = (Vec::new(), Vec::new());
    for users in options.users.map_or(USERS.to_vec(), |users| vec![users]) {
        let size = Size::new(users, options.tokens.map_or(users, |tokens| tokens * users / largest));
        let (mut office, cluster) = (Office::open()?, Cluster::on_loopback(options.nodes)?);
        let holders = population::create(&cluster, &mut office, &size)?;
        println!("\n{size}; nodes: {}", options.nodes);
        let mut administrator = Administrator::sign_in(&cluster, population::ADMINISTRATOR, options.rounds)?;
        smaller_pages = administrator.time_pages("page", routes::all(), &smaller_pages);
        administrator.check_size(&size)?;
        smaller_commands = administrator.time_commands(&smaller_commands);
        administrator.time_logins(holders, Duration::from_secs(options.seconds))?;
        if users == largest {
            for (user, scopes) in population::SCOPED {
                let title = format!("page (scopes: {scopes})");
                Administrator::sign_in(&cluster, user, options.rounds)?.time_pages(&title, routes::ABOUT_USERS, &[]);
            }
            office.slapd.pause()?;
            administrator.time_pages("page (directory down)", routes::ABOUT_USERS, &[]);
        }
    }
    Ok(())
}

struct Administrator<'a> {
    cluster: &'a Cluster,
    node: &'a Node,
    visitor: Visitor,
    rounds: usize,
    /// How often each save was made.
    saved: [usize; SAVES.len()],
}

impl<'a> Administrator<'a> {
    fn sign_in(cluster: &'a Cluster, user: &str, rounds: usize) -> Result<Self> {
        Ok(Self {
            cluster,
            node: cluster.nodes.last().context("no node")?,
            visitor: Visitor::sign_in(cluster, user)?,
            rounds,
            saved: Default::default(),
        })
    }

    fn check_size(&mut self, size: &Size) -> Result<()> {
        for (path, list, count) in [("/people", "users", size.users), ("/tokens", "tokens", size.tokens)] {
            let total = format!("{} {list}", whole(count as f64));
            let page = self.visitor.fetch(path)?;
            ensure!(
                page.contains(&format!(">{total}<")),
                "the console does not list {total}"
            );
        }
        Ok(())
    }

    fn time_pages(&mut self, title: &str, pages: impl IntoIterator<Item = &'static str>, smaller: &[Row]) -> Vec<Row> {
        let (api, mut rows) = (self.node.api(), Vec::<Row>::new());
        for route in pages {
            let visit = |address: String| measure(self.cluster, self.rounds, || self.visitor.open(&address));
            rows.push((route, routes::address(&api, route).and_then(visit)));
        }
        timing::print(title, &rows, smaller);
        let timings = || rows.iter().filter_map(|(name, it)| Some((it.as_ref().ok()?, *name)));
        let first = timings().map(|(it, name)| (it.first, name)).max();
        let later = timings().filter_map(|(it, name)| Some((it.later?, name))).max();
        for (visit, worst, target) in [("first", first, FIRST_TARGET), ("later", later, LATER_TARGET)] {
            if let Some((time, name)) = worst {
                let (took, verdict) = (milliseconds(time), verdict(time <= target));
                println!("  slowest {visit} visit: {took} ms for {name}; target of {target:?} {verdict}");
            }
        }
        println!();
        rows
    }

    fn time_commands(&mut self, smaller: &[Row]) -> Vec<Row> {
        let (cluster, rounds, mut rows) = (self.cluster, self.rounds, Vec::<Row>::new());
        for (place, (name, _)) in SAVES.into_iter().enumerate() {
            rows.push((name, measure(cluster, rounds, || self.save(place))));
        }
        let mut skipped = None;
        let weakest = measure(cluster, 1, || {
            skipped = self.node.cli_json("policy weakest")?["unexamined_users"].as_u64();
            Ok(())
        });
        rows.push(("policy weakest", weakest));
        timing::print("command", &rows, smaller);
        match skipped {
            Some(0) => println!("  policy weakest was complete"),
            Some(users) => println!("  policy weakest skipped {} users", whole(users as f64)),
            None => println!("  policy weakest did not say whether it was complete"),
        }
        rows
    }

    fn save(&mut self, place: usize) -> Result<()> {
        let round = self.saved[place];
        self.saved[place] += 1;
        SAVES[place].1(self.node, round).map(drop)
    }

    fn time_logins(&mut self, holders: Vec<Person>, lasts: Duration) -> Result<()> {
        let (cluster, rate) = (self.cluster, LOGINS_PER_SECOND.min(holders.len() / TOKENS_PER_RATE));
        if rate == 0 {
            println!("  logins were not measured: too few tokens\n");
            return Ok(());
        }
        usage::until_idle(&usage::pids(cluster)?)?;
        let load = Load::start(cluster.servers(), cluster.sources.passcode, holders, rate as u32);
        std::thread::sleep(lasts);
        let before = load.so_far().latencies.len();
        self.work(lasts);
        let mut account = load.stop()?;
        let (alone, beside) = account.latencies.split_at_mut(before);
        let [alone, beside] = [alone, beside].map(|times| {
            times.sort();
            percentile(times, 0.99)
        });
        let (ratio, lost) = (beside.div_duration_f64(alone), account.lost.len());
        let [alone, beside] = [alone, beside].map(milliseconds);
        let verdict = verdict(ratio <= P99_TARGET && lost == 0);
        println!("  p99 of {rate} logins/s: {alone} ms alone, {beside} ms while an administrator works; {lost} lost");
        println!("  ratio: {ratio:.1}; target of {P99_TARGET} {verdict}\n");
        Ok(())
    }

    /// Saves and opens pages without a pause.
    fn work(&mut self, lasts: Duration) {
        let begun = Instant::now();
        let steps = (0..SAVES.len()).zip(WORK_PAGES).cycle();
        for (place, page) in steps.take_while(|_| begun.elapsed() < lasts) {
            if let Err(error) = self.save(place).and_then(|()| self.visitor.open(page)) {
                println!("  a step of the administrator failed: {error:#}");
            }
        }
    }
}

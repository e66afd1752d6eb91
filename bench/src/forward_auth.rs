//! The rate at which a follower checks web passes for a reverse proxy, beside the rate of its `/livez`.

use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use anyhow::{Context, Result};
use clap::{Args, value_parser};
use cluster_tests::figures::{milliseconds, percentile};
use cluster_tests::http::{Browser, Request};
use cluster_tests::{Cluster, Person, limits, users};
use futures_util::{TryStreamExt, stream::FuturesUnordered};
use quorate_oauth::code_challenge;
use serde_json::json;
use tokio::{runtime, time};

use crate::rounds::{self, Figures};
use crate::site::{HOST, PORTAL, Site, create_portal, sign_in};
use crate::table::Table;
use crate::usage::{Watch, pids};
use crate::{armed::Armed, connection::Connection};

/// Never visited: the answer is read from the response that leads here.
const RETURN_URL: &str = "https://wiki.localhost/.quorate/return";

#[derive(Args)]
pub struct Options {
    /// Connections, each with one request in flight and its own user; a list measures each number in turn
    #[arg(long, default_value = "64", value_delimiter = ',', value_parser = value_parser!(u16).range(1..=256))]
    connections: Vec<u16>,
    /// Rounds for each kind of request, after one to warm up
    #[arg(long, default_value_t = 7, value_parser = value_parser!(u8).range(1..))]
    rounds: u8,
    /// Seconds of each measurement
    #[arg(long, default_value_t = 1, value_parser = value_parser!(u64).range(1..=20))]
    seconds: u64,
    /// Another quorate program to measure first
    #[arg(long, value_name = "FILE")]
    baseline: Option<PathBuf>,
}

pub fn run(options: &Options) -> Result<()> {
    if let Some(baseline) = &options.baseline {
        compare("Baseline", Some(baseline), options)?;
    }
    compare("This program", None, options)
}

fn compare(name: &str, program: Option<&Path>, options: &Options) -> Result<()> {
    let users = usize::from(*options.connections.iter().max().context("no connections")?);
    let Armed {
        cluster, mut people, ..
    } = Armed::start(program, 3, users)?;
    let (site, checks) = sign_in_all(&cluster, &mut people)?;
    let (checks, lasts) = (
        Vec::from_iter(checks.iter().map(|it| it.to_bytes(HOST))),
        Duration::from_secs(options.seconds),
    );
    for &connections in &options.connections {
        println!("{name}, three nodes, {connections} connection(s) to a follower:");
        beside_livez(&cluster, &site, &checks[..connections.into()], options.rounds, lasts)?.print();
    }
    Ok(())
}

/// Creates a portal and a proxy's client. Returns the request that checks each user's pass.
pub fn sign_in_all(cluster: &Cluster, users: &mut [Person]) -> Result<(Site, Vec<Request>)> {
    create_portal(cluster)?;
    let (site, proxy) = (Site::of(cluster)?, Proxy::create(cluster)?);
    let checks = users.iter_mut().map(|user| proxy.sign_in(&mut site.browser(0), user));
    let checks = checks.collect::<Result<_>>()?;
    Ok((site, checks))
}

/// Compares these checks at a follower with as many requests for `/livez`.
pub fn beside_livez(cluster: &Cluster, site: &Site, checks: &[Vec<u8>], rounds: u8, lasts: Duration) -> Result<Table> {
    let probes = vec![Request::get("/livez").to_bytes(HOST); checks.len()];
    let runtime = runtime::Builder::new_current_thread().enable_all().build()?;
    let comparison = rounds::compare(&["/livez", "pass check"], rounds, |side, _| {
        runtime.block_on(measure(cluster, site, [&probes[..], checks][side], lasts))
    })?;
    Ok(comparison.table)
}

/// Repeats each request on its own connection, as fast as it is answered.
async fn measure(cluster: &Cluster, site: &Site, requests: &[Vec<u8>], lasts: Duration) -> Result<Figures> {
    let (follower, mut connections) = (site.nodes[cluster.follower()?], Vec::new());
    for request in requests {
        connections.push((Connection::open(site, follower).await?, request));
    }
    let (watch, started) = (Watch::start(pids(cluster)?)?, Instant::now());
    let loops = connections.iter_mut().map(|(connection, request)| async move {
        let mut latencies = Vec::new();
        while started.elapsed() < lasts {
            let sent = Instant::now();
            connection.exchange(request).await?;
            latencies.push(sent.elapsed());
        }
        anyhow::Ok(latencies)
    });
    let mut latencies = time::timeout(lasts + limits::PAGE, FuturesUnordered::from_iter(loops).try_concat()).await??;
    let (elapsed, used, count) = (started.elapsed(), watch.stop()?, latencies.len() as f64);
    latencies.sort_unstable();
    Ok(vec![
        ("requests/s", 0, count / elapsed.as_secs_f64()),
        ("µs CPU, servers", 1, used.nodes_total.as_secs_f64() * 1e6 / count),
        ("µs CPU, generator", 1, used.own_total.as_secs_f64() * 1e6 / count),
        ("p50 ms", 2, milliseconds(percentile(&latencies, 0.5))),
        ("p99 ms", 2, milliseconds(percentile(&latencies, 0.99))),
    ])
}

/// The reverse proxy in front of a web application.
pub struct Proxy {
    cookie_name: String,
}

impl Proxy {
    pub fn create(cluster: &Cluster) -> Result<Self> {
        let client = json!({
            "name": "wiki",
            "application": users::APPLICATION,
            "portal": PORTAL,
            "return_urls": [RETURN_URL],
        });
        let created = cluster.api()?.post("/api/v1/clients", &client)?;
        let cookie_name = format!("__Host-quorate-{}", created["client"]["id"].as_str().context("no ID")?);
        cluster.converged()?;
        Ok(Self { cookie_name })
    }

    /// Signs a user in, and returns the request that checks the user's pass.
    pub fn sign_in(&self, browser: &mut Browser, user: &mut Person) -> Result<Request> {
        let verifier = "v".repeat(43);
        let challenge = code_challenge(&verifier);
        let page = browser.get(&format!(
            "/login/wiki?redirect_uri={RETURN_URL}&code_challenge={challenge}"
        ))?;
        let sent = sign_in(browser, &page, user)?.sent_to(RETURN_URL)?;
        let answer = sent["answer"].as_str().context("no answer")?;
        let form = format!("redirect_uri={RETURN_URL}&code_verifier={verifier}&answer={answer}");
        let redeemed = browser.visit("POST", "/login/wiki/redeem", &form)?.json(200)?;
        let cookie = format!("{}={}", self.cookie_name, redeemed["pass"].as_str().context("no pass")?);
        let headers = [
            ("x-forwarded-host", "wiki.localhost"),
            ("x-forwarded-uri", "/page"),
            ("cookie", &*cookie),
        ];
        Ok(Request::get("/login/wiki/forward").headers(&headers))
    }
}

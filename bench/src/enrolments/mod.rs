//! Whole enrolments through a portal's pages: sign in, choose an app, read its key, and confirm a code.
//!
//! Every request has a TLS connection of its own and goes to the next node. Caveat: no browser draws the pages.

use std::sync::atomic::{AtomicUsize, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, anyhow, ensure};
use clap::Args;
use cluster_tests::http::{Browser, between};
use cluster_tests::{Cluster, figures::percentile, otp, users};
use serde_json::json;

use crate::site::{Site, create_portal, load_assets};
use crate::table::{Table, milliseconds, whole};
use crate::usage::{Watch, pids};

const TARGET_A_MINUTE: f64 = 1_000.0;

#[derive(Args)]
pub struct Options {
    /// People who enrol
    #[arg(long, default_value_t = 2_000)]
    people: usize,
    /// Nodes of the cluster
    #[arg(long, default_value_t = 3)]
    nodes: usize,
    /// Enrolments that are under way at once
    #[arg(long, default_value_t = 16)]
    at_once: usize,
}

pub fn run(options: &Options) -> Result<()> {
    ensure!(
        options.people.min(options.nodes).min(options.at_once) > 0,
        "no number may be 0"
    );
    let cluster = Cluster::on_loopback(options.nodes)?;
    let (api, hash) = (cluster.api()?, users::password_hash());
    let names = Vec::from_iter((0..options.people).map(|number| format!("newcomer{number}")));
    users::import_rows(
        &api,
        names
            .iter()
            .map(|name| json!({"user": {"name": name, "password_hash": hash}})),
    )?;
    create_portal(&cluster)?;
    cluster.converged()?;

    let (site, watch, begun) = (Site::of(&cluster)?, Watch::start(pids(&cluster)?)?, Instant::now());
    let mut times = enrol_all(&site, &names, options.at_once)?;
    let (rate, used) = (times.len() as f64 * 60.0 / begun.elapsed().as_secs_f64(), watch.stop()?);
    cluster.converged()?;
    let left = api.post("/api/v1/invitations", &json!({"everybody": true, "dry_run": true}))?;
    ensure!(left["items"] == json!([]), "some have no factor: {left}");

    times.sort();
    let mut table = Table::new(&["nodes", "enrolments", "a minute", "median ms", "p99 ms", "CPU %", "MB"]);
    table.row(vec![
        options.nodes.to_string(),
        whole(times.len() as f64),
        whole(rate),
        milliseconds(percentile(&times, 0.5)),
        milliseconds(percentile(&times, 0.99)),
        used.processors(),
        used.megabytes(),
    ]);
    table.print();
    let verdict = if rate >= TARGET_A_MINUTE { "met" } else { "missed" };
    println!("  target of {} a minute {verdict}", whole(TARGET_A_MINUTE));
    Ok(())
}

/// How long each took. Nothing is tried twice: one failure fails the run.
fn enrol_all(site: &Site, names: &[String], at_once: usize) -> Result<Vec<Duration>> {
    let next = AtomicUsize::new(0);
    let work = || -> Result<Vec<_>> {
        let places = std::iter::repeat_with(|| next.fetch_add(1, Ordering::Relaxed));
        places
            .map_while(|place| Some(enrol(site.browser(place), names.get(place)?)))
            .collect()
    };
    thread::scope(|scope| {
        let mut times = Vec::new();
        for worker in Vec::from_iter((0..at_once).map(|_| scope.spawn(work))) {
            times.extend(worker.join().map_err(|_| anyhow!("a worker has panicked"))??);
        }
        Ok(times)
    })
}

fn enrol(mut browser: Browser, name: &str) -> Result<Duration> {
    let begun = Instant::now();
    let page = browser.get("/")?;
    load_assets(&mut browser, &page)?;
    let page = browser.enter(&page, name, users::PASSWORD)?;
    let page = browser.submit(&page, r#"name="method""#, &[("method", "totp")])?;
    let seed = between(&page.body, "secret=", "&")
        .and_then(otp::seed_from_base32)
        .with_context(|| format!("no key in {page}"))?;
    let code = otp::code(&seed, otp::timestep());
    let page = browser.submit(&page, r#"name="code""#, &[("code", &code)])?;
    ensure!(
        page.body.contains(">Setup complete<"),
        "{name} is not registered: {page}"
    );
    Ok(begun.elapsed())
}

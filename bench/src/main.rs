//! What Quorate does on this machine, beside what this machine can do at all.
//!
//! `login` drives RADIUS logins against one and three nodes; `gap` kills leaders under load; `overload` asks for more
//! than there is; `noise` floods a node with bad packets; `size` counts memory, disk and the time from start to
//! ready as users grow; `audit` asks ten million records questions; `compare` does the same work with etcd, Galera and
//! privacyIDEA in turn; `ldap` logs the people of a slapd in, and `sync` takes a hundred thousand of them over; `pages`
//! times the console; `enrolments` goes through a portal's pages; `path` follows a lone login; `ceilings` measures the
//! machine alone; `federation` requests tokens beside oidc-provider; `risk` evaluates the risk model; `radius` runs
//! PEAP beside FreeRADIUS; `forward-auth` checks web passes; `endurance` looks for leaks under mixed load. `login`,
//! `gap` and `compare` print the ceilings of the same run beside their figures, which vary from machine to machine.
//! `commands` applies large commands to a state in memory, and `counts` counts what a login costs. `exports` measures
//! logins beside the heaviest work of staff, and `regression` fails if this program is slower than another.
//!
//! The clusters are the ones of `cluster-tests`: real processes with real fsync, made with the real commands. Caveat:
//! nodes, load generator and kernel share this machine's processors; the processor time of each is printed.
#![forbid(unsafe_code)]

mod armed;
mod audit;
mod ceilings;
mod commands;
mod compare;
mod connection;
mod counts;
mod directory;
mod endurance;
mod enrolments;
mod exports;
mod federation;
mod forward_auth;
mod gap;
mod generator;
mod login;
mod magazine;
mod noise;
mod overload;
mod pages;
mod passwords;
mod path;
mod radius;
mod regression;
mod risk;
mod rounds;
mod site;
mod size;
mod sockets;
mod table;
mod train;
mod usage;

use std::process::Command;

use anyhow::{Context, Result, ensure};
use clap::{Parser, Subcommand};
use quorate_features as _;

/// Measure Quorate on this machine
#[derive(Parser)]
#[command(name = "bench")]
struct Arguments {
    #[command(subcommand)]
    work: Work,
}

#[derive(Subcommand)]
enum Work {
    /// Logins per second against one and three nodes, with the machine's ceilings beside
    Login(login::Options),
    /// The timeline of a lone login
    Path(path::Options),
    /// Allocations, system calls, context switches and processor time for each login, beside other quorate programs
    Counts(counts::Options),
    /// Kill leaders under load, and measure how long nobody is let in
    Gap(gap::Options),
    /// Counts and main rates beside those of another quorate program; fails on a loss beyond the noise
    Regression(regression::Options),
    /// Logins beside eight exports, and the cost of long lists at ten times the users
    Exports,
    /// Accepts in time against offered load, and after a backlog, beside FreeRADIUS
    Overload(overload::Options),
    /// Logins beside a flood of bad packets
    Noise(noise::Options),
    /// Memory, disk and time to ready with 1,000, 100,000 and 1,000,000 users
    Size(size::Options),
    /// The same work done by etcd, Galera, privacyIDEA and Quorate in turn, with ratios
    Compare(compare::Options),
    /// Round trips per login, rate and failover between distant sites, beside etcd
    Sites(compare::sites::Options),
    /// Logins of a directory's people, a bind for each, beside what slapd does alone
    Ldap(directory::ldap::Options),
    /// A directory of a hundred thousand people taken over, beside reading it with ldapsearch
    Sync(directory::sync::Options),
    /// Ten million audit records: memory, index and questions
    Audit(audit::Options),
    /// How long the largest commands make logins wait, with 50,000 users
    Commands(commands::Options),
    /// The console's pages, saves, and logins beside them, with 5,000 and 50,000 users
    Pages(pages::Options),
    /// Whole enrolments a minute, through a portal's pages
    Enrolments(enrolments::Options),
    /// Client credentials and refreshes beside npm's oidc-provider, and RADIUS logins beside refreshes
    Federation(federation::Options),
    /// PEAP conversations beside FreeRADIUS, abandoned conversations, or the PAP rate beside another quorate
    Radius(radius::Options),
    /// How many intruders and users a risk policy steps up, and what it costs
    Risk(risk::Options),
    /// Checks of web passes at a follower, beside its /livez
    ForwardAuth(forward_auth::Options),
    /// An hour of mixed load, during which memory, file descriptors and disk must level off
    Endurance(endurance::Options),
    /// The mixed load from which ops/optimise takes its profile
    Train,
    /// UDP echo, batched fdatasync and Argon2id: what this machine can do at all
    Ceilings,
}

impl Work {
    fn needs_quorate(&self) -> bool {
        match self {
            Work::Login(_) | Work::Path(_) | Work::Gap(_) | Work::Overload(_) | Work::Size(_) | Work::Federation(_) => {
                true
            }
            Work::Noise(_) | Work::Ldap(_) | Work::Sync(_) | Work::Pages(_) | Work::Enrolments(_) | Work::Radius(_) => {
                true
            }
            Work::ForwardAuth(_) | Work::Endurance(_) | Work::Sites(_) | Work::Counts(_) | Work::Train => true,
            Work::Regression(_) | Work::Exports => true,
            Work::Compare(options) => options.needs_quorate(),
            Work::Risk(options) => options.rate,
            Work::Audit(_) | Work::Commands(_) | Work::Ceilings => false,
        }
    }
}

fn main() -> Result<()> {
    let arguments = Arguments::parse();
    if arguments.work.needs_quorate() {
        build_quorate()?;
    }
    match arguments.work {
        Work::Login(options) => login::run(&options),
        Work::Path(options) => path::run(&options),
        Work::Counts(options) => counts::run(&options).map(drop),
        Work::Regression(options) => regression::run(&options),
        Work::Exports => exports::run(),
        Work::Gap(options) => gap::run(&options),
        Work::Overload(options) => overload::run(&options),
        Work::Noise(options) => noise::run(&options),
        Work::Size(options) => size::run(&options),
        Work::Compare(options) => compare::run(&options),
        Work::Sites(options) => compare::sites::run(&options),
        Work::Ldap(options) => directory::ldap::run(&options),
        Work::Sync(options) => directory::sync::run(&options),
        Work::Audit(options) => audit::run(&options),
        Work::Commands(options) => commands::run(&options),
        Work::Pages(options) => pages::run(&options),
        Work::Enrolments(options) => enrolments::run(&options),
        Work::Federation(options) => federation::run(&options),
        Work::Radius(options) => radius::run(&options),
        Work::Risk(options) => risk::run(&options),
        Work::ForwardAuth(options) => forward_auth::run(&options),
        Work::Endurance(options) => endurance::run(&options),
        Work::Train => train::run(),
        Work::Ceilings => ceilings::run().map(drop),
    }
}

/// `cargo run -p bench` builds the bench alone; what it measures has to be as fresh. `QUORATE_BIN` names another one.
fn build_quorate() -> Result<()> {
    if std::env::var_os("QUORATE_BIN").is_some() {
        return Ok(());
    }
    ensure!(
        !cfg!(debug_assertions),
        "measure what is shipped: cargo run --release -p bench"
    );
    let mut cargo = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    let built = cargo
        .args(["build", "--release", "--quiet", "-p", "quorate"])
        .status()
        .context("cargo")?;
    ensure!(built.success(), "quorate does not build");
    Ok(())
}

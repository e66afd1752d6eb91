//! PEAP/MS-CHAPv2 beside FreeRADIUS, the cost of abandoned conversations, and the PAP rate of two Quorate programs.
//!
//! `supplicant` is a user's device, `access_point` passes the packets of many to a server, and `servers` starts the
//! servers. `bench/README.md` describes the method.

mod abandoned;
pub mod access_point;
mod pap;
pub mod servers;
pub mod supplicant;

use std::{path::PathBuf, time::Duration};

use anyhow::{Context, Result};
use clap::{Args, value_parser};
use rustix::thread::{CpuSet, sched_getaffinity, sched_setaffinity};

use self::access_point::{AccessPoint, Goal};
use self::servers::{Certificate, Key};
use crate::{rounds, usage};

#[derive(Args)]
pub struct Options {
    /// Type of the certificate's key
    #[arg(long, value_enum, default_value_t = Key::Rsa)]
    key: Key,
    /// Conversations in flight
    #[arg(long, default_value_t = 32, value_parser = value_parser!(u16).range(1..=512))]
    in_flight: u16,
    /// Rounds for each server, after one to warm up
    #[arg(long, default_value_t = 7, value_parser = value_parser!(u8).range(1..))]
    rounds: u8,
    /// Seconds of each measurement
    #[arg(long, default_value_t = 4, value_parser = value_parser!(u64).range(1..=20))]
    seconds: u64,
    /// Run the generator on one processor and the servers on the others, as if they were separate machines
    #[arg(long, conflicts_with_all = ["baseline", "abandoned"])]
    apart: bool,
    /// Instead, measure Quorate's memory and latency with this many abandoned conversations
    #[arg(long, value_name = "COUNT", num_args = 0..=1, default_missing_value = "10000", conflicts_with = "rounds")]
    abandoned: Option<usize>,
    /// Instead, compare the PAP rate with that of another quorate program
    #[arg(long, value_name = "FILE", conflicts_with_all = ["key", "in_flight", "seconds", "abandoned"])]
    baseline: Option<PathBuf>,
    /// Size of each cluster for --baseline
    #[arg(long, default_value_t = 3, requires = "baseline", value_parser = value_parser!(u8).range(1..=7))]
    nodes: u8,
}

/// Enough that a user is rarely in two conversations at once. Creating each one takes an Argon2id hash.
const USERS_PER_CONVERSATION: u16 = 8;

pub fn run(options: &Options) -> Result<()> {
    if let Some(baseline) = &options.baseline {
        return pap::run(baseline, options.nodes.into(), options.rounds);
    }
    let certificate = Certificate::generate(options.key)?;
    let users = Vec::from_iter((0..options.in_flight * USERS_PER_CONVERSATION).map(|it| format!("wifi{it}")));
    let processors = options.apart.then(split_processors).transpose()?;
    // A process inherits the processors of the thread that starts it.
    let run_on = |side: usize| processors.map_or(Ok(()), |sets| sched_setaffinity(None, &sets[side]));
    run_on(0)?;
    let cluster = servers::quorate(&certificate, &users)?;
    let access_point = AccessPoint {
        tls: supplicant::tls_config(&certificate.ca_pem)?,
        users: &users,
        device: None,
    };
    let (in_flight, lasts) = (options.in_flight.into(), Duration::from_secs(options.seconds));
    println!("PEAP/MS-CHAPv2, TLS 1.2, {}, one node:", options.key.name());
    if let Some(count) = options.abandoned {
        return abandoned::run(&cluster, &access_point, count, in_flight, lasts);
    }
    let peer = servers::freeradius(&certificate, &users, cluster.folder())?;
    run_on(1)?;
    let sides = [
        (peer.address, vec![peer.pid()]),
        (cluster.nodes[0].radius, usage::pids(&cluster)?),
    ];
    let comparison = rounds::compare(&["FreeRADIUS", "Quorate"], options.rounds, |side, _| {
        let (server, pids) = sides[side].clone();
        Ok(rounds::measure(pids, || access_point.drive(server, in_flight, Goal::LogIn(lasts)))?.0)
    })?;
    comparison.table.print();
    Ok(())
}

/// The processors of the servers, and the one of the generator.
fn split_processors() -> Result<[CpuSet; 2]> {
    let (mut servers, mut generator) = (sched_getaffinity(None)?, CpuSet::new());
    let second = (0..CpuSet::MAX_CPU).filter(|it| servers.is_set(*it)).nth(1);
    let second = second.context("--apart needs at least two processors")?;
    servers.unset(second);
    generator.set(second);
    Ok([servers, generator])
}

#[cfg(test)]
mod programs {
    use super::*;

    #[test]
    #[ignore = "needs FreeRADIUS: run ops/test programs"]
    fn both_servers_complete_conversations_with_matching_keys() -> Result<()> {
        let (certificate, users) = (Certificate::generate(Key::Rsa)?, ["alice".to_owned()]);
        let cluster = servers::quorate(&certificate, &users)?;
        let peer = servers::freeradius(&certificate, &users, cluster.folder())?;
        for server in [peer.address, cluster.nodes[0].radius] {
            let tls = supplicant::tls_config(&certificate.ca_pem)?;
            let drive = |users: &[String], goal| {
                AccessPoint {
                    tls: tls.clone(),
                    users,
                    device: None,
                }
                .drive(server, 1, goal)
            };
            assert_eq!(drive(&users, Goal::Abandon(3))?.accepted, 3);
            assert_eq!(drive(&users, Goal::LogIn(Duration::ZERO))?.accepted, 1);
            assert!(drive(&["stranger".into()], Goal::LogIn(Duration::ZERO)).is_err());
        }
        Ok(())
    }
}

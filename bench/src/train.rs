//! The load from which `ops/optimise` takes its profile. It measures nothing.
//!
//! The compiler optimises code that never ran for size, so the load is as wide as that of `endurance`. Bursts of logins,
//! a risk policy and a restart are added to it.

use std::{thread, time::Duration};

use anyhow::{Result, ensure};
use cluster_tests::{Cluster, Node, cluster::SECRET, wire::Secret};

use crate::endurance::load::{Load, repeat_all, require_served};
use crate::endurance::mix;
use crate::generator::{self, LOST_AFTER, Pace};
use crate::risk::rate::{enforce, logins_with_addresses};
use crate::site::Site;

/// As a multiple of the rates of `endurance`. Two processors can still serve that with an instrumented program.
const SCALE: f64 = 5.0;
/// The load lasts this long without a risk policy, and then as long with one.
const PHASE: Duration = Duration::from_secs(20);

const BURSTS_PER_SECOND: f64 = 2.0;
const BURST_LOGINS: usize = 200;
/// At [`SCALE`], each user logs in every 30 seconds, and so always has a new code.
const BURST_USERS: usize = 60_000;

pub fn run() -> Result<()> {
    let mut cluster = Cluster::on_loopback(3)?;
    exercise(&cluster).inspect_err(|_| cluster.explain())?;
    // A node writes its profile only when it stops in order.
    cluster.nodes.iter_mut().try_for_each(Node::stop)?;
    cluster.nodes.iter_mut().try_for_each(Node::start)?;
    cluster.nodes.iter().try_for_each(Node::ready)?;
    cluster.nodes.iter_mut().try_for_each(Node::stop)
}

fn exercise(cluster: &Cluster) -> Result<()> {
    let site = Site::of(cluster)?;
    let mut loads = mix::prepare(cluster, &site)?;
    loads.push(bursts(cluster)?);
    repeat_all(&loads, SCALE, || {
        thread::sleep(PHASE);
        enforce(cluster).inspect(|()| thread::sleep(PHASE))
    })?;
    require_served(&loads)
}

fn bursts(cluster: &Cluster) -> Result<Load<'_>> {
    let (mut users, secret) = (cluster.add_users("burst", BURST_USERS)?, Secret::new(SECRET));
    Ok(Load::new("RADIUS bursts", BURSTS_PER_SECOND, move |number| {
        let first = number * BURST_LOGINS % BURST_USERS;
        let logins = logins_with_addresses((first as u32..).zip(&mut users[first..][..BURST_LOGINS]), 0);
        let pace = Pace::Closed { in_flight: 100 };
        let (source, servers) = (cluster.sources.passcode, cluster.servers());
        let outcome = generator::fire(&logins, &secret, source, &servers, pace, LOST_AFTER)?;
        ensure!(outcome.refused + outcome.lost == 0, "logins were refused or lost");
        Ok(())
    }))
}

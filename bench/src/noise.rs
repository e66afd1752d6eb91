//! Logins beside a flood of bad packets, all of it at the leader: none may be lost, and few should be late.

use std::net::{IpAddr, SocketAddr};
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread;
use std::time::{Duration, Instant};

use anyhow::Result;
use clap::Args;
use cluster_tests::Cluster;
use cluster_tests::wire::{Request, Secret};

use crate::generator::{Outcome, Pace};
use crate::table::{Table, whole};
use crate::{armed::Armed, sockets::Sockets, usage};

const LASTS: Duration = Duration::from_secs(6);

/// Source ports of the flood: enough to reach every socket of the node.
const SOCKETS: usize = 16;

#[derive(Args)]
pub struct Options {
    /// Logins per second, spread over the nodes
    #[arg(long, default_value_t = 1_000.0)]
    rate: f64,
    /// Bad packets per second
    #[arg(long, default_value_t = 100_000.0)]
    packets: f64,
}

pub fn run(options: &Options) -> Result<()> {
    let forged = Request::access(&Secret::new("another secret"), "u000000", b"123456", None);
    let floods: [(&str, &[u8], f64); 3] = [
        ("none", &[], 0.0),
        ("no RADIUS", &[0xff; 100], options.packets),
        ("wrong secret", forged.datagram(), options.packets),
    ];
    let cluster = Cluster::on_loopback(3)?;
    let users = options.rate * LASTS.as_secs_f64() * floods.len() as f64;
    let people = cluster.add_users("u", users as usize)?;
    usage::until_idle(&usage::pids(&cluster)?)?;
    let mut armed = Armed::new(cluster, people);

    let mut table = Table::new(&[&["flood", "packets/s"], &Outcome::HEADINGS[..]].concat());
    for (name, datagram, per_second) in floods {
        armed.load(options.rate, LASTS);
        let source = armed.cluster.sources.passcode;
        let leader = armed.cluster.nodes[armed.cluster.leader()?].radius;
        let is_over = AtomicBool::new(false);
        let (outcome, sent_per_s) = thread::scope(|scope| {
            let flooding = scope.spawn(|| flood(source, leader, datagram, per_second, &is_over));
            let per_second = options.rate;
            let outcome = armed.fire(Pace::Open { per_second }, LASTS);
            is_over.store(true, Ordering::Relaxed);
            (outcome, flooding.join().expect("invariant: the flood does not panic"))
        });
        table.row([&[name.to_owned(), whole(sent_per_s?)], &outcome?.cells()[..]].concat());
    }
    table.print();
    Ok(())
}

/// Returns the rate that it has reached.
fn flood(source: IpAddr, node: SocketAddr, datagram: &[u8], per_second: f64, is_over: &AtomicBool) -> Result<f64> {
    let sockets = Sockets::open(source, &[node], SOCKETS)?;
    let (begun, mut sent) = (Instant::now(), 0);
    while !is_over.load(Ordering::Relaxed) {
        if (sent as f64) < begun.elapsed().as_secs_f64() * per_second {
            sockets.send(sent % SOCKETS, datagram);
            sent += 1;
        } else {
            thread::sleep(Duration::from_millis(1));
        }
    }
    Ok(sent as f64 / begun.elapsed().as_secs_f64())
}

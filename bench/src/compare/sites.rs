//! Three nodes at three sites, with default settings, beside etcd: round trips per login, rate and failover.
//! Quorate is measured over UDP and over TCP, without and with loss. The relay for TCP needs root.
//!
//! All traffic between the nodes passes a relay in this process, also at 0 ms. The round trips of a login are the
//! growth of its median time from one distance to the next, divided by the growth of the round trip.

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use clap::{Args, ValueEnum};
use cluster_tests::application::Application;
use cluster_tests::relay::{Conditions, Protocol, Relay};
use cluster_tests::users::PASSWORD;
use cluster_tests::{Cluster, Environment, Person, cluster::Sources, crowd::Login, figures::percentile};
use cluster_tests::{load::Load, wait, wire::Request};
use serde_json::json;

use super::system::{NODES, System};
use super::{delay::Delay, etcd::Etcd, gap, measure, quorate::Quorate, sample::median, wire::Verdict};
use crate::table::{Table, milliseconds, whole};

/// Users who log in at the same time, and how often each does.
const USERS_AT_ONCE: usize = 6;
const LOGINS_EACH: usize = 8;

/// Logins per second while leaders are killed, or a node joins.
const PER_SECOND: u32 = 100;

/// How often the rate is measured at each round trip.
const RATE_ROUNDS: usize = 3;

/// For a login without faults.
const PATIENCE: Duration = Duration::from_secs(10);

/// For a node that joins over a slow line.
const JOIN_PATIENCE: Duration = Duration::from_secs(300);

/// Until both systems have measured a new round trip.
const SETTLING: Duration = Duration::from_secs(3);

#[derive(Args)]
pub struct Options {
    /// Round trips to measure besides 0, in ms
    #[arg(long, value_delimiter = ',', default_value = "20,80,300")]
    round_trips: Vec<u64>,
    /// The only protocol that gets through between the nodes, in turn
    #[arg(long, value_delimiter = ',', default_value = "udp,tcp")]
    protocols: Vec<Protocol>,
    /// Packets that are lost in each direction, in percent, in turn
    #[arg(long, value_delimiter = ',', default_value = "0,2")]
    losses: Vec<u8>,
    /// Users in each system
    #[arg(long, default_value_t = 100_000)]
    users: usize,
    /// Logins in flight while the rate is measured
    #[arg(long, default_value_t = 4_096)]
    in_flight: usize,
    /// Seconds for which the rate is measured
    #[arg(long, default_value_t = 5)]
    seconds: u64,
    /// Leaders to kill at each round trip
    #[arg(long, default_value_t = 5)]
    kills: usize,
    /// Instead, let a fourth node join over a line of 10 Mbit/s that the logins use too
    #[arg(long)]
    join: bool,
    /// What to measure
    #[arg(long, value_delimiter = ',', default_value = "logins,passes")]
    parts: Vec<Part>,
    /// Replicas in the part `replicas`
    #[arg(long, default_value_t = 20)]
    replicas: usize,
}

#[derive(Clone, Copy, ValueEnum)]
enum Part {
    /// Round trips per login, rate and failover, beside etcd
    Logins,
    /// Pass checks and revocations at 80 ms, without and with local reads
    Passes,
    /// Login latency at a light load, without and with replicas at 150 ms
    Replicas,
}

pub fn run(options: &Options) -> Result<()> {
    if options.join {
        return join(options.users);
    }
    options.parts.iter().try_for_each(|part| match part {
        Part::Logins => logins(options),
        Part::Replicas => super::replicas::run(options.replicas),
        Part::Passes => super::passes::run(relayed(Protocol::Udp, NODES)?, Duration::from_secs(options.seconds)),
    })
}

fn logins(options: &Options) -> Result<()> {
    let mut logins = Logins::default();
    let mut table = Table::new(&["System", "Round trip ms", "Logins/s", "Failover p50 ms", "Longest ms"]);

    for protocol in &options.protocols {
        let mut quorate = Quorate::make(relayed(*protocol, NODES)?, options.users, PER_SECOND)?;
        quorate.start()?;
        let shop = Application::create(quorate.cluster(), "shop")?;
        for &loss_percent in &options.losses {
            let name = format!(
                "Quorate, {}, {loss_percent} % loss",
                format!("{protocol:?}").to_uppercase()
            );
            let move_apart = |quorate: &Quorate, ms| {
                quorate.cluster().relay()?.set_all(Conditions {
                    loss_percent,
                    ..Conditions::with_round_trip_ms(ms)
                });
                std::thread::sleep(SETTLING);
                Ok(())
            };
            for (ms, rate) in rates(&mut quorate, move_apart, options)? {
                move_apart(&quorate, ms)?;
                logins.with_a_password(&name, quorate.cluster(), &shop, ms)?;
                table.row(measure_system(&name, &mut quorate, &mut logins, ms, rate, options)?);
            }
        }
        quorate.stop()?;
    }

    let delay = Delay::default();
    let mut etcd = Etcd::make(options.users, Some(&delay))?;
    etcd.start()?;
    let move_apart = |_: &Etcd, ms| {
        delay.set_round_trip(Duration::from_millis(ms));
        std::thread::sleep(SETTLING);
        Ok(())
    };
    for (ms, rate) in rates(&mut etcd, move_apart, options)? {
        move_apart(&etcd, ms)?;
        table.row(measure_system("etcd", &mut etcd, &mut logins, ms, rate, options)?);
    }
    etcd.stop()?;
    logins.print();
    table.print();
    Ok(())
}

fn relayed(protocol: Protocol, nodes: usize) -> Result<Environment> {
    Ok(Environment {
        relay: Some(Relay::passing(protocol, nodes, Ipv4Addr::LOCALHOST.into(), 1)?),
        ..Environment::default()
    })
}

/// The median rate at each round trip. They take turns, because the machine's speed changes within a run.
fn rates<S: System>(
    system: &mut S,
    move_apart: impl Fn(&S, u64) -> Result<()>,
    options: &Options,
) -> Result<BTreeMap<u64, f64>> {
    let mut rates = BTreeMap::from_iter(options.round_trips.iter().chain(&[0]).map(|ms| (*ms, Vec::new())));
    for _ in 0..RATE_ROUNDS {
        for (ms, rates) in &mut rates {
            move_apart(system, *ms)?;
            let sample = measure(system, options.in_flight, Duration::from_secs(options.seconds))?;
            eprintln!("  … {} at {ms} ms: {}", system.name(), sample.said());
            rates.push(sample.rate);
        }
    }
    let medians = rates.into_iter().filter_map(|(ms, rates)| Some((ms, median(rates)?)));
    Ok(medians.collect())
}

fn measure_system(
    name: &str,
    system: &mut dyn System,
    logins: &mut Logins,
    ms: u64,
    rate: f64,
    options: &Options,
) -> Result<Vec<String>> {
    eprintln!("  … {name} at {ms} ms");
    logins.measure(format!("{name}, a code"), ms, system.leader()?, |node| {
        let clients = (0..USERS_AT_ONCE).map(|_| system.client());
        at_once(clients.collect::<Result<_>>()?, |client| {
            client.take_code()?;
            ensure!(
                client.ask(node, PATIENCE)? == Verdict::Accepted,
                "a fresh code was refused"
            );
            Ok(())
        })
    })?;
    let mut gaps = gap::kill_leaders(system, options.kills, PER_SECOND, Duration::from_millis(ms))?.gaps;
    gaps.sort_unstable();
    let [median, longest] = [0.5, 1.0].map(|share| milliseconds(percentile(&gaps, share)));
    Ok(vec![name.to_owned(), ms.to_string(), whole(rate), median, longest])
}

/// The median times at the leader and elsewhere, by the kind of login and the round trip.
#[derive(Default)]
struct Logins(BTreeMap<String, BTreeMap<u64, [Duration; 2]>>);

impl Logins {
    fn measure(
        &mut self,
        kind: String,
        ms: u64,
        leader: usize,
        mut median_at: impl FnMut(usize) -> Result<Duration>,
    ) -> Result<()> {
        let medians = [median_at(leader)?, median_at((leader + 1) % NODES)?];
        self.0.entry(kind).or_default().insert(ms, medians);
        Ok(())
    }

    fn with_a_password(&mut self, name: &str, cluster: &Cluster, shop: &Application, ms: u64) -> Result<()> {
        let series = self.0.len();
        let users = |stem: &str, node: usize| -> Result<Vec<Vec<Person>>> {
            let all = cluster.add_users(&format!("{stem}-{series}-{ms}-{node}-"), USERS_AT_ONCE * LOGINS_EACH)?;
            Ok(all.chunks(LOGINS_EACH).map(<[Person]>::to_vec).collect())
        };
        self.measure(format!("{name}, password then code"), ms, cluster.leader()?, |node| {
            let (server, users) = (cluster.nodes[node].radius, users("radius", node)?.into_iter());
            at_once(
                users.map(|users| (cluster.gateway::<()>(), users)).collect(),
                |(gateway, users)| {
                    let mut user = users.pop().context("no user is left")?;
                    let request = user.login_with(gateway.secret(), PASSWORD);
                    let challenge = gateway.ask(Login::once(request, server))?.context("no challenge")?;
                    let (code, state) = (user.code(), challenge.state());
                    let request = Request::access(gateway.secret(), &user.name, code.as_bytes(), state);
                    let reply = gateway.ask(Login::once(request, server))?;
                    ensure!(reply.is_some_and(|reply| reply.is_accept()), "a login failed");
                    Ok(())
                },
            )
        })?;
        self.measure(
            format!("{name}, password then code, API"),
            ms,
            cluster.leader()?,
            |node| {
                let at = &cluster.nodes[node];
                at_once(users("api", node)?, |users| {
                    let mut user = users.pop().context("no user is left")?;
                    let challenge = shop.ask(at, &json!({"user": user.name, "typed": PASSWORD}))?.body;
                    let code = user.code();
                    let answer = shop.ask(
                        at,
                        &json!({"user": user.name, "typed": code, "state": challenge["state"]}),
                    )?;
                    ensure!(answer.body["result"] == "accepted", "{answer}");
                    Ok(())
                })
            },
        )
    }

    fn print(&self) {
        let mut table = Table::new(&[
            "Login",
            "Round trip ms",
            "At the leader ms",
            "Round trips",
            "Elsewhere ms",
            "Round trips",
        ]);
        for (kind, medians) in &self.0 {
            for (ms, times) in medians {
                let nearer = medians.range(..ms).next_back();
                let cells = times.iter().enumerate().flat_map(|(place, time)| {
                    let round_trips = nearer.map_or("-".to_owned(), |(nearer_ms, nearer_times)| {
                        let longer = time.saturating_sub(nearer_times[place]);
                        format!("{:.2}", longer.as_secs_f64() * 1_000.0 / (ms - nearer_ms) as f64)
                    });
                    [milliseconds(*time), round_trips]
                });
                table.row([kind.clone(), ms.to_string()].into_iter().chain(cells).collect());
            }
        }
        table.print();
    }
}

/// The median time of a login while all of these clients log in at once.
fn at_once<C: Send>(clients: Vec<C>, log_in: impl Fn(&mut C) -> Result<()> + Sync) -> Result<Duration> {
    let series = |number: usize, mut client: C| -> Result<Vec<Duration>> {
        let time = |round: usize| {
            // Uneven pauses, or the clients would fall into step and share their batches.
            std::thread::sleep(Duration::from_millis(
                ((37 * number + 53 * round * number + 11 * round) % 100) as u64,
            ));
            let begun = Instant::now();
            log_in(&mut client).map(|()| begun.elapsed())
        };
        (0..LOGINS_EACH).map(time).collect()
    };
    let times: Result<Vec<_>> = std::thread::scope(|scope| {
        let start = |(number, client)| scope.spawn(move || series(number, client));
        let threads = Vec::from_iter(clients.into_iter().enumerate().map(start));
        threads
            .into_iter()
            .map(|thread| thread.join().expect("invariant: a client does not panic"))
            .collect()
    });
    let mut times = times?.concat();
    times.sort_unstable();
    Ok(percentile(&times, 0.5))
}

fn join(users: usize) -> Result<()> {
    let mut cluster = Cluster::empty(Sources::LOOPBACK)?;
    cluster.ground = relayed(Protocol::Udp, NODES + 1)?;
    cluster.grow_to(NODES)?;
    let people = cluster.add_users("u", users)?;
    cluster.converged()?;
    cluster.relay()?.set_all(Conditions {
        kilobits_per_second: 10_000,
        ..Conditions::with_round_trip_ms(80)
    });
    let load = Load::start(cluster.servers(), cluster.sources.passcode, people, PER_SECOND);
    load.wait_for_accepts(3 * PER_SECOND)?;
    let (begun, term) = (Instant::now(), cluster.nodes[0].metric("quorate_raft_term")?);
    let mut node = cluster.prepare(Ipv4Addr::LOCALHOST.into(), None)?;
    let (member, token) = (cluster.nodes[0].cluster.to_string(), cluster.join_token(0)?);
    node.quorate(&["join", &member, "--token", &token])?;
    node.start()?;
    let joined = wait::until_true("the new node to vote", JOIN_PATIENCE, || {
        Ok(node.has_logged("this node is a voter"))
    });
    cluster.nodes.push(node);
    joined?;
    let (took, mut account) = (begun.elapsed(), load.stop()?);
    account.latencies.sort_unstable();
    let [median, slow] = [0.5, 0.99].map(|share| milliseconds(percentile(&account.latencies, share)));
    println!(
        "A node joined {} users in {} s. Meanwhile: {} logins, {} lost, p50 {median} ms, p99 {slow} ms, {} elections",
        whole(users as f64),
        took.as_secs(),
        account.sent,
        account.lost.len(),
        cluster.nodes[0].metric("quorate_raft_term")? - term,
    );
    Ok(())
}

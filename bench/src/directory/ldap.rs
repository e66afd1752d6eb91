//! Logins of a directory's users, with a search and a bind at slapd for each, beside slapd's own binds.
//!
//! A user has only two valid codes at a time. Each measurement with codes therefore has its own share of the users, and
//! ends early if their codes run out.

use std::{
    net::{IpAddr, Ipv4Addr},
    time::Duration,
};

use anyhow::{Result, ensure};
use clap::Args;
use cluster_tests::{
    Cluster, Person,
    api::Api,
    cluster::SECRET,
    otp,
    users::{self, PASSWORD},
    wire::{Request, Secret},
};
use serde_json::json;

use super::{
    DOMAIN, Office,
    binds::{Binder, Connections},
    synchronise,
};
use crate::{
    generator::{self, Outcome, Pace},
    magazine::Magazine,
    passwords,
    table::{Table, whole},
    usage::{self, Watch},
};

/// Where the clients with one factor, and with both in one field, send from.
const ONE_FACTOR: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 0, 4));
const ONE_FIELD: IpAddr = IpAddr::V4(Ipv4Addr::new(127, 0, 0, 5));

/// Connections are made in this time, which is not measured.
const WARM_UP: Duration = Duration::from_secs(1);

/// Binds at once that find slapd's best rate.
const BINDS_IN_FLIGHT: usize = 8;

#[derive(Args)]
pub struct Options {
    /// A look instead of a measurement: 5,000 users, 50 logins a second, two seconds
    #[arg(long)]
    quick: bool,
    /// Users in the directory
    #[arg(long, default_value_t = 40_000)]
    people: usize,
    /// Logins offered per second, whatever is answered
    #[arg(long, default_value_t = 1_000)]
    rate: u32,
    /// Seconds of offering them, at most 20. The other measurements take a quarter of that
    #[arg(long, default_value_t = 12)]
    seconds: u64,
    /// Logins in flight, one measurement each, to find the highest rate. A node drops those beyond its 160th
    #[arg(long, value_delimiter = ',', default_values_t = [1, 16, 128])]
    in_flight: Vec<usize>,
}

struct Bench {
    office: Office,
    cluster: Cluster,
    secret: Secret,
    table: Table,
}

pub fn run(options: &Options) -> Result<()> {
    let (count, per_second, lasts) = match options.quick {
        true => (5_000, 50.0, Duration::from_secs(2)),
        false => (
            options.people,
            options.rate.into(),
            Duration::from_secs(options.seconds),
        ),
    };
    let share = count / (options.in_flight.len() + 2);
    ensure!(share > 0 && per_second > 0.0, "too few users or logins");
    ensure!(
        options.in_flight.iter().all(|in_flight| 4 * in_flight <= share),
        "too few users for this many logins in flight: a user's second code could overtake the first"
    );
    ensure!(lasts.as_secs() <= 20, "codes would expire after 20 s");
    let mut people = Vec::from_iter((1..=count).map(|number| Person::new(format!("p{number}@{DOMAIN}"))));
    let mut bench = Bench::open(&people)?;
    let (offered, brief) = (Pace::Open { per_second }, lasts / 4);

    let binds = bench.binds(count, offered, brief)?;
    bench.passwords(&people, per_second, brief)?;
    bench.with_codes(&mut people.split_off(count - share), offered, lasts)?;
    let (challenged, others) = people.split_at_mut(share);
    let mut highest: f64 = 0.0;
    for (&in_flight, people) in options.in_flight.iter().zip(others.chunks_mut(share)) {
        highest = highest.max(bench.with_codes(people, Pace::Closed { in_flight }, brief)?);
    }
    let pace = Pace::Closed {
        in_flight: passwords::IN_FLIGHT,
    };
    bench.measure("password, then code", pace, |bench| {
        passwords::drive(&bench.cluster, challenged, brief, |_| None)
    })?;

    println!("{count} users in one slapd, which every node asks over TLS:");
    bench.table.print();
    println!(
        "  highest rate with password and code: {}/s, {:.0} % of the {} binds/s of slapd alone",
        whole(highest),
        highest / binds * 100.0,
        whole(binds),
    );
    Ok(())
}

impl Bench {
    fn open(people: &[Person]) -> Result<Self> {
        let mut office = Office::open()?;
        office.load_people(1..=people.len())?;
        let cluster = Cluster::on_loopback(3)?;
        let api = cluster.api()?;
        office.make_known(&api)?;
        let synced = synchronise(&api)?;
        ensure!(
            synced["created"] == people.len(),
            "not everybody became a user: {synced}"
        );
        api.add_application("one-factor", &["password"])?;
        make_client(&api, "one-factor", ONE_FACTOR, "two_step", "one-factor")?;
        make_client(&api, "one-field", ONE_FIELD, "one_step", users::APPLICATION)?;
        give_tokens(&api, people)?;
        cluster.converged()?;
        usage::until_idle(&usage::pids(&cluster)?)?;
        let costs = [
            "CPU % of three nodes + slapd",
            "µs CPU/login, nodes",
            "entries/login",
            "MB",
        ];
        Ok(Self {
            office,
            cluster,
            secret: Secret::new(SECRET),
            table: Table::new(&[&["", "load"], &Outcome::HEADINGS[..], &costs].concat()),
        })
    }

    /// Returns slapd's highest rate.
    fn binds(&mut self, count: usize, offered: Pace, lasts: Duration) -> Result<f64> {
        let binder = Binder::new(&self.office, count)?;
        let best = Pace::Closed {
            in_flight: BINDS_IN_FLIGHT,
        };
        let mut measure =
            |name, connections, pace| self.measure(name, pace, |_| binder.drive(connections, pace, lasts));
        measure("slapd alone, new connections", Connections::New, best)?;
        measure("slapd alone, kept connections", Connections::Kept, offered)?;
        measure("slapd alone, kept connections", Connections::Kept, best)
    }

    fn passwords(&mut self, people: &[Person], per_second: f64, lasts: Duration) -> Result<f64> {
        let [warm_up, magazine] = [WARM_UP, lasts].map(|time| {
            let logins = people.iter().cycle().take((per_second * time.as_secs_f64()) as usize);
            self.sign(logins.map(|person| (person.name.clone(), PASSWORD.to_owned())))
        });
        let pace = Pace::Open { per_second };
        self.fire(&warm_up, ONE_FACTOR, pace, WARM_UP)?;
        self.measure("password", pace, |bench| bench.fire(&magazine, ONE_FACTOR, pace, lasts))
    }

    /// Password and code in one field: one packet, one bind, one command in the log.
    fn with_codes(&mut self, people: &mut [Person], pace: Pace, lasts: Duration) -> Result<f64> {
        let twice = (0..people.len()).chain(0..people.len());
        let magazine = self.sign(twice.filter_map(|at| {
            let (_, code) = people[at].fresh_code()?;
            Some((people[at].name.clone(), format!("{PASSWORD}{code}")))
        }));
        self.measure("password and code", pace, |bench| {
            bench.fire(&magazine, ONE_FIELD, pace, lasts)
        })
    }

    /// Signs a request for each name and password field.
    fn sign(&self, logins: impl Iterator<Item = (String, String)>) -> Magazine {
        let numbered = logins.zip((0..=u8::MAX).cycle());
        let requests = numbered.map(|((name, field), id)| Request::numbered(&self.secret, id, &name, field.as_bytes()));
        Magazine::of(requests.collect())
    }

    fn fire(&self, magazine: &Magazine, source: IpAddr, pace: Pace, lasts: Duration) -> Result<Outcome> {
        generator::fire(magazine, &self.secret, source, &self.cluster.servers(), pace, lasts)
    }

    /// Adds a row to the table, and returns its rate.
    fn measure(&mut self, name: &str, pace: Pace, work: impl FnOnce(&Self) -> Result<Outcome>) -> Result<f64> {
        let entries_before = self.entries()?;
        let nodes = Watch::start(usage::pids(&self.cluster)?)?;
        let slapd = Watch::start(vec![self.office.slapd.pid()?])?;
        let outcome = work(self)?;
        let (nodes, slapd) = (nodes.stop()?, slapd.stop()?);
        let load = match pace {
            Pace::Closed { in_flight } => format!("{in_flight} in flight"),
            Pace::Open { per_second } => format!("{}/s", whole(per_second)),
        };
        eprintln!("  … {name}, {load}: {}/s", whole(outcome.per_second()));
        let logins = outcome.accepted.max(1) as f64;
        let costs = [
            format!("{}+{}", nodes.processors(), slapd.processors()),
            whole(nodes.nodes_total.as_secs_f64() * 1e6 / logins),
            format!("{:.2}", (self.entries()? - entries_before) / logins),
            nodes.megabytes(),
        ];
        self.table
            .row([&[name.to_owned(), load], &outcome.cells()[..], &costs].concat());
        Ok(outcome.per_second())
    }

    fn entries(&self) -> Result<f64> {
        let nodes = self.cluster.nodes.iter();
        nodes.map(|node| node.metric("quorate_raft_entries_total")).sum()
    }
}

fn make_client(api: &Api, name: &str, address: IpAddr, mode: &str, application: &str) -> Result<()> {
    let mut modes = json!({"one_step": false, "two_step": false, "passcode_only": false});
    modes[mode] = true.into();
    let body = json!({
        "name": name, "networks": [address.to_string()], "secret": SECRET, "modes": modes, "application": application,
    });
    api.post("/api/v1/clients", &body).map(drop)
}

fn give_tokens(api: &Api, people: &[Person]) -> Result<()> {
    let row = |person: &Person| {
        let token = json!({"kind": "totp", "secret_base32": otp::seed_to_base32(&person.seed)});
        json!({"token": {"owner": person.name, "token": token}})
    };
    users::import_rows(api, people.iter().map(row))
}

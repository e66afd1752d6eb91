//! A cluster, its people, and their logins signed beforehand.

use std::{collections::BTreeMap, path::Path, time::Duration};

use anyhow::{Context, Result};
use cluster_tests::cluster::{SECRET, Sources, audit_of};
use cluster_tests::{Cluster, Environment, Person, wire::Secret};

use crate::{
    generator::{self, Outcome, Pace},
    magazine::Magazine,
    rounds::{self, Figures},
    usage,
};

/// Signed at once, as a multiple of what the next measurement may need: what it leaves is for those after it.
const AHEAD: usize = 3;

/// A round ends early rather than send codes that have expired.
const ROUND_MAX: Duration = Duration::from_secs(20);

pub struct Armed {
    pub cluster: Cluster,
    pub people: Vec<Person>,
    magazine: Magazine,
    secret: Secret,
}

impl Armed {
    pub fn new(cluster: Cluster, people: Vec<Person>) -> Self {
        Self {
            cluster,
            people,
            magazine: Magazine::of(Vec::new()),
            secret: Secret::new(SECRET),
        }
    }

    /// Starts a cluster of this program, or of the one under test, and waits until it is idle.
    pub fn start(program: Option<&Path>, nodes: usize, users: usize) -> Result<Self> {
        Self::start_on(running(program)?, nodes, users)
    }

    /// The same in any environment.
    pub fn start_on(ground: Environment, nodes: usize, users: usize) -> Result<Self> {
        let mut cluster = Cluster::empty(Sources::LOOPBACK)?;
        cluster.ground = ground;
        cluster.grow_to(nodes)?;
        let people = cluster.add_users("u", users)?;
        usage::until_idle(&usage::pids(&cluster)?)?;
        Ok(Self::new(cluster, people))
    }

    /// Measures `logins` for [`rounds::compare`], and waits until the cluster is idle again.
    pub fn round(&mut self, logins: impl FnOnce(&mut Self) -> Result<Outcome>) -> Result<Figures> {
        let (pids, before) = (usage::pids(&self.cluster)?, self.commands()?);
        let measured = rounds::measure(pids.clone(), || logins(self));
        if measured.is_err() {
            eprintln!("  … reasons for refusals so far: {:?}", reject_reasons(&self.cluster)?);
        }
        let (mut figures, outcome) = measured?;
        figures.push((
            "log commands/login",
            3,
            (self.commands()? - before) / outcome.sent as f64,
        ));
        usage::until_idle(&pids)?;
        Ok(figures)
    }

    fn commands(&self) -> Result<f64> {
        let nodes = self.cluster.nodes.iter();
        nodes.map(|it| it.metric("quorate_proposals_total")).sum()
    }

    /// Sends these logins as fast as the cluster answers them.
    pub fn fire_all(&self, magazine: &Magazine) -> Result<Outcome> {
        self.fire_closed(magazine, 256)
    }

    /// The same with this many in flight.
    pub fn fire_closed(&self, magazine: &Magazine, in_flight: usize) -> Result<Outcome> {
        let (source, servers) = (self.cluster.sources.passcode, self.cluster.servers());
        let pace = Pace::Closed { in_flight };
        generator::fire(magazine, &self.secret, source, &servers, pace, ROUND_MAX)
    }

    /// Has logins ready for `per_second` during `lasts`: what is left of former ones, or newly signed ones.
    pub fn load(&mut self, per_second: f64, lasts: Duration) {
        let wanted = (per_second * lasts.as_secs_f64()) as usize;
        if self.magazine.requests.len() < wanted || !self.magazine.keeps_for(lasts) {
            self.wait_for_codes(wanted);
            self.magazine = Magazine::fill(&mut self.people, &self.secret, wanted * AHEAD);
        }
    }

    pub fn fire(&mut self, pace: Pace, lasts: Duration) -> Result<Outcome> {
        let (source, servers) = (self.cluster.sources.passcode, self.cluster.servers());
        let outcome = generator::fire(&self.magazine, &self.secret, source, &servers, pace, lasts)?;
        self.magazine.spend(outcome.sent);
        Ok(outcome)
    }

    /// Waits until people have `wanted` fresh codes between them, but at most for one each: half a minute.
    pub fn wait_for_codes(&self, wanted: usize) {
        let wanted = wanted.min(self.people.len());
        while self.people.iter().map(Person::fresh_codes).sum::<usize>() < wanted {
            std::thread::sleep(Duration::from_millis(200));
        }
    }
}

/// How many rejects the audit log has for each reason.
pub fn reject_reasons(cluster: &Cluster) -> Result<BTreeMap<String, usize>> {
    let records = audit_of(&cluster.api()?, "result=rejected")?;
    let mut counts = BTreeMap::new();
    for reason in records.iter().filter_map(|it| it["reason"].as_str()) {
        *counts.entry(reason.to_owned()).or_insert(0) += 1;
    }
    Ok(counts)
}

/// The environment in which nodes run this program, or the one under test.
pub fn running(program: Option<&Path>) -> Result<Environment> {
    let find = |path: &Path| {
        path.canonicalize()
            .with_context(|| format!("cannot find {}", path.display()))
    };
    Ok(Environment {
        program: program.map(find).transpose()?,
        ..Environment::default()
    })
}

//! A seeded search over random configurations. An intruder with a given set of things tries every action against the
//! real login conversation and the real commands (`actions`).
//!
//! Two checks follow. The clients that the intruder reaches are exactly those that `weakest` lists for these things.
//! And the `promises` hold, which do not depend on the planner: a fault in it would mislead `weakest` too.
//!
//! `QUORATE_SEEDS=5000` searches longer. `ops/mutants` plants known faults with `QUORATE_MUTANT`.

mod actions;
mod promises;
mod site;

use std::{
    collections::{BTreeSet, HashSet},
    mem::{Discriminant, discriminant},
};

use quorate_core::{
    ClientId,
    weakest::{Action, Capabilities, Capability, Way, weakest},
};

use self::{actions::Intruder, site::Site};
use crate::script::words::id;

/// The sites up to this seed are all searched.
const SEEDS: u64 = 16;

/// Further sites up to this seed are searched only if they have a kind of chain that was not seen yet.
const LAST_SEED_FOR_COVERAGE: u64 = 120;

const THINGS: [Capability; 8] = [
    Capability::Password,
    Capability::Mailbox,
    Capability::PhoneNumber,
    Capability::TrustedBrowser,
    Capability::Network,
    Capability::Helpdesk,
    Capability::Token,
    Capability::Passkey,
];

const KINDS_OF_ACTION: usize = 6;

/// Rare sites, such as one where a rule adds a code to a portal that asks for none.
const RARE_SEEDS: [u64; 2] = [1252, 1357];

#[test]
fn an_intruder_reaches_what_is_listed_and_nothing_else() {
    #[cfg(feature = "mutants")]
    if let Ok(name) = std::env::var("QUORATE_MUTANT") {
        let mut known = quorate_mutants::Mutant::WEAK_WAYS.into_iter();
        quorate_mutants::plant(known.find(|mutant| mutant.name() == name).unwrap());
    }
    let seeds = std::env::var("QUORATE_SEEDS").map_or(SEEDS, |seeds| seeds.parse().unwrap());
    let mut seen = Coverage::default();
    for seed in (1..=seeds).chain(RARE_SEEDS) {
        let (site, ways) = site_and_ways(seed);
        search(seed, &site, &ways);
        seen.add(&ways);
    }
    for seed in seeds + 1..=LAST_SEED_FOR_COVERAGE {
        if seen.check().is_ok() {
            break;
        }
        let (site, ways) = site_and_ways(seed);
        if seen.add(&ways) {
            search(seed, &site, &ways);
        }
    }
    seen.check().unwrap();
}

fn site_and_ways(seed: u64) -> (Site, Vec<Way>) {
    let site = Site::random(seed);
    let ways = weakest(&site.world.state, Some(site::victim()), site.world.now_ms).ways;
    (site, ways)
}

fn search(seed: u64, site: &Site, ways: &[Way]) {
    if let Err(violation) = promises::check(site).and_then(|()| compare(site, ways)) {
        panic!("violation at seed {seed}: {violation}\n{}", site.history.join("\n"));
    }
}

/// More things never open fewer clients. So the listed sets are tried, and the largest sets that include none.
fn compare(site: &Site, ways: &[Way]) -> Result<(), String> {
    let is_listed = |client: &str, things: Capabilities| {
        let mut of_client = ways.iter().filter(|way| way.client == ClientId(id(client)));
        of_client.any(|way| things.includes(way.things))
    };
    let mut sets = BTreeSet::from_iter(ways.iter().map(|way| way.things));
    for client in &site.clients {
        let cannot_grow = |things: Capabilities| {
            let mut others = site.things.iter().filter(|thing| !things.contains(*thing));
            others.all(|thing| is_listed(client, things.with([thing])))
        };
        let subsets = site.things.subsets();
        sets.extend(subsets.filter(|things| !is_listed(client, *things) && cannot_grow(*things)));
    }
    for things in sets {
        let listed = BTreeSet::from_iter(site.clients.iter().copied().filter(|client| is_listed(client, things)));
        let reached = Intruder::new(site, things).search().clients;
        if reached != listed {
            let things = Vec::from_iter(things.iter());
            return Err(format!(
                "with {things:?}, {listed:?} are listed and {reached:?} are reached"
            ));
        }
    }
    Ok(())
}

/// The kinds of chain on the sites that were searched. A search that never meets a kind says nothing about it.
#[derive(Default, Clone, PartialEq)]
struct Coverage {
    things: [bool; THINGS.len()],
    actions: HashSet<Discriminant<Action>>,
    has_long_chain: bool,
}

impl Coverage {
    /// Returns whether these ways have anything new.
    fn add(&mut self, ways: &[Way]) -> bool {
        let before = self.clone();
        for way in ways {
            for (is_seen, thing) in self.things.iter_mut().zip(THINGS) {
                *is_seen |= way.things.contains(thing);
            }
            self.actions
                .extend(way.steps.iter().map(|step| discriminant(&step.action)));
            self.has_long_chain |= matches!(way.steps[..], [first, _, _] if matches!(first.action, Action::Reset(_)));
        }
        *self != before
    }

    fn check(&self) -> Result<(), String> {
        if let Some(at) = self.things.iter().position(|is_seen| !is_seen) {
            Err(format!("no way needs {:?}", THINGS[at]))
        } else if self.actions.len() != KINDS_OF_ACTION {
            Err(format!(
                "{} of {KINDS_OF_ACTION} kinds of action occur",
                self.actions.len()
            ))
        } else if !self.has_long_chain {
            Err("no reset leads to an enrolment, and that to a client".into())
        } else {
            Ok(())
        }
    }
}

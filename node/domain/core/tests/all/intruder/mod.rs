//! A seeded search over random configurations, against the real login conversation and the real commands.
//!
//! Each seed makes a site with one victim (`site`, `doors`), and runs one experiment there:
//!
//! - An intruder with a random set of things tries every action (`actions`, `logins`). The clients that it reaches are
//!   those that `weakest` lists for these things.
//! - One of the `promises` holds. They do not depend on the planner: a fault in it would mislead `weakest` too.
//! - An intruder keeps what a login leaves behind, and replays it elsewhere and after an event (`replays`, `events`).
//! - A forged MAC address or a computer's certificate never stands for the victim (`equipment`).
//! - No chain of enrolments makes a login stronger than the things behind it (`step_up`).
//! - Tightening never helps an intruder, and every report of a login has one strength (`strength`).
//! - A client's word that it has checked the password counts nowhere else (`second_factor`).
//! - An isolated node opens nothing more, and accepts no code that works elsewhere (`isolation`).
//! - An intruder with the admin role tries to become a super admin (`admin`).
//! - Staff stay within their scopes, protected admins stay protected, and a role ends with its group (`staff`).
//!
//! Each seed also has a site of its own for a scoped admin or a helpdesk, who acts while time passes (`insider`).
//!
//! The extended test also fails if a kind of client, credential, remembered login or event never occurs (`coverage`).
//!
//! `QUORATE_SEEDS=10000` searches longer, and `QUORATE_VIOLATIONS=20` continues after the first violation. The report
//! of a violation is a golden script.

mod actions;
mod admin;
mod coverage;
pub mod dice;
mod doors;
mod equipment;
mod events;
mod insider;
mod isolation;
mod logins;
mod promises;
mod replays;
mod second_factor;
mod site;
mod staff;
mod step_up;
mod strength;

use std::{
    collections::BTreeMap,
    panic::{AssertUnwindSafe, catch_unwind},
    sync::{
        Mutex,
        atomic::{AtomicU64, Ordering},
    },
    thread,
};

use quorate_analysis::weakest::{Capabilities, Capability, Way, weakest};
use quorate_core::{ClientId, Level, Strength};
use strum::IntoEnumIterator;

use self::{actions::Intruder, coverage::Coverage, doors::Door, site::Site};
use crate::{script::words::id, share_of};

#[test]
fn an_intruder_reaches_what_is_listed_and_nothing_else() {
    search(share_of(100).into());
}

mod extended {
    #[test]
    #[ignore = "takes minutes: run ops/test --all"]
    fn a_thousand_sites_have_every_kind_of_client_credential_and_event() {
        assert_eq!(super::search(1_000).missing(), [""; 0], "never generated");
    }
}

/// Fails at a violation in one of the first `seeds` sites.
fn search(seeds: u64) -> Coverage {
    let number = |name, default| std::env::var(name).map_or(default, |it| it.parse().unwrap());
    let (seeds, most) = (number("QUORATE_SEEDS", seeds), number("QUORATE_VIOLATIONS", 1));
    let (next, violations, seen) = (AtomicU64::new(1), Mutex::new(BTreeMap::new()), Coverage::default());
    let work = || {
        let empty = Site::empty(Level::CURRENT, seen.clone());
        while (violations.lock().unwrap().len() as u64) < most {
            let seed = next.fetch_add(1, Ordering::Relaxed);
            if seed > seeds {
                return;
            }
            let mut site = empty.clone();
            let result = catch_unwind(AssertUnwindSafe(|| experiment(&mut site, seed)));
            if let Err(violation) = result.unwrap_or(Err("a panic".into())) {
                let report = format!("violation at seed {seed}: {violation}\n> {}", site.history.join("\n> "));
                violations.lock().unwrap().insert(seed, report);
            }
        }
    };
    thread::scope(|scope| {
        for _ in 0..thread::available_parallelism().unwrap().get() {
            scope.spawn(work);
        }
    });
    let reports = Vec::from_iter(violations.into_inner().unwrap().into_values().take(most as usize));
    assert!(reports.is_empty(), "\n{}", reports.join("\n\n"));
    seen
}

fn experiment(site: &mut Site, seed: u64) -> Result<(), String> {
    let empty = site.clone();
    insider::check(site, seed)?;
    *site = empty;
    site.generate(seed);
    promises::check_first_door(site)?;
    if seed.is_multiple_of(7) {
        let start = site.clone();
        staff::check(site)?;
        *site = start;
    }
    if seed.is_multiple_of(9) && !site.layout.is_in_directory() {
        let start = site.clone();
        compare_new_account(site)?;
        *site = start;
    }
    let start = site.clone();
    match site
        .dice
        .choose(strength::Tightening::iter())
        .filter(|_| !seed.is_multiple_of(4))
    {
        Some(tightening) => strength::check_tightening(site, tightening)?,
        None => strength::check_agreement(site)?,
    }
    *site = start;
    match site.dice.roll(10) {
        0..2 => compare(site),
        2..4 => promises::check(site),
        4 => {
            promises::check(site)?;
            let (level, things) = (1 + site.dice.roll(2), isolation::choose_things(site));
            isolation::check(site, level, things)
        }
        5..9 => replay_several(site),
        _ => admin::check(site),
    }
}

/// A replay costs less than its site, so each site has several, all from the same start.
fn replay_several(site: &mut Site) -> Result<(), String> {
    let start = site.clone();
    (0..4).try_for_each(|_| {
        let dice = site.dice.clone();
        *site = start.clone();
        site.dice = dice;
        replays::check(site)
    })
}

/// Compares one search with the report of `weakest`.
fn compare(site: &mut Site) -> Result<(), String> {
    site.pass_time();
    let ways = weakest(&site.world.state, Some(site::victim()), site.world.now_ms).ways;
    ways.iter().for_each(|way| site.layout.seen.way(way));
    let things = choose_things(site, &ways);
    if things.contains(Capability::TrustedBrowser) {
        site.trust_browsers();
    }
    reaches_what_is_listed(site, &ways, things)
}

/// The same for the mailbox of a victim who has yet to choose a password.
fn compare_new_account(site: &mut Site) -> Result<(), String> {
    site.run("admin delete-user victim");
    site.run("admin create-user victim chooses=yes ; set-local victim groups=staff manager=boss");
    site.run("admin create-token address user=victim kind=email verified=no");
    site.tokens.clear();
    let ways = weakest(&site.world.state, Some(site::victim()), site.world.now_ms).ways;
    ways.iter().for_each(|way| site.layout.seen.way(way));
    reaches_what_is_listed(site, &ways, Capabilities::from_iter([Capability::Mailbox]))
}

fn reaches_what_is_listed(site: &Site, ways: &[Way], things: Capabilities) -> Result<(), String> {
    let intruder = Intruder::new(site, things);
    let (requests, reached) = (step_up::requests(&intruder), intruder.search());
    let usual = site.layout.doors.iter().map(|door| (door, None));
    for (door, requested) in usual.chain(requests.iter().map(|(door, strength)| (door, Some(*strength)))) {
        let (name, is_reached) = match requested {
            None => (door.name.to_owned(), reached.clients.contains(door.name)),
            Some(strength) => (
                format!("{} as {strength:?}", door.name),
                reached.step_ups.contains(&(door.name, strength)),
            ),
        };
        if is_reached != is_listed(ways, door, requested, things) && (is_reached || door.is_searched_fully()) {
            let things = Vec::from_iter(things.iter());
            return Err(match is_reached {
                true => format!("{things:?} open {name}, which is not listed"),
                false => format!("{things:?} do not open {name}, which is listed"),
            });
        }
    }
    Ok(())
}

/// More things never open fewer clients. So this is a listed set, or a largest set that opens one client by no way.
fn choose_things(site: &mut Site, ways: &[Way]) -> Capabilities {
    // Searches with these two take much longer than the others.
    let is_costly = |thing: &_| matches!(thing, Capability::Helpdesk | Capability::TrustedBrowser);
    let all = Vec::from_iter(site::everything().iter());
    let mut allowed = Vec::from_iter(all.into_iter().filter(|thing| !is_costly(thing) || site.dice.one_in(4)));
    let is_allowed = |things: &Capabilities| things.iter().all(|thing| allowed.contains(&thing));
    let listed = Vec::from_iter(ways.iter().map(|way| way.things).filter(is_allowed));
    if let Some(things) = site.dice.choose(listed).filter(|_| site.dice.one_in(2)) {
        return things;
    }
    let (door, mut things) = (site.choose_door(), Capabilities::default());
    while !allowed.is_empty() {
        let more = things.with([allowed.swap_remove(site.dice.roll(allowed.len()))]);
        if !is_listed(ways, &door, None, more) {
            things = more;
        }
    }
    things
}

fn is_listed(ways: &[Way], door: &Door, requested: Option<Strength>, things: Capabilities) -> bool {
    let mut of_client = ways.iter().filter(|way| way.client == ClientId(id(door.name)));
    of_client.any(|way| way.requested == requested && things.includes(way.things))
}

fn ensure(holds: bool, otherwise: impl FnOnce() -> String) -> Result<(), String> {
    holds.then_some(()).ok_or_else(otherwise)
}

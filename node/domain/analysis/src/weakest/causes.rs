//! Groups ways in by their cause, so that one setting or one invitation is reported once, however many clients it opens.

use std::{cmp::Reverse, collections::BTreeMap};

use quorate_core::Role;

use super::{Action, Way};

/// The ways that need the same things, take the same steps before the client, and have the same fix.
#[derive(Debug)]
pub struct Cause<'a> {
    /// Those that work for the most users come first. Never empty.
    pub ways: Vec<&'a Way>,
    /// The users of each role are counted at the client where they are most, so no one is counted twice.
    pub users: u64,
}

/// Those with a single factor come first, ranked by the users whom they expose. Then those that need the fewest things.
pub fn causes(ways: &[Way]) -> Vec<Cause<'_>> {
    let mut groups = Vec::<Vec<&Way>>::new();
    for way in ways {
        match groups.iter_mut().rfind(|known| has_same_cause(known[0], way)) {
            Some(known) => known.push(way),
            None => groups.push(vec![way]),
        }
    }
    let mut causes = Vec::from_iter(groups.into_iter().map(Cause::of));
    causes.sort_by_key(|cause| {
        let way = cause.ways[0];
        let needed = if way.is_single_factor() { 0 } else { way.things.len() };
        (needed, Reverse(cause.users), way.steps.len())
    });
    causes
}

impl<'a> Cause<'a> {
    fn of(mut ways: Vec<&'a Way>) -> Self {
        ways.sort_by_key(|way| Reverse(way.users));
        let mut by_role = BTreeMap::<Role, u64>::new();
        for way in &ways {
            by_role.entry(way.role).or_insert(way.users);
        }
        let users = by_role.values().sum();
        Self { ways, users }
    }
}

fn has_same_cause(one: &Way, other: &Way) -> bool {
    (one.things, one.requested) == (other.things, other.requested)
        && one.fix() == other.fix()
        && preparation(one).eq(preparation(other))
}

fn preparation(way: &Way) -> impl Iterator<Item = Action> {
    way.steps.iter().rev().skip(1).map(|step| step.action)
}

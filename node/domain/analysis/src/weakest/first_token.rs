//! Classifies users who can enrol a first token during a login.
//!
//! Hundreds of clients may allow that, each with its own rules. It matters what an enrolment takes, but not at which
//! client it happens, so users stay together if the clients offer them the same in total.

use std::collections::{BTreeMap, BTreeSet};

use quorate_core::{State, User, plan::needs_first_token};

use crate::{
    classes::{Census, Class, Places},
    weakest::{Capabilities, client_class::ClientClass, intruder::Intruder, position::Position},
};

/// The enrolments at one client: the index of the position, what it takes, whether it ends the invitation, and
/// whether its token opens the user's role.
type Offer = BTreeSet<(usize, Capabilities, bool, bool)>;

/// A class that needs no first token stays whole, and so does one for which the budget of plans runs out.
pub(super) fn split(intruders: &[Intruder<'_>], census: &Census<'_>, class: Class) -> Vec<Class> {
    intruders.iter().fold(vec![class], |classes, intruder| {
        let parts = |class: Class| by_offers(intruder, census, &class).unwrap_or_else(|| vec![class]);
        classes.into_iter().flat_map(parts).collect()
    })
}

fn by_offers(intruder: &Intruder<'_>, census: &Census<'_>, class: &Class) -> Option<Vec<Class>> {
    let clients = Vec::from_iter(intruder.sources.iter().filter(|it| !it.kind.controls_accounts()));
    let example = census.example(class).id;
    let is_new = |state: &State| state.user(example).is_some_and(|user| needs_first_token(state, user));
    if class.len() == 1 || clients.is_empty() || !is_new(intruder.state) {
        return None;
    }
    // No enrolment leads to these, so they are the same for the whole class.
    let mut positions = intruder.positions(example)?;
    positions.retain(|at| is_new(&at.state));
    let mut offered = BTreeMap::<Offer, Vec<bool>>::new();
    for client in clients {
        for part in census.splitter([client.client.id], Places::Any).split(class) {
            let offer = offer(
                intruder,
                &positions,
                intruder.state.user(census.example(&part).id)?,
                client,
            )?;
            let users = offered
                .entry(offer)
                .or_insert_with(|| vec![false; census.users().len()]);
            part.iter().for_each(|user| users[*user as usize] = true);
        }
    }
    let mut parts = BTreeMap::<_, Class>::new();
    for &user in class {
        let offers = Vec::from_iter(offered.values().map(|users| users[user as usize]));
        parts.entry(offers).or_default().push(user);
    }
    Some(parts.into_values().collect())
}

fn offer(intruder: &Intruder<'_>, positions: &[Position], user: &User, client: &ClientClass) -> Option<Offer> {
    let mut offer = Offer::new();
    for (index, at) in positions.iter().enumerate() {
        let enrolments = intruder
            .entries_as(at, user, client)?
            .into_iter()
            .filter(|it| !it.enrollable.is_empty());
        offer.extend(enrolments.map(|it| {
            (
                index,
                at.things_after(it.step, it.things),
                it.spends_invitation,
                it.opens_role,
            )
        }));
    }
    Some(offer)
}

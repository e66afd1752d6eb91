//! An intruder in one state: first gains what an account offers (`chains`), then tries a client with it (`attempts`).

use std::cell::Cell;

use quorate_core::{
    Role, State, User,
    plan::{LoginContext, Plan, plan},
};

use super::client_class::{gives_credentials, groups};
use crate::classes::reads_ceilings;
use crate::weakest::{
    Capabilities, Step, attempts::Entry, client_class::ClientClass, position::Position, staff::Holders,
};

pub(super) struct Intruder<'a> {
    pub state: &'a State,
    pub now_ms: u64,
    /// The clients at which a login can lead to new credentials.
    pub sources: Vec<ClientClass>,
    pub helpdesk: Holders<'a>,
    pub admins: Holders<'a>,
    /// The most codes that any login asks for. The intruder takes that many tokens of a kind.
    pub copies: usize,
    /// Ceilings multiply the positions, so enrolled tokens get them only if a login depends on them.
    pub tracks_ceilings: bool,
    /// The intruder has one of these sets of things at most.
    within: &'a [Capabilities],
    /// How many more plans may be made.
    budget: &'a Cell<u64>,
}

/// What a way takes, and its steps.
pub(super) type Chain = (Capabilities, Vec<Step>);

impl<'a> Intruder<'a> {
    pub fn new(state: &'a State, now_ms: u64, within: &'a [Capabilities], budget: &'a Cell<u64>) -> Self {
        let sources = groups(&[state], |client| gives_credentials(state, client));
        Intruder {
            state,
            now_ms,
            sources: sources
                .iter()
                .filter_map(|alike| ClientClass::of(state, alike[0].id, None))
                .collect(),
            helpdesk: Holders::of(state, Role::Helpdesk),
            admins: Holders::of(state, Role::Admin),
            copies: state.applications().map(|it| it.codes().len()).fold(1, usize::max),
            tracks_ceilings: reads_ceilings(state),
            within,
            budget,
        }
    }

    pub fn can_have(&self, things: Capabilities) -> bool {
        self.within.iter().any(|most| most.includes(things))
    }

    /// Outside portals and the console, only a first token can be enrolled.
    pub fn sources_for(&self, needs_first_token: bool) -> impl Iterator<Item = &ClientClass> {
        self.sources
            .iter()
            .filter(move |it| needs_first_token || it.kind.controls_accounts())
    }

    /// The smallest ways into a client as this user. The positions may be those of another user, in whose account the
    /// intruder gains the same. None if the budget of plans runs out.
    pub fn chains(&self, positions: &[Position], user: &User, target: &ClientClass) -> Option<Vec<Chain>> {
        let mut found = Vec::<Chain>::new();
        let is_known = |found: &[Chain], things: Capabilities| found.iter().any(|(fewer, _)| things.includes(*fewer));
        for at in positions {
            if is_known(&found, at.things) {
                continue;
            }
            for entry in self.entries_as(at, user, target)? {
                let things = at.things_after(entry.step, entry.things);
                if !is_known(&found, things) {
                    found.retain(|(more, _)| !more.includes(things));
                    found.push((things, [&at.steps[..], &[entry.step]].concat()));
                }
            }
        }
        Some(found)
    }

    /// The logins as this user, from a position that may be another user's.
    pub fn entries_as(&self, at: &Position, user: &User, target: &ClientClass) -> Option<Vec<Entry>> {
        match at.steps.is_empty() {
            true => self.entries(at, user, target),
            false => self.entries(at, &with_name_and_groups(at.state.user(at.user)?, user), target),
        }
    }

    /// None if the budget has run out.
    pub fn plan(&self, state: &State, question: &LoginContext<'_>) -> Option<Plan> {
        self.budget.set(self.budget.get().checked_sub(1)?);
        plan(state, question)
    }
}

fn with_name_and_groups(account: &User, of: &User) -> User {
    let mut user = account.clone();
    (user.name, user.origin, user.local) = (of.name.clone(), of.origin.clone(), of.local.clone());
    user
}

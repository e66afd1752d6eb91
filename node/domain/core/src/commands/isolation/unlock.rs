//! Root's unlock of a user at an isolated node.
//!
//! It ends every lock in the fork, and keeps the wrong codes that the node has counted so far from the cluster.
//!
//! Caveat: it never lifts a lock in the cluster, because root at the site cannot see the guesses on the other side.

use super::{Effect, GuessedAt};
use crate::{
    audit::IsolationAct,
    stored::{
        event::{Event, evolve},
        records::{Guesses, User},
        state::State,
    },
    values::ids::UserId,
};

pub(super) fn apply(state: &mut State, user: UserId) {
    state.with_user(user, User::unlock);
    evolve(state, &Event::delays_forgotten(user));
}

/// The counts that an act resets. They replace the earlier ones of the journal.
pub(super) fn counts_reset_by(act: &IsolationAct) -> Vec<Effect> {
    use GuessedAt::{AfterPassword, Ldap, Machines, Pages};
    let &IsolationAct::Unlocked { user, .. } = act else {
        return Vec::new();
    };
    let counts = [AfterPassword, Pages, Machines, Ldap].map(|at| Effect::WrongCodes(user, at, Guesses::default()));
    let at_machines = Effect::WrongCodesByMachine(user, Vec::new());
    counts.into_iter().chain([at_machines]).collect()
}

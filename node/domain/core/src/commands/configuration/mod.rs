//! The configuration as a whole, which `quorate config apply` changes in one command.
//!
//! A node first *stages* the changes on a copy of its state, each one based on the result of those before it. The
//! revision of the command is not known yet, so whatever they change gets the revision [`STAGED`].
//! [`ApplyConfiguration`](crate::command::ApplyConfiguration) repeats this, and then assigns the real revision.

pub(crate) mod undo;

pub use crate::stored::records::Item;
use crate::{
    change::Change,
    command::Administer,
    rules::mapped_roles,
    stored::{event::evolve, state::State},
    values::{
        codec,
        digest::digest_16,
        ids::{Fingerprint, Revision},
        outcome::Refusal,
    },
};

/// The revision of everything that staged changes have touched. Adapters must not cache settings that have it.
pub const STAGED: Revision = Revision(u64::MAX);

/// Returns a copy of the state with these changes, and the items that they have set.
///
/// # Errors
/// The refusal of the first change that cannot be made.
pub fn stage(state: &State, command: &Administer) -> Result<(State, Vec<Item>), Refusal> {
    let is_known = |change: &Change| change.required_level() <= state.level();
    Refusal::LevelTooLow.unless(command.changes.iter().all(is_known))?;
    let mut draft = state.clone();
    let events = command.make(&mut draft, STAGED).map_err(|(_, refusal)| refusal)?;
    for event in mapped_roles::review_staged(state, &events, STAGED) {
        evolve(&mut draft, &event);
    }
    Ok((draft, events.iter().filter_map(Item::set_by).collect()))
}

/// Identifies the current configuration. Logins, changes to users and key rotations do not affect it.
pub fn version(state: &State) -> Fingerprint {
    let revisions = Vec::from_iter(Item::all(state).map(|item| (item.object(), item.revision())));
    Fingerprint(digest_16(b"configuration", &[&codec::to_bytes(&revisions)]))
}

/// Identifies a plan by the configuration that it starts from, and by what it shows.
pub fn plan_id(version: Fingerprint, shown: &[u8]) -> Fingerprint {
    Fingerprint(digest_16(b"configuration plan", &[&version.0, shown]))
}

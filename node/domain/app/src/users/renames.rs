//! Gives an entry a name that another user still has, because that user's own rename has not been read yet.
//!
//! A user gives a name up only for the one that the user's own entry has now. All renames are one command, so no login
//! sees the temporary name that a swap needs.

use quorate_core::change::{SyncPerson, SyncedAddress};
use quorate_core::{Change, Directory, State, User, UserName};
use tokio::time::Instant;

use crate::limits;
use crate::ports::{Directories, Person};

/// Updates of users, each of whom takes the name of the next.
pub(crate) struct Renames {
    updates: Vec<SyncPerson>,
    /// Frees the name of the first user, if the last one takes it.
    aside: Option<SyncPerson>,
}

impl Renames {
    /// Reads the users who are in the way of `first`. `None` if there are none, or if one of them keeps the name.
    pub(crate) async fn read(
        state: &State,
        directories: &dyn Directories,
        directory: &Directory,
        first: &SyncPerson,
        update: impl Fn(Person) -> Result<SyncPerson, String>,
        deadline: Instant,
    ) -> Option<Self> {
        // The journal of an isolated node tracks one user for each command.
        if state.isolation().is_some() {
            return None;
        }
        let (mut updates, mut aside) = (vec![first.clone()], None);
        while let Some(holder) = state.user_by_name(&updates.last()?.name) {
            let origin = holder.origin.as_deref().filter(|it| it.directory == directory.id)?;
            if origin.unique_id == first.origin.unique_id {
                aside = Some(under_temporary_name(state, directory, holder)?);
                break;
            }
            let is_read = updates.iter().any(|it| it.origin.unique_id == origin.unique_id);
            if is_read || updates.len() >= limits::RENAMES_AT_ONCE {
                return None;
            }
            let person = directories.find_by_id(directory, origin, deadline).await.ok()?;
            updates.push(update(person).ok()?);
        }
        (updates.len() > 1).then_some(Self { updates, aside })
    }

    /// How many users are renamed besides the first.
    pub(crate) fn others(&self) -> u64 {
        self.updates.len() as u64 - 1
    }

    /// Whether this change updates one of the users.
    pub(crate) fn covers(&self, change: &Change) -> bool {
        let is_renamed = |id: &str| self.updates.iter().any(|it| *it.origin.unique_id == *id);
        matches!(change, Change::SyncPerson(sync) if is_renamed(&sync.origin.unique_id))
    }

    /// The changes, in an order in which each name is free when it is taken.
    pub(crate) fn changes(&self) -> Vec<Change> {
        let all = self.aside.iter().chain(self.updates.iter().rev());
        all.cloned().map(Change::SyncPerson).collect()
    }
}

/// Changes only the user's name.
fn under_temporary_name(state: &State, directory: &Directory, user: &User) -> Option<SyncPerson> {
    let tokens = state.tokens_of(user.id).filter(|token| token.of_directory);
    let addresses = tokens.filter_map(|token| {
        Some(SyncedAddress {
            channel: token.kind.channel()?,
            id: token.id,
            address: token.secret.clone(),
            hint: token.hint.clone(),
        })
    });
    Some(SyncPerson {
        id: user.id,
        name: UserName::new(&directory.domain, &format!("renaming-{:x}", user.id.0)),
        display_name: user.display_name.clone(),
        origin: user.origin.as_deref()?.clone(),
        addresses: addresses.collect(),
    })
}

//! Linking users again whose directory entry has a new unique ID, because the account was recreated or the directory
//! rebuilt.
//!
//! A user is only ever matched with the entry that has the user's name in the user's own directory. The caller can
//! narrow that list, but cannot supply an entry. The preview has a digest over everything that it shows. To confirm it,
//! the caller sends the digest back; the directory is then read again, and nothing changes unless the digest is the same.
//!
//! Caveat: a large plan takes several commands. If one of them fails, the users before it stay linked, and the next
//! preview shows the rest.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use quorate_core::change::{RelinkUser, SyncPerson};
use quorate_core::{Actor, Change, Directory, Level, Origin, State, User, UserId, UserName};
use quorate_message::msg;
use sha2::{Digest, Sha256};

use super::UserDirectories;
use super::batches::{batches, next_page};
use crate::administer::AdminError;
use crate::administer::Submitter;
use crate::limits;
use crate::ports::Person;
use crate::users::directory_user::user_name;

/// Which users to consider.
#[derive(Debug, Clone, Default)]
pub struct RelinkSelection {
    /// Only these users; all users of the directory if it is empty.
    pub only: BTreeSet<UserId>,
    /// Not these users.
    pub except: BTreeSet<UserId>,
}

/// A user, and the entry that now has the user's name.
#[derive(Debug, Clone)]
pub struct Relink {
    /// The user, as before the change.
    pub user: Arc<User>,
    /// What the previous entry said.
    pub previous: Origin,
    /// What the new entry says.
    pub entry: SyncPerson,
}

/// The users to link again.
#[derive(Debug, Clone)]
pub struct RelinkPlan {
    /// In the order of their names.
    pub links: Vec<Relink>,
    /// How many more there are beyond [`limits::RELINKS_PER_PREVIEW`].
    pub remaining: u64,
    /// Identifies `links`.
    pub digest: String,
}

impl UserDirectories {
    /// Finds the users whose entry is gone while a new entry has their name. Changes nothing.
    ///
    /// # Errors
    /// [`AdminError::Directory`] if the directory does not answer or its list is incomplete.
    pub async fn preview_relink(
        &self,
        directory: &Directory,
        selection: &RelinkSelection,
    ) -> Result<RelinkPlan, AdminError> {
        let mut search = Search {
            state: self.submitter.state(),
            directory,
            selection,
            found: BTreeMap::new(),
            excluded: BTreeSet::new(),
        };
        let mut people = self.directories.people(directory);
        while let Some(page) = next_page(&mut people).await? {
            page.into_iter().for_each(|person| search.consider(person));
        }
        Ok(search.into_plan(&self.submitter))
    }

    /// Links the users of the preview with this digest to their new entries, and updates them from those entries.
    ///
    /// # Errors
    /// [`AdminError::Conflict`] if a preview would now show something else; [`AdminError::AboveRole`] for anyone but a
    /// super admin.
    pub async fn relink(
        &self,
        actor: Actor,
        directory: &Directory,
        selection: &RelinkSelection,
        digest: &str,
    ) -> Result<RelinkPlan, AdminError> {
        if self.submitter.state().level() < Level::THIRD {
            return Err(AdminError::LevelTooLow);
        }
        // A disabled directory could not update the users afterwards.
        if !directory.enabled {
            return Err(AdminError::Directory(msg::directory_is_disabled()));
        }
        let plan = self.preview_relink(directory, selection).await?;
        if plan.digest != digest {
            return Err(AdminError::Conflict);
        }
        for links in plan.links.chunks(limits::ROWS_PER_COMMAND) {
            self.apply_in_batches(actor, links.iter().map(Relink::link)).await?;
            let updates = links.iter().map(|link| Change::SyncPerson(link.entry.clone()));
            self.apply_in_batches(Actor::Directory { id: directory.id }, updates)
                .await?;
        }
        Ok(plan)
    }

    /// Applies changes in commands that leave room for logins.
    async fn apply_in_batches(&self, actor: Actor, changes: impl Iterator<Item = Change>) -> Result<(), AdminError> {
        let patience = limits::SYNC_COMMAND_DEADLINE;
        for batch in batches(changes, |change| change) {
            self.submitter.apply_all(actor, batch, patience).await?;
        }
        Ok(())
    }
}

/// The search through a directory's list.
struct Search<'a> {
    state: Arc<State>,
    directory: &'a Directory,
    selection: &'a RelinkSelection,
    found: BTreeMap<UserName, Person>,
    /// Users whose own entry still exists, perhaps under another name, or whose name several entries have.
    excluded: BTreeSet<UserName>,
}

impl Search<'_> {
    fn consider(&mut self, person: Person) {
        let owner = self.state.person(self.directory.id, &person.unique_id);
        self.excluded.extend(owner.map(|owner| owner.name.clone()));
        let Ok((name, _)) = user_name(&self.state, self.directory, &person.name) else {
            return;
        };
        let user = self.state.user_by_name(&name);
        if !user.is_some_and(|user| self.is_selected(user)) {
            return;
        }
        let is_new =
            owner.is_none() && !person.unique_id.is_empty() && quorate_core::names::is_label(&person.unique_id);
        if !is_new || self.found.insert(name.clone(), person).is_some() {
            self.excluded.insert(name);
        }
    }

    /// A user without a unique ID is left out, because a synchronisation finds that user by name.
    fn is_selected(&self, user: &User) -> bool {
        let RelinkSelection { only, except } = self.selection;
        let is_linked = |origin: &Origin| origin.directory == self.directory.id && !origin.unique_id.is_empty();
        user.origin.as_deref().is_some_and(is_linked)
            && (only.is_empty() || only.contains(&user.id))
            && !except.contains(&user.id)
    }

    fn into_plan(self, submitter: &Submitter) -> RelinkPlan {
        let (state, found) = (self.state, self.found.into_iter());
        let mut found = found.filter(|(name, _)| !self.excluded.contains(name));
        let link = |(name, person): (UserName, Person)| {
            let user = state.user_by_name(&name)?;
            Some(Relink {
                user: Arc::clone(user),
                previous: user.origin.as_deref()?.clone(),
                entry: submitter.sync_person(&state, self.directory, person).ok()?,
            })
        };
        let links = Vec::from_iter(found.by_ref().take(limits::RELINKS_PER_PREVIEW).filter_map(link));
        RelinkPlan {
            digest: digest(&links),
            remaining: found.count() as u64,
            links,
        }
    }
}

impl Relink {
    fn link(&self) -> Change {
        Change::RelinkUser(RelinkUser {
            user: self.user.id,
            expected: Some(self.user.revision),
            unique_id: self.entry.origin.unique_id.clone(),
        })
    }
}

/// Covers what a reviewer is shown. The user's revision is not part of it, because a scheduled synchronisation may mark
/// the user as gone during the review.
fn digest(links: &[Relink]) -> String {
    let mut hash = Sha256::new();
    for Relink { user, previous, entry } in links {
        let shown = format!(
            "{} {} {} {}",
            user.id,
            user.role.into_str(),
            user.tokens.len(),
            entry.origin.active
        );
        let texts = [&*shown, &*user.name.name, &*user.display_name, &*entry.display_name];
        let origins = [previous, &entry.origin].map(|origin| [&*origin.unique_id, &*origin.mail, &*origin.mobile]);
        for text in texts.iter().chain(origins.as_flattened()) {
            hash.update((text.len() as u64).to_be_bytes());
            hash.update(text.as_bytes());
        }
    }
    data_encoding::HEXLOWER.encode(&hash.finalize()[..16])
}

//! Synchronising the users of a directory.
//!
//! Each page is applied as it arrives, a few hundred users per atomic command. Users who would lose access are kept
//! until the directory has confirmed that the list is complete. They are then removed only if their number is plausible
//! or the operator has allowed it. Otherwise a truncated list, a service account that can no longer see half of the
//! users, or a wrong base DN would lock out everyone at once.
//!
//! If the cluster refuses a change for one user, the report names that user and the others are still synchronised.
//! Caveat: a synchronisation that stops half-way (no quorum, directory failure) leaves only complete users behind; run
//! it again to continue.

use std::collections::BTreeSet;
use std::sync::Arc;

use quorate_core::change::{LeaveDirectory, SyncPerson};
use quorate_core::command::{FoldGroups, NoteSync};
use quorate_core::{Actor, Change, Command, Directory, Group, Level, Refusal, State, User, UserId, UserName};
use quorate_credentials::fold_name;
use quorate_message::{Message, msg};
use tokio::time::Instant;

use super::UserDirectories;
use super::batches::{batches, page_of};
use crate::administer::AdminError;
use crate::administer::Submitter;
use crate::limits;
use crate::users::groups::unfolded_groups;
use crate::users::renames::Renames;

use crate::ports::{Directories, People, Person};

/// Options of a synchronisation.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct SyncOrder {
    /// Change nothing; only report what would change.
    pub only_look: bool,
    /// At most this many users may lose access, instead of the default ([`limits::SYNC_LEAVERS_PERCENT`]).
    pub allow_leavers: Option<u64>,
}

/// The result of a synchronisation, or of its preview.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct SyncReport {
    /// People in the directory's list.
    pub seen: u64,
    /// New users.
    pub created: u64,
    /// Users whose name or attributes changed, or who are active again.
    pub updated: u64,
    /// Users who lost access: they are no longer in the directory, or their account is disabled there.
    pub gone: u64,
    /// How many users may lose access at once.
    pub gone_allowed: u64,
    /// People who cannot become users, with the reason; only the first ones.
    pub refused: Vec<(String, String)>,
    /// How many such people there are.
    pub refused_count: u64,
}

/// A planned change to one user.
struct Planned {
    /// The name as the directory spells it.
    who: String,
    change: Change,
    counts_as: Kind,
}

#[derive(Clone, Copy)]
enum Kind {
    Created,
    Updated,
    Gone,
}

/// A synchronisation in progress.
struct Synchronisation<'a> {
    submitter: &'a Submitter,
    directories: &'a dyn Directories,
    directory: &'a Directory,
    order: SyncOrder,
    /// The state before it began. A user who was created since then was in the directory a moment ago and does not
    /// count as gone.
    before: Arc<State>,
    started_ms: u64,
    /// People whose login name includes the directory's domain. They come last, so that `bob@example.org` does not
    /// take the name of `bob`.
    postponed: Vec<Person>,
    names: BTreeSet<UserName>,
    unique_ids: BTreeSet<Box<str>>,
    users: BTreeSet<UserId>,
    leaving: Vec<Planned>,
    report: SyncReport,
}

impl UserDirectories {
    /// Synchronises the users of a directory, page by page. Users who are no longer in it lose access.
    ///
    /// # Errors
    /// [`AdminError::Directory`] if the directory does not answer or the list is incomplete;
    /// [`AdminError::TooManyLeave`] if too many users would lose access. No one has lost access then, but new and
    /// changed users may have been applied. If only users behind a referral are missing, all others are synchronised
    /// before the error is returned.
    pub async fn sync_directory(&self, directory: &Directory, order: SyncOrder) -> Result<SyncReport, AdminError> {
        if order.only_look {
            return self.sync_users(directory, order).await;
        }
        // A base may have moved.
        self.submitter.binder.bind_all(directory.id).await;
        let current = self.submitter.state().directory(directory.id).cloned();
        let report = self.sync_users(current.as_deref().unwrap_or(directory), order).await?;
        // A group counts as present for as long as a stored user is in it.
        self.submitter.binder.bind_all(directory.id).await;
        Ok(report)
    }

    async fn sync_users(&self, directory: &Directory, order: SyncOrder) -> Result<SyncReport, AdminError> {
        let mut sync = Synchronisation::begin(&self.submitter, &*self.directories, directory, order);
        let mut people = self.directories.people(directory);
        loop {
            match people.recv().await {
                Some(People::EndWithoutReferred(why)) => return sync.finish(Some(why)).await,
                said => match page_of(said)? {
                    Some(page) => sync.apply_page(page).await?,
                    None => return sync.finish(None).await,
                },
            }
        }
    }

    /// Adds keys to the names of groups that were stored before level 3. Does nothing if there are none.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn fold_groups(&self) -> Result<(), AdminError> {
        let groups = Vec::from_iter(unfolded_groups(&self.submitter.state()));
        let largest = groups.iter().map(Group::size).max().unwrap_or(1);
        for some in groups.chunks(limits::SYNC_BYTES_PER_COMMAND / largest) {
            let command = Command::FoldGroups(FoldGroups { groups: some.into() });
            self.submitter.submit(&command, limits::SYNC_COMMAND_DEADLINE).await?;
        }
        Ok(())
    }
}

impl<'a> Synchronisation<'a> {
    fn begin(
        submitter: &'a Submitter,
        directories: &'a dyn Directories,
        directory: &'a Directory,
        order: SyncOrder,
    ) -> Self {
        Self {
            submitter,
            directories,
            directory,
            order,
            before: submitter.state(),
            started_ms: submitter.clock.now_ms(),
            postponed: Vec::new(),
            names: BTreeSet::new(),
            unique_ids: BTreeSet::new(),
            users: BTreeSet::new(),
            leaving: Vec::new(),
            report: SyncReport::default(),
        }
    }

    async fn apply_page(&mut self, mut page: Vec<Person>) -> Result<(), AdminError> {
        self.report.seen += page.len() as u64;
        let directory = self.directory;
        let is_qualified = |person: &mut Person| {
            fold_name(&person.name).is_ok_and(|name| !name.domain.is_empty() && directory.is_called(&name.domain))
        };
        self.postponed.extend(page.extract_if(.., is_qualified));
        self.apply(page).await
    }

    async fn apply(&mut self, people: Vec<Person>) -> Result<(), AdminError> {
        let state = self.submitter.state();
        let mut planned = Vec::new();
        for person in people {
            let who = person.name.clone();
            match self.plan(&state, person) {
                Ok(change) => planned.extend(change),
                Err(why) => self.report.refuse(who, why),
            }
        }
        self.write(planned).await
    }

    /// The change that a person needs, if any; or why the person cannot become a user.
    fn plan(&mut self, state: &State, person: Person) -> Result<Option<Planned>, String> {
        let who = person.name.clone();
        let (is_referred, may_have_namesake) = (person.is_referred, person.may_have_namesake);
        let sync = self.submitter.sync_person(state, self.directory, person)?;
        let (name, unique_id) = (sync.name.clone(), &sync.origin.unique_id);
        if !unique_id.is_empty() && !self.unique_ids.insert(unique_id.clone()) && is_referred {
            return Err("an earlier entry has the same unique ID".to_owned());
        }
        if !self.names.insert(name.clone()) {
            return Err("another user in the directory has the same name".to_owned());
        }
        let Some(user) = sync.user(state) else {
            if may_have_namesake {
                return Err("a server that did not answer may have another user with this name".to_owned());
            }
            return Ok(Some(Planned::of(who, sync, Kind::Created)));
        };
        let origin = user.origin.as_ref();
        let origin = origin.filter(|origin| origin.directory == self.directory.id);
        let origin = origin.ok_or("another user already has this name")?;
        if !origin.unique_id.is_empty() && origin.unique_id != sync.origin.unique_id {
            // The former holder of the name was not seen and will lose access. Their tokens must not go to the new
            // holder.
            self.names.remove(&name);
            return Err("the name belonged to another entry before; relink or delete that user".to_owned());
        }
        self.users.insert(user.id);
        if sync.changes_nothing(state, user) {
            return Ok(None);
        }
        if origin.active && !sync.origin.active {
            self.leaving.push(Planned::of(who, sync, Kind::Gone));
            return Ok(None);
        }
        Ok(Some(Planned::of(who, sync, Kind::Updated)))
    }

    /// The list has ended: users who were not seen are gone. If a referral has failed, with the reason `missed`, that
    /// says nothing about users who were found through one.
    async fn finish(mut self, missed: Option<Message>) -> Result<SyncReport, AdminError> {
        let postponed = std::mem::take(&mut self.postponed);
        self.apply(postponed).await?;
        let state = self.submitter.state();
        let before = Arc::clone(&self.before);
        let has_lost_ids = self.report.seen > 0
            && self.unique_ids.is_empty()
            && self.active(&before).any(|user| unique_id_of(user).is_some());
        if has_lost_ids && self.order.allow_leavers.is_none() {
            return Err(AdminError::Directory(msg::unique_ids_unreadable()));
        }
        let unseen = self.active(&before).filter(|user| !self.has_seen(user));
        let unseen = unseen.filter_map(|user| state.user(user.id).filter(|now| now.is_active()));
        let is_unknown = |user: &&Arc<User>| missed.is_some() && user.origin.as_ref().is_some_and(|it| it.is_referred);
        let (unknown, gone): (Vec<_>, Vec<_>) = unseen.partition(is_unknown);
        self.leaving.extend(gone.into_iter().map(|user| Planned::leave(user)));
        let (leaving, of) = (self.leaving.len() as u64, self.active(&before).count() as u64);
        let allowed = self.order.allow_leavers.unwrap_or_else(|| self.plausible_leavers(of));
        self.report.gone_allowed = allowed;
        if leaving > allowed && !self.order.only_look {
            return Err(AdminError::TooManyLeave { leaving, of, allowed });
        }
        let leaving = std::mem::take(&mut self.leaving);
        self.write(leaving).await?;
        match missed {
            Some(why) if !unknown.is_empty() => return Err(AdminError::Directory(why)),
            // No user depends on that server.
            Some(why) => self.report.refuse("(referral)".to_owned(), why.to_string()),
            None => {}
        }
        if !self.order.only_look && state.level() >= Level::THIRD {
            let command = Command::NoteSync(NoteSync {
                directory: self.directory.id,
                started_ms: self.started_ms,
                group_changes: self.directory.group_changes.map(|changes| changes.made),
            });
            self.submitter.submit(&command, limits::SYNC_COMMAND_DEADLINE).await?;
        }
        Ok(self.report)
    }

    /// Whether the list had the user's entry. The name alone does not show that, because a renamed user may have it.
    fn has_seen(&self, user: &User) -> bool {
        self.users.contains(&user.id)
            || (self.names.contains(&user.name) && unique_id_of(user).is_none_or(|id| self.unique_ids.contains(id)))
    }

    /// Users of the directory who may log in.
    fn active<'s>(&self, state: &'s State) -> impl Iterator<Item = &'s Arc<User>> + use<'s> {
        state.people_of(self.directory.id).filter(|user| user.is_active())
    }

    /// How many of `of` users may lose access in one synchronisation without confirmation. None if the directory shows
    /// no users at all, which is taken for a fault.
    fn plausible_leavers(&self, of: u64) -> u64 {
        match self.report.seen {
            0 => 0,
            _ => limits::SYNC_LEAVERS.max(of.saturating_mul(limits::SYNC_LEAVERS_PERCENT) / 100),
        }
    }

    /// Applies changes in commands that leave room for logins.
    async fn write(&mut self, planned: Vec<Planned>) -> Result<(), AdminError> {
        for batch in batches(planned, |one| &one.change) {
            self.write_as_one(batch).await?;
        }
        Ok(())
    }

    /// A command is applied as a whole or not at all: if one change is refused, the others are proposed again without
    /// it.
    async fn write_as_one(&mut self, mut planned: Vec<Planned>) -> Result<(), AdminError> {
        while !planned.is_empty() && !self.order.only_look {
            let changes = planned.iter().map(|one| one.change.clone()).collect();
            let actor = Actor::Directory { id: self.directory.id };
            let patience = limits::SYNC_COMMAND_DEADLINE;
            match self.submitter.propose_changes(actor, changes, patience).await? {
                None => break,
                Some((at, refusal)) if at < planned.len() => {
                    let refused = planned.remove(at);
                    if refusal == Refusal::NameTaken
                        && let Some(renames) = self.rename_with_others(&refused.change).await?
                    {
                        planned.retain(|one| !renames.covers(&one.change));
                        self.report.count(refused.counts_as);
                        self.report.updated += renames.others();
                        continue;
                    }
                    self.report.refuse(refused.who.clone(), refusal.to_string());
                    planned.extend(refused.without_renaming(&self.submitter.state()));
                }
                Some((_, refusal)) => return Err(refusal.into()),
            }
        }
        planned.iter().for_each(|one| self.report.count(one.counts_as));
        Ok(())
    }

    /// Makes a change together with the renames that free its name, if there are any.
    async fn rename_with_others(&self, change: &Change) -> Result<Option<Renames>, AdminError> {
        let Change::SyncPerson(sync) = change else {
            return Ok(None);
        };
        let (state, patience) = (self.submitter.state(), limits::SYNC_COMMAND_DEADLINE);
        let update = |person: Person| self.submitter.sync_person(&state, self.directory, person);
        let deadline = Instant::now() + patience;
        let renames = Renames::read(&state, self.directories, self.directory, sync, update, deadline).await;
        let Some(renames) = renames.filter(|it| batches(it.changes(), |change| change).len() == 1) else {
            return Ok(None);
        };
        let actor = Actor::Directory { id: self.directory.id };
        let refused = self
            .submitter
            .propose_changes(actor, renames.changes(), patience)
            .await?;
        Ok(refused.is_none().then_some(renames))
    }
}

fn unique_id_of(user: &User) -> Option<&str> {
    Some(&*user.origin.as_ref()?.unique_id).filter(|id| !id.is_empty())
}

impl Planned {
    fn of(who: String, sync: SyncPerson, counts_as: Kind) -> Self {
        let change = Change::SyncPerson(sync);
        Self { who, change, counts_as }
    }

    fn leave(user: &User) -> Self {
        Self {
            who: user.name.to_string(),
            change: Change::LeaveDirectory(LeaveDirectory {
                user: user.id,
                expected: Some(user.revision),
            }),
            counts_as: Kind::Gone,
        }
    }

    /// The same update under the user's present name, if it changes more than the name. A name that is taken must not
    /// keep a closed account open, or a user in a group.
    fn without_renaming(mut self, state: &State) -> Option<Self> {
        let Change::SyncPerson(sync) = &mut self.change else {
            return None;
        };
        let user = state.person(sync.origin.directory, &sync.origin.unique_id);
        let user = user.filter(|user| user.name != sync.name)?;
        sync.name = user.name.clone();
        sync.origin.login_name.clone_from(&user.origin.as_ref()?.login_name);
        (!sync.changes_nothing(state, user)).then_some(self)
    }
}

impl SyncReport {
    fn count(&mut self, kind: Kind) {
        let figure = match kind {
            Kind::Created => &mut self.created,
            Kind::Updated => &mut self.updated,
            Kind::Gone => &mut self.gone,
        };
        *figure += 1;
    }

    fn refuse(&mut self, who: String, why: String) {
        self.refused_count += 1;
        if self.refused.len() < limits::SYNC_REFUSALS_SHOWN {
            self.refused.push((who, why));
        }
    }
}

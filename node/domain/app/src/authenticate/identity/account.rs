//! Reads a directory's user again when no password check does: for certificates, resumed sessions, codes alone, single
//! sign-on and token refreshes.
//!
//! What is read is stored, so that every node and every remembered login follows it. That includes a refusal: an
//! account that is disabled, expired or gone makes its user inactive. Locks and logon hours are not stored, because
//! they end by themselves and strangers can cause a lock.
//!
//! A user whose name leads to no entry, or to someone else's, is read by unique ID before being taken for a leaver.
//!
//! Only a directory that is down lets the stored account stand in for a read that is due, and only up to its maximum
//! age. One that is merely busy does not, because anyone can cause that. An account whose state is hidden is read
//! every time, and each such read counts as no answer.

use std::collections::HashMap;
use std::time::Duration;

use quorate_core::change::{LeaveDirectory, SyncPerson};
use quorate_core::{Change, Directory, Failure, Level, Outcome, Refusal, Revision, State, User, UserId};
use tokio::time::Instant;

use crate::authenticate::evaluate::silence_of;
use crate::authenticate::{Authenticator, Silence};
use crate::limits;
use crate::ports::{DirectoryRefused, Person, Proposed};
use crate::users::binding::NameBinder;
use crate::users::directory_user::{
    directory_command, directory_of, is_other_entry, needs_password_check, sync_person,
};
use crate::users::renames::Renames;

/// What this node has last read of each user.
#[derive(Default)]
pub(in crate::authenticate) struct LastReads(HashMap<UserId, LastRead>);

#[derive(Clone, Copy)]
struct LastRead {
    /// The revision of the directory's settings.
    revision: Revision,
    at_ms: u64,
    suspended: Option<Failure>,
}

/// What is known of an account beyond what the state says.
#[derive(Clone, Copy, Default)]
pub(in crate::authenticate) struct Reading {
    /// Why the user may not log in at all.
    pub(in crate::authenticate) ruled_out: Option<Failure>,
    /// A lock, or the logon hours.
    pub(in crate::authenticate) suspended: Option<Failure>,
    /// See [`Person::password_set_ms`].
    pub(in crate::authenticate) password_set_ms: Option<u64>,
    pub(in crate::authenticate) must_change_password: bool,
    /// The user's previous name no longer leads to the user's entry.
    pub(in crate::authenticate) is_found_by_id: bool,
}

impl Reading {
    fn ruling_out(ruled_out: Option<Failure>) -> Self {
        Self {
            ruled_out,
            ..Self::default()
        }
    }
}

/// Whether a user's directory still allows the user.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[must_use]
pub(crate) enum AccountStatus {
    /// Also for a local user. The read may have ended sessions, so take the state again.
    Allowed,
    Refused,
    /// The directory's answer does not identify the user. Others can cause that, so nothing is revoked.
    Ambiguous,
    /// The directory had to be asked, and could not be. This is never a reason to revoke anything.
    Unknown,
}

impl Authenticator {
    /// Reads a user from the directory again if that is due. `proven_ms` is when the user last passed a login, which
    /// has asked the directory itself.
    pub(crate) async fn account_status(&self, user: UserId, proven_ms: u64) -> AccountStatus {
        let state = self.deps.state();
        let stored = state.user(user).filter(|_| state.level() >= Level::FOURTH);
        let Some((stored, directory)) = stored.and_then(|user| Some((user, directory_of(&state, user)?))) else {
            return AccountStatus::Allowed;
        };
        let since_login = Duration::from_millis(self.deps.now_ms().saturating_sub(proven_ms));
        let is_recent = since_login < self.deps.directories.max_age(directory).min(limits::USER_READ_AFTER);
        let read = match !is_recent && self.is_read_due(&state, directory, stored) {
            true => {
                Box::pin(self.read_account(&state, directory, stored, Instant::now() + limits::LOGIN_DEADLINE)).await
            }
            false => Ok(Reading::default()),
        };
        match read.map(|reading| reading.ruled_out) {
            _ if !self.deps.state().user(user).is_some_and(|user| user.is_active()) => AccountStatus::Refused,
            Ok(None) => AccountStatus::Allowed,
            Ok(Some(_)) => AccountStatus::Ambiguous,
            Err(_) => AccountStatus::Unknown,
        }
    }

    /// Reads a user whose name no longer leads to the user's entry, and stores the new name or that the user has left.
    pub(crate) async fn read_missing_user(&self, directory: &Directory, user: &User) -> Result<(), Silence> {
        let (state, deadline) = (self.deps.state(), Instant::now() + limits::LOGIN_DEADLINE);
        self.read_by_id(&state, directory, user, None, deadline).await.map(drop)
    }

    pub(in crate::authenticate) fn is_read_due(&self, state: &State, directory: &Directory, user: &User) -> bool {
        let ages = self.ages(state, directory, user);
        ages.is_some_and(|(age, most)| age >= most.min(limits::USER_READ_AFTER))
    }

    /// Asks the directory about a user, and stores the answer. The user's name may change by that.
    pub(in crate::authenticate) async fn read_account(
        &self,
        state: &State,
        directory: &Directory,
        user: &User,
        deadline: Instant,
    ) -> Result<Reading, Silence> {
        let ages = self
            .ages(state, directory, user)
            .filter(|_| state.level() >= Level::THIRD);
        let is_too_old = ages.is_some_and(|(age, most)| age >= most);
        if !directory.enabled {
            return Ok(Reading::ruling_out(is_too_old.then_some(Failure::DisabledInDirectory)));
        }
        // A slow directory gets as long as it does before a remembered password is used.
        let patience = match user.is_active() {
            true => deadline - limits::RECALL_RESERVE,
            false => deadline.min(Instant::now() + limits::DIRECTORY_LOOKUP),
        };
        match self
            .deps
            .directories
            .find(directory, user.directory_name(), patience)
            .await
        {
            Ok(person) if !is_other_entry(user, &person) => {
                self.store_person(state, directory, user, person, deadline).await
            }
            Ok(person) if person.is_identity_unclear() => Err(Silence::Directory),
            Ok(_) => {
                self.read_by_id(state, directory, user, Some(name_taken(state)), deadline)
                    .await
            }
            Err(DirectoryRefused::Wrong) => Ok(Reading::ruling_out(Some(Failure::UnknownUser))),
            Err(DirectoryRefused::NotFound | DirectoryRefused::Account(_)) => {
                let if_gone = user.is_active().then_some(Failure::DisabledInDirectory);
                self.read_by_id(state, directory, user, if_gone, deadline).await
            }
            Err(DirectoryRefused::Unavailable(_)) if user.is_active() && state.level() >= Level::FOURTH => {
                match self.have_searches_moved(directory, deadline).await {
                    true => Err(Silence::Restless),
                    false => Err(Silence::Directory),
                }
            }
            Err(DirectoryRefused::Unavailable(_) | DirectoryRefused::Down(_)) if is_too_old => Err(Silence::Directory),
            Err(DirectoryRefused::Unavailable(_) | DirectoryRefused::Down(_)) => Ok(Reading {
                suspended: self.last_read(directory, user.id).and_then(|read| read.suspended),
                ..Reading::default()
            }),
        }
    }

    /// Follows a rename, or stores that the user has left. The login then fails with `if_gone`.
    async fn read_by_id(
        &self,
        state: &State,
        directory: &Directory,
        user: &User,
        if_gone: Option<Failure>,
        deadline: Instant,
    ) -> Result<Reading, Silence> {
        let Some(origin) = user.origin.as_deref() else {
            return Ok(Reading::ruling_out(if_gone));
        };
        match self.deps.directories.find_by_id(directory, origin, deadline).await {
            Ok(person) => {
                let is_closed = !person.active || person.is_closed_by_service;
                let mut reading = self.store_person(state, directory, user, person, deadline).await?;
                // A name that cannot be stored must not keep a closed account open.
                if is_closed && reading.ruled_out.is_some() {
                    self.store_leaver(directory, user, deadline).await?;
                }
                reading.is_found_by_id = true;
                Ok(reading)
            }
            Err(DirectoryRefused::Wrong | DirectoryRefused::NotFound | DirectoryRefused::Account(_)) => {
                if user.is_active() {
                    self.check_search_names(directory, deadline).await?;
                }
                self.store_leaver(directory, user, deadline).await?;
                Ok(Reading::ruling_out(if_gone))
            }
            // The stored account cannot stand in, because it is known to be outdated.
            Err(DirectoryRefused::Unavailable(_) | DirectoryRefused::Down(_)) => Err(Silence::Directory),
        }
    }

    async fn store_person(
        &self,
        state: &State,
        directory: &Directory,
        user: &User,
        person: Person,
        deadline: Instant,
    ) -> Result<Reading, Silence> {
        let mut reading = Reading {
            ruled_out: None,
            suspended: person.suspended(),
            password_set_ms: person.password_set_ms,
            must_change_password: person.must_change_password,
            is_found_by_id: false,
        };
        let is_own = |sync: &SyncPerson| sync.name == user.name || sync.user(state).is_some_and(|it| it.id == user.id);
        reading.ruled_out = match sync_person(state, &self.deps.keys, &*self.deps.entropy, directory, person) {
            Ok(sync) if is_own(&sync) => self
                .store(state, directory, sync, reading.suspended, deadline)
                .await?
                .err(),
            Ok(_) | Err(_) => Some(Failure::DisabledInDirectory),
        };
        let is_unknown = self
            .deps
            .state()
            .user(user.id)
            .is_some_and(|it| needs_password_check(it));
        match is_unknown && reading.ruled_out.is_none() {
            true => Err(Silence::Directory),
            false => Ok(reading),
        }
    }

    /// Creates or updates a user, unless nothing has changed. Returns why logins fail if the cluster refuses.
    pub(in crate::authenticate) async fn store(
        &self,
        state: &State,
        directory: &Directory,
        sync: SyncPerson,
        suspended: Option<Failure>,
        deadline: Instant,
    ) -> Result<Result<(), Failure>, Silence> {
        if let Some(user) = sync.user(state).filter(|user| sync.changes_nothing(state, user)) {
            self.note_read(directory, user.id, suspended);
            return Ok(Ok(()));
        }
        if sync.origin.active && !sync.user(state).is_some_and(|user| user.is_active()) {
            self.check_search_names(directory, deadline).await?;
        }
        Box::pin(NameBinder::new(&self.deps).bind_for_login(&sync.origin, &self.name_lookup, deadline)).await;
        let name = sync.name.clone();
        let update = |person: Person| sync_person(state, &self.deps.keys, &*self.deps.entropy, directory, person);
        let renames = Box::pin(Renames::read(
            state,
            &*self.deps.directories,
            directory,
            &sync,
            update,
            deadline,
        ))
        .await;
        let changes = renames.map_or_else(|| vec![Change::SyncPerson(sync)], |it| it.changes());
        let outcome = self.commit_changes(directory, changes, deadline).await?;
        if !matches!(outcome, Outcome::Done { .. }) {
            tracing::warn!(
                %name, directory = %directory.name, other = ?outcome,
                "a user from a directory could not be created or updated"
            );
            let is_taken = matches!(outcome, Outcome::ChangeRefused { refusal, .. } if refusal == Refusal::NameTaken);
            return Ok(Err(if is_taken {
                name_taken(state)
            } else {
                Failure::DisabledInDirectory
            }));
        }
        if let Some(user) = self.deps.state().user_by_name(&name) {
            self.note_read(directory, user.id, suspended);
        }
        Ok(Ok(()))
    }

    /// Stores that the directory no longer has the user's entry, which ends all of the user's access.
    async fn store_leaver(&self, directory: &Directory, user: &User, deadline: Instant) -> Result<(), Silence> {
        if user.is_active() && self.deps.state().level() >= Level::FOURTH {
            let leave = LeaveDirectory {
                user: user.id,
                expected: None,
            };
            self.commit_changes(directory, vec![Change::LeaveDirectory(leave)], deadline)
                .await?;
        }
        Ok(())
    }

    /// Commits changes by a directory, and waits until this node's state has them.
    async fn commit_changes(
        &self,
        directory: &Directory,
        changes: Vec<Change>,
        deadline: Instant,
    ) -> Result<Outcome, Silence> {
        let command = directory_command(&self.deps, directory, changes);
        let proposed = self.courier.propose_and_notify(&command, deadline).await;
        let Proposed { index, outcome } = proposed.map_err(silence_of)?;
        let applied = self.deps.replica.wait_applied(index, deadline).await;
        applied.map(|()| outcome).map_err(|_| Silence::Late)
    }

    /// How old the stored account is at most, and how old it may be. `None` if its age does not matter.
    fn ages(&self, state: &State, directory: &Directory, user: &User) -> Option<(Duration, Duration)> {
        let directories = &self.deps.directories;
        if !user.is_active() || (state.level() < Level::FOURTH && !directories.reads_groups(directory)) {
            return None;
        }
        let read_ms = self.last_read(directory, user.id).map(|read| read.at_ms);
        let age_ms = read_ms
            .max(directory.synced_ms)
            .filter(|_| !needs_password_check(user))
            .map(|at_ms| self.deps.now_ms().saturating_sub(at_ms));
        Some((
            age_ms.map_or(Duration::MAX, Duration::from_millis),
            directories.max_age(directory),
        ))
    }

    fn last_read(&self, directory: &Directory, user: UserId) -> Option<LastRead> {
        let read = self.last_reads.lock().0.get(&user).copied();
        read.filter(|read| read.revision == directory.revision)
    }

    /// Notes that a user is stored as the directory has just described it.
    pub(in crate::authenticate) fn note_read(&self, directory: &Directory, user: UserId, suspended: Option<Failure>) {
        let read = LastRead {
            revision: directory.revision,
            at_ms: self.deps.now_ms(),
            suspended,
        };
        let reads = &mut self.last_reads.lock().0;
        if reads.len() >= limits::LAST_READS {
            reads.clear();
        }
        reads.insert(user, read);
    }
}

/// Why a login fails if its name belongs to another entry than the user's own.
fn name_taken(state: &State) -> Failure {
    match state.level() >= Level::THIRD {
        true => Failure::ReplacedInDirectory,
        false => Failure::DisabledInDirectory,
    }
}

//! What a login asks a directory before anything is checked:
//!
//! - Whose address was typed, if it is no user's own name. The login then continues under the user's own name, so every
//!   name shares one lockout.
//! - Whether an account that was closed has been reopened.
//! - The user's groups, if no password check will read them and they are no longer recent.
//! - The whole account, if a certificate, a resumed TLS session or an upstream replaces the directory's password check.
//!
//! Caveat: the search for an unknown address takes one round trip that a local user with a domain does not pay.

use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;

use quorate_core::change::SyncPerson;
use quorate_core::login::{self, Credential};
use quorate_core::plan::{Plan, Refused};
use quorate_core::{Directory, Failure, Level, Proof, Revision, State, User, UserId, UserName};
use tokio::time::Instant;

use super::{Authenticator, Login, Silence};
use crate::directory_user::{Identified, directory_of, identify, is_same_name, sync_person};
use crate::limits;
use crate::names::is_address;
use crate::ports::DirectoryRefused;
use crate::received::received_text;

/// When this node last read each user from the directory, and under which revision of the directory's settings.
#[derive(Default)]
pub(super) struct LastReads(HashMap<UserId, (Revision, u64)>);

impl Authenticator {
    /// May change the login's user name, or rule the login out.
    pub(super) async fn look_up(&self, login: &mut Login) -> Result<(), Silence> {
        let state = self.deps.state();
        let is_refused = matches!(login.request.credential, Credential::Refused(_));
        let Some(typed) = login.request.user.clone().filter(|_| !is_refused) else {
            return Ok(());
        };
        let user = match state.user_by_name(&state.meant(&typed)) {
            Some(user) => Some(user.clone()),
            None => self.look_up_address(&state, login, &typed).await?,
        };
        match user {
            Some(user)
                if user.origin.is_none()
                    && typed.domain.is_empty()
                    && self.bypasses_directory(&state, login, Some(&user)) =>
            {
                self.rule_out_namesake(&state, login, &user).await
            }
            Some(user) if user.enabled => self.read_again(&state, login, &user).await,
            None if self.bypasses_directory(&state, login, None) => self.read_newcomer(login).await,
            Some(_) | None => Ok(()),
        }
    }

    /// To a CA or an upstream, a name without a domain may well mean the directory's user, and not the local one.
    async fn rule_out_namesake(&self, state: &State, login: &mut Login, user: &User) -> Result<(), Silence> {
        let default = state.directories().find(|it| it.enabled && it.is_default());
        let Some(directory) = default.filter(|_| resumed(state, login).is_none()) else {
            return Ok(());
        };
        match self
            .deps
            .directories
            .find(directory, &user.name.name, lookup_deadline(login))
            .await
        {
            Ok(_) | Err(DirectoryRefused::Account(_)) => login.ruled_out = Some(Failure::AmbiguousName),
            Err(DirectoryRefused::Wrong) => {}
            Err(DirectoryRefused::Unavailable(_) | DirectoryRefused::Down(_)) => return Err(Silence::Directory),
        }
        Ok(())
    }

    /// Creates a user of a directory who has never logged in.
    async fn read_newcomer(&self, login: &mut Login) -> Result<(), Silence> {
        let state = self.deps.state();
        let name = login.request.user.as_ref().map(|name| state.meant(name));
        let name = name.filter(|name| state.user_by_name(name).is_none() && self.may_look_up(&state, login, None));
        let directory = name.as_ref().and_then(|name| state.directory_of_domain(&name.domain));
        let Some((name, directory)) = name.zip(directory.filter(|it| it.enabled)) else {
            return Ok(());
        };
        let person = match self
            .deps
            .directories
            .find(directory, &name.name, lookup_deadline(login))
            .await
        {
            Ok(person) if is_same_name(&person.name, &name.name) => person,
            Ok(_) | Err(DirectoryRefused::Wrong | DirectoryRefused::Account(_)) => return Ok(()),
            Err(DirectoryRefused::Unavailable(_) | DirectoryRefused::Down(_)) => return Err(Silence::Directory),
        };
        match sync_person(&state, &self.deps.keys, &*self.deps.entropy, directory, person) {
            Ok(sync) => self.continue_as(&state, login, directory, sync).await,
            Err(_) => Ok(()),
        }
    }

    /// Returns the user, unless there is none or the directory has just been read.
    async fn look_up_address(
        &self,
        state: &State,
        login: &mut Login,
        typed: &UserName,
    ) -> Result<Option<Arc<User>>, Silence> {
        if !is_address(&received_text(&login.request.user_name)) {
            return Ok(None);
        }
        // Each packet of a conversation is resolved again: its sender may have changed the name.
        let identified = match self.may_look_up(state, login, None) {
            true => identify(state, &*self.deps.directories, typed, lookup_deadline(login)).await,
            false => Identified::Unknown,
        };
        match identified {
            Identified::User(user) => {
                login.request.user = Some(user.name.clone());
                return Ok(Some(user));
            }
            Identified::Person(directory, person) => {
                let sync = sync_person(state, &self.deps.keys, &*self.deps.entropy, &directory, *person).ok();
                // Under the plain login name, a user is created once the password has been checked.
                let is_plain = |sync: &SyncPerson| sync.origin.login_name.is_none() && sync.name == state.meant(typed);
                if let Some(sync) = sync.filter(|sync| !is_plain(sync)) {
                    self.continue_as(state, login, &directory, sync).await?;
                }
            }
            Identified::Busy => return Err(Silence::Directory),
            Identified::Unknown => {}
        }
        Ok(None)
    }

    async fn read_again(&self, state: &State, login: &mut Login, user: &User) -> Result<(), Silence> {
        let Some(directory) = directory_of(state, user) else {
            return Ok(());
        };
        let ages = self.ages_of_groups(state, login, directory, user);
        let is_due = ages.is_some_and(|(age, most)| age >= most.min(limits::GROUPS_READ_AFTER));
        if user.is_active() && !is_due && !self.bypasses_directory(state, login, Some(user)) {
            return Ok(());
        }
        let is_too_old = ages.is_some_and(|(age, most)| age >= most) && state.level() >= Level::THIRD;
        let (directories, name) = (&self.deps.directories, user.directory_name());
        let found = match directory.enabled && self.may_look_up(state, login, Some(user)) {
            true => Some(directories.find(directory, name, lookup_deadline(login)).await),
            false => None,
        };
        match found {
            Some(Ok(person))
                if resumed(state, login)
                    .is_some_and(|it| it.has_password && person.password_set_ms > Some(it.at_ms)) =>
            {
                login.ruled_out = Some(Failure::PasswordChanged);
            }
            Some(Ok(person)) => {
                let sync = sync_person(state, &self.deps.keys, &*self.deps.entropy, directory, person).ok();
                match sync.filter(|sync| sync.name == user.name || sync.user(state).is_some_and(|it| it.id == user.id))
                {
                    Some(sync) => self.continue_as(state, login, directory, sync).await?,
                    None => login.ruled_out = Some(Failure::DisabledInDirectory),
                }
            }
            Some(Err(DirectoryRefused::Wrong | DirectoryRefused::Account(_))) if user.is_active() => {
                login.ruled_out = Some(Failure::DisabledInDirectory);
            }
            Some(Err(_)) if is_too_old => return Err(Silence::Directory),
            None if is_too_old && !directory.enabled => login.ruled_out = Some(Failure::DisabledInDirectory),
            None if is_too_old && !is_blocked(state, login, Some(user)) => return Err(Silence::Directory),
            Some(Err(_)) | None => {}
        }
        Ok(())
    }

    /// How old the user's groups are at most, and how old they may be. `None` if that does not matter to this login.
    fn ages_of_groups(
        &self,
        state: &State,
        login: &Login,
        directory: &Directory,
        user: &User,
    ) -> Option<(Duration, Duration)> {
        let most = self.deps.directories.groups_max_age(directory);
        let most = most.filter(|_| user.is_active())?;
        let plan = login::plan_for(state, &self.rated(state, login), Some(user))?;
        if plan.checks_own_password() && !matches!(login.request.credential, Credential::Passkey { .. }) {
            return None;
        }
        let read = self.last_reads.lock().0.get(&user.id).copied();
        let read_ms = read.and_then(|(revision, at_ms)| (revision == directory.revision).then_some(at_ms));
        let age_ms = read_ms
            .max(directory.synced_ms)
            .map(|at_ms| self.deps.now_ms().saturating_sub(at_ms));
        Some((age_ms.map_or(Duration::MAX, Duration::from_millis), most))
    }

    /// Whether a resumed session, a certificate or an upstream takes the place of the directory's password check.
    fn bypasses_directory(&self, state: &State, login: &Login, user: Option<&User>) -> bool {
        let options = login.client.radius();
        let has_upstream = options.password_upstream.or(options.migration_upstream).is_some();
        // With the location, because a rule about places can choose the application.
        let plan = || login::plan_for(state, &self.rated(state, login), user);
        let is_bypass = |plan: Plan| plan.has_certificate || plan.upstream.is_some();
        resumed(state, login).is_some()
            || ((has_upstream || login.request.network.is_some()) && plan().is_some_and(is_bypass))
    }

    fn may_look_up(&self, state: &State, login: &Login, user: Option<&User>) -> bool {
        !is_blocked(state, login, user) && self.may_guess_at_directory(login)
    }

    /// Stores what the directory has said, and continues the login as that user.
    async fn continue_as(
        &self,
        state: &State,
        login: &mut Login,
        directory: &Directory,
        sync: SyncPerson,
    ) -> Result<(), Silence> {
        login.request.user = Some(sync.name.clone());
        match sync.user(state).filter(|user| sync.changes_nothing(state, user)) {
            Some(user) => self.note_read(directory, user.id),
            None => login.ruled_out = self.sync_user(login, directory, sync).await?.err(),
        }
        Ok(())
    }

    /// Notes that a user is stored as the directory has just described it.
    pub(super) fn note_read(&self, directory: &Directory, user: UserId) {
        let reads = &mut self.last_reads.lock().0;
        if reads.len() >= limits::LAST_READS {
            reads.clear();
        }
        reads.insert(user, (directory.revision, self.deps.now_ms()));
    }
}

/// The proof of the TLS session that the login resumes.
fn resumed<'a>(state: &'a State, login: &Login) -> Option<&'a Proof> {
    let (_, session) = state.network_session_by_tls(login.request.network.as_ref()?.session?)?;
    Some(&session.proof)
}

fn is_blocked(state: &State, login: &Login, user: Option<&User>) -> bool {
    login::plan_for(state, &login.request, user).is_none_or(|plan| plan.refused == Some(Refused::NetworkBlocked))
}

fn lookup_deadline(login: &Login) -> Instant {
    login.deadline.min(Instant::now() + limits::DIRECTORY_LOOKUP)
}

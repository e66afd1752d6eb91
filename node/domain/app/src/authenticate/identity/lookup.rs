//! What a login asks a directory before anything is checked:
//!
//! - Whose address was typed, if it is no user's own name. The login then continues under the user's own name, so every
//!   name shares one lockout.
//! - Whether an account that was closed has been reopened.
//! - The account, if no password check will read it and the last read is no longer recent (see [`super::account`]).
//! - The account in any case, if a certificate, a resumed TLS session, an upstream or a second-factor-only client
//!   replaces the directory's password check.
//!
//! Caveat: the search for an unknown address takes one round trip that a local user with a domain does not pay.

use std::cell::LazyCell;
use std::ops::Deref;
use std::sync::Arc;

use quorate_core::change::SyncPerson;
use quorate_core::login::{self, Credential};
use quorate_core::plan::{Plan, Refused};
use quorate_core::{Directory, Failure, Level, Proof, State, User, UserName};
use tokio::time::Instant;

use super::account::Reading;
use crate::authenticate::{Authenticator, Login, Silence};
use crate::clients::received::received_text;
use crate::limits;
use crate::ports::{DirectoryRefused, Person};
use crate::users::directory_user::{
    Identified, directory_of, identify, is_same_name, needs_password_check, newcomer_spelling, sync_person,
};
use crate::users::names::is_address;

/// A login's plan that is made once, when it is first read. Most logins need none before their conversation starts.
trait LazyPlan: Deref<Target = Option<Plan>> {}

impl<F: FnOnce() -> Option<Plan>> LazyPlan for LazyCell<Option<Plan>, F> {}

impl Authenticator {
    /// May change the login's user name, or rule the login out.
    pub(in crate::authenticate) async fn look_up(&self, login: &mut Login) -> Result<(), Silence> {
        let typed = login.request.user.clone();
        match self.look_up_once(login).await {
            // The user or a base has been renamed, so the name may now mean someone else or no one.
            Err(Silence::Restless) => {
                login.request.user = typed;
                self.look_up_once(login).await
            }
            done => done,
        }
    }

    async fn look_up_once(&self, login: &mut Login) -> Result<(), Silence> {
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
                    && bypasses_directory(&state, login, &self.lazy_plan(&state, login, Some(&user))) =>
            {
                self.rule_out_namesake(&state, login, &user).await
            }
            Some(user) if user.enabled => self.read_again(&state, login, &user).await,
            None if self.needs_newcomer(&state, login) => self.read_newcomer(login).await,
            Some(_) | None => Ok(()),
        }
    }

    /// To a CA, an upstream or a client, a name without a domain may mean the directory's user, and not the local one.
    async fn rule_out_namesake(&self, state: &State, login: &mut Login, user: &User) -> Result<(), Silence> {
        let default = state.default_directory(&login.client).filter(|it| it.enabled);
        let Some(directory) = default.filter(|_| resumed(state, login).is_none()) else {
            return Ok(());
        };
        let (directories, deadline) = (&*self.deps.directories, lookup_deadline(login));
        let typed = received_text(&login.request.user_name).into_owned();
        let spelling = newcomer_spelling(directories, directory, &user.name.name, &typed, deadline).await;
        match directories.find(directory, spelling, deadline).await {
            Ok(_) | Err(DirectoryRefused::Wrong | DirectoryRefused::Account(_)) => {
                login.ruled_out = Some(Failure::AmbiguousName)
            }
            Err(DirectoryRefused::NotFound) => {}
            Err(DirectoryRefused::Unavailable(_) | DirectoryRefused::Down(_)) => return Err(Silence::Directory),
        }
        Ok(())
    }

    /// Whether a name that no user has must be looked up, because no password check will do that.
    fn needs_newcomer(&self, state: &State, login: &Login) -> bool {
        let plan = self.lazy_plan(state, login, None);
        (login.client.allows_logon_without_code() || bypasses_directory(state, login, &plan))
            && self.may_look_up(login, &plan)
    }

    /// Creates a user of a directory who has never logged in.
    async fn read_newcomer(&self, login: &mut Login) -> Result<(), Silence> {
        let state = self.deps.state();
        let Some(name) = login.request.user.clone() else {
            return Ok(());
        };
        let typed = received_text(&login.request.user_name).into_owned();
        let deadline = lookup_deadline(login);
        let Some((directory, person)) = self.find_newcomer(&state, &name, &typed, deadline).await? else {
            return Ok(());
        };
        let suspended = person.suspended();
        match sync_person(&state, &self.deps.keys, &*self.deps.entropy, &directory, person) {
            Ok(sync) => self.continue_as(&state, login, &directory, sync, suspended).await,
            Err(_) => Ok(()),
        }
    }

    /// The entry whose login name this is, unless a user has that name. `typed` is the name before it was folded.
    pub(in crate::authenticate) async fn find_newcomer(
        &self,
        state: &State,
        name: &UserName,
        typed: &str,
        deadline: Instant,
    ) -> Result<Option<(Arc<Directory>, Person)>, Silence> {
        let (name, directories) = (state.meant(name), &*self.deps.directories);
        let directory = state.directory_of_domain(&name.domain);
        let Some(directory) = directory.filter(|it| it.enabled && state.user_by_name(&name).is_none()) else {
            return Ok(None);
        };
        let spelling = newcomer_spelling(directories, directory, &name.name, typed, deadline).await;
        match directories.find(directory, spelling, deadline).await {
            Ok(person) if is_same_name(&person.name, &name.name) => Ok(Some((directory.clone(), person))),
            Ok(_) | Err(DirectoryRefused::Wrong | DirectoryRefused::NotFound | DirectoryRefused::Account(_)) => {
                Ok(None)
            }
            Err(DirectoryRefused::Unavailable(_) | DirectoryRefused::Down(_)) => Err(Silence::Directory),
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
        if !self.may_look_up(login, &self.lazy_plan(state, login, None)) {
            return Ok(None);
        }
        match identify(state, &*self.deps.directories, typed, lookup_deadline(login)).await {
            Identified::User(user) => {
                login.request.user = Some(user.name.clone());
                return Ok(Some(user));
            }
            Identified::Person(directory, person) => {
                let suspended = person.suspended();
                let sync = sync_person(state, &self.deps.keys, &*self.deps.entropy, &directory, *person).ok();
                // Under the plain login name, a user is created once the password has been checked.
                let is_plain = |sync: &SyncPerson| {
                    let login_name = sync.origin.login_name.as_deref();
                    login_name.is_none_or(|it| is_same_name(it, &sync.name.name)) && sync.name == state.meant(typed)
                };
                if let Some(sync) = sync.filter(|sync| !is_plain(sync)) {
                    self.continue_as(state, login, &directory, sync, suspended).await?;
                }
            }
            Identified::Busy => return Err(Silence::Directory),
            // The user who had the name may be gone, and an outage must not bring that user back.
            Identified::Unknown => self.read_refused(state, state.user_by_other_name(typed), login).await,
        }
        Ok(None)
    }

    async fn read_again(&self, state: &State, login: &mut Login, user: &User) -> Result<(), Silence> {
        let Some(directory) = directory_of(state, user) else {
            return Ok(());
        };
        if !self.needs_read(state, login, directory, user) {
            return Ok(());
        }
        let reading = self.read_account(state, directory, user, login.deadline).await?;
        let now = self.deps.state();
        let Some(read) = now.user(user.id) else {
            return Ok(());
        };
        // A passkey identifies its user. A certificate or an upstream vouches only for a name.
        let is_passkey = matches!(login.request.credential, Credential::Passkey { .. });
        if reading.is_found_by_id && read.name != user.name && !is_passkey {
            return Err(Silence::Restless);
        }
        // Without a stamp, the user was not read since the upgrade, so a missing SID says nothing.
        let has_sid = login.request.network.as_ref().is_some_and(|it| it.sid.is_some());
        let is_unread = read.origin.as_ref().is_some_and(|it| it.password.is_none());
        if has_sid && is_unread && read.is_active() && directory.enabled && reading.ruled_out.is_none() {
            return Err(Silence::Directory);
        }
        let is_changed = resumed(state, login).is_some_and(|proof| has_new_password(proof, user, read, reading));
        let is_suspending = read.is_active() && obeys_suspension(state, login);
        login.request.user = Some(read.name.clone());
        login.ruled_out = (reading.ruled_out)
            .or(is_changed.then_some(Failure::PasswordChanged))
            .or(reading.suspended.filter(|_| is_suspending));
        Ok(())
    }

    /// Reads the user after the directory has refused a password for a reason that concerns the account. The refusal
    /// itself is not stored, because directories give the same one for a lock and for a disabled account.
    pub(in crate::authenticate) async fn read_refused_account(&self, login: &Login) {
        let state = self.deps.state();
        let user = login
            .request
            .user
            .as_ref()
            .and_then(|name| state.user_by_name(&state.meant(name)));
        self.read_refused(&state, user, login).await;
    }

    async fn read_refused(&self, state: &State, user: Option<&Arc<User>>, login: &Login) {
        let user = user.filter(|user| user.is_active() && state.level() >= Level::FOURTH);
        if let Some((user, directory)) = user.and_then(|user| Some((user, directory_of(state, user)?)))
            && let Err(silence) = self.read_account(state, directory, user, login.deadline).await
        {
            tracing::debug!(user = %user.name, ?silence, "an account that a directory has refused could not be read");
        }
    }

    fn needs_read(&self, state: &State, login: &Login, directory: &Directory, user: &User) -> bool {
        let plan = self.lazy_plan(state, login, Some(user));
        if !user.is_active() {
            return self.may_look_up(login, &plan);
        }
        // The budget for guesses does not apply here, or using it up would turn the directory's check off.
        let is_due = self.is_read_due(state, directory, user) && !checks_password(login, &plan);
        (is_due || bypasses_directory(state, login, &plan)) && !is_blocked(&plan)
    }

    /// The plan with the login's location, because a rule about places can choose the application.
    fn lazy_plan(&self, state: &State, login: &Login, user: Option<&User>) -> impl LazyPlan {
        LazyCell::new(move || login::plan_for(state, &self.rated(state, login), user))
    }

    fn may_look_up(&self, login: &Login, plan: &impl LazyPlan) -> bool {
        !is_blocked(plan) && self.may_guess_at_directory(login)
    }

    /// Stores what the directory has said, and continues the login as that user.
    async fn continue_as(
        &self,
        state: &State,
        login: &mut Login,
        directory: &Directory,
        sync: SyncPerson,
        suspended: Option<Failure>,
    ) -> Result<(), Silence> {
        let name = sync.name.clone();
        login.request.user = Some(name.clone());
        let is_suspending = sync.origin.active && obeys_suspension(state, login);
        let stored = self.store(state, directory, sync, suspended, login.deadline).await?;
        login.ruled_out = stored.err().or(suspended.filter(|_| is_suspending));
        let now = self.deps.state();
        match now.user_by_name(&name).filter(|_| login.ruled_out.is_none()) {
            Some(user) if needs_password_check(user) && self.needs_read(&now, login, directory, user) => {
                Err(Silence::Directory)
            }
            Some(_) | None => Ok(()),
        }
    }
}

/// Whether the password that a resumed session rests on has changed. `before` and `after` are the user around a read.
fn has_new_password(proof: &Proof, before: &User, after: &User, reading: Reading) -> bool {
    // A login from before the first stamp can only be compared by its time.
    let is_first = proof.password_ms.is_none() || before.origin.as_ref().is_some_and(|it| it.password.is_none());
    let is_later = is_first && (reading.must_change_password || reading.password_set_ms > Some(proof.at_ms));
    proof.has_password && (is_later || after.password_revision != before.password_revision)
}

/// Whether locks and logon hours apply here. They do for certificates and resumed sessions, which replace a password
/// that the directory would refuse.
fn obeys_suspension(state: &State, login: &Login) -> bool {
    let network = login.request.network.as_ref();
    state.level() >= Level::FOURTH && network.is_some_and(|it| it.certificate.is_some() || it.session.is_some())
}

/// The proof of the TLS session that the login resumes.
fn resumed<'a>(state: &'a State, login: &Login) -> Option<&'a Proof> {
    let (_, session) = state.network_session_by_tls(login.request.network.as_ref()?.session?)?;
    Some(&session.proof)
}

/// Whether the directory will check the password in this login, and so read the user.
fn checks_password(login: &Login, plan: &impl LazyPlan) -> bool {
    let is_passkey = matches!(login.request.credential, Credential::Passkey { .. });
    plan.as_ref()
        .is_none_or(|plan| plan.checks_own_password() && !is_passkey)
}

/// Whether a resumed session, a certificate, an upstream or the client replaces the directory's password check.
fn bypasses_directory(state: &State, login: &Login, plan: &impl LazyPlan) -> bool {
    let options = login.client.radius();
    let has_upstream = options.password_upstream.or(options.migration_upstream).is_some();
    let has_certificate = (login.request.network.as_ref()).is_some_and(|it| it.certificate.is_some());
    let is_bypass = |plan: &Plan| plan.has_certificate() || plan.upstream().is_some();
    login.client.is_second_factor_only()
        || resumed(state, login).is_some()
        || ((has_upstream || has_certificate) && plan.as_ref().is_some_and(is_bypass))
}

fn is_blocked(plan: &impl LazyPlan) -> bool {
    (plan.as_ref()).is_none_or(|plan| plan.refused() == Some(Refused::NetworkBlocked))
}

fn lookup_deadline(login: &Login) -> Instant {
    login.deadline.min(Instant::now() + limits::DIRECTORY_LOOKUP)
}

//! Changes that are written to a directory for one of its users: a new password or new contact details. Only what the
//! directory's settings allow is requested.
//!
//! Each request is committed to the log before the directory is asked, because permissions are checked there, and
//! concluded afterwards. The audit therefore shows it even if this node fails. This applies to requests by
//! administrators and by users themselves, whose current password the directory checks.

use std::net::IpAddr;
use std::sync::Arc;

use quorate_core::change::{AskDirectory, AskStage, DirectoryWrite};
use quorate_core::command::OwnPassword;
use quorate_core::{Actor, Change, Directory, Permission, Revision, User};
use quorate_credentials::unusable;
use quorate_message::{Message, msg};
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::Users;
use super::own_password::OwnPasswordChange;
use crate::administer::AdminError;
use crate::administer::LockoutPolicy;
use crate::clients::fields::FieldErrors;
use crate::limits;
use crate::users::passwords::add_broken;

use crate::ports::{Allowed, ChosenBy, Contact, DirectoryRefused, NotChanged, Person};

impl Users {
    /// Sets a directory user's password in the directory, with the rights of its service account.
    pub(super) async fn reset_in_directory(
        &self,
        actor: Actor,
        user: &User,
        expected: Option<Revision>,
        password: Option<Zeroizing<String>>,
        must_change: bool,
    ) -> Result<Arc<User>, AdminError> {
        let directory = self.directory_that_allows(user, |allowed| allowed.reset_passwords)?;
        let password = password.ok_or(AdminError::OfDirectory)?;
        let mut errors = FieldErrors::default();
        add_broken(&mut errors, "password", &unusable(&password));
        let (problem, hint) = (msg::is_not_for_directory_users(), msg::require_change_in_directory());
        errors.require(!must_change, "must_change_password", problem, hint);
        errors.finish()?;
        let what = DirectoryWrite::Password;
        let deadline = Instant::now() + limits::DIRECTORY_CHANGE_DEADLINE;
        let expected = self.check_identity(actor, &directory, user, expected, deadline).await?;
        self.order(actor, user, expected, what).await?;
        let asked = self
            .directory_passwords
            .set(&directory, user, ChosenBy::Administrator, &password, deadline)
            .await;
        self.conclude(actor, user, what, &asked).await;
        asked.map_err(|why| not_changed("password", why))?;
        self.submitter.read_user(user.id)
    }

    /// Changes a user's password in the directory, given the current one. Wrong passwords are counted here too, and a
    /// user who has to wait is not passed on to the directory.
    pub(super) async fn change_own_in_directory(
        &self,
        user: &Arc<User>,
        change: OwnPasswordChange,
    ) -> Result<Arc<User>, AdminError> {
        let directory = self.directory_that_allows(user, |allowed| allowed.change_passwords)?;
        if !user.enabled || !user.is_active() {
            return Err(AdminError::NotAllowed);
        }
        let mut errors = FieldErrors::default();
        add_broken(&mut errors, "new_password", &unusable(&change.new));
        errors.finish()?;
        let ordered = OwnPassword::InDirectory(AskStage::Ordered);
        self.propose_own(user, change.source, ordered).await?;
        // Runs as its own task: the caller may be gone before the directory answers, and the result must still be
        // recorded.
        let (here, former) = (self.clone(), user.clone());
        let asking = tokio::spawn(async move { here.ask_for_owner(&directory, &former, &change).await });
        asking.await.map_err(|_| AdminError::Unknown)??;
        self.submitter.read_user(user.id)
    }

    /// Has the directory check the current password and set the new one, then concludes the request.
    async fn ask_for_owner(
        &self,
        directory: &Directory,
        user: &User,
        change: &OwnPasswordChange,
    ) -> Result<(), AdminError> {
        let deadline = Instant::now() + limits::DIRECTORY_CHANGE_DEADLINE;
        let asked = self
            .directory_passwords
            .set(directory, user, ChosenBy::Owner(&change.old), &change.new, deadline)
            .await;
        if let Err(NotChanged::WrongOld) = asked {
            // Recording the wrong password also concludes the request.
            let counted = self.propose_own(user, change.source, OwnPassword::Wrong).await;
            if counted.is_err() {
                let _ = self.conclude_own(user, change.source, AskStage::Refused).await;
            }
            return Err(counted.err().unwrap_or(AdminError::WrongPassword));
        }
        let written = self.conclude_own(user, change.source, stage_of(&asked)).await;
        match asked {
            Ok(()) => written,
            Err(why) => Err(not_changed("new_password", why)),
        }
    }

    async fn conclude_own(&self, user: &User, source: IpAddr, stage: AskStage) -> Result<(), AdminError> {
        let written = self.propose_own(user, source, OwnPassword::InDirectory(stage)).await;
        written.map_err(|error| not_recorded(user, &error))
    }

    /// Writes contact details to the directory, then synchronises the user from it.
    pub(super) async fn write_contact(
        &self,
        actor: Actor,
        user: &User,
        expected: Option<Revision>,
        contact: Contact,
    ) -> Result<(), AdminError> {
        let directory = self.directory_that_allows(user, |allowed| allowed.write_contacts)?;
        let what = DirectoryWrite::Contact;
        let deadline = Instant::now() + limits::DIRECTORY_CHANGE_DEADLINE;
        let expected = self.check_identity(actor, &directory, user, expected, deadline).await?;
        self.order(actor, user, expected, what).await?;
        let name = user.directory_name();
        let asked = self
            .directories
            .write_contact(&directory, name, &contact, deadline)
            .await;
        self.conclude(actor, user, what, &asked).await;
        asked.map_err(|why| not_changed(if contact.mobile.is_some() { "mobile" } else { "mail" }, why))?;
        let sync = async {
            self.sync_one(&directory, self.person(&directory, user, deadline).await?)
                .await
        };
        sync.await.map_err(|error| not_recorded(user, &error))
    }

    /// Checks that the name still refers to the same person in the directory, and that the person may log in.
    /// Permission was granted for this user, but the directory may have given the name to someone else since.
    ///
    /// If groups decide who may change the user, they are brought up to date. Returns the revision to expect after
    /// that.
    async fn check_identity(
        &self,
        actor: Actor,
        directory: &Directory,
        user: &User,
        expected: Option<Revision>,
        deadline: Instant,
    ) -> Result<Option<Revision>, AdminError> {
        let person = self.person(directory, user, deadline).await?;
        let origin = user.origin.as_ref();
        let is_same = origin.is_some_and(|origin| *origin.unique_id == *person.unique_id);
        if !is_same || !user.is_active() {
            return Err(AdminError::DirectoryRefuses(
                "the user has lost access there, or the name is someone else's now; synchronise first".to_owned(),
            ));
        }
        let state = self.submitter.state();
        if state.filter().is_none() && state.role_mappings().next().is_none() {
            return Ok(expected);
        }
        // The stored groups count too, because a lagging controller may not have the newest ones.
        actor.may_help(&state, Permission::ManageUsers, user.id)?;
        if expected.is_some_and(|it| state.user(user.id).is_none_or(|user| user.revision != it)) {
            return Err(AdminError::Conflict);
        }
        self.sync_one(directory, person).await?;
        Ok(None)
    }

    /// Bypasses the group cache, which may still show a user in a scope that the user has left.
    async fn person(&self, directory: &Directory, user: &User, deadline: Instant) -> Result<Person, AdminError> {
        let found = self
            .directories
            .find_uncached(directory, user.directory_name(), deadline)
            .await;
        found.map_err(|why| match why {
            DirectoryRefused::Unavailable(why) | DirectoryRefused::Down(why) => {
                AdminError::Directory(Message::verbatim(why))
            }
            DirectoryRefused::Wrong | DirectoryRefused::NotFound | DirectoryRefused::Account(_) => {
                AdminError::Directory(msg::directory_user_gone())
            }
        })
    }

    async fn sync_one(&self, directory: &Directory, person: Person) -> Result<(), AdminError> {
        let state = self.submitter.replica.replicated_state();
        let sync = self.submitter.sync_person(&state, directory, person);
        let changes = vec![Change::SyncPerson(sync.map_err(AdminError::DirectoryRefuses)?)];
        let (actor, patience) = (Actor::Directory { id: directory.id }, limits::ADMINISTRATION_DEADLINE);
        self.submitter.apply_all(actor, changes, patience).await
    }

    /// The directory of a user, if it is enabled and its settings allow this kind of change.
    fn directory_that_allows(
        &self,
        user: &User,
        wanted: impl Fn(&Allowed) -> bool,
    ) -> Result<Arc<Directory>, AdminError> {
        let state = self.submitter.state();
        let origin = user.origin.as_ref().ok_or(AdminError::NotFound { what: "directory" })?;
        let directory = state.directory(origin.directory).filter(|directory| directory.enabled);
        let directory = directory.ok_or(AdminError::OfDirectory)?;
        match wanted(&self.directories.allowed(directory)) {
            true => Ok(directory.clone()),
            false => Err(AdminError::OfDirectory),
        }
    }

    async fn order(
        &self,
        actor: Actor,
        user: &User,
        expected: Option<Revision>,
        what: DirectoryWrite,
    ) -> Result<(), AdminError> {
        let change = Change::AskDirectory(AskDirectory {
            user: user.id,
            expected,
            what,
            stage: AskStage::Ordered,
        });
        self.submitter.administer(actor, vec![change]).await
    }

    /// Records the result of a request. Without this record, the audit shows a request with an unknown result.
    async fn conclude(&self, actor: Actor, user: &User, what: DirectoryWrite, asked: &Result<(), NotChanged>) {
        let stage = stage_of(asked);
        let change = Change::AskDirectory(AskDirectory {
            user: user.id,
            expected: None,
            what,
            stage,
        });
        // The change has already happened, so it is recorded whoever is locked out by it.
        let here = self.submitter.with_lockout_policy(LockoutPolicy::Allow);
        if let Err(error) = here.administer(actor, vec![change]).await {
            tracing::warn!(user = %user.name, %error, ?stage, "the result of a directory change could not be recorded");
        }
    }
}

/// The result as the audit records it.
fn stage_of(asked: &Result<(), NotChanged>) -> AskStage {
    match asked {
        Ok(()) => AskStage::Done,
        Err(NotChanged::Unknown(_)) => AskStage::Unknown,
        Err(
            NotChanged::WrongOld | NotChanged::Refused(_) | NotChanged::NotPossible(_) | NotChanged::Unavailable(_),
        ) => AskStage::Refused,
    }
}

/// The directory made the change, but the cluster could not record it. The caller must not be told that nothing was
/// changed.
fn not_recorded(user: &User, error: &AdminError) -> AdminError {
    tracing::warn!(user = %user.name, %error, "a directory made a change that could not be recorded in the cluster");
    AdminError::Unknown
}

fn not_changed(field: &str, why: NotChanged) -> AdminError {
    match why {
        NotChanged::WrongOld => AdminError::WrongPassword,
        NotChanged::Refused(problem) => AdminError::field(field, problem, msg::directory_rules_apply()),
        NotChanged::NotPossible(why) => AdminError::DirectoryRefuses(why),
        NotChanged::Unavailable(why) => AdminError::Directory(Message::verbatim(why)),
        NotChanged::Unknown(why) => {
            tracing::warn!(
                why,
                "a directory did not answer a change request; the change may have been made"
            );
            AdminError::Unknown
        }
    }
}

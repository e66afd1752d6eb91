//! The new password: checked when it is chosen, and written once everything is proven.
//!
//! Previous passwords are compared only then. Before, "you have used this one" would let anyone who reads the mailbox
//! test guesses at the current password.

use std::sync::Arc;

use quorate_core::change::AskStage;
use quorate_core::command::ResetStep;
use quorate_core::{Origin, ResetStage, User};
use quorate_credentials::{BrokenRule, broken_rules, in_normal_form};
use quorate_message::Message;
use quorate_queue::Lane;
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::{Progress, SessionRefused, Sessions, Ticket};
use crate::limits;
use crate::ports::hash_queue::HashRefused;
use crate::ports::{ChosenBy, DirectoryRefused, NotChanged};
use crate::users::directory_passwords::DirectoryPasswords;
use crate::users::passwords::{History, sentences, verifier_aad};

/// Why a password was not taken. Unless the reset has ended, the user can try again.
#[derive(Debug, thiserror::Error)]
pub enum ResetPasswordError {
    /// It breaks rules of the policy: one sentence for each.
    #[error("the password breaks a rule: {0:?}")]
    Unfit(Vec<Message>),
    #[error(transparent)]
    Directory(#[from] NotChanged),
    #[error("this node cannot hash a password at the moment")]
    Busy,
    #[error(transparent)]
    Refused(#[from] SessionRefused),
}

impl From<HashRefused> for ResetPasswordError {
    fn from(_: HashRefused) -> Self {
        Self::Busy
    }
}

impl Sessions {
    /// Puts a password that follows the rules into the ticket, and has the second code asked for if it is still due.
    ///
    /// # Errors
    /// [`ResetPasswordError`].
    pub async fn choose_password(
        self: &Arc<Self>,
        ticket: &mut Ticket,
        progress: &Progress,
        password: &str,
    ) -> Result<(), ResetPasswordError> {
        let (user, profile) = (progress.user.as_ref().ok_or(SessionRefused::Ended)?, &progress.profile);
        let rules = self.deps.state().policy().passwords;
        self.refuse_unfit(ticket, &broken_rules(&rules, &user.name, password))
            .await?;
        ticket.password = Zeroizing::new(password.to_owned());
        if progress.reset.stage == ResetStage::Password {
            let message = self
                .reset_message(profile, user, profile.code_expiry_s)
                .map_err(|_| SessionRefused::Ended)?;
            self.step(ticket, ResetStep::Choose(ticket.digest(&message.code)))
                .await?;
            tokio::spawn(self.clone().send_if_asked(ticket.clone(), message));
        }
        Ok(())
    }

    /// Takes the password out of the ticket and writes it. Does nothing without one, or before everything is proven.
    ///
    /// # Errors
    /// [`ResetPasswordError`].
    pub async fn write_password(&self, ticket: &mut Ticket) -> Result<(), ResetPasswordError> {
        let Progress { reset, user, .. } = self.reset_progress(ticket).await?;
        let is_due = matches!(reset.stage, ResetStage::Proven { .. }) && reset.is_open_at(self.now_ms());
        let Some(user) = user.filter(|_| is_due && !ticket.password.is_empty()) else {
            return Ok(());
        };
        let password = std::mem::take(&mut ticket.password);
        match &user.origin {
            None => self.write_here(ticket, &user, &password).await,
            Some(origin) => self.write_there(ticket, &user, origin, &password).await,
        }
    }

    async fn write_here(&self, ticket: &Ticket, user: &User, password: &str) -> Result<(), ResetPasswordError> {
        let (deps, deadline) = (&self.deps, Instant::now() + limits::ADMINISTRATION_DEADLINE);
        let lane = Lane {
            client: quorate_core::ClientId::RESET.0,
            user: user.id.0,
            ..Lane::ADMINISTRATION
        };
        let normalised = in_normal_form(password.as_bytes());
        let rules = deps.state().policy().passwords;
        let history = History::open(&deps.keys, &rules, user).map_err(|_| ResetPasswordError::Busy)?;
        let used = history.check(&deps.hashes, lane, &normalised, deadline).await?;
        self.refuse_unfit(ticket, used.as_slice()).await?;
        let aad = verifier_aad(user.id);
        let verifier = deps.seal_password(aad, password.as_bytes(), lane, deadline).await?;
        self.step(ticket, ResetStep::Set(verifier)).await?;
        Ok(())
    }

    async fn write_there(
        &self,
        ticket: &Ticket,
        user: &User,
        origin: &Origin,
        password: &Zeroizing<String>,
    ) -> Result<(), ResetPasswordError> {
        let state = self.step(ticket, ResetStep::InDirectory(AskStage::Ordered)).await?;
        let directory = state.directory(origin.directory).ok_or(SessionRefused::Ended)?;
        let (directories, name) = (&self.deps.directories, user.directory_name());
        let is_allowed = directories.allowed(directory).reset_passwords;
        let deadline = Instant::now() + limits::DIRECTORY_CHANGE_DEADLINE;
        let written = match directories.find(directory, name, deadline).await {
            Ok(person) if is_allowed && person.active && *person.unique_id == *origin.unique_id => {
                DirectoryPasswords::new(&self.deps)
                    .set(directory, user, ChosenBy::Recovery, password, deadline)
                    .await
            }
            Err(DirectoryRefused::Unavailable(why) | DirectoryRefused::Down(why)) => Err(NotChanged::Unavailable(why)),
            _ => Err(NotChanged::NotPossible(
                "resets are off, the user is disabled, or the name is someone else's".to_owned(),
            )),
        };
        let stage = match &written {
            Ok(()) => AskStage::Done,
            Err(NotChanged::Unknown(_)) => AskStage::Unknown,
            Err(_) => AskStage::Refused,
        };
        if let Err(error) = &written {
            tracing::warn!(user = %user.name, %error, "a directory did not confirm a password reset");
        }
        let recorded = self.step(ticket, ResetStep::InDirectory(stage)).await;
        written?;
        recorded.map_err(|why| NotChanged::Unknown(why.to_string()))?;
        Ok(())
    }

    async fn refuse_unfit(&self, ticket: &Ticket, broken: &[BrokenRule]) -> Result<(), ResetPasswordError> {
        if broken.is_empty() {
            return Ok(());
        }
        self.step(ticket, ResetStep::Unfit).await?;
        Err(ResetPasswordError::Unfit(sentences(broken)))
    }
}

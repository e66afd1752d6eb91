//! Remembered passwords: those that a directory accepted, kept for the time when none of its controllers answers.
//!
//! A verifier is written again after a quarter of its lifetime, or when a different password was accepted. To find out
//! whether the remembered password is the current one, a node compares them once and then keeps a digest that only this
//! process can compute. The log decides whether a verifier may be used ([`quorate_core::Directory::recalled`]).
//!
//! Caveat: a user who changes the password in the directory and does not log in here before the outage can only log in
//! with the old one, for as long as it is kept.

use std::collections::BTreeMap;
use std::hash::BuildHasher;

use quorate_core::command::RememberPassword;
use quorate_core::login::{CheckPassword, DirectoryVerdict};
use quorate_core::{Command, Directory, RememberedPassword, State, User, UserId};
use quorate_credentials::in_normal_form;
use quorate_queue::Ticket;
use quorate_seal::Field;
use tokio::time::Instant;
use zeroize::Zeroizing;

use crate::authenticate::evaluate::Performed;
use crate::authenticate::{Authenticator, Login, Silence};
use crate::limits;
use crate::ports::aad;

/// Passwords that this process knows to be remembered: for each user, a digest of the password and its time.
#[derive(Default)]
pub(in crate::authenticate) struct Remembered(BTreeMap<UserId, u64>);

impl Remembered {
    fn note(&mut self, user: UserId, digest: u64) {
        if self.0.len() >= limits::REMEMBERED_USERS && !self.0.contains_key(&user) {
            // Clearing costs only one more comparison per user.
            self.0.clear();
        }
        self.0.insert(user, digest);
    }
}

impl Authenticator {
    /// Checks a password against the remembered one, because the directory is down.
    pub(in crate::authenticate) async fn recall(&self, login: &Login, check: CheckPassword) -> Performed {
        let (user, remembered) = check.user().zip(check.recalled()).ok_or(Silence::Directory)?;
        let verifier = self.open_verifier(Field::RememberedPassword, user, &remembered.verifier)?;
        let typed = in_normal_form(check.candidate());
        let says = match self.verify_password(login, verifier, typed).await? {
            true => DirectoryVerdict::Recalled,
            false => DirectoryVerdict::Wrong,
        };
        Ok(check.answer_of_directory(says))
    }

    /// Remembers an accepted password if the directory's settings say so and it is not remembered yet. The login does
    /// not fail if this fails.
    pub(in crate::authenticate) async fn remember(
        &self,
        state: &State,
        login: &Login,
        directory: &Directory,
        check: &CheckPassword,
    ) {
        let user = check.user().and_then(|user| state.user(user));
        let Some(user) = user.filter(|_| directory.memory.hours > 0) else {
            return;
        };
        let deadline = login.deadline.min(Instant::now() + limits::REMEMBER_PATIENCE);
        let (ticket, typed) = (self.ticket(login), in_normal_form(check.candidate()));
        if self
            .is_remembered(directory, user, &typed, ticket.clone(), deadline)
            .await
        {
            return;
        }
        let aad = aad(Field::RememberedPassword, user.id.0);
        let Ok(verifier) = self.deps.seal_password(aad, &typed, ticket, deadline).await else {
            return;
        };
        let command = Command::RememberPassword(RememberPassword {
            user: user.id,
            password_revision: user.password_revision,
            directory: directory.id,
            directory_revision: directory.revision,
            verifier,
        });
        if let Err(error) = self.deps.propose(&command, deadline).await {
            tracing::debug!(user = %user.name, ?error, "a password could not be remembered for directory outages");
        }
    }

    async fn is_remembered(
        &self,
        directory: &Directory,
        user: &User,
        typed: &Zeroizing<Vec<u8>>,
        ticket: Ticket,
        deadline: Instant,
    ) -> bool {
        let now_ms = self.deps.now_ms();
        let is_young = |held: &&RememberedPassword| now_ms < held.at_ms.saturating_add(directory.memory_ms() / 4);
        let Some(held) = directory.recalled(user, now_ms).filter(is_young) else {
            return false;
        };
        let digest = self.lanes.hash_one((held.at_ms, &**typed));
        if self.remembered.lock().0.get(&user.id) == Some(&digest) {
            return true;
        }
        let Ok(verifier) = self.open_verifier(Field::RememberedPassword, user.id, &held.verifier) else {
            return false;
        };
        match self.deps.hashes.verify(ticket, verifier, typed.clone(), deadline).await {
            Ok(true) => {
                self.remembered.lock().note(user.id, digest);
                true
            }
            Ok(false) => false,
            // Overloaded: leave it to a later login.
            Err(_) => true,
        }
    }
}

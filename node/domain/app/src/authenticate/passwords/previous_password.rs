//! A password that a directory has accepted may be the previous one: Active Directory accepts both for an hour after a
//! change, and its answer does not say which of them it was.
//!
//! If Quorate made the change, the password must also match the verifier of the new one. If the change was made
//! elsewhere, the login continues, but no password is remembered for outages until that hour is over.

use quorate_chap::{NtHash, Response};
use quorate_core::command::{NotePasswordChange, RecentPassword};
use quorate_core::limits::PREVIOUS_PASSWORD_MS;
use quorate_core::login::{CheckPassword, DirectoryVerdict};
use quorate_core::{Command, Directory, Level, State, UserId};
use quorate_credentials::in_normal_form;
use quorate_seal::Field;
use tokio::time::Instant;

use crate::authenticate::evaluate::Performed;
use crate::authenticate::{Authenticator, Login};
use crate::limits;

impl Authenticator {
    /// Continues a login whose password the directory has accepted, unless it is known to be the previous one. `set_ms`
    /// is when the directory says that the user's password was set.
    pub(in crate::authenticate) async fn accept_if_current(
        &self,
        state: &State,
        login: &Login,
        directory: &Directory,
        check: CheckPassword,
        set_ms: Option<u64>,
    ) -> Performed {
        let (Some(user), now_ms) = (check.user(), self.deps.now_ms()) else {
            return Ok(check.answer_of_directory(DirectoryVerdict::Wrong));
        };
        // An earlier time comes from a controller that the change has not reached yet.
        let is_latest = |recent: &&RecentPassword| set_ms.is_none_or(|set_ms| set_ms <= recent.set_ms);
        let recent = state.recent_password(user, now_ms).filter(is_latest);
        let verifier = recent.map(|it| self.open_verifier(Field::RecentPassword, user, &it.verifier));
        let verifier = verifier.transpose()?;
        // Without the clear text, there is nothing to remember. Nodes of earlier releases kept no NT hash.
        if let Some(response) = login.response() {
            let is_previous = match (response, verifier.as_ref().and_then(|it| it.nt_hash())) {
                (Response::MsChapV2(mschap), Some(hash)) => mschap.verify(&NtHash(*hash)).is_none(),
                _ => false,
            };
            let verdict = if is_previous {
                DirectoryVerdict::Wrong
            } else {
                DirectoryVerdict::Right
            };
            return Ok(check.answer_of_directory(verdict));
        }
        let set_ms = set_ms.filter(|_| self.deps.directories.accepts_previous_password(directory));
        if let Some(verifier) = verifier {
            let typed = in_normal_form(check.candidate());
            if !self.verify_password(login, verifier, typed).await? {
                return Ok(check.answer_of_directory(DirectoryVerdict::Wrong));
            }
        } else if set_ms.is_some_and(|set_ms| now_ms < set_ms.saturating_add(PREVIOUS_PASSWORD_MS)) {
            self.forget_previous(state, login, user).await;
            return Ok(check.answer_of_directory(DirectoryVerdict::Right));
        }
        self.remember(state, login, directory, &check).await;
        Ok(check.answer_of_directory(DirectoryVerdict::Right))
    }

    /// Forgets the password that was remembered before the change. If this fails, the next login tries again.
    async fn forget_previous(&self, state: &State, login: &Login, user: UserId) {
        if state.level() < Level::THIRD || state.user(user).is_none_or(|user| user.remembered.is_none()) {
            return;
        }
        let command = Command::NotePasswordChange(NotePasswordChange {
            user,
            password: None,
            voids_proofs: false,
            set_ms: None,
        });
        let deadline = login.deadline.min(Instant::now() + limits::REMEMBER_PATIENCE);
        if let Err(error) = self.deps.propose(&command, deadline).await {
            tracing::debug!(%user, ?error, "a previous password could not be forgotten");
        }
    }
}

//! Passwords hashed by another product: after the first successful check, they are rehashed with our own verifier.
//!
//! This happens only after an accept or a challenge, which reveal anyway that the password was right. After a delay, or
//! after a right password with a wrong code, the duration of the next login must not reveal it. Rehashing runs in the
//! background: the login neither waits for it nor fails because of it. If it fails, the next login tries again. The log
//! decides whether the password is still the one that was checked.

use quorate_core::command::RehashPassword;
use quorate_core::login::CheckPassword;
use quorate_core::{Command, Revision, State, UserId};
use quorate_credentials::in_normal_form;
use quorate_seal::PasswordVerifier;
use tokio::time::Instant;
use zeroize::Zeroizing;

use crate::authenticate::{Authenticator, Decision, Login};
use crate::limits;
use crate::users::passwords::verifier_aad;

/// A right password whose verifier wraps another product's hash.
pub(in crate::authenticate) struct ForeignPassword {
    user: UserId,
    password_revision: Revision,
    typed: Zeroizing<Vec<u8>>,
}

impl Login {
    /// Remembers a right password that has to be rehashed.
    pub(in crate::authenticate) fn note_foreign(
        &self,
        state: &State,
        check: &CheckPassword,
        verifier: &PasswordVerifier,
    ) {
        let user = check.user().and_then(|user| state.user(user));
        let typed = in_normal_form(check.candidate());
        if let Some(user) = user.filter(|_| verifier.is_replaced_by(&typed)) {
            *self.foreign.lock() = Some(ForeignPassword {
                user: user.id,
                password_revision: user.password_revision,
                typed,
            });
        }
    }
}

impl Authenticator {
    /// Rehashes a password that was right in this login with Argon2id only, in the background.
    pub(in crate::authenticate) fn replace_foreign(&self, login: &Login, decision: &Decision) {
        let tells = matches!(decision, Decision::Accept(_) | Decision::Challenge { .. });
        let Some(foreign) = login.foreign.lock().take().filter(|_| tells) else {
            return;
        };
        // Uses a lane of its own, so that the user's next login does not wait.
        let mut lane = self.lane(login);
        lane.user = !lane.user;
        let (deps, user) = (self.deps.clone(), foreign.user);
        let deadline = Instant::now() + limits::REHASH_DEADLINE;
        tokio::spawn(async move {
            let sealing = deps.seal_password(verifier_aad(user), &foreign.typed, lane, deadline);
            let Ok(verifier) = sealing.await else {
                return;
            };
            let command = Command::RehashPassword(RehashPassword {
                user,
                password_revision: foreign.password_revision,
                verifier,
            });
            if let Err(error) = deps.propose(&command, deadline).await {
                tracing::debug!(
                    %user, ?error,
                    "an imported password hash could not be replaced; the next login tries again"
                );
            }
        });
    }
}

//! Passwords hashed by another product: after the first successful check, they are rehashed with our own verifier.
//!
//! This happens only after an accept or a challenge, which reveal anyway that the password was right. After a delay, or
//! after a right password with a wrong code, the duration of the next login must not reveal it. Rehashing runs in the
//! background: the login neither waits for it nor fails because of it. If it fails, the next login tries again. The log
//! decides whether the password is still the one that was checked.

use std::sync::Arc;

use quorate_core::command::RehashPassword;
use quorate_core::login::CheckPassword;
use quorate_core::{Command, Revision, State, UserId};
use quorate_seal::PasswordVerifier;
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::{Authenticator, Decision, Login};
use crate::hash_queue::HashLane;
use crate::limits;
use crate::passwords::{in_normal_form, verifier_aad};
use crate::ports::random;
use crate::propose::propose_until_known;

/// A right password whose verifier wraps another product's hash.
pub(super) struct ForeignPassword {
    user: UserId,
    password_revision: Revision,
    typed: Zeroizing<Vec<u8>>,
}

impl Login {
    /// Remembers a right password that has to be rehashed.
    pub(super) fn note_foreign(&self, state: &State, check: &CheckPassword, verifier: &PasswordVerifier) {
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
    pub(super) fn replace_foreign(&self, login: &Login, decision: &Decision) {
        let tells = matches!(decision, Decision::Accept | Decision::Challenge { .. });
        let Some(foreign) = login.foreign.lock().take().filter(|_| tells) else {
            return;
        };
        let ForeignPassword {
            user,
            password_revision,
            typed,
        } = foreign;
        // Uses a lane of its own, so that the user's next login does not wait.
        let lane = self.lane(login);
        let lane = HashLane {
            user: !lane.user,
            ..lane
        };
        let (replica, keys, hashes) = (
            Arc::clone(&self.replica),
            Arc::clone(&self.keys),
            Arc::clone(&self.hashes),
        );
        let (salt, nonce) = (random(&*self.entropy), random(&*self.entropy));
        let deadline = Instant::now() + limits::REHASH_DEADLINE;
        tokio::spawn(async move {
            let Ok(own) = hashes.compute(lane, typed, salt, deadline).await else {
                return;
            };
            let command = Command::RehashPassword(RehashPassword {
                user,
                password_revision,
                verifier: keys.seal(nonce, verifier_aad(user), &own.encode()).into(),
            });
            if let Err(error) = propose_until_known(&*replica, &command, deadline).await {
                tracing::debug!(
                    %user, ?error,
                    "an imported password hash could not be replaced; the next login tries again"
                );
            }
        });
    }
}

//! Whether a user has used a password recently: one Argon2id computation for each earlier password, one after the
//! other, through the hash queue.
//!
//! The policy limits their number, up to [`quorate_core::limits::PASSWORD_HISTORY_MAX`]. All are computed even after a
//! match, so that the duration reveals nothing.

use std::sync::Arc;

use quorate_core::{PasswordRules, Sealed, User, UserId};
use quorate_credentials::BrokenRule;
use quorate_queue::Ticket;
use quorate_seal::{Aad, Field, KeyRing, PasswordVerifier, SealError};
use tokio::time::Instant;
use zeroize::Zeroizing;

use crate::ports::aad;
use crate::ports::hash_queue::{HashQueue, HashRefused};

/// The opened verifiers of a user's last passwords.
pub(crate) struct History {
    verifiers: Vec<Arc<PasswordVerifier>>,
    last: u8,
}

/// The associated data that a user's verifiers are sealed with, both the current and the previous ones.
pub(crate) const fn verifier_aad(user: UserId) -> Aad {
    aad(Field::UserPassword, user.0)
}

impl History {
    /// Opens as many verifiers as the rules require. The user may have fewer, or more if the rules were stricter
    /// before.
    ///
    /// # Errors
    /// [`SealError`] if one of them cannot be opened on this node.
    pub(crate) fn open(keys: &KeyRing, rules: &PasswordRules, user: &User) -> Result<Self, SealError> {
        let sealed = user.password.iter().chain(&user.former_passwords);
        let open = |sealed: &Sealed| -> Result<Arc<PasswordVerifier>, SealError> {
            let bytes = keys.open(verifier_aad(user.id), sealed.as_bytes())?;
            let verifier = PasswordVerifier::decode(&bytes).map_err(|_| SealError::NotAuthentic)?;
            Ok(Arc::new(verifier))
        };
        Ok(Self {
            verifiers: sealed
                .take(usize::from(rules.history))
                .map(open)
                .collect::<Result<_, _>>()?,
            last: rules.history,
        })
    }

    /// The broken rule if the password is one of them. It must be in normal form.
    ///
    /// # Errors
    /// [`HashRefused`].
    pub(crate) async fn check(
        &self,
        hashes: &HashQueue,
        ticket: impl Into<Ticket>,
        password: &[u8],
        deadline: Instant,
    ) -> Result<Option<BrokenRule>, HashRefused> {
        let (ticket, mut used) = (ticket.into(), false);
        for verifier in &self.verifiers {
            let password = Zeroizing::new(password.to_vec());
            used |= hashes
                .verify(ticket.clone(), verifier.clone(), password, deadline)
                .await?;
        }
        Ok(used.then_some(BrokenRule::Used(self.last)))
    }
}

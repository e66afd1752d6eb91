//! Replaces another product's password hash by a verifier of our own. Issued by the node that found the password right.
//!
//! No revision changes, because the password stays the same; logins that are being judged meanwhile continue. If the
//! password was changed first, that change wins. If two nodes received the password at once, one of them is enough.

use minicbor::{Decode, Encode};

use crate::{
    commands::decide::Decided,
    stored::{
        event::{Event, UserEvent},
        state::State,
    },
    values::{
        ids::{Revision, Sealed, UserId},
        outcome::{Field, Refusal},
        require::{is_sealed, require},
    },
};

/// A password that is still checked by another product's hash was right.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RehashPassword {
    #[n(0)]
    pub user: UserId,
    /// The revision of the password that was right.
    #[n(1)]
    pub password_revision: Revision,
    /// Our own sealed verifier of the same password.
    #[n(2)]
    pub verifier: Sealed,
}

impl RehashPassword {
    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        let user = state.user(self.user).ok_or(Refusal::NotFound)?;
        Refusal::Stale.unless(user.password_revision == self.password_revision)?;
        require(is_sealed(&self.verifier), Field::Password)?;
        let event = Event::User(UserEvent::PasswordRehashed {
            user: user.id,
            verifier: self.verifier.clone(),
        });
        let events = if user.foreign_password { vec![event] } else { Vec::new() };
        Ok(Decided::done(state.revision(), events))
    }
}

//! Remembers a password that a directory has accepted, for times when none of its controllers answers. Issued by the
//! node that asked the directory.
//!
//! No revision changes, so logins that are being judged meanwhile continue. The revisions that the directory's answer
//! was based on are checked: after passwords were forgotten or changed, an older answer is refused.

use minicbor::{Decode, Encode};

use crate::{
    commands::decide::Decided,
    stored::{
        configured::{DirectoryId, RememberedPassword},
        event::{Event, UserEvent},
        state::State,
    },
    values::{
        ids::{Revision, Sealed, UserId},
        outcome::{Field, Refusal},
        require::{is_sealed, require},
    },
};

/// A directory has accepted a password.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RememberPassword {
    #[n(0)]
    pub user: UserId,
    /// The revision of the user's password at that time.
    #[n(1)]
    pub password_revision: Revision,
    #[n(2)]
    pub directory: DirectoryId,
    /// The revision of the directory at that time.
    #[n(3)]
    pub directory_revision: Revision,
    /// The sealed verifier.
    #[n(4)]
    pub verifier: Sealed,
}

impl RememberPassword {
    pub(crate) fn decide(&self, state: &State, now_ms: u64) -> Result<Decided, Refusal> {
        let user = state.user(self.user).ok_or(Refusal::NotFound)?;
        let directory = state.directory(self.directory).ok_or(Refusal::NotFound)?;
        let origin = user.origin.as_ref().filter(|origin| origin.directory == self.directory);
        Refusal::Stale.unless(origin.is_some() && directory.revision == self.directory_revision)?;
        Refusal::Stale.unless(user.password_revision == self.password_revision)?;
        if !directory.enabled || directory.memory.hours == 0 || !user.enabled || !user.is_active() {
            return Err(Refusal::NotAllowed);
        }
        require(is_sealed(&self.verifier), Field::Password)?;
        let held = user.remembered.as_ref();
        let is_again = held.is_some_and(|held| held.verifier == self.verifier);
        let remembered = RememberedPassword {
            verifier: self.verifier.clone(),
            at_ms: now_ms,
        };
        let event = Event::User(UserEvent::PasswordRemembered {
            user: user.id,
            remembered,
        });
        let events = if is_again { Vec::new() } else { vec![event] };
        Ok(Decided::done(state.revision(), events))
    }
}

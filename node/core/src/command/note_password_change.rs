//! Notes that a user's password has changed in a directory that accepts the previous one for a while, as Active
//! Directory does. Issued by the node that made the change, or that noticed it during a login.
//!
//! The directory's answer does not say which of the two passwords it has accepted. If the change was made through
//! Quorate, the cluster keeps a verifier of the new password for that time, and a login must also match that verifier.
//! In either case, the remembered password is the previous one and is forgotten.

use minicbor::{Decode, Encode};

use crate::{
    change::{is_sealed, require},
    decide::Decided,
    event::{AdminEvent, Event, UserEvent},
    ids::{Sealed, UserId},
    limits,
    outcome::{Field, Refusal},
    state::State,
};

/// A user's password has changed in the directory.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct NotePasswordChange {
    #[n(0)]
    pub user: UserId,
    /// The new password, if the change was made through Quorate.
    #[n(1)]
    pub password: Option<RecentPassword>,
    /// Whether to void what the previous password has proven so far. A user's own change leaves that to the command
    /// that concludes it.
    #[n(2)]
    pub voids_proofs: bool,
}

/// A password that Quorate has recently set in a directory.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RecentPassword {
    /// The sealed verifier.
    #[n(0)]
    pub verifier: Sealed,
    /// When it was set, in ms since 1970 by the directory's clock. If the directory reports a later time, the password
    /// has been changed again there, and this verifier no longer applies.
    #[n(1)]
    pub set_ms: u64,
}

impl NotePasswordChange {
    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        let user = state.user(self.user).filter(|user| user.origin.is_some());
        let user = user.ok_or(Refusal::NotFound)?;
        let mut events = vec![Event::User(UserEvent::PasswordForgotten { user: user.id })];
        let Some(password) = &self.password else {
            return Ok(Decided::done(state.revision(), events));
        };
        require(is_sealed(&password.verifier), Field::Password)?;
        let recent = &state.memory().recent_passwords;
        match recent.find(&user.id) {
            // The command was proposed again, or the note of a later change has overtaken it.
            Some(held) if held == password || held.set_ms > password.set_ms => {
                return Ok(Decided::done(state.revision(), Vec::new()));
            }
            None if recent.len() >= limits::RECENT_PASSWORDS => return Err(Refusal::LimitReached),
            Some(_) | None => {}
        }
        events.push(Event::User(UserEvent::RecentPasswordKept(user.id, password.clone())));
        if !self.voids_proofs {
            return Ok(Decided::done(state.revision(), events));
        }
        let revision = state.next_revision();
        events.push(Event::Admin(AdminEvent::RevisionSpent(revision)));
        events.push(Event::user_saved(user.without_password_proofs(revision)));
        Ok(Decided::done(revision, events))
    }
}

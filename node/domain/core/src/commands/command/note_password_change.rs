//! Notes that a user's password has changed in a directory. Issued by the node that made the change, or that noticed it
//! during a login. The remembered password is the previous one, and is forgotten.
//!
//! Active Directory accepts the previous password for a while, and its answer does not say which of the two it has
//! accepted. If the change was made through Quorate, the cluster keeps a verifier of the new password for that time, and
//! a login must also match that verifier.

use minicbor::{Decode, Encode};

use crate::{
    commands::decide::Decided,
    limits,
    stored::{
        configured::PasswordStamp,
        event::{AdminEvent, Event, UserEvent},
        records::User,
        state::{RecentPassword, State},
    },
    values::{
        ids::UserId,
        level::Level,
        outcome::{Field, Refusal},
        require::{is_sealed, require},
    },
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
    /// [`PasswordStamp::set_ms`] of a password that was set through Quorate. The next read of the user then finds no
    /// change, and keeps the sessions that were started with the new password.
    #[n(3)]
    pub set_ms: Option<u64>,
}

impl NotePasswordChange {
    /// See [`crate::Command::required_level`].
    pub(crate) fn required_level(&self) -> Level {
        self.set_ms.map_or(Level::THIRD, |_| Level::FOURTH)
    }

    pub(crate) fn decide(&self, state: &State) -> Result<Decided, Refusal> {
        let user = state.user(self.user).filter(|user| user.origin.is_some());
        let user = user.ok_or(Refusal::NotFound)?;
        let mut events = vec![Event::User(UserEvent::PasswordForgotten { user: user.id })];
        if let Some(password) = &self.password {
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
        }
        let stamped = self.stamped(user);
        if !self.voids_proofs || (self.password.is_none() && stamped.is_none()) {
            events.extend(stamped.map(Event::user_saved));
            return Ok(Decided::done(state.revision(), events));
        }
        let (user, revision) = (stamped.as_ref().unwrap_or(user), state.next_revision());
        events.push(Event::Admin(AdminEvent::RevisionSpent(revision)));
        events.push(Event::user_saved(user.without_password_proofs(revision)));
        Ok(Decided::done(revision, events))
    }

    /// The user with the stamp of the new password, unless that one or a later one is stored already.
    fn stamped(&self, user: &User) -> Option<User> {
        let stamp = PasswordStamp {
            set_ms: self.set_ms?,
            must_change: false,
        };
        let mut user = user.clone();
        user.remembered = None;
        let stored = user.origin.as_mut()?.password.replace(stamp);
        let is_new = stored.is_none_or(|stored| stored != stamp && stored.set_ms <= stamp.set_ms);
        is_new.then_some(user)
    }
}

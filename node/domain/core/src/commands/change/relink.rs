//! Linking a user to another entry of the same directory, after the account was recreated or the directory rebuilt.
//!
//! A synchronisation never does this by itself, because the new entry may belong to someone else of the same name. The
//! holder of that entry then passes the user's password check and can receive the user's codes, so only a super admin
//! may decide it. Only the link changes here: the attributes follow by [`super::SyncPerson`], with its notices and its
//! waiting period for changed addresses.

use minicbor::{Decode, Encode};

use crate::{
    audit::ChangeKind,
    change::{
        Decide, Effect, Terms,
        user::{expected_user, saved},
    },
    names,
    stored::{event::Event, permissions::Permission, records::Role, state::State},
    values::{
        ids::{Revision, UserId},
        level::Level,
        outcome::{Field, Refusal},
        require::{require, require_free},
    },
};

/// Links a directory user to the entry with another unique ID. The user keeps all tokens.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct RelinkUser {
    #[n(0)]
    pub user: UserId,
    /// The expected revision; none accepts any.
    #[n(1)]
    pub expected: Option<Revision>,
    /// The unique ID of the new entry.
    #[n(2)]
    pub unique_id: Box<str>,
}

impl Decide for RelinkUser {
    fn required_level(&self) -> Level {
        Level::THIRD
    }

    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::RelinkUser, Permission::ManageDirectories)
            .of(self.user)
            .with_role(Some(Role::SuperAdmin))
    }

    /// The new revision of the password ends sessions, trusted browsers, resets and logins that are under way.
    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let mut user = expected_user(state, self.user, self.expected)?.without_password_proofs(revision);
        let has_mapped_role = user.mapped_role.is_some();
        let origin = user.origin.as_deref_mut().ok_or(Refusal::NotFound)?;
        let is_id = !self.unique_id.is_empty() && names::is_label(&self.unique_id);
        require(is_id, Field::Attributes)?;
        let holder = state.person(origin.directory, &self.unique_id);
        require_free(holder.map(|holder| holder.id), user.id)?;
        origin.unique_id = self.unique_id.clone();
        (origin.password, origin.sid) = (None, None);
        // The groups of the previous entry must not give a role to the holder of the new one.
        if has_mapped_role {
            (origin.groups, origin.groups_known_until) = (Box::default(), Some(Revision(0)));
        }
        user.void_accepts();
        let resumed = state.resume_restrictions(&mut user);
        // The new entry's password was counted as wrong for as long as the link was missing.
        Ok(saved(user).with(resumed).with([Event::delays_forgotten(self.user)]))
    }
}

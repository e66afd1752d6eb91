//! The automatic invitation of a directory's new user, or of a user who signs in without one. The email is sent only by
//! the node whose change is accepted.

use minicbor::{Decode, Encode};

use crate::{
    audit::ChangeKind,
    change::{CreateToken, Decide, Effect, Terms},
    plan::is_in_any,
    stored::{
        configured::DirectoryId,
        event::{Event, UserEvent},
        permissions::Permission,
        records::{TokenKind, User},
        state::State,
    },
    values::{
        ids::Revision,
        level::{Level, LevelRule},
        outcome::{Field, Refusal},
        require::require,
    },
};

/// Gives a user who waits for an automatic invitation a registration code, which ends the wait.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct InviteNewUser {
    /// The registration code that is emailed.
    #[n(0)]
    pub code: CreateToken,
}

impl Decide for InviteNewUser {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::InviteNewUser, Permission::ManageTokens).of(self.code.user)
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let user = state.user(self.code.user).ok_or(Refusal::NotFound)?;
        let is_emailed = self.code.kind == TokenKind::Registration && self.code.verified && !self.code.hint.is_empty();
        require(is_emailed, Field::Hint)?;
        // The warning of a deadline has its own note, which only one node can make.
        let is_warning = user.deadline_notes().warning.is_some_and(|it| !it.is_confirmed);
        Refusal::Conflict
            .unless(is_warning || state.awaits_invitation(user) || state.invites_at_sign_in(user, state.stamp().ms))?;
        let mut effect = self.code.decide(state, revision)?;
        if state.level().has(LevelRule::Rollouts) {
            delete_expired_codes(state, user, &mut effect.events);
        }
        Ok(effect)
    }

    fn required_level(&self) -> Level {
        Level::FOURTH
    }
}

/// This is part of the invitation: as a change of its own, it would be audited as an action of root.
fn delete_expired_codes(state: &State, user: &User, events: &mut Vec<Event>) {
    let codes = state.tokens_of(user.id).filter(|it| it.kind == TokenKind::Registration);
    let expired = Vec::from_iter(codes.filter(|it| it.expired_at(state.stamp().ms)).map(|it| it.id));
    for event in events.iter_mut() {
        if let Event::User(UserEvent::UserSaved(saved)) = event {
            let mut owner = User::clone(saved);
            owner.tokens = owner
                .tokens
                .iter()
                .copied()
                .filter(|id| !expired.contains(id))
                .collect();
            *saved = owner.into();
        }
    }
    events.extend(expired.into_iter().map(|id| Event::User(UserEvent::TokenDeleted(id))));
}

impl State {
    /// Whether this new user's directory wants an invitation to be sent now.
    ///
    /// A user who was waiting in a backup may have enrolled since.
    pub fn awaits_invitation(&self, user: &User) -> bool {
        user.uninvited_since_ms > self.cluster().and_then(|cluster| cluster.restored_ms)
            && self.enabled_directory_of(user).is_some_and(|directory| {
                let groups = directory.invited_groups();
                directory.invites_new_users && (groups.is_empty() || is_in_any(user, groups))
            })
    }

    /// Whether a user who appears now counts as new. The first synchronisation, also after a restore, finds users who
    /// have been there for years, and they are invited only when an administrator decides so.
    pub(super) fn invites_new_users_of(&self, directory: DirectoryId) -> bool {
        let restored_ms = self.cluster().and_then(|cluster| cluster.restored_ms);
        self.directory(directory)
            .is_some_and(|it| it.invites_new_users && it.synced_ms > restored_ms)
    }
}

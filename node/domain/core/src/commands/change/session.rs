//! Ends another user's sessions.

use minicbor::{Decode, Encode};

use crate::{
    audit::ChangeKind,
    change::{Decide, Effect, Terms},
    gate::Trigger,
    stored::{
        event::{Event, SessionEvent},
        permissions::Permission,
        state::State,
    },
    values::{
        ids::{Revision, SessionId, UserId},
        level::Level,
        outcome::Refusal,
    },
};

/// Ends sessions of a user, effective as soon as this is acknowledged.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct EndSessions {
    #[n(0)]
    pub user: UserId,
    /// The session that ends; none for all.
    #[n(1)]
    pub session: Option<SessionId>,
}

impl Decide for EndSessions {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::EndSession, Permission::RevokeDevices).of(self.user)
    }

    fn required_level(&self) -> Level {
        Level::THIRD
    }

    fn decide(&self, state: &State, revision: Revision) -> Result<Effect, Refusal> {
        let user = state.user(self.user).ok_or(Refusal::NotFound)?;
        let ended = match self.session {
            Some(session) => SessionEvent::end_of(state, user.id, session).ok_or(Refusal::NotFound)?,
            None => SessionEvent::SignedOut(user.id, Trigger::SignOut),
        };
        // A new revision makes a node that is behind evaluate its login again.
        let is_revised = self.session.is_none() && state.level() >= Level::FOURTH;
        let revised = is_revised.then(|| Event::user_saved(user.revised(revision)));
        Ok(Effect::of_user(user, Vec::from_iter(revised)).with([Event::Session(ended)]))
    }
}

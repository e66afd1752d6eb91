//! Asks a RADIUS device to end a session.

use minicbor::{Decode, Encode};

use crate::{
    accounting::RadiusSessionId,
    audit::{ChangeKind, Object},
    change::{Decide, Effect, Terms},
    stored::{
        event::{Event, SessionEvent},
        permissions::Permission,
        state::State,
    },
    values::{
        ids::{Revision, UserId},
        level::Level,
        outcome::Refusal,
    },
};

/// Queues a Disconnect-Request, which the leader sends.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct DisconnectSession {
    #[n(0)]
    pub session: RadiusSessionId,
}

impl Decide for DisconnectSession {
    fn terms(&self, state: &State) -> Terms {
        let user = state.radius_session(self.session).and_then(|it| it.facts.user);
        Terms::new(ChangeKind::DisconnectSession, Permission::RevokeDevices).of(user.unwrap_or(UserId(0)))
    }

    fn required_level(&self) -> Level {
        Level::THIRD
    }

    fn decide(&self, state: &State, _: Revision) -> Result<Effect, Refusal> {
        let session = state.radius_session(self.session).ok_or(Refusal::NotFound)?;
        Refusal::Conflict.unless(state.disconnect_address(session).is_some())?;
        let client = state.client(session.facts.nas.client).ok_or(Refusal::NotFound)?;
        let events = vec![Event::Session(SessionEvent::DisconnectRequested(self.session))];
        Ok(match session.facts.user.and_then(|user| state.user(user)) {
            Some(user) => Effect::of_user(user, events),
            None => Effect::new(Object::Client(client.id), &*client.name, events),
        })
    }
}

//! A copy of a state for asking "what if?". It takes records without commands, and never reaches the log.

use std::{ops::Deref, sync::Arc};

use crate::{
    Actor, ApiToken, Change, Device, NetworkSession, Refusal, Reset, ResetId, Revision, State, Token, User, UserId,
    commands::origins, evolve,
};

#[derive(Clone)]
pub struct DraftState(State);

impl DraftState {
    pub fn of(state: &State) -> Self {
        Self(state.clone())
    }

    /// Makes a change as root, without asking whether it is allowed.
    ///
    /// # Errors
    /// The refusal that the change would get.
    pub fn change(&mut self, change: &Change) -> Result<(), Refusal> {
        let mut effect = change.decide(&self.0, Revision::default())?;
        origins::record_change(&self.0, Actor::Root { uid: 0 }, change, &mut effect.events);
        effect.events.iter().for_each(|event| evolve(&mut self.0, event));
        Ok(())
    }

    pub fn put_user(&mut self, user: Arc<User>) {
        self.0.put_user(user);
    }

    pub fn put_token(&mut self, token: Arc<Token>) {
        self.0.put_token(token);
    }

    pub fn put_api_token(&mut self, token: ApiToken) {
        self.0.put_api_token(token);
    }

    pub fn put_device(&mut self, device: Arc<Device>) {
        self.0.devices_mut().put(device);
    }

    pub fn put_station(&mut self, user: UserId, station: &[u8], session: NetworkSession) {
        let key = (user, NetworkSession::id_of(session.client, station));
        self.0.memory_mut().network_sessions.put(key, session);
    }

    pub fn put_reset(&mut self, id: ResetId, reset: Reset) {
        self.0.put_reset(id, reset);
    }
}

impl Deref for DraftState {
    type Target = State;

    fn deref(&self) -> &State {
        &self.0
    }
}

//! Sessions, and offers of one. A session that has ended has no row.

use std::sync::Arc;

use crate::{
    configured::{Client, ClientId, DirectoryId, Portal},
    ids::{Fingerprint, SessionId, TokenId, UserId},
    level::Level,
    limits,
    records::{ClientKind, ConsoleSettings, SessionOffer, SessionRecord},
    state::State,
};

impl State {
    /// The settings of the console.
    pub fn console(&self) -> &ConsoleSettings {
        &self.console
    }

    /// A session that has not ended by replicated time.
    pub fn session(&self, user: UserId, id: SessionId) -> Option<&SessionRecord> {
        self.session_at(user, id, self.stamp.ms)
    }

    /// A session that has not ended at this time. One that can change accounts must also have a proof that is still
    /// enough. One at a login page can only sign out until [`State::session_holds`] is asked for an answer or a pass.
    pub fn session_at(&self, user: UserId, id: SessionId, now_ms: u64) -> Option<&SessionRecord> {
        let (session, now_ms) = (self.memory.sessions.find(&(user, id))?, now_ms.max(self.stamp.ms));
        let is_current = |client: &Arc<Client>| client.enabled && client.epoch == session.epoch;
        let kind = self.client_kind(session.client)?;
        let is_open = match kind {
            // A link opens the console whatever has become of its client, so that the client can be repaired.
            ClientKind::Console => true,
            _ => kind.has_sessions() && self.client(session.client).is_some_and(is_current),
        };
        let is_trusted = session.device.is_none_or(|device| self.device(device).is_some());
        let holds = || !kind.controls_accounts() || self.session_holds(session, session.source, now_ms);
        (is_open && is_trusted && now_ms < session.ends_ms(&self.console) && holds()).then_some(session)
    }

    /// The sessions of a user; some may have expired.
    pub fn sessions_of(&self, user: UserId) -> impl Iterator<Item = &SessionRecord> {
        let all = (user, SessionId(0))..=(user, SessionId(u64::MAX));
        self.memory.sessions.rows().range(all).map(|(_, row)| &row.value)
    }

    /// The offer of a session, by the fingerprint of a login or the digest of a link.
    pub fn session_offer(&self, key: Fingerprint, now_ms: u64) -> Option<&SessionOffer> {
        self.memory.session_offers.find_at(&key, now_ms)
    }

    /// Sessions keep the end that the previous settings gave them, so that longer limits bring none back.
    pub(crate) fn put_console(&mut self, settings: ConsoleSettings) {
        let former = std::mem::replace(&mut self.console, settings);
        self.memory.sessions.revise(|session| {
            let expires_ms = session.ends_ms(&former);
            (expires_ms < session.expires_ms).then(|| SessionRecord {
                expires_ms,
                ..session.clone()
            })
        });
    }

    pub(crate) fn offer_session(&mut self, key: Fingerprint, value: SessionOffer) {
        let expires_ms = self.stamp.ms.saturating_add(match value.is_link {
            true => limits::SIGN_IN_LINK_MS,
            false => limits::SESSION_OFFER_MS,
        });
        if self.memory.session_offers.len() < room(value.client, limits::SESSION_OFFERS) {
            self.memory.session_offers.insert(key, value, expires_ms);
        }
    }

    pub(crate) fn has_room_for_session(&self, client: ClientId) -> bool {
        self.memory.sessions.len() < room(client, limits::SESSIONS)
    }

    pub(crate) fn put_session(&mut self, value: SessionRecord) {
        let (key, expires_ms) = ((value.user, value.id), value.expires_ms);
        self.memory.session_offers.remove(&value.offer);
        self.memory.sessions.insert(key, value, expires_ms);
    }

    /// Ends the sessions of a user, and offers of one: all, or those that rest on a token.
    pub(crate) fn end_sessions(&mut self, user: UserId, token: Option<TokenId>) {
        let ends = |tokens: &[TokenId]| token.is_none_or(|token| tokens.contains(&token));
        let sessions = self.sessions_of(user).filter(|session| ends(&session.tokens));
        for id in sessions.map(|session| session.id).collect::<Vec<_>>() {
            self.memory.sessions.remove(&(user, id));
        }
        let offers = &mut self.memory.session_offers;
        offers.remove_where(|offer| offer.user == user && ends(&offer.tokens));
    }

    /// Ends the sessions that were started at a portal, including its login pages, when it is disabled.
    pub(crate) fn end_sessions_at(&mut self, portal: &Portal) {
        self.end_sessions_where(|state, _, client| {
            client == portal.client || state.client(client).is_some_and(|it| it.portal == Some(portal.id))
        });
    }

    /// Ends the sessions of a directory's users when it is disabled.
    pub(crate) fn end_sessions_of(&mut self, directory: DirectoryId) {
        self.end_sessions_where(|state, user, _| {
            let origin = state.user(user).and_then(|user| user.origin.as_ref());
            origin.is_some_and(|origin| origin.directory == directory)
        });
    }

    /// Earlier levels keep such sessions.
    fn end_sessions_where(&mut self, ends: impl Fn(&State, UserId, ClientId) -> bool) {
        if self.level() >= Level::THIRD {
            let state = self.clone();
            self.memory.sessions.remove_where(|it| ends(&state, it.user, it.client));
            self.memory
                .session_offers
                .remove_where(|it| ends(&state, it.user, it.client));
        }
    }

    /// Ends the sessions that rest on a token, unless it stays in use for the user who has it now.
    pub(crate) fn withdraw_from_sessions(&mut self, token: TokenId, in_use_for: Option<UserId>) {
        let owner = self.token(token).map(|token| token.user);
        if let Some(owner) = owner.filter(|owner| Some(*owner) != in_use_for) {
            self.end_sessions(owner, Some(token));
        }
    }
}

/// How many of so many rows may be taken when this client wants another.
fn room(client: ClientId, rows: usize) -> usize {
    match client {
        ClientId::CONSOLE => rows,
        _ => rows - limits::RESERVED_FOR_CONSOLE,
    }
}

//! Sessions, and offers of one. A session that has ended has no row.

use crate::{
    command::Judged,
    ids::{ClientId, DeviceId, Fingerprint, SessionId, TokenId, UserId},
    limits,
    records::{ConsoleSettings, SessionOffer, SessionRecord},
    state::{State, expiring::ExpiringValue},
};

impl State {
    /// The settings of the console.
    pub fn console(&self) -> &ConsoleSettings {
        &self.console
    }

    /// Whether people sign in to this client on our own pages.
    pub fn has_sessions(&self, client: ClientId) -> bool {
        let is_web_application = || self.client(client).is_some_and(|client| client.has_login_page());
        client == ClientId::CONSOLE || self.portal_of(client).is_some() || is_web_application()
    }

    /// A session that has not ended by replicated time.
    pub fn session(&self, user: UserId, id: SessionId) -> Option<&SessionRecord> {
        let session = self.memory.sessions.find(&(user, id))?;
        let client = self.client(session.client);
        // A link opens the console whatever has become of its client, so that the client can be repaired.
        let is_open = session.client == ClientId::CONSOLE
            || client
                .is_some_and(|client| client.enabled && client.epoch == session.epoch && self.has_sessions(client.id));
        let is_trusted = session.device.is_none_or(|device| self.device(device).is_some());
        (is_open && is_trusted && self.stamp.ms < session.ends_ms(&self.console)).then_some(session)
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

    /// Sessions keep the end that the former settings gave them, so that longer limits bring none back.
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

    /// After an accepted login.
    pub(crate) fn offer_session_after(&mut self, judged: &Judged, tokens: &[TokenId], device: Option<DeviceId>) {
        let Some((user, _)) = judged.user.filter(|_| self.has_sessions(judged.client)) else {
            return;
        };
        let is_recalled_alone = judged.recalled_ms.is_some() && tokens.is_empty();
        let offer = SessionOffer {
            user,
            tokens: tokens.into(),
            is_link: false,
            client: judged.client,
            device,
            is_proven: device.is_none() && (judged.client == ClientId::CONSOLE || !is_recalled_alone),
        };
        self.offer_session(judged.fingerprint, offer);
    }

    pub(crate) fn offer_session(&mut self, key: Fingerprint, value: SessionOffer) {
        let expires_ms = self.stamp.ms.saturating_add(match value.is_link {
            true => limits::SIGN_IN_LINK_MS,
            false => limits::SESSION_OFFER_MS,
        });
        if self.memory.session_offers.len() < room(value.client, limits::SESSION_OFFERS) {
            self.memory
                .session_offers
                .insert(key, ExpiringValue { value, expires_ms });
        }
    }

    pub(crate) fn has_room_for_session(&self, client: ClientId) -> bool {
        self.memory.sessions.len() < room(client, limits::SESSIONS)
    }

    pub(crate) fn put_session(&mut self, value: SessionRecord) {
        let (key, expires_ms) = ((value.user, value.id), value.expires_ms);
        self.memory.session_offers.remove(&value.offer);
        self.memory.sessions.insert(key, ExpiringValue { value, expires_ms });
    }

    /// Ends the sessions of a user, and offers of one: all, or those that rest on a token.
    pub(crate) fn end_sessions(&mut self, user: UserId, token: Option<TokenId>) {
        let ends = |tokens: &[TokenId]| token.is_none_or(|token| tokens.contains(&token));
        let sessions = self.sessions_of(user).filter(|session| ends(&session.tokens));
        for id in sessions.map(|session| session.id).collect::<Vec<_>>() {
            self.memory.sessions.remove(&(user, id));
        }
        let offers = self.memory.session_offers.rows().iter();
        let offers = offers.filter(|(_, offer)| offer.value.user == user && ends(&offer.value.tokens));
        for key in offers.map(|(key, _)| *key).collect::<Vec<_>>() {
            self.memory.session_offers.remove(&key);
        }
    }

    /// Ends the sessions that rest on a token, unless it stays in use for the user who has it now.
    pub(crate) fn withdraw_from_sessions(&mut self, token: TokenId, in_use_for: Option<UserId>) {
        if let Some(owner) = self
            .token(token)
            .map(|token| token.user)
            .filter(|owner| Some(*owner) != in_use_for)
        {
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

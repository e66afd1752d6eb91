//! Sessions of the console, and offers of one. A session that has ended has no row.

use crate::{
    ids::{Fingerprint, SessionId, TokenId, UserId},
    limits,
    records::{ConsoleSettings, SessionOffer, SessionRecord},
    state::{State, expiring::ExpiringValue},
};

impl State {
    /// The settings of the console.
    pub fn console(&self) -> &ConsoleSettings {
        &self.console
    }

    /// A session that has not ended by replicated time.
    pub fn session(&self, user: UserId, id: SessionId) -> Option<&SessionRecord> {
        let session = self.memory.sessions.find(&(user, id))?;
        (self.stamp.ms < session.ends_ms(&self.console)).then_some(session)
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

    pub(crate) fn offer_session(&mut self, key: Fingerprint, value: SessionOffer) {
        let expires_ms = self.stamp.ms.saturating_add(match value.is_link {
            true => limits::SIGN_IN_LINK_MS,
            false => limits::SESSION_OFFER_MS,
        });
        if self.memory.session_offers.len() < limits::SESSIONS {
            self.memory
                .session_offers
                .insert(key, ExpiringValue { value, expires_ms });
        }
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

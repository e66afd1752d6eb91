//! Sessions, and offers of one. A session that has ended has no row.

use crate::{
    gate::Remembered,
    limits,
    stored::{
        configured::{ClientId, DirectoryId, Portal},
        records::{ConsoleSettings, Proof, SessionOffer, SessionRecord, SsoSession},
        state::State,
    },
    values::{
        ids::{Fingerprint, SessionId, TokenId, UserId},
        level::Level,
    },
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
        let is_valid = match self.client_kind(session.client)?.controls_accounts() {
            true => self.session_holds(session, session.source, now_ms),
            false => Remembered::Session(session).is_valid(self, now_ms),
        };
        is_valid.then_some(session)
    }

    /// A session at this client that is still enough for a login from the address where it started.
    pub fn client_session(&self, client: ClientId, user: UserId, id: SessionId, now_ms: u64) -> Option<&SessionRecord> {
        self.session_at(user, id, now_ms)
            .filter(|it| it.client == client && self.session_holds(it, it.source, now_ms))
    }

    /// The actual end of a session. Later settings can shorten it but not extend it.
    pub fn session_ends_ms(&self, session: &SessionRecord) -> u64 {
        session.expires_ms.min(match session.sso_id() {
            Some(id) => self
                .sso_session(session.user, id, 0)
                .map_or(0, |sso| self.sso_ends_ms(sso)),
            None => session.begun_ms.saturating_add(self.console.absolute_ms),
        })
    }

    /// After how much inactivity the cookie of a session is no longer accepted, in ms.
    pub fn session_idle_ms(&self, session: &SessionRecord) -> u64 {
        let sso = session.sso_id().and_then(|id| self.sso_session(session.user, id, 0));
        sso.map_or(self.console.idle_ms, |sso| self.sso_idle_ms(sso.portal))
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
        let previous = self.clone();
        self.keep_sso_ends(|id| previous.portal(id).map(|portal| &portal.settings));
        self.console = settings;
        self.memory.sessions.revise(|session| {
            let expires_ms = previous.session_ends_ms(session);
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

    /// Ends a session with the grants that depend on it, and queues the logout message for its client.
    pub(crate) fn end_session(&mut self, user: UserId, id: SessionId) {
        self.end_sorted_sessions(&[(user, id)]);
    }

    fn end_sorted_sessions(&mut self, keys: &[(UserId, SessionId)]) {
        for &(user, id) in keys {
            self.queue_logout(user, id);
            self.end_grants(user, |grant| grant.session == id && !grant.is_offline());
        }
        self.memory.sessions.remove_sorted(keys);
    }

    /// Ends the sessions of a user, and offers of one: all, or those that rest on a token.
    pub(crate) fn end_sessions(&mut self, user: UserId, token: Option<TokenId>) {
        let ends = |tokens: &[TokenId]| token.is_none_or(|token| tokens.contains(&token));
        let sessions = self.sessions_of(user).filter(|session| ends(&session.tokens));
        for id in sessions.map(|session| session.id).collect::<Vec<_>>() {
            self.end_session(user, id);
        }
        let rests_on_it = |proof: &Proof| token.is_none() || proof.codes.iter().any(|code| code.token == token);
        self.end_grants(user, |grant| rests_on_it(&grant.proof));
        self.memory
            .network_sessions
            .end_of_user(user, |it| rests_on_it(&it.proof));
        let has_token = |sso: &&SsoSession| rests_on_it(&sso.proof.factors);
        for id in Vec::from_iter(self.sso_sessions_of(user).filter(has_token).map(|sso| sso.id)) {
            self.end_sso_session(user, id);
        }
        let offers = &mut self.memory.session_offers;
        offers.remove_where(|offer| offer.user == user && ends(&offer.tokens));
    }

    /// Ends the sessions that were started at a portal, including its login pages, when it is disabled.
    pub(crate) fn end_sessions_at(&mut self, portal: &Portal) {
        self.end_sso_sessions_where(|_, session| session.portal == portal.id);
        self.end_sessions_where(|state, _, client| {
            client == portal.client || state.client(client).is_some_and(|it| it.portal == Some(portal.id))
        });
    }

    /// Ends the sessions of a directory's users when it is disabled.
    pub(crate) fn end_sessions_of(&mut self, directory: DirectoryId) {
        let is_its_user = |state: &State, user| {
            let origin = state.user(user).and_then(|user| user.origin.as_ref());
            origin.is_some_and(|origin| origin.directory == directory)
        };
        self.end_sso_sessions_where(|state, session| is_its_user(state, session.user));
        self.end_sessions_where(|state, user, _| is_its_user(state, user));
    }

    /// Earlier levels keep such sessions.
    pub(super) fn end_sessions_where(&mut self, ends: impl Fn(&State, UserId, ClientId) -> bool) {
        if self.level() >= Level::THIRD {
            let state = self.clone();
            let sessions = state.memory.sessions.rows().iter().map(|(_, row)| &row.value);
            let ended = sessions.filter(|it| ends(&state, it.user, it.client));
            self.end_sorted_sessions(&Vec::from_iter(ended.map(|it| (it.user, it.id))));
            self.memory.grants.remove_where(|it| ends(&state, it.user, it.client));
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

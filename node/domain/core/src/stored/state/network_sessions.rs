//! Network sessions, by user and by their TLS sessions.

use std::sync::Arc;

use crate::{
    limits,
    stored::{
        records::NetworkSession,
        state::{Expiring, State, Table},
    },
    values::ids::{Fingerprint, SessionId, UserId},
};

type Key = (UserId, SessionId);

impl State {
    /// The session that has this TLS session. It may no longer be valid: only a plan decides that.
    pub fn network_session_by_tls(&self, tls: Fingerprint) -> Option<(Key, &NetworkSession)> {
        let sessions = &self.memory.network_sessions;
        let key = sessions.by_tls.get(&tls)?;
        Some((*key, sessions.rows.find(key)?))
    }
}

#[derive(Debug, Clone, Default)]
pub(crate) struct NetworkSessions {
    pub(super) rows: Expiring<Key, Arc<NetworkSession>>,
    by_tls: Table<Fingerprint, Key>,
}

impl NetworkSessions {
    pub fn find(&self, key: Key) -> Option<&NetworkSession> {
        self.rows.find(&key).map(|session| &**session)
    }

    pub fn of_user(&self, user: UserId) -> impl Iterator<Item = (Key, &NetworkSession)> {
        let all = (user, SessionId(0))..=(user, SessionId(u64::MAX));
        self.rows.rows().range(all).map(|(key, row)| (*key, &*row.value))
    }

    /// Stores a session. If its user or the table has no room, the session that would end first is removed.
    pub fn put(&mut self, key: Key, session: NetworkSession) {
        self.remove(key);
        let displaced = match self.of_user(key.0).count() >= limits::NETWORK_SESSIONS_PER_USER {
            true => self.of_user(key.0).min_by_key(|(_, it)| it.expires_ms).map(|it| it.0),
            false if self.rows.len() >= limits::NETWORK_SESSIONS => self.rows.first_expired(u64::MAX),
            false => None,
        };
        if let Some(displaced) = displaced {
            self.remove(displaced);
        }
        if let Some(tls) = &session.tls {
            self.by_tls.insert(tls.id, key);
        }
        let expires_ms = session.expires_ms;
        self.rows.insert(key, Arc::new(session), expires_ms);
    }

    pub fn end_of_user(&mut self, user: UserId, ends: impl Fn(&NetworkSession) -> bool) {
        for key in Vec::from_iter(self.of_user(user).filter_map(|(key, it)| ends(it).then_some(key))) {
            self.remove(key);
        }
    }

    /// Reads the whole table.
    pub fn end_where(&mut self, ends: impl Fn(&NetworkSession) -> bool) {
        let ending = self.rows.rows().iter().filter(|(_, row)| ends(&row.value));
        for key in Vec::from_iter(ending.map(|(key, _)| *key)) {
            self.remove(key);
        }
    }

    pub fn prune(&mut self, now_ms: u64) {
        for _ in 0..limits::PRUNED_PER_COMMAND {
            let Some(key) = self.rows.first_expired(now_ms) else {
                return;
            };
            self.remove(key);
        }
    }

    pub fn remove(&mut self, key: Key) {
        if let Some(tls) = self.rows.find(&key).and_then(|it| it.tls.as_ref()) {
            self.by_tls.remove(&tls.id);
        }
        self.rows.remove(&key);
    }
}

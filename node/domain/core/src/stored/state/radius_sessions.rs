//! The table of RADIUS sessions.
//!
//! Expired sessions stay until they are removed, a few with each command.

use std::{net::IpAddr, sync::Arc};

use imbl::{OrdMap, OrdSet};

use crate::{
    accounting::{Interface, Nas, RadiusSession, RadiusSessionId, SessionEnd},
    limits,
    stored::configured::ClientId,
    values::ids::UserId,
};

/// Sessions in the order of one of their times.
type ByTime = OrdSet<(u64, RadiusSessionId)>;

#[derive(Debug, Clone, Default)]
pub(crate) struct RadiusSessions {
    rows: OrdMap<RadiusSessionId, Arc<RadiusSession>>,
    pub(super) by_start: ByTime,
    by_expiry: ByTime,
    pub(super) by_due: ByTime,
    /// Each client's sessions, by their expiry.
    by_client: OrdMap<ClientId, ByTime>,
    pub(super) by_user: OrdSet<(UserId, RadiusSessionId)>,
    /// The active sessions, by their source address. One client can have thousands of devices that restart together.
    by_device: OrdSet<(ClientId, IpAddr, RadiusSessionId)>,
}

impl RadiusSessions {
    pub fn rows(&self) -> &OrdMap<RadiusSessionId, Arc<RadiusSession>> {
        &self.rows
    }

    pub fn put(&mut self, id: RadiusSessionId, session: RadiusSession) {
        self.remove(id);
        let expiry = (session.expires_ms(), id);
        self.by_start.insert((session.started_ms, id));
        self.by_expiry.insert(expiry);
        self.by_due
            .extend(session.disconnect_due_ms().map(|due_ms| (due_ms, id)));
        self.by_client
            .entry(session.facts.nas.client)
            .or_default()
            .insert(expiry);
        self.by_user.extend(session.facts.user.map(|user| (user, id)));
        let nas = &session.facts.nas;
        self.by_device
            .extend(session.end.is_none().then_some((nas.client, nas.source, id)));
        self.rows.insert(id, Arc::new(session));
    }

    /// Lets no time be later than `now_ms`.
    pub fn turn_back(&mut self, now_ms: u64) {
        for id in Vec::from_iter(self.rows.keys().copied()) {
            self.change(id, |session| {
                let due_ms = session.disconnect.as_mut().and_then(|it| it.due_ms.as_mut());
                for at_ms in [&mut session.started_ms, &mut session.updated_ms]
                    .into_iter()
                    .chain(due_ms)
                {
                    *at_ms = now_ms.min(*at_ms);
                }
            });
        }
    }

    /// Removes a bounded number of expired sessions. Shared sessions are copied only if one has expired.
    pub(super) fn prune(sessions: &mut Arc<Self>, now_ms: u64) {
        for _ in 0..limits::PRUNED_PER_COMMAND {
            match sessions.by_expiry.get_min() {
                Some(&(expires_ms, id)) if expires_ms <= now_ms => Arc::make_mut(sessions).remove(id),
                _ => return,
            }
        }
    }

    fn remove(&mut self, id: RadiusSessionId) {
        let Some(session) = self.rows.remove(&id) else { return };
        let (client, expiry) = (session.facts.nas.client, (session.expires_ms(), id));
        self.by_start.remove(&(session.started_ms, id));
        self.by_expiry.remove(&expiry);
        self.by_device.remove(&(client, session.facts.nas.source, id));
        self.by_due
            .remove(&(session.disconnect_due_ms().unwrap_or_default(), id));
        self.by_user.remove(&(session.facts.user.unwrap_or_default(), id));
        if let Some(own) = self.by_client.get_mut(&client) {
            own.remove(&expiry);
            if own.is_empty() {
                self.by_client.remove(&client);
            }
        }
    }

    pub fn change(&mut self, id: RadiusSessionId, change: impl FnOnce(&mut RadiusSession)) {
        if let Some(mut session) = self.rows.get(&id).map(|it| RadiusSession::clone(it)) {
            change(&mut session);
            self.put(id, session);
        }
    }

    /// At a limit, the client that has the most sessions loses the one that would expire first.
    pub fn make_room(&mut self, client: ClientId) {
        let own = self
            .by_client
            .get(&client)
            .filter(|own| own.len() >= limits::RADIUS_SESSIONS_PER_CLIENT);
        let crowded = match own {
            None if self.rows.len() >= limits::RADIUS_SESSIONS => self.by_client.values().max_by_key(|it| it.len()),
            own => own,
        };
        if let Some(&(_, id)) = crowded.and_then(OrdSet::get_min) {
            self.remove(id);
        }
    }

    pub fn restart(&mut self, nas: &Nas, interface: Option<Interface>, at_ms: u64) {
        let is_elsewhere = |it: &RadiusSession| {
            interface
                .zip(it.facts.interface)
                .is_some_and(|(one, other)| one != other)
        };
        let is_over = |it: &RadiusSession| it.updated_ms < at_ms && nas.includes(&it.facts.nas) && !is_elsewhere(it);
        let key = |id| (nas.client, nas.source, RadiusSessionId(id));
        for (_, _, id) in Vec::from_iter(self.by_device.range(key(0)..=key(u64::MAX)).copied()) {
            if self.rows.get(&id).is_some_and(|session| is_over(session)) {
                self.change(id, |session| session.end(SessionEnd::DeviceRestarted, at_ms));
            }
        }
    }
}

//! What accounting reports and disconnects do to the RADIUS sessions.

use std::{net::SocketAddr, ops::Bound, sync::Arc};

use crate::{
    accounting::{
        AccountingReport, AccountingStatus, Disconnect, DisconnectResult, Nas, RadiusSession, RadiusSessionId,
        SessionEnd, SessionFacts,
    },
    audit::{ChangeEntry, ChangeKind, Entry, Object},
    limits,
    stored::{
        records::Actor,
        state::{State, radius_sessions::RadiusSessions},
    },
    values::ids::{NodeId, UserId},
};

impl State {
    /// A RADIUS session by ID. It may have ended.
    pub fn radius_session(&self, id: RadiusSessionId) -> Option<&Arc<RadiusSession>> {
        let session = self.memory.accounting.rows().get(&id);
        session.filter(|it| self.shows_owner(it.facts.user))
    }

    /// The RADIUS sessions that have not expired, the newest first, after the one with this start and ID.
    pub fn radius_sessions(
        &self,
        after: Option<(u64, RadiusSessionId)>,
        now_ms: u64,
    ) -> impl Iterator<Item = &Arc<RadiusSession>> + '_ {
        let earlier = (Bound::Unbounded, after.map_or(Bound::Unbounded, Bound::Excluded));
        let ids = self.memory.accounting.by_start.range(earlier).rev();
        let sessions = ids.filter_map(|(_, id)| self.radius_session(*id));
        sessions.filter(move |session| now_ms < session.expires_ms())
    }

    /// The sessions whose next Disconnect-Request is due, the most overdue first.
    pub fn due_disconnects(&self, now_ms: u64) -> impl Iterator<Item = (u64, RadiusSessionId)> + '_ {
        let due = self.memory.accounting.by_due.iter().copied();
        due.take_while(move |(due_ms, _)| *due_ms <= now_ms)
    }

    /// Where a Disconnect-Request for an active session goes. It never leaves the client's networks, and no address
    /// inside a packet can redirect it.
    pub fn disconnect_address(&self, session: &RadiusSession) -> Option<SocketAddr> {
        let nas = &session.facts.nas;
        let client = self.client(nas.client).filter(|_| session.end.is_none())?;
        let is_within = client.networks.iter().any(|network| network.contains(nas.source));
        let port = client.radius().disconnect_port.filter(|_| is_within)?;
        Some(SocketAddr::new(nas.source, port))
    }

    pub(crate) fn account(&mut self, report: &AccountingReport) {
        let at_ms = report.at_ms.min(self.stamp.ms);
        // Each report can add a row, so the pruning of the command alone would not keep up.
        let deletion_ms = self.deletion_time_ms(self.stamp.ms);
        RadiusSessions::prune(&mut self.memory.accounting, deletion_ms);
        match &report.status {
            AccountingStatus::Active(facts) => self.update_radius_session(facts, None, at_ms),
            AccountingStatus::Stopped(facts) => self.update_radius_session(facts, Some(SessionEnd::Reported), at_ms),
            AccountingStatus::Restarted(nas) => self.accounting_mut().restart(nas, None, at_ms),
            AccountingStatus::InterfaceRestarted(nas, interface) => {
                self.accounting_mut().restart(nas, Some(*interface), at_ms)
            }
            AccountingStatus::DisconnectTried {
                session,
                due_ms,
                result,
                node,
            } => {
                let result_of = |state: &State| state.radius_session(*session)?.disconnect?.result;
                let previous = result_of(self);
                self.accounting_mut()
                    .change(*session, |it| note_attempt(it, *due_ms, *result, at_ms));
                if result_of(self) != previous {
                    self.audit_disconnect(*session, *result, *node);
                }
            }
        }
    }

    fn audit_disconnect(&mut self, id: RadiusSessionId, result: DisconnectResult, node: NodeId) {
        let Some(session) = self.radius_session(id) else { return };
        let (facts, Nas { client, source, .. }) = (&session.facts, &session.facts.nas);
        let actor = Actor::Nas {
            client: *client,
            source: *source,
        };
        let kind = match result {
            DisconnectResult::Acknowledged => ChangeKind::DisconnectDone,
            _ => ChangeKind::DisconnectFailed,
        };
        let client_name = actor.name(self);
        let (object, name) = match facts.user {
            Some(user) => (
                Object::User(user),
                self.user(user)
                    .map_or_else(|| facts.user_name.to_string(), |it| it.name.to_string()),
            ),
            None => (Object::Client(*client), client_name.clone().unwrap_or_default()),
        };
        self.append_audit(Entry::Changed(ChangeEntry {
            actor_name: client_name.map(Into::into),
            ..ChangeEntry::new(actor, node, kind, object, name)
        }));
    }

    fn update_radius_session(&mut self, facts: &SessionFacts, end: Option<SessionEnd>, at_ms: u64) {
        let id = facts.id();
        let known = self.radius_session(id).map(|known| &**known);
        let is_collision = known.is_some_and(|known| known.facts.nas != facts.nas);
        if is_collision || self.client(facts.nas.client).is_none() {
            return;
        }
        let bound = self.user_behind(facts, known).map(|user| SessionFacts {
            user: Some(user),
            ..facts.clone()
        });
        let mut session = RadiusSession::reported(known, bound.as_ref().unwrap_or(facts), at_ms);
        if let Some(end) = end {
            session.end(end, at_ms);
        }
        if known.is_none() {
            self.accounting_mut().make_room(facts.nas.client);
        }
        // The user may have been disabled between the login and its first report.
        let is_barred = session.facts.user.is_some_and(|it| !self.may_connect(it)) || self.is_withdrawn(&session);
        // An account that has ended is not disabled during an isolation, or for a day after a jump of the clocks.
        let user = session.facts.user.and_then(|id| self.user(id));
        let has_ended = user.is_some_and(|user| self.has_account_ended(user, self.stamp.ms));
        let is_unwanted = session.disconnect.is_none() && (is_barred || has_ended);
        self.accounting_mut().put(id, session);
        if is_unwanted {
            self.request_disconnect(id);
        }
    }

    /// Whether a user exists, and is enabled both here and in the directory.
    pub(crate) fn may_connect(&self, user: UserId) -> bool {
        self.user(user).is_some_and(|user| user.enabled && user.is_active())
    }

    pub(crate) fn disconnect_user(&mut self, user: UserId) {
        let all = (user, RadiusSessionId(0))..=(user, RadiusSessionId(u64::MAX));
        for (_, id) in Vec::from_iter(self.memory.accounting.by_user.range(all).copied()) {
            self.request_disconnect(id);
        }
    }

    /// Does nothing if the session cannot be disconnected.
    pub(crate) fn request_disconnect(&mut self, id: RadiusSessionId) {
        if self
            .radius_session(id)
            .and_then(|it| self.disconnect_address(it))
            .is_some()
        {
            let request = Disconnect {
                attempts: 0,
                due_ms: Some(self.stamp.ms),
                result: None,
            };
            self.accounting_mut()
                .change(id, |session| session.disconnect = Some(request));
        }
    }

    pub(super) fn accounting_mut(&mut self) -> &mut RadiusSessions {
        Arc::make_mut(&mut self.memory.accounting)
    }
}

fn note_attempt(session: &mut RadiusSession, due_ms: u64, result: DisconnectResult, at_ms: u64) {
    let Some(request) = session.disconnect.as_mut().filter(|it| it.due_ms == Some(due_ms)) else {
        return;
    };
    let pause_ms = limits::DISCONNECT_PAUSES_MS.get(usize::from(request.attempts));
    let pause_ms = pause_ms.filter(|_| result == DisconnectResult::Unanswered);
    *request = Disconnect {
        attempts: request.attempts.saturating_add(1),
        due_ms: pause_ms.map(|pause_ms| at_ms.saturating_add(*pause_ms)),
        result: Some(result),
    };
    if result == DisconnectResult::Acknowledged {
        session.end(SessionEnd::Reported, at_ms);
    }
}

//! The stored remembered logins of a user, as users and administrators see and end them.

use std::{cmp::Reverse, collections::BTreeSet, net::IpAddr};

use super::{Remembered, RememberedKind};
use crate::{
    stored::{
        records::{ApprovalStage, TokenKind},
        state::State,
    },
    values::{
        ids::{DeviceId, SessionId, UserId},
        level::Level,
    },
};

/// A remembered login that is stored. A single sign-on session is listed once, with all its clients.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ActiveSession {
    pub id: SessionId,
    pub kind: RememberedKind,
    /// The names of its clients, sorted.
    pub clients: Vec<Box<str>>,
    /// The address from which it started.
    pub source: Option<IpAddr>,
    /// A description of the browser, or the name of the station or token; may be empty.
    pub browser: Box<str>,
    /// When it started, in ms since 1970.
    pub begun_ms: Option<u64>,
    /// When it ends at the latest, in ms since 1970.
    pub ends_ms: Option<u64>,
}

impl State {
    /// The stored remembered logins of a user that are valid, the newest first.
    pub fn active_sessions(&self, user: UserId, now_ms: u64) -> Vec<ActiveSession> {
        let now_ms = now_ms.max(self.stamp().ms);
        let mut all = self.browser_sessions(user, now_ms);
        let offline = self.grants_of(user).filter(|grant| grant.is_offline());
        let offline = offline.map(|it| (RememberedKind::OfflineGrant, Remembered::Grant(it), it.id, ""));
        all.extend(offline.filter_map(|row| self.listed(row, now_ms)));
        // Earlier levels cannot end the others.
        if self.level() >= Level::FOURTH {
            all.extend(self.others(user, now_ms));
        }
        all.sort_by_key(|session| Reverse(session.begun_ms));
        all
    }

    fn browser_sessions(&self, user: UserId, now_ms: u64) -> Vec<ActiveSession> {
        let lasting = self.sessions_of(user);
        let lasting = Vec::from_iter(lasting.filter_map(|it| self.session_at(user, it.id, now_ms)));
        let separate = lasting.iter().filter(|it| it.sso_id().is_none());
        let separate = separate.map(|it| (RememberedKind::Session, Remembered::Session(it), it.id, &*it.browser));
        let shared = self.sso_sessions_of(user).filter_map(|sso| {
            let members = lasting.iter().filter(|it| it.sso_id() == Some(sso.id));
            let names = members.filter_map(|it| Some(self.client(it.client)?.name.clone()));
            let (kind, remembered) = (RememberedKind::SingleSignOn, Remembered::SingleSignOn(sso));
            Some(ActiveSession {
                clients: Vec::from_iter(BTreeSet::from_iter(names)),
                ..self.listed((kind, remembered, sso.id, &sso.browser), now_ms)?
            })
        });
        let separate = separate.filter_map(|row| self.listed(row, now_ms));
        separate.chain(shared).collect()
    }

    fn others(&self, user: UserId, now_ms: u64) -> Vec<ActiveSession> {
        let mut rows: Vec<Row<'_>> = Vec::new();
        for device in self.devices_of(user) {
            let (remembered, id) = (Remembered::TrustedBrowser(device), SessionId(device.id.0));
            rows.push((RememberedKind::TrustedBrowser, remembered, id, &device.name));
        }
        for ((_, id), session) in self.memory().network_sessions.of_user(user) {
            let (kind, remembered) = match session.tls {
                Some(_) => (RememberedKind::TlsSession, Remembered::TlsSession(user, session)),
                None => (RememberedKind::Station, Remembered::Station(user, session)),
            };
            rows.push((kind, remembered, id, session.station.as_deref().unwrap_or_default()));
        }
        for waiting in self.waiting_logins_of(user) {
            if matches!(
                waiting.stage(self, now_ms),
                ApprovalStage::Open | ApprovalStage::Approved
            ) {
                let id = SessionId(waiting.id.0);
                rows.push((RememberedKind::Approval, Remembered::Approval(waiting), id, ""));
            }
        }
        let mut questions = Vec::new();
        for token in self.tokens_of(user) {
            if token.kind == TokenKind::Registration {
                let (remembered, id) = (Remembered::RegistrationCode(token), SessionId(token.id.0));
                rows.push((RememberedKind::RegistrationCode, remembered, id, ""));
            }
            if let Some(code) = self.advance_code(token.id) {
                let (remembered, id) = (Remembered::AdvanceCode(user, code), SessionId(code.id.0));
                rows.push((RememberedKind::AdvanceCode, remembered, id, &token.name));
            }
            if let Some(sent) = self.sent_code(token.id).filter(|it| now_ms < it.expires_ms)
                && let Some(question) = &sent.question
            {
                let (remembered, id) = (Remembered::Question(user, question), SessionId(sent.id.0));
                let listed = self.listed((RememberedKind::Challenge, remembered, id, &token.name), now_ms);
                let ends_ms = Some(sent.expires_ms);
                questions.extend(listed.map(|listed| ActiveSession { ends_ms, ..listed }));
            }
        }
        let listed = rows.into_iter().filter_map(|row| self.listed(row, now_ms));
        listed.chain(questions).collect()
    }

    fn listed(&self, (kind, remembered, id, browser): Row<'_>, now_ms: u64) -> Option<ActiveSession> {
        let ends_ms = remembered.ends_ms(self).filter(|ends_ms| now_ms < *ends_ms)?;
        let client = remembered.client().and_then(|id| self.client(id));
        Some(ActiveSession {
            id,
            kind,
            clients: Vec::from_iter(client.map(|client| client.name.clone())),
            source: remembered.source(),
            browser: browser.into(),
            begun_ms: remembered.begun_ms(),
            ends_ms: Some(ends_ms).filter(|ends_ms| *ends_ms < u64::MAX),
        })
    }

    /// Ends one entry of the list that is neither a session nor a grant.
    pub(crate) fn end_listed(&mut self, user: UserId, kind: RememberedKind, id: SessionId) {
        let mut tokens = Vec::from_iter(self.tokens_of(user).map(|token| token.id));
        match kind {
            RememberedKind::TrustedBrowser => {
                self.devices_mut().remove(DeviceId(id.0));
                self.with_user(user, crate::User::void_accepts);
            }
            RememberedKind::Station | RememberedKind::TlsSession => {
                self.memory_mut().network_sessions.remove((user, id));
            }
            RememberedKind::Approval => {
                let waiting = self.waiting_logins_of(user).find(|it| it.id.0 == id.0);
                if let Some(client) = waiting.map(|it| it.question.client) {
                    self.memory_mut().waiting.remove(&(user, client));
                }
            }
            RememberedKind::RegistrationCode => self.expire_registration_codes(user),
            RememberedKind::AdvanceCode => {
                tokens.retain(|token| self.advance_code(*token).is_some_and(|code| code.id.0 == id.0));
                tokens.into_iter().for_each(|token| self.drop_advance_code(token));
            }
            RememberedKind::Challenge => {
                tokens.retain(|token| self.sent_code(*token).is_some_and(|code| code.id.0 == id.0));
                tokens.into_iter().for_each(|token| self.drop_sent_code(token));
            }
            // These have events of their own, or are not listed.
            RememberedKind::Session
            | RememberedKind::Pass
            | RememberedKind::SingleSignOn
            | RememberedKind::Grant
            | RememberedKind::OfflineGrant
            | RememberedKind::RepeatedAccept
            | RememberedKind::RepeatedBind
            | RememberedKind::OfflineCredential => {}
        }
    }

    /// The kind of the entry with this ID, if [`State::end_listed`] can end it.
    pub(crate) fn listed_kind(&self, user: UserId, id: SessionId) -> Option<RememberedKind> {
        let others = (self.level() >= Level::FOURTH).then(|| self.others(user, self.stamp().ms))?;
        others.into_iter().find(|it| it.id == id).map(|it| it.kind)
    }
}

/// A remembered login with its kind, its ID and its description.
type Row<'a> = (RememberedKind, Remembered<'a>, SessionId, &'a str);

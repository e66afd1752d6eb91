//! Grants, waiting devices and queued logout messages.

use std::{ops::RangeInclusive, sync::Arc};

use crate::{
    federation::{DeviceRequest, Grant, Logout},
    gate::{Basis, Remembered, Requester, admit},
    limits,
    stored::{
        configured::{Client, ClientId, PortalId},
        records::SessionRecord,
        state::State,
    },
    values::{
        ids::{SessionId, UserId},
        level::Level,
    },
};

impl State {
    /// The SAML client with this entity ID at a portal. It may be disabled.
    pub fn service_provider(&self, portal: PortalId, entity_id: &str) -> Option<&Arc<Client>> {
        self.clients().find(|it| {
            it.portal == Some(portal) && it.saml().is_some_and(|saml| *saml.provider.entity_id == *entity_id)
        })
    }

    /// The client with this `client_id`. It may be disabled.
    pub fn client_by_client_id(&self, client_id: &str) -> Option<&Arc<Client>> {
        match client_id.parse() {
            Ok(id) => self.client(id).filter(|it| it.chosen_client_id().is_none()),
            Err(_) => self.clients().find(|it| it.chosen_client_id() == Some(client_id)),
        }
    }

    /// A grant that has not been revoked. Its tokens count only if [`State::grant_holds`].
    pub fn grant(&self, user: UserId, id: SessionId) -> Option<&Grant> {
        self.memory.grants.find(&(user, id))
    }

    /// Whether a grant has not ended, and its login would still be enough under the current rules and groups.
    pub fn grant_holds(&self, grant: &Grant, now_ms: u64) -> bool {
        admit(
            self,
            Basis::Remembered(Remembered::Grant(grant), Requester::Original),
            now_ms,
        )
        .is_ok()
    }

    /// The actual end of a grant. Later settings can shorten it.
    pub fn grant_ends_ms(&self, grant: &Grant) -> u64 {
        let client = self
            .client(grant.client)
            .filter(|it| it.enabled && it.epoch == grant.epoch);
        let ends_ms = client.and_then(|client| match grant.is_offline() {
            true => Some(grant.issued_ms.saturating_add(client.oidc()?.offline_ms)),
            false => Some(self.session_ends_ms(self.session(grant.user, grant.session)?)),
        });
        ends_ms.unwrap_or(0).min(grant.expires_ms)
    }

    /// The sessions for which a client has received this NameID. Reads all sessions.
    pub fn sessions_named<'a>(&'a self, client: ClientId, name_id: &'a str) -> impl Iterator<Item = &'a SessionRecord> {
        let all = self.memory.sessions.rows().values().map(|row| &row.value);
        all.filter(move |it| it.client == client && it.saml.as_ref().is_some_and(|saml| *saml.name_id == *name_id))
    }

    /// The device that shows this code.
    pub fn device_request(&self, user_code: u64, now_ms: u64) -> Option<&DeviceRequest> {
        self.memory.device_requests.find_at(&user_code, now_ms)
    }

    pub fn logouts(&self) -> impl Iterator<Item = &Logout> {
        self.memory.logouts.rows().iter().map(|(_, row)| &row.value)
    }

    /// In the order of their session IDs.
    pub fn logouts_of(&self, user: UserId) -> impl Iterator<Item = &Logout> {
        self.memory
            .logouts
            .rows()
            .range(keys_of(user))
            .map(|(_, row)| &row.value)
    }

    pub(crate) fn grants_of(&self, user: UserId) -> impl Iterator<Item = &Grant> {
        self.memory
            .grants
            .rows()
            .range(keys_of(user))
            .map(|(_, row)| &row.value)
    }

    pub(super) fn end_grants(&mut self, user: UserId, ends: impl Fn(&Grant) -> bool) {
        for id in Vec::from_iter(self.grants_of(user).filter(|grant| ends(grant)).map(|grant| grant.id)) {
            self.memory.grants.remove(&(user, id));
        }
    }

    /// Removes the grants that this lifetime has ended, so that a longer one does not bring them back.
    pub(crate) fn end_offline_grants(&mut self, client: ClientId, lifetime_ms: u64) {
        let now_ms = self.stamp.ms;
        let has_ended = |grant: &Grant| grant.is_offline() && grant.issued_ms.saturating_add(lifetime_ms) <= now_ms;
        self.memory
            .grants
            .remove_where(|it| it.client == client && has_ended(it));
    }

    /// Does nothing unless the client takes logout messages, and has received tokens or an assertion for the session. A
    /// full queue drops the message that expires first.
    pub(super) fn queue_logout(&mut self, user: UserId, id: SessionId) {
        let session = self.memory.sessions.find(&(user, id));
        let Some((session, client)) = session.and_then(|it| Some((it, self.client(it.client)?))) else {
            return;
        };
        // Redeeming a code spends it in its session.
        let is_known = !session.forms.is_empty() || self.level < Level::FOURTH;
        let lifetime_ms = match (client.oidc(), &session.saml) {
            (Some(oidc), _) if oidc.backchannel_logout_uri.is_some() && is_known => limits::BACKCHANNEL_LOGOUT_MS,
            (_, Some(_)) => limits::SAML_LOGOUT_MS,
            _ => return,
        };
        let logout = Logout {
            user,
            session: id,
            client: client.id,
            parent: session.sso_id().unwrap_or(id),
            saml: session.saml.as_deref().cloned(),
            ended_ms: self.stamp.ms,
        };
        let logouts = &mut self.memory.logouts;
        logouts.insert((user, id), logout, self.stamp.ms.saturating_add(lifetime_ms));
        logouts.prune(u64::MAX, logouts.len().saturating_sub(limits::SESSIONS));
    }
}

fn keys_of(user: UserId) -> RangeInclusive<(UserId, SessionId)> {
    (user, SessionId(0))..=(user, SessionId(u64::MAX))
}

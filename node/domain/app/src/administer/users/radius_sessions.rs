//! The sessions that RADIUS devices report, as administrators list and disconnect them.

use std::sync::Arc;

use quorate_core::accounting::{RadiusSession, RadiusSessionId};
use quorate_core::change::DisconnectSession;
use quorate_core::{Actor, Change, ClientId, UserId};
use quorate_message::{FieldError, msg};

use super::Users;
use crate::administer::AdminError;
use crate::clients::received::received_text;

/// Which sessions to list.
#[derive(Debug)]
pub struct RadiusSessionFilter {
    pub user: Option<UserId>,
    pub client: Option<ClientId>,
    /// A part of the user name, the station or the assigned address, in any case.
    pub text: String,
    pub includes_ended: bool,
    /// The start and the ID of the last session on the previous page.
    pub after: Option<(u64, RadiusSessionId)>,
}

impl Users {
    /// Up to `limit` sessions, the newest first. The actor sees those of the users whose logins the actor may see.
    pub fn radius_sessions(&self, actor: Actor, filter: &RadiusSessionFilter, limit: usize) -> Vec<Arc<RadiusSession>> {
        let (state, text) = (self.submitter.state(), filter.text.trim().to_lowercase());
        let is_listed = |session: &&Arc<RadiusSession>| {
            let facts = &session.facts;
            (filter.includes_ended || session.end.is_none())
                && (filter.user.is_none() || filter.user == facts.user)
                && filter.client.is_none_or(|client| client == facts.nas.client)
                && (text.is_empty() || contains(session, &text))
                && actor.may_read_logins(&state, facts.user.unwrap_or_default()).is_ok()
        };
        let all = state.radius_sessions(filter.after, self.submitter.clock.now_ms());
        all.filter(is_listed).take(limit).cloned().collect()
    }

    /// Queues a Disconnect-Request. The device's answer appears in the session later.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn disconnect(&self, actor: Actor, session: &str) -> Result<(), AdminError> {
        let state = self.submitter.state();
        let found = session.parse().ok().and_then(|id| state.radius_session(id));
        let found = found
            .filter(|it| it.end.is_none())
            .ok_or(AdminError::NotFound { what: "session" })?;
        if state.disconnect_address(found).is_none() {
            let error = FieldError::new("session", msg::cannot_be_disconnected(), msg::set_disconnect_port());
            return Err(AdminError::Invalid(vec![error]));
        }
        let change = Change::DisconnectSession(DisconnectSession {
            session: found.facts.id(),
        });
        self.submitter.administer(actor, vec![change]).await
    }
}

fn contains(session: &RadiusSession, text: &str) -> bool {
    let facts = &session.facts;
    facts.user_name.to_lowercase().contains(text)
        || facts
            .station
            .as_ref()
            .is_some_and(|it| received_text(it).to_lowercase().contains(text))
        || facts.framed_address.is_some_and(|it| it.to_string().contains(text))
}

//! The sessions that RADIUS devices report.

use quorate_api::{Nothing, Page, PageQuery, RadiusSession, RadiusSessionQuery, RadiusSessionStatus};
use quorate_app::{RadiusSessionFilter, received_text};
use quorate_core::accounting::{self, DisconnectResult, RadiusSessionId};
use quorate_core::{ClientId, State};
use quorate_message::msg;

use super::paging;
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;

pub(crate) async fn list(call: Call<Nothing>) -> Answer<Page<RadiusSession>> {
    let query: RadiusSessionQuery = call.query()?;
    let (users, configured) = (&call.site.administrator.users, &call.site.administrator.configured);
    let user = query.user.map(|name| users.find_user(&name)).transpose()?;
    let client = query
        .client
        .map(|name| configured.find::<ClientId>(&name))
        .transpose()?;
    let filter = RadiusSessionFilter {
        user: user.map(|user| user.id),
        client: client.map(|client| client.id),
        text: query.contains.unwrap_or_default(),
        includes_ended: query.include_ended == Some(true),
        after: query.after.as_deref().map(read_cursor).transpose()?,
    };
    let found = users.radius_sessions(call.actor, &filter, paging::limit(query.limit, "limit")? + 1);
    let state = call.site.administrator.state();
    let (sessions, page) = (
        found.iter().map(|it| shape(&state, it)),
        PageQuery {
            limit: query.limit,
            after: None,
        },
    );
    Ok(Reply::plain(paging::cut(sessions, &page, |it| {
        format!("{}.{}", it.started_ms, it.id)
    })?))
}

pub(crate) async fn disconnect(call: Call<Nothing>) -> Answer<Nothing> {
    call.site
        .administrator
        .users
        .disconnect(call.actor, call.name())
        .await?;
    Ok(Reply::plain(Nothing))
}

fn read_cursor(text: &str) -> Result<(u64, RadiusSessionId), Failure> {
    let cursor = text
        .split_once('.')
        .and_then(|(start, id)| start.parse().ok().zip(id.parse().ok()));
    cursor.ok_or_else(|| paging::bad_cursor(msg::is_not_a_cursor()))
}

fn shape(state: &State, session: &accounting::RadiusSession) -> RadiusSession {
    let (facts, client) = (&session.facts, session.facts.nas.client);
    let result = session.disconnect.and_then(|it| it.result);
    RadiusSession {
        id: facts.id().to_string(),
        user_name: printable(facts.user_name.as_bytes()),
        user: facts.user.and_then(|id| state.user(id)).map(|user| user.id.to_string()),
        client: state
            .client(client)
            .map_or_else(|| client.to_string(), |it| it.name.to_string()),
        device_address: facts.nas.source.to_string(),
        acct_session_id: printable(&facts.acct_session_id),
        station: facts.station.as_ref().map(|station| printable(station)),
        framed_address: facts.framed_address.map(|address| address.to_string()),
        started_ms: session.started_ms,
        updated_ms: session.updated_ms,
        input_bytes: facts.input_bytes,
        output_bytes: facts.output_bytes,
        status: match result {
            Some(DisconnectResult::Acknowledged) => RadiusSessionStatus::Disconnected,
            _ if session.end.is_some() => RadiusSessionStatus::Ended,
            _ if session.disconnect_due_ms().is_some() => RadiusSessionStatus::Disconnecting,
            Some(DisconnectResult::Rejected(_)) => RadiusSessionStatus::DisconnectRejected,
            Some(DisconnectResult::Unanswered | DisconnectResult::NotSent) => RadiusSessionStatus::DisconnectUnanswered,
            None => RadiusSessionStatus::Active,
        },
        error_cause: match result {
            Some(DisconnectResult::Rejected(cause)) => cause,
            _ => None,
        },
        can_disconnect: state.disconnect_address(session).is_some(),
    }
}

fn printable(received: &[u8]) -> String {
    received_text(received).replace(char::is_control, "\u{fffd}")
}

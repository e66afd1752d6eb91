//! The sessions of users.

use quorate_api::{Nothing, Page, PageQuery, UserSession};
use quorate_app::AdminError;
use quorate_core::gate::{ActiveSession, RememberedKind};

use super::paging;
use crate::call::{Answer, Call, Reply};

pub(crate) async fn list(call: Call<Nothing>) -> Answer<Page<UserSession>> {
    let query: PageQuery = call.query()?;
    let all = call.site.administrator.users.sessions(call.actor, call.user()?.id)?;
    let all = Vec::from_iter(all.into_iter().map(shape));
    Ok(Reply::plain(paging::cut_after(all, &query, |session| &session.id)?))
}

pub(crate) async fn end(call: Call<Nothing>) -> Answer<Nothing> {
    let (users, user) = (&call.site.administrator.users, call.user()?.id);
    let session = call
        .second_name()
        .parse()
        .map_err(|_| AdminError::NotFound { what: "session" })?;
    users.end_sessions(call.actor, user, Some(session)).await?;
    Ok(Reply::plain(Nothing))
}

pub(crate) async fn end_all(call: Call<Nothing>) -> Answer<Nothing> {
    let (users, user) = (&call.site.administrator.users, call.user()?.id);
    users.end_sessions(call.actor, user, None).await?;
    Ok(Reply::plain(Nothing))
}

fn shape(session: ActiveSession) -> UserSession {
    UserSession {
        id: session.id.to_string(),
        kind: session.kind.into_str().to_owned(),
        single_sign_on: session.kind == RememberedKind::SingleSignOn,
        offline: session.kind == RememberedKind::OfflineGrant,
        clients: session.clients.into_iter().map(String::from).collect(),
        address: session
            .source
            .map(|it| it.to_canonical().to_string())
            .unwrap_or_default(),
        browser: session.browser.into(),
        started_ms: session.begun_ms.unwrap_or(0),
        expires_ms: session.ends_ms.unwrap_or(0),
    }
}

//! API tokens.

use std::sync::Arc;

use quorate_api::{ApiToken, CreateApiToken, CreatedApiToken, Nothing, Page, PageQuery, Role};
use quorate_core::{ClientId, State};
use quorate_message::msg;

use super::configured::scopes;
use super::mirror::Mirror;
use super::paging;
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::secret;
use crate::site::Site;

pub(crate) async fn list(call: Call<Nothing>) -> Answer<Page<ApiToken>> {
    let query: PageQuery = call.query()?;
    let state = call.site.replica.state();
    let after = query.after.as_deref();
    let tokens = state
        .api_tokens()
        .skip_while(|token| after.is_some_and(|after| &*token.name <= after));
    let page = paging::cut(tokens, &query, |token| token.name.to_string())?;
    Ok(Reply::plain(page.map(|token| shape(&state, token))))
}

pub(crate) async fn create(call: Call<CreateApiToken>) -> Answer<CreatedApiToken> {
    let (administrator, asked) = (&call.site.administrator, call.body);
    let (access, name) = (&administrator.access, asked.name);
    let limit = scopes::read_limit(&call.site, asked.scopes.as_deref(), None)?.and_then(|it| it.0);
    let issued = match (asked.role, asked.client) {
        (None, _) if limit.is_some() => {
            let hint = msg::remove_scopes_or_change_role();
            return Err(Failure::field("scopes", msg::needs_staff_role(), hint));
        }
        (None, None) if asked.metrics => access.create_metrics_token(call.actor, name, asked.ends_ms).await?,
        _ if asked.metrics => {
            let wrong = msg::conflicts_with_role_and_client();
            return Err(Failure::field("metrics", wrong, msg::set_only_one()));
        }
        (Some(role), None) => {
            access
                .create_api_token(call.actor, name, role.internal(), limit, asked.ends_ms)
                .await?
        }
        (None, Some(client)) => {
            let client = administrator.configured.find::<ClientId>(&client)?.id;
            access
                .create_client_token(call.actor, name, client, asked.ends_ms)
                .await?
        }
        (None, None) | (Some(_), Some(_)) => {
            let wrong = msg::needs_role_or_client();
            return Err(Failure::field("role", wrong, msg::set_role_or_client()));
        }
    };
    let revision = issued.token.revision.0;
    let created = CreatedApiToken {
        api_token: shape(&call.site.replica.state(), &issued.token),
        bearer: secret::shown(&issued.text),
    };
    Ok(Reply::revised(created, revision))
}

pub(crate) async fn show(call: Call<Nothing>) -> Answer<ApiToken> {
    let token = find(&call.site, call.name())?;
    let shown = shape(&call.site.replica.state(), &token);
    Ok(Reply::revised(shown, token.revision.0))
}

pub(crate) async fn delete(call: Call<Nothing>) -> Answer<Nothing> {
    let token = find(&call.site, call.name())?.id;
    let access = &call.site.administrator.access;
    access.delete_api_token(call.actor, token, call.expected).await?;
    Ok(Reply::plain(Nothing))
}

fn find(site: &Site, text: &str) -> Result<Arc<quorate_core::ApiToken>, Failure> {
    let state = site.replica.state();
    let by_id = text.parse().ok().and_then(|id| state.api_token(id));
    let found = by_id.or_else(|| state.api_tokens().find(|token| &*token.name == text));
    found.cloned().ok_or_else(|| Failure::not_found("API token", text))
}

fn shape(state: &State, token: &Arc<quorate_core::ApiToken>) -> ApiToken {
    ApiToken {
        id: token.id.to_string(),
        name: token.name.to_string(),
        enabled: token.enabled,
        ends_ms: token.ends_ms,
        role: Role::from_internal(token.role),
        scopes: scopes::shown(state, token.scopes.as_deref()),
        client: token.client.map(|client| client.to_string()),
        metrics: token.metrics,
        revision: token.revision.0,
    }
}

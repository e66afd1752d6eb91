//! Machine tokens, and the command that installs an agent with one.

use quorate_address::url;
use quorate_api::{CreateMachineToken, CreatedMachineToken, MachineToken, Nothing, Page, PageQuery, limits};
use quorate_core::machine::{self, MachineTokenId};
use quorate_core::{ClientId, State};
use quorate_message::msg;
use quorate_outbound::{authority, host_and_port};

use super::{name_of, paging};
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::secret;
use crate::site::Site;

pub(crate) async fn list(call: Call<Nothing>) -> Answer<Page<MachineToken>> {
    let query: PageQuery = call.query()?;
    let after: Option<MachineTokenId> = paging::after_id(query.after.as_deref())?;
    let state = call.site.replica.state();
    let tokens = state.machine_tokens().filter(|token| Some(token.id) > after);
    let page = paging::cut(tokens, &query, |token| token.id.to_string())?;
    Ok(Reply::plain(page.map(|token| shape(&state, token))))
}

pub(crate) async fn create(call: Call<CreateMachineToken>) -> Answer<CreatedMachineToken> {
    let (administrator, asked) = (&call.site.administrator, &call.body);
    let servers = match asked.servers.is_empty() {
        true => node_urls(&call.site),
        false => {
            let urls: Option<_> = asked.servers.iter().map(|typed| server_url(typed)).collect();
            urls.ok_or_else(|| Failure::field("servers", msg::has_invalid_format(), msg::use_origin()))?
        }
    };
    let unknown = |_| Failure::field("client", msg::does_not_exist(), msg::choose_client_for_machines());
    let client = administrator
        .configured
        .find::<ClientId>(&asked.client)
        .map_err(unknown)?;
    let (uses, lifetime_s) = (
        asked.uses.unwrap_or(1),
        asked.lifetime_s.unwrap_or(limits::MACHINE_TOKEN_LIFETIME_S),
    );
    let issued = administrator
        .machines
        .create_token(call.actor, client.id, uses, lifetime_s)
        .await?;
    let (list, text) = (servers.join(","), issued.text.as_str());
    Ok(Reply::plain(CreatedMachineToken {
        machine_token: shape(&administrator.state(), &issued.token),
        token: secret::shown(&issued.text),
        command: format!("msiexec /i quorate-agent.msi /qn SERVERS=\"{list}\" TOKEN=\"{text}\"").into(),
        servers,
    }))
}

pub(crate) async fn revoke(call: Call<Nothing>) -> Answer<Nothing> {
    let unknown = |_| Failure::not_found("machine token", call.name());
    let token: MachineTokenId = call.name().parse().map_err(unknown)?;
    call.site.administrator.machines.revoke_token(call.actor, token).await?;
    Ok(Reply::plain(Nothing))
}

fn node_urls(site: &Site) -> Vec<String> {
    let status = site.replica.status();
    status
        .servers()
        .filter_map(|member| server_url(&member.https))
        .collect()
}

/// The URL becomes part of a command that an administrator pastes, so it may contain only a host and a port.
fn server_url(typed: &str) -> Option<String> {
    let server = url::server(typed, "https");
    let (host, port) = host_and_port(&server)?;
    Some(format!("https://{}", authority(host, port.unwrap_or(443))))
}

fn shape(state: &State, token: &machine::MachineToken) -> MachineToken {
    MachineToken {
        id: token.id.to_string(),
        client: name_of(state, token.client),
        expires_ms: token.expires_ms,
        uses_left: token.uses_left,
    }
}

//! Join tokens.

use std::time::Duration;

use quorate_api::{Confidential, CreateJoinToken, CreatedJoinToken, JoinToken, Nothing, Page, PageQuery, limits};
use quorate_core::JoinTokenId;
use quorate_message::msg;

use super::paging;
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::secret;

pub(crate) async fn list(call: Call<Nothing>) -> Answer<Page<JoinToken>> {
    let query: PageQuery = call.query()?;
    let after: Option<JoinTokenId> = paging::after_id(query.after.as_deref())?;
    let state = call.site.replica.state();
    let tokens = state
        .join_tokens()
        .skip_while(|token| after.is_some_and(|after| token.id <= after));
    let page = paging::cut(tokens, &query, |token| token.id.to_string())?;
    Ok(Reply::plain(page.map(|token| shape(token))))
}

pub(crate) async fn create(call: Call<CreateJoinToken>) -> Answer<CreatedJoinToken> {
    let address = match call.body.address {
        Some(address) => checked(address)?,
        None => usual_address(&call.site),
    };
    let lifetime = Duration::from_secs(call.body.lifetime_s.unwrap_or(limits::JOIN_TOKEN_LIFETIME_S));
    let cluster = &call.site.administrator.cluster;
    let issued = cluster.issue_join_token(call.actor, lifetime).await;
    let issued = issued.map_err(|error| Failure::from(error).renaming("lifetime", "lifetime_s"))?;
    let token = (call.site.write_join_token)(&issued, call.body.witness);
    let option = if call.body.witness { " --witness" } else { "" };
    let created = CreatedJoinToken {
        join_token: JoinToken {
            id: issued.id.to_string(),
            expires_ms: issued.expires_ms,
            spent_by: None,
        },
        command: Confidential::new(format!("quorate join {address} --token {}{option}", token.as_str())),
        token: secret::shown(&token),
    };
    Ok(Reply::plain(created))
}

/// This node's own address, or a voter's if this node only dials out.
fn usual_address(site: &crate::site::Site) -> String {
    if !site.join_address.is_empty() {
        return site.join_address.clone();
    }
    let mut members = site.replica.status().members;
    members.retain(|member| member.kind == quorate_app::MemberKind::Voter && !member.witness);
    let voter = members.into_iter().min_by_key(|member| member.down_since_ms.is_some());
    voter.map_or("HOST:PORT".to_owned(), |voter| voter.cluster)
}

pub(crate) async fn delete(call: Call<Nothing>) -> Answer<Nothing> {
    let unknown = |_| Failure::not_found("join token", call.name());
    let token: JoinTokenId = call.name().parse().map_err(unknown)?;
    let cluster = &call.site.administrator.cluster;
    cluster.delete_join_token(call.actor, token).await?;
    Ok(Reply::plain(Nothing))
}

/// The address becomes part of a command that someone pastes into a root shell, so it must be harmless: a name or an
/// address, and nothing else.
fn checked(address: String) -> Result<String, Failure> {
    if let Some((_, Some(_))) = quorate_outbound::host_and_port(&address) {
        return Ok(address);
    }
    let hint = msg::use_cluster_address();
    Err(Failure::field("address", msg::is_not_host_and_port(), hint))
}

fn shape(token: &quorate_core::JoinToken) -> JoinToken {
    JoinToken {
        id: token.id.to_string(),
        expires_ms: token.expires_ms,
        spent_by: token.spent_by.map(|node| node.0),
    }
}

#[cfg(test)]
mod tests {
    use super::checked;

    #[test]
    fn an_address_cannot_smuggle_a_command() {
        for good in [
            "node1:7443",
            "node1.example.org:7443",
            "192.0.2.1:7443",
            "[2001:db8::1]:7443",
        ] {
            assert!(checked(good.to_owned()).is_ok(), "{good}");
        }
        for bad in [
            "",
            "node1",
            "node1:0",
            ":7443",
            "-x:7443",
            "a:1; rm -rf /:7443",
            "$(id):7443",
            "a b:7443",
            "node1:70000",
        ] {
            assert!(checked(bad.to_owned()).is_err(), "{bad}");
        }
    }
}

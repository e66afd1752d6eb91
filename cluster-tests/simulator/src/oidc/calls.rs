//! Passes a request to a node's use cases, as the portal's routes do.

use std::net::{IpAddr, Ipv4Addr};

use data_encoding::BASE64URL_NOPAD;
use quorate_app::federation::{Exchange, Onward, Rejection, Started};
use quorate_app::{SignIn, SignInStep};
use quorate_core::SessionId;
use quorate_oauth::{ErrorCode, Parameters};
use serde_json::Value;

use super::history::{Call, Reply, Request, Revoked};
use super::setup::{REDIRECT_URI, Registration};
use crate::clients::{PASSWORD, ROOT};
use crate::host::Parts;

const SOURCE: IpAddr = IpAddr::V4(Ipv4Addr::new(203, 0, 113, 1));

pub async fn serve(parts: &Parts, registration: &Registration, request: &Request) -> Reply {
    let mut exchange = parts.provider.exchange(SOURCE);
    let result = dispatch(parts, &mut exchange, registration, request).await;
    let result = parts.provider.conclude(&exchange, result).await;
    result.unwrap_or_else(|rejection| Reply::Error(rejection.code))
}

/// What a request revokes if it succeeds.
pub fn revoked_by(registration: &Registration, request: &Request) -> Option<Revoked> {
    let user = registration.users[request.user].id;
    match request.call {
        Call::Revoke => {
            let grant = grant_of(&request.presented).expect("invariant: a refresh token names its grant");
            Some(Revoked::Grant(user, grant))
        }
        Call::Disable => Some(Revoked::User(user)),
        Call::SignIn | Call::Redeem | Call::Refresh | Call::Introspect | Call::Userinfo => None,
    }
}

/// A refresh token is a prefix and an array, which starts with the user and the grant.
fn grant_of(refresh_token: &str) -> Option<SessionId> {
    let (_, encoded) = refresh_token.split_once('.')?;
    let bytes = BASE64URL_NOPAD.decode(encoded.as_bytes()).ok()?;
    let mut decoder = minicbor::Decoder::new(&bytes);
    decoder.array().and_then(|_| decoder.skip()).ok()?;
    decoder.decode().ok()
}

async fn dispatch(
    parts: &Parts,
    exchange: &mut Exchange,
    registration: &Registration,
    request: &Request,
) -> Result<Reply, Rejection> {
    let Registration {
        portal,
        client,
        secret,
        users,
    } = registration;
    let (provider, presented, user) = (&parts.provider, &request.presented, &users[request.user]);
    let form =
        |fields: String| Parameters::parse(format!("client_id={client}&client_secret={secret}&{fields}").as_bytes());
    match request.call {
        Call::SignIn => sign_in(parts, exchange, registration, &user.name.to_string()).await,
        Call::Redeem => {
            let form = form(format!(
                "grant_type=authorization_code&redirect_uri={REDIRECT_URI}&code={presented}"
            ))?;
            Ok(tokens(&provider.token(exchange, portal, "", &form).await?))
        }
        Call::Refresh => {
            let form = form(format!("grant_type=refresh_token&refresh_token={presented}"))?;
            Ok(tokens(&provider.token(exchange, portal, "", &form).await?))
        }
        Call::Introspect => {
            let form = form(format!("token={presented}"))?;
            let is_active = provider.introspect(exchange, portal, "", &form).await?["active"] == true;
            Ok(if is_active { Reply::Done } else { Reply::Inactive })
        }
        Call::Userinfo => {
            let (bearer, form) = (format!("Bearer {presented}"), Parameters::default());
            provider.userinfo(exchange, portal, &bearer, &form).await?;
            Ok(Reply::Done)
        }
        Call::Revoke => {
            let form = form(format!("token={presented}"))?;
            provider.revoke(exchange, portal, "", &form).await?;
            Ok(Reply::Done)
        }
        Call::Disable => {
            let disabled = parts.admin.users.disable_user(ROOT, user.id, None).await;
            Ok(disabled.map_or(Reply::UNAVAILABLE, |_| Reply::Done))
        }
    }
}

async fn sign_in(
    parts: &Parts,
    exchange: &mut Exchange,
    registration: &Registration,
    user_name: &str,
) -> Result<Reply, Rejection> {
    let (provider, portal, client) = (&parts.provider, &registration.portal, registration.client);
    let query = format!("response_type=code&scope=openid&client_id={client}&redirect_uri={REDIRECT_URI}");
    let Started::SignIn(sealed) = provider.authorize(exchange, portal, &query).await? else {
        unreachable!("invariant: the authorization request is valid");
    };
    let (request, _) = provider.open_request(exchange, portal, &sealed).await?;
    let entry = SignIn {
        user_name,
        typed: str::from_utf8(PASSWORD).expect("invariant: the password is text"),
        ..SignIn::at(client, SOURCE)
    };
    let session = match parts.sessions.sign_in(entry).await {
        SignInStep::Done(done) => done.session,
        SignInStep::Unanswered(_) => return Ok(Reply::UNAVAILABLE),
        SignInStep::Asks(_) | SignInStep::Rejected(_) | SignInStep::LacksToken(_) => {
            return Ok(Reply::Error(ErrorCode::AccessDenied));
        }
    };
    let Onward::Redirect(url) = provider.answer(exchange, portal, &request, &session).await? else {
        unreachable!("invariant: the default response mode is a redirect");
    };
    let (_, query) = url.split_once('?').expect("invariant: the response is in the query");
    Ok(Reply::Code(
        Parameters::parse(query.as_bytes())?.require("code")?.to_owned(),
    ))
}

fn tokens(response: &Value) -> Reply {
    let text = |name: &str| response[name].as_str().expect("invariant: a response has both tokens");
    Reply::Tokens {
        access: text("access_token").into(),
        refresh: text("refresh_token").into(),
    }
}

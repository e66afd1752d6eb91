//! A user's own factors, for the access tokens of the password grant. The rules are those of the portal's pages.

use quorate_api::{CreateToken, CreatedToken, Nothing, Page, ResyncToken, Token, VerifyToken};
use quorate_app::{AdminError, Enrolment, FirstCode, OwnAccount, Session};
use quorate_core::TokenId;
use quorate_message::msg;

use super::{paging, token_spec, tokens};
use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;

const NOT_FOUND: AdminError = AdminError::NotFound { what: "token" };

pub(crate) async fn list(call: Call<Nothing>) -> Answer<Page<Token>> {
    let ((account, session), state) = (own(&call)?, call.site.replica.state());
    let owner = account.as_owner(&state, session)?;
    let all = Vec::from_iter(owner.tokens().map(|token| tokens::shape_with_model(&call.site, token)));
    Ok(Reply::plain(paging::cut_after(all, &call.query()?, |token| &token.id)?))
}

pub(crate) async fn create(call: Call<CreateToken>) -> Answer<CreatedToken> {
    let ((account, session), asked) = (own(&call)?, &call.body);
    // A user must not choose a weak secret or short codes.
    let allowed = CreateToken {
        kind: asked.kind,
        name: asked.name.clone(),
        address: asked.address.clone(),
        ..CreateToken::default()
    };
    if allowed != *asked {
        return Err(Failure::field(
            "kind",
            msg::is_invalid_combination(),
            msg::use_only_fields("kind, name, address"),
        ));
    }
    let (id, codes) = account
        .add_own_factor(session, token_spec::read(allowed)?, None)
        .await?;
    let enrolment = if codes.is_empty() {
        account.own_enrolment(session, id)?
    } else {
        Enrolment {
            codes,
            ..Enrolment::default()
        }
    };
    Ok(tokens::created(
        call.site.replica.state().token(id).ok_or(NOT_FOUND)?,
        enrolment,
        call.site.clock.now_ms(),
    ))
}

pub(crate) async fn send(call: Call<Nothing>) -> Answer<Nothing> {
    let (account, session) = own(&call)?;
    account.send_own_code(session, token(&call)?).await?;
    Ok(Reply::plain(Nothing))
}

pub(crate) async fn verify(call: Call<VerifyToken>) -> Answer<Nothing> {
    let (account, session) = own(&call)?;
    match account
        .confirm_own_factor(session, token(&call)?, call.body.code.expose())
        .await?
    {
        FirstCode::Right => Ok(Reply::plain(Nothing)),
        FirstCode::Wrong | FirstCode::ClockOff(_) | FirstCode::Void => {
            Err(Failure::field("code", msg::is_incorrect(), None))
        }
    }
}

pub(crate) async fn resync(call: Call<ResyncToken>) -> Answer<Nothing> {
    let (account, session) = own(&call)?;
    account
        .resync_own_factor(
            session,
            token(&call)?,
            call.body.codes.each_ref().map(|code| code.expose()),
        )
        .await?;
    Ok(Reply::plain(Nothing))
}

pub(crate) async fn delete(call: Call<Nothing>) -> Answer<Nothing> {
    let (account, session) = own(&call)?;
    account.remove_own_factor(session, token(&call)?).await?;
    Ok(Reply::plain(Nothing))
}

fn own<Req>(call: &Call<Req>) -> Result<(&OwnAccount, &Session), AdminError> {
    Ok((
        &call.site.administrator.own_account,
        call.session.as_ref().ok_or(AdminError::NotAllowed)?,
    ))
}

fn token<Req>(call: &Call<Req>) -> Result<TokenId, AdminError> {
    call.name().parse().map_err(|_| NOT_FOUND)
}

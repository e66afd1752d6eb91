//! The endpoints that programs call.

use axum::http::header;
use axum::response::IntoResponse;
use quorate_app::federation::IdentityProvider;
use quorate_oauth::discovery::{CONFIGURATION, DEVICE, INTROSPECT, KEYS, REVOKE, TOKEN, USERINFO};
use quorate_oauth::{ErrorCode, Parameters};
use zeroize::Zeroizing;

use super::{Call, Handled};

pub(super) const PATHS: [&str; 7] = [CONFIGURATION, KEYS, USERINFO, TOKEN, INTROSPECT, REVOKE, DEVICE];

/// The query is ignored, so that no one is tempted to put a secret there.
pub(super) async fn oidc(
    Call {
        provider,
        browser,
        portal,
        exchange,
        ..
    }: Call<'_>,
) -> Handled {
    let (authorization, form) = (
        browser.header("authorization"),
        &Parameters::parse(Zeroizing::new(browser.form.encoded()).as_bytes())?,
    );
    let body = match (browser.path(), browser.is_post) {
        (CONFIGURATION, _) => IdentityProvider::discovery(portal),
        (KEYS, _) => provider.key_set().await?,
        (USERINFO, _) => provider.userinfo(exchange, portal, authorization, form).await?,
        (TOKEN, true) => provider.token(exchange, portal, authorization, form).await?,
        (INTROSPECT, true) => provider.introspect(exchange, portal, authorization, form).await?,
        (REVOKE, true) => provider.revoke(exchange, portal, authorization, form).await?,
        (DEVICE, true) => provider.start_device(exchange, portal, authorization, form).await?,
        _ => return Err(ErrorCode::InvalidRequest.because("send a form by POST").into()),
    };
    Ok(quorate_web::oauth_response(Ok(body)))
}

pub(super) async fn saml_metadata(call: Call<'_>) -> Handled {
    let xml = call
        .provider
        .saml_metadata(call.portal, call.browser.query.filled("client"))
        .await?;
    Ok(([(header::CONTENT_TYPE, "application/xml; charset=utf-8")], xml).into_response())
}

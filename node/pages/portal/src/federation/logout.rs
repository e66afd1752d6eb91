//! The pages of a logout that a client has started, and the visits to SAML clients after any logout.

use quorate_app::federation::{LogoutProgress, LogoutRequest, LogoutStep, Onward, Rejection, SamlLogout};
use quorate_core::{ClientId, SessionId, UserId};
use quorate_ui::prelude::*;
use quorate_ui::{kept, protect};

use super::{Call, Handled, encoded, send_on};

pub(super) const PAGE: &str = "/sign-out/apps";
pub(super) const NEXT: &str = "/sign-out/next";

/// The cookie with the progress. A relay state cannot carry it, because some providers allow only 80 bytes.
const PROGRESS: &str = "sign-out";

pub(super) async fn by_oidc(call: Call<'_>) -> Handled {
    let read = call
        .provider
        .oidc_logout(call.exchange, call.portal, &encoded(call.browser))
        .await;
    let request = usable(&call, read).await?.unwrap_or_default();
    Ok(protect::redirect(&address(&call, request)))
}

pub(super) async fn by_saml(call: Call<'_>) -> Handled {
    let read = call
        .provider
        .saml_logout(call.exchange, call.portal, &encoded(call.browser))
        .await;
    let is_response = call.browser.query.has("SAMLResponse") || call.browser.form.has("SAMLResponse");
    Ok(protect::redirect(&match usable(&call, read).await? {
        Some(SamlLogout::Request(request)) => address(&call, request),
        Some(SamlLogout::Response(Some(sealed))) => Values::default().with("confirmed", sealed).at(NEXT),
        _ if is_response => NEXT.to_owned(),
        _ => PAGE.to_owned(),
    }))
}

/// A faulty message is recorded and ignored, so that the user can still sign out.
async fn usable<T>(call: &Call<'_>, read: Result<T, Rejection>) -> Result<Option<T>, Rejection> {
    match call.provider.conclude(call.exchange, read).await {
        Err(rejection) if rejection.problem.is_none() => Err(rejection),
        other => Ok(other.ok()),
    }
}

pub(super) fn button(call: &Call<'_>, client: ClientId) -> Action {
    let mut request = LogoutRequest::default();
    request.client = Some(client);
    Action::new(t("Sign out"), address(call, request))
}

fn address(call: &Call<'_>, request: LogoutRequest) -> String {
    Values::default()
        .with("request", call.provider.seal_logout(call.portal, &request.into()))
        .at(PAGE)
}

pub(super) async fn page(call: Call<'_>) -> Handled {
    let browser = call.browser;
    let mut progress = call
        .provider
        .open_logout(call.portal, browser.query.get("request"))
        .unwrap_or_default();
    if call
        .provider
        .end_sessions(call.exchange, &mut progress, &own_sessions(&call), browser.is_post)
        .await?
    {
        return advance(call, progress).await;
    }
    let page = Page::new(t("Sign out"))
        .part(Notice::warning(t(
            "You will also be signed out of the other apps that share this sign-in.",
        )))
        .part(Action::new(t("Sign out"), browser.address.as_str()).class("primary"))
        .part(Link::new(t("Cancel"), "/apps").class("button"));
    Ok(browser.show(page))
}

/// The browser's single sign-on session, and its sessions at OpenID Connect and SAML clients.
fn own_sessions(call: &Call<'_>) -> Vec<(UserId, SessionId)> {
    let state = call.services.administrator.state();
    let clients = state
        .clients()
        .filter(|it| it.federation.is_some() && it.portal == Some(call.portal.id));
    let named = clients.filter_map(|it| {
        call.services
            .sessions
            .named_by(call.browser.cookie(&protect::session_cookie(it.id))?)
    });
    named.chain(sso_session(call.services, call.browser)).collect()
}

fn sso_session(services: &Services, browser: &Browser) -> Option<(UserId, SessionId)> {
    services
        .sessions
        .sso_named_by(browser.portal.as_ref()?.id, browser.cookie(protect::SSO_COOKIE)?)
}

pub(super) async fn next(call: Call<'_>) -> Handled {
    match call
        .browser
        .cookie(PROGRESS)
        .and_then(|sealed| call.provider.open_logout(call.portal, sealed))
    {
        Some(progress) => advance(call, progress).await,
        None => Ok(protect::redirect(PAGE)),
    }
}

async fn advance(
    Call {
        provider,
        browser,
        portal,
        exchange,
        ..
    }: Call<'_>,
    mut progress: LogoutProgress,
) -> Handled {
    let (mut response, cookie) = match provider
        .continue_logout(exchange, portal, &mut progress, browser.query.get("confirmed"))
        .await?
    {
        // Browsers follow only 20 redirects in a row, and each visit takes three.
        LogoutStep::Visit(Onward::Redirect(url)) => {
            (leaving_for(browser, &url), provider.seal_logout(portal, &progress))
        }
        LogoutStep::Visit(onward) => (send_on(browser, onward, None), provider.seal_logout(portal, &progress)),
        LogoutStep::Done(Some(onward)) => (send_on(browser, onward, None), String::new()),
        LogoutStep::Done(None) => {
            let partial = Notice::warning(t(
                "You may still be signed in to some apps. Close your browser to be safe.",
            ));
            (
                browser.show(
                    Page::new(t("You are signed out."))
                        .symbol("good")
                        .part(partial.only_if(progress.is_partial)),
                ),
                String::new(),
            )
        }
    };
    protect::set_cookie(&mut response, PROGRESS, &cookie, cookie.is_empty().then_some(0));
    kept::forget(&mut response);
    Ok(response)
}

/// The page that continues a sign-out, if the browser's single sign-on session has ended and had SAML clients.
pub(crate) fn visit_saml_clients(services: &Services, browser: &Browser) -> Option<Response> {
    let progress = services
        .identity_provider
        .logout_after(sso_session(services, browser).filter(|_| browser.is_post)?)?;
    let mut response = leaving_for(browser, NEXT);
    kept::forget(&mut response);
    protect::set_cookie(
        &mut response,
        PROGRESS,
        &services
            .identity_provider
            .seal_logout(browser.portal.as_ref()?, &progress),
        None,
    );
    Some(response)
}

fn leaving_for(browser: &Browser, url: &str) -> Response {
    let page = Page::new(t("Signing you out…")).part(Link::new(t("Continue"), url).class("button primary"));
    protect::leaving_for(browser.show(page), url)
}

//! The single sign-on session of the browser that asks.

use std::sync::Arc;

use quorate_app::{SessionRefused, SingleSignOn};
use quorate_core::PortalId;
use quorate_ui::prelude::*;
use quorate_ui::protect::{self, SSO_COOKIE};
use quorate_ui::{sign_in, trouble};

pub(crate) async fn resume(services: &Services, browser: &Browser) -> Result<SingleSignOn, SessionRefused> {
    let (portal, cookie) = presented(browser)?;
    services.sessions.resume_sso(portal, cookie).await
}

/// Restarts the idle time of the session, unless the response has a newer cookie already.
pub(crate) fn renew(response: &mut Response, sso: &SingleSignOn) {
    protect::set_cookie(response, SSO_COOKIE, &sso.cookie, None);
}

/// Ends the session, if there is one. Returns false if it may still be valid.
pub(crate) async fn end(services: &Services, browser: &Browser) -> bool {
    let Ok((portal, cookie)) = presented(browser) else {
        return true;
    };
    services.sessions.end_sso(portal, cookie, browser.source).await != Err(SessionRefused::NoQuorum)
}

/// Signs out of the portal, and of the apps that its tiles lead to.
pub(crate) async fn sign_out(services: Arc<Services>, browser: Browser) -> Response {
    if browser.is_post && !end(&services, &browser).await {
        let mut response = browser.show(trouble::page(&ProblemKind::NoQuorum.into(), &browser));
        protect::set_cookie(&mut response, &protect::session_cookie(browser.client()), "", Some(0));
        return response;
    }
    sign_in::sign_out(services, browser).await
}

fn presented(browser: &Browser) -> Result<(PortalId, &str), SessionRefused> {
    let portal = browser.portal.as_ref().map(|portal| portal.id);
    portal.zip(browser.cookie(SSO_COOKIE)).ok_or(SessionRefused::Ended)
}

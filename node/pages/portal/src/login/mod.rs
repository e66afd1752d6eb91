//! The login page of web applications: how a sign-in there begins and ends. The conversation is that of `sign_in`.
//!
//! All that an application has asked for stays in the address of its tab. So tabs do not disturb each other, and none
//! grows stale. What applications ask is in `redeem`, what reverse proxies ask in `forward`.

mod forward;
mod redeem;
mod sign_out;
mod wanted_page;

use std::ops::ControlFlow;
use std::sync::Arc;

use axum::http::StatusCode;
use data_encoding::BASE64URL_NOPAD;
use quorate_app::{Demands, LoginPageRequest, Recipient, Session, SessionRefused, SingleSignOn};
use quorate_core::{Client, Portal};
use quorate_ui::prelude::*;
use quorate_ui::routes::resume_at;
use quorate_ui::sign_in::{SignInContext, SignedIn};
use quorate_ui::{protect, sign_in, trouble};

use crate::{limits, sso};

/// The field with the return address, named as in OAuth 2.0.
const RETURN: &str = "redirect_uri";

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .open("/login/{client}", login)
        .open("/login/{client}/failed", failed)
        .open("/login/{client}/sign-out", sign_out::page)
}

/// What servers ask. None of it looks at a cookie of the portal.
pub(super) fn server_routes(routes: Routes) -> Routes {
    routes
        .open("/login/{client}/keys", redeem::keys)
        .open("/login/{client}/redeem", redeem::redeem)
        .open("/login/{client}/session", redeem::session)
        .headers_only("/login/{client}/check", forward::check)
        .headers_only("/login/{client}/forward", forward::forward)
}

/// The application that a request is about, at a return address that is listed for it.
struct Site {
    client: Arc<Client>,
    return_url: String,
    /// The host of the return address, with its port.
    host: String,
    /// The origin of the portal.
    portal: String,
}

/// Why a request is about no application.
enum NoSite {
    Unknown,
    NoQuorum,
}

impl Site {
    async fn of(services: &Services, browser: &Browser, return_url: &str) -> Result<Self, NoSite> {
        Self::find(services, browser.portal.as_ref(), browser.segment(0), return_url).await
    }

    async fn find(
        services: &Services,
        portal: Option<&Arc<Portal>>,
        client: &str,
        return_url: &str,
    ) -> Result<Self, NoSite> {
        let found = services.sessions.web_application(client).await;
        let client = found.map_err(|_| NoSite::NoQuorum)?.ok_or(NoSite::Unknown)?;
        match portal.filter(|portal| portal.enabled && client.portal == Some(portal.id)) {
            Some(portal) if client.returns().any(|url| url == return_url) => Ok(Self {
                client,
                return_url: return_url.to_owned(),
                // A listed address is a plain origin followed by a path.
                host: return_url.split('/').nth(2).ok_or(NoSite::Unknown)?.to_owned(),
                portal: portal.url.to_string(),
            }),
            _ => Err(NoSite::Unknown),
        }
    }

    fn recipient(&self) -> Recipient<'_> {
        Recipient {
            client: self.client.id,
            return_url: &self.return_url,
        }
    }

    /// The URL of a path of the application, or of its home page if this is no path. The first slash ends the host, so
    /// nothing after it can lead to another site, not even a second slash.
    fn url(&self, path: &str) -> String {
        let is_path = path.starts_with('/') && path.bytes().all(|byte| byte.is_ascii_graphic());
        format!("https://{}{}", self.host, if is_path { path } else { "/" })
    }

    /// The URL of its login page, or of a page below that.
    fn login_url(&self, below: &str, query: &Values) -> String {
        let page = format!("{}/login/{}{below}", self.portal, self.client.id);
        query.with(RETURN, &self.return_url).at(&page)
    }

    fn sign_out_url(&self, ticket: Option<String>) -> String {
        let query = Values::default().with("ticket", ticket.unwrap_or_default());
        self.login_url("/sign-out", &query)
    }

    fn back(&self) -> Link {
        Link::new(t("Back to the application"), self.url("/")).class("button")
    }
}

impl NoSite {
    /// Links nowhere: the address in the request may be anyone's.
    fn show(self, browser: &Browser) -> Response {
        browser.show(match self {
            NoSite::Unknown => faulty(t("The application or its return address is not registered.")),
            NoSite::NoQuorum => trouble::page(&ProblemKind::NoQuorum.into(), browser),
        })
    }
}

pub(crate) fn faulty(why: Text) -> Page {
    Page::new(t("You cannot sign in with this link"))
        .lead(t(
            "Open the application again. If this page reappears, give your helpdesk this message:",
        ))
        .part(Notice::warning(why))
        .status(StatusCode::BAD_REQUEST)
}

async fn login(services: Arc<Services>, browser: Browser) -> Response {
    let site = match Site::of(&services, &browser, browser.query.get(RETURN)).await {
        Ok(site) => site,
        Err(why) => return why.show(&browser),
    };
    if let Some(why) = fault(&site, &browser.query) {
        return browser.show(faulty(why).part(site.back()));
    }
    if !site.client.single_sign_on {
        return admit(&services, &browser, &site, None).await;
    }
    let shared = match sso::resume(&services, &browser).await {
        Err(SessionRefused::NoQuorum) => return NoSite::NoQuorum.show(&browser),
        resumed => resumed.ok(),
    };
    let shared = shared.filter(|it| sso::counts(&services, &browser, &site.client, it, Demands::default()));
    let mut response = admit(&services, &browser, &site, shared.as_ref()).await;
    // A request that waits, such as for a phone, would overwrite a cookie that another tab has received meanwhile.
    if let Some(shared) = shared.filter(|_| !browser.is_post) {
        sso::renew(&mut response, &shared);
    }
    response
}

/// Sends the browser back with an answer, or shows the next page of its sign-in.
async fn admit(services: &Services, browser: &Browser, site: &Site, shared: Option<&SingleSignOn>) -> Response {
    let mut signed_in = match resume_at(services, browser, site.client.id).await {
        Ok(session)
            if sign_in::is_done_by(services, browser, &session.user)
                && !services
                    .sessions
                    .needs_new_login(&session, browser.source, Demands::default()) =>
        {
            SignedIn::from(session)
        }
        Err(SessionRefused::NoQuorum) => return NoSite::NoQuorum.show(browser),
        Ok(_) | Err(SessionRefused::Ended) => match sso::converse(
            services,
            browser,
            &site.client,
            &site.host,
            shared,
            SignInContext {
                is_forced: shared.is_none() && site.client.max_age_ms.is_some(),
                ..SignInContext::new(site.client.id, &browser.address)
            },
        )
        .await
        {
            ControlFlow::Continue(signed_in) => signed_in,
            ControlFlow::Break(page) => return page,
        },
    };
    let news = signed_in.take_news();
    let mut response = answer(services, browser, site, &signed_in.session, news);
    signed_in.remember(&mut response);
    response
}

/// What is wrong with a request, found before anyone types a password for it.
fn fault(site: &Site, query: &Values) -> Option<Text> {
    if !site.client.enabled {
        return Some(t("Signing in to this application is disabled."));
    }
    let digest = BASE64URL_NOPAD.decode(query.get("code_challenge").as_bytes());
    let fields = [
        ("code_challenge", digest.is_ok_and(|digest| digest.len() == 32)),
        ("state", state_fits(query.get("state"))),
        ("nonce", query.get("nonce").len() <= limits::LOGIN_NONCE_BYTES),
    ];
    let (field, _) = fields.into_iter().find(|(_, is_valid)| !is_valid)?;
    Some(t("The application did not send a valid {field}.").with("field", field))
}

fn state_fits(state: &str) -> bool {
    encoded_len(state) <= limits::LOGIN_STATE_BYTES
}

/// The bytes that a value takes in a query.
fn encoded_len(value: &str) -> usize {
    form_urlencoded::byte_serialize(value.as_bytes()).map(str::len).sum()
}

fn answer(services: &Services, browser: &Browser, site: &Site, session: &Session, news: Option<Notice>) -> Response {
    let wanted = LoginPageRequest {
        recipient: site.recipient(),
        issuer: &site.portal,
        code_challenge: browser.query.get("code_challenge"),
        nonce: browser.query.get("nonce"),
    };
    let Some(answer) = services.sessions.answer(session, wanted, browser.source) else {
        return browser.show(no_access(session, &site.host).part(Action::new(t("Sign out"), site.sign_out_url(None))));
    };
    // News, such as that the clock of a phone is off, needs time to be read. The link then fetches a new answer.
    if let Some(news) = news {
        let onward = Link::new(t("Continue"), browser.address.as_str()).class("button primary");
        return browser.show(Page::new(t("Before you continue")).part(news).part(onward));
    }
    let query = Values::default().with("answer", answer);
    let url = query.with("state", browser.query.get("state")).at(&site.return_url);
    let onward = Link::new(t("Continue"), url.as_str()).class("button primary answered");
    let page = Page::new(t("Back to the application"));
    protect::leaving_for(browser.show(page.part(onward)), &url)
}

pub(crate) fn no_access(session: &Session, site: &str) -> Page {
    let why = t("{name} has no access to {site}, at least from this network. Ask your helpdesk for access.");
    let why = why.with("name", session.user.name.to_string()).with("site", site);
    Page::new(t("No access to this application"))
        .part(Notice::warning(why))
        .status(StatusCode::FORBIDDEN)
}

/// Where a proxy sends a browser that would otherwise go round in circles.
async fn failed(services: Arc<Services>, browser: Browser) -> Response {
    match Site::of(&services, &browser, browser.query.get(RETURN)).await {
        Ok(site) => {
            let why = t("Allow cookies for {site}, then open it again.").with("site", &site.host);
            let page = Page::new(t("The application did not recognise your browser")).lead(why);
            browser.show(page.part(site.back()))
        }
        Err(why) => why.show(&browser),
    }
}

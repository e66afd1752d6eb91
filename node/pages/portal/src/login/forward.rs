//! Forward authentication: a reverse proxy asks about each request, and passes on any response but 200 to the browser.
//!
//! Through those responses this module acts as the application would: it keeps a verifier and a pass in cookies of
//! the application's own host, sends the browser to the login page, and redeems the answer. So the application may be
//! in any domain. The proxy is not trusted: the host that it names must be that of a return address.

use std::collections::BTreeSet;
use std::net::IpAddr;
use std::sync::Arc;

use axum::http::{HeaderMap, StatusCode, request::Parts};
use axum::response::IntoResponse;
use percent_encoding::{AsciiSet, CONTROLS, percent_decode_str, utf8_percent_encode};
use quorate_app::{SessionRefused, limits::VERIFIER_CHARS};
use quorate_core::{Level, User, plan::groups_of};
use quorate_oauth::code_challenge;
use quorate_ui::browser::source_of;
use quorate_ui::prelude::*;
use quorate_ui::protect;
use quorate_ui::protect::{away, header_text};
use quorate_ui::text::{Language, Reader};
use zeroize::Zeroizing;

use super::{NoSite, Site, state_fits, wanted_page};
use crate::limits;

// Paths of the application's host that never reach the application.
const RETURN_PATH: &str = "/.quorate/return";
const SIGN_OUT_PATH: &str = "/.quorate/sign-out";

const HEADERS: [&str; 4] = ["remote-user", "remote-name", "remote-groups", "remote-email"];

/// The cookie with the verifier. All tabs share it.
const VERIFIER: &str = "quorate-verifier";

/// Stands in `state` before the page, once an answer has failed.
const AGAIN: &str = "again:";

/// A request to an application, as its proxy reports it.
struct Proxied<'a> {
    services: &'a Services,
    headers: &'a HeaderMap,
    site: Site,
    source: IpAddr,
    /// Path and query.
    address: &'a str,
}

/// For nginx, which takes only a status from it. After 401, it asks [`forward`].
pub(super) async fn check(services: Arc<Services>, head: Parts) -> Response {
    let through = match Proxied::of(&services, &head).await {
        Ok(request) if ![RETURN_PATH, SIGN_OUT_PATH].contains(&request.parts().0) => request.through().await,
        Ok(_) | Err(NoSite::Unknown) => None,
        Err(NoSite::NoQuorum) => Some(unavailable(&services, &head.headers)),
    };
    through.unwrap_or_else(|| StatusCode::UNAUTHORIZED.into_response())
}

pub(super) async fn forward(services: Arc<Services>, head: Parts) -> Response {
    let request = match Proxied::of(&services, &head).await {
        Ok(request) => request,
        Err(NoSite::NoQuorum) => return unavailable(&services, &head.headers),
        Err(NoSite::Unknown) => {
            let why = t("The application or its return address is not registered.");
            return plain(&services, &head.headers, StatusCode::FORBIDDEN, &why);
        }
    };
    match request.parts() {
        // Boxed, or every check would allocate and copy the room that this rare step needs.
        (RETURN_PATH, query) => Box::pin(request.take_answer(&Values::parse(query.as_bytes()))).await,
        (SIGN_OUT_PATH, _) => {
            let ticket = services
                .sessions
                .sign_out_ticket(request.site.recipient(), request.pass());
            away(&request.site.sign_out_url(ticket))
        }
        _ => {
            let through = request.through().await;
            through.unwrap_or_else(|| request.begin("", request.address))
        }
    }
}

impl<'a> Proxied<'a> {
    async fn of(services: &'a Services, head: &'a Parts) -> Result<Self, NoSite> {
        // The path is /login/CLIENT/….
        let client = percent_decode_str(head.uri.path().split('/').nth(2).unwrap_or_default()).decode_utf8_lossy();
        let host = header_text(&head.headers, "x-forwarded-host").to_ascii_lowercase();
        let return_url = format!("https://{}{RETURN_PATH}", host.trim_end_matches(":443"));
        Ok(Self {
            services,
            headers: &head.headers,
            site: Site::find(services, head.extensions.get(), &client, &return_url).await?,
            source: source_of(head),
            address: header_text(&head.headers, "x-forwarded-uri"),
        })
    }

    fn parts(&self) -> (&str, &str) {
        self.address.split_once('?').unwrap_or((self.address, ""))
    }

    /// Named by the client, since ports of one host share their cookies.
    fn cookie(&self) -> String {
        format!("quorate-{}", self.site.client.id)
    }

    fn pass(&self) -> &str {
        protect::cookie(self.headers, &self.cookie()).unwrap_or_default()
    }

    /// The response, unless the visitor has to sign in.
    async fn through(&self) -> Option<Response> {
        if self.headers.keys().any(|name| is_lookalike(name.as_str())) {
            return Some(StatusCode::FORBIDDEN.into_response());
        }
        let sessions = &self.services.sessions;
        match sessions.check_pass(self.site.recipient(), self.pass()).await {
            Ok(admitted) => Some(self.identify(&admitted.user).await),
            Err(SessionRefused::NoQuorum) => Some(unavailable(self.services, self.headers)),
            Err(SessionRefused::Ended) => None,
        }
    }

    async fn identify(&self, user: &User) -> Response {
        let provider = &self.services.identity_provider;
        let mut exchange = provider.exchange(self.source);
        let email = provider.proxied_email(&mut exchange, &self.site.client, user);
        match email {
            Ok(email) => headers_of(user, &email).into_response(),
            Err(_) => {
                let _ = Box::pin(provider.conclude(&exchange, email)).await;
                let why = t("Your email address also belongs to another account. Contact your helpdesk.");
                plain(self.services, self.headers, StatusCode::FORBIDDEN, &why)
            }
        }
    }

    /// Sends the browser to the login page, to come back to this page.
    fn begin(&self, mark: &str, page: &str) -> Response {
        // A script or a picture can do nothing with a login page.
        if !matches!(header_text(self.headers, "sec-fetch-mode"), "navigate" | "") {
            let why = t("Reload the page to sign in.");
            return plain(self.services, self.headers, StatusCode::UNAUTHORIZED, &why);
        }
        let kept = protect::cookie(self.headers, VERIFIER);
        let kept = kept.filter(|kept| VERIFIER_CHARS.contains(&kept.len()));
        let verifier = kept.map_or_else(
            || self.services.sessions.draw_verifier(),
            |kept| Zeroizing::new(kept.into()),
        );
        let state = match self.services.administrator.state().level() >= Level::THIRD {
            true => Some(format!("{mark}{}", wanted_page::pack(page))).filter(|state| state_fits(state)),
            // A node of release 0.2 may serve the login page, or the way back.
            false => Some(format!("{mark}{page}")).filter(|state| state.len() <= limits::PLAIN_PAGE_BYTES),
        };
        let query = Values::default()
            .with("code_challenge", code_challenge(&verifier))
            .with("state", state.unwrap_or_else(|| format!("{mark}/")));
        let mut response = away(&self.site.login_url("", &query));
        if kept.is_none() {
            protect::set_cookie(&mut response, VERIFIER, &verifier, None);
        }
        response
    }

    /// An answer fails if its tab was slow, or if another tab has replaced the verifier. The login page then gives a
    /// new one without asking.
    async fn take_answer(&self, query: &Values) -> Response {
        let (sessions, to, state) = (&self.services.sessions, self.site.recipient(), query.get("state"));
        let page = wanted_page::unpack(state.strip_prefix(AGAIN).unwrap_or(state));
        let verifier = protect::cookie(self.headers, VERIFIER).unwrap_or_default();
        let mut onward = away(&self.site.url(&page));
        match sessions.redeem_answer(to, query.get("answer"), verifier).await {
            Ok((_, pass)) => {
                protect::set_cookie(&mut onward, &self.cookie(), &pass, None);
                onward
            }
            Err(SessionRefused::NoQuorum) => unavailable(self.services, self.headers),
            Err(SessionRefused::Ended) if sessions.check_pass(to, self.pass()).await.is_ok() => onward,
            Err(SessionRefused::Ended) if !state.starts_with(AGAIN) => self.begin(AGAIN, &page),
            Err(SessionRefused::Ended) => away(&self.site.login_url("/failed", &Values::default())),
        }
    }
}

/// All of them, also if empty, so that each replaces the visitor's own.
fn headers_of(user: &User, email: &str) -> [(&'static str, String); 4] {
    let groups = BTreeSet::from_iter(groups_of(user).map(escaped));
    [
        (HEADERS[0], escaped(&user.name.to_string())),
        (HEADERS[1], escaped(&user.display_name)),
        (HEADERS[2], Vec::from_iter(groups).join(",")),
        (HEADERS[3], escaped(email)),
    ]
}

/// Percent-encodes what is not printable ASCII, and what would make one group look like two.
fn escaped(text: &str) -> String {
    const ESCAPED: &AsciiSet = &CONTROLS.add(b'%').add(b',');
    utf8_percent_encode(text, ESCAPED).to_string()
}

/// Such as `Remote_User`: proxies leave it alone, and CGI and PHP take it for `Remote-User`.
fn is_lookalike(name: &str) -> bool {
    let as_read = || name.replace(|c: char| !c.is_ascii_alphanumeric(), "-");
    name.starts_with("remote") && !HEADERS.contains(&name) && HEADERS.contains(&as_read().as_str())
}

fn unavailable(services: &Services, headers: &HeaderMap) -> Response {
    let why = t("We cannot verify your sign-in right now. Reload the page in a minute.");
    plain(services, headers, StatusCode::SERVICE_UNAVAILABLE, &why)
}

/// No page, since its styles would be looked for at the application.
fn plain(services: &Services, headers: &HeaderMap, status: StatusCode, sentence: &Text) -> Response {
    let language = Language::among(headers, services.administrator.state().appearance());
    let reader = Reader::of(services.bundle, headers, services.clock.now_ms()).speaking(language);
    (status, sentence.read_by(&reader)).into_response()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_stays_one_value() {
        assert_eq!(escaped("Domain Users"), "Domain Users");
        assert_eq!(escaped("x,admins%2C\r\nü"), "x%2Cadmins%252C%0D%0A%C3%BC");
    }

    #[test]
    fn only_other_spellings_of_our_headers_are_lookalikes() {
        let names = ["remote_user", "remote.groups", "remote-user", "remote_addr"];
        assert_eq!(names.map(is_lookalike), [true, true, false, false]);
    }
}

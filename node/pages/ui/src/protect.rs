//! What protects every page: against requests that other sites make, framing, caching, and redirects to elsewhere.
//! Cookies, redirects and downloads are made here and nowhere else.

use axum::Router;
use axum::body::{Body, HttpBody};
use axum::extract::{Request, State};
use axum::http::{HeaderMap, HeaderName, HeaderValue, StatusCode, header};
use axum::middleware::{Next, from_fn_with_state, map_response};
use axum::response::{IntoResponse, Response};
use axum::routing::get;
use quorate_app::Session;
use quorate_core::ClientId;

use crate::{Bundle, assets, pages::trouble, text::Reader};

/// The cookie with the sealed session.
pub const SESSION: &str = "session";

/// The Content-Security-Policy, unless a response asks for more with [`allow`].
const POLICY: &str = "default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self'; \
                      form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

/// Every response has these, unless it sets another value.
static HEADERS: [(HeaderName, HeaderValue); 7] = [
    fixed_header("content-security-policy", POLICY),
    fixed_header("cache-control", "no-store"),
    fixed_header("x-frame-options", "DENY"),
    fixed_header("x-content-type-options", "nosniff"),
    fixed_header("referrer-policy", "same-origin"),
    fixed_header("cross-origin-opener-policy", "same-origin"),
    fixed_header("cross-origin-resource-policy", "same-origin"),
];

const fn fixed_header(name: &'static str, value: &'static str) -> (HeaderName, HeaderValue) {
    (HeaderName::from_static(name), HeaderValue::from_static(value))
}

/// These pages with their assets, protected.
pub fn around(bundle: &'static Bundle, pages: Router) -> Router {
    pages
        .route("/assets/{name}", get(assets::serve).with_state(bundle))
        .layer(from_fn_with_state(bundle, protect))
}

/// Routes that use no cookie of this host, such as those for servers. It does not matter which site made a request.
pub fn around_cookieless(routes: Router) -> Router {
    routes.route_layer(map_response(|mut response: Response| async {
        // A reverse proxy gets such a response for every request that it allows, and no browser ever sees it.
        if response.status() == StatusCode::OK && response.body().is_end_stream() {
            let no_store = HeaderValue::from_static("no-store");
            response.headers_mut().insert(header::CACHE_CONTROL, no_store);
            return response;
        }
        with_headers(response)
    }))
}

async fn protect(State(bundle): State<&'static Bundle>, request: Request, next: Next) -> Response {
    with_headers(match request.method().is_safe() || is_from_here(request.headers()) {
        true => next.run(request).await,
        false => trouble::from_elsewhere(&Reader::of(bundle, request.headers(), 0)),
    })
}

fn with_headers(mut response: Response) -> Response {
    let headers = response.headers_mut();
    headers.reserve(HEADERS.len());
    for (name, usual) in &HEADERS {
        headers.entry(name).or_insert_with(|| usual.clone());
    }
    response
}

/// Adds one source to a directive of this response's Content-Security-Policy. A text that is more than that adds none.
pub fn allow(response: &mut Response, directive: &'static str, source: impl AsRef<str>) {
    let (headers, source) = (response.headers_mut(), source.as_ref());
    let is_plain = |byte: u8| byte.is_ascii_graphic() && !b";,".contains(&byte);
    if !source.bytes().all(is_plain) {
        return;
    }
    let own = Some(header_text(headers, "content-security-policy")).filter(|policy| !policy.is_empty());
    let mut parts = Vec::from_iter(own.unwrap_or(POLICY).split("; ").map(str::to_owned));
    match parts.iter_mut().find(|part| part.split(' ').next() == Some(directive)) {
        Some(part) => *part = format!("{part} {source}"),
        None => parts.push(format!("{directive} {source}")),
    }
    if let Ok(policy) = parts.join("; ").parse() {
        headers.insert(header::CONTENT_SECURITY_POLICY, policy);
    }
}

/// Whether one of our own pages made the request. No script can set these headers.
fn is_from_here(headers: &HeaderMap) -> bool {
    let text = |name| headers.get(name).and_then(|value| value.to_str().ok());
    match (text("sec-fetch-site"), text("origin"), text("host")) {
        (Some(site), _, _) => site == "same-origin",
        (None, Some(origin), Some(host)) => origin == format!("https://{host}"),
        _ => false,
    }
}

/// A header; empty if there is none.
pub fn header_text<'a>(headers: &'a HeaderMap, name: &str) -> &'a str {
    headers.get(name).and_then(|value| value.to_str().ok()).unwrap_or("")
}

/// The value of a cookie. By its prefix, browsers let no other host set it.
pub fn cookie<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    cookies(headers).find_map(|(other, value)| (other == name).then_some(value))
}

/// The names and values of all such cookies.
pub(crate) fn cookies(headers: &HeaderMap) -> impl Iterator<Item = (&str, &str)> {
    // Split as bytes: the cookie of another application in the same domain need not be ASCII.
    let lines = headers.get_all(header::COOKIE).into_iter();
    let pairs = lines.flat_map(|line| line.as_bytes().split(|byte| *byte == b';'));
    pairs.filter_map(|pair| {
        str::from_utf8(pair)
            .ok()?
            .trim()
            .strip_prefix("__Host-")?
            .split_once('=')
    })
}

/// The value that a response gives to a cookie.
pub(crate) fn cookie_set_by<'a>(response: &'a Response, name: &str) -> Option<&'a str> {
    let start = format!("__Host-{name}=");
    let mut lines = response.headers().get_all(header::SET_COOKIE).into_iter();
    lines.find_map(|line| line.to_str().ok()?.strip_prefix(&start)?.split(';').next())
}

/// Sets a cookie, unless the response already does. Without a lifetime it ends with the browser; 0 removes it.
/// Lifetimes are relative, so the browser's clock may be wrong.
pub fn set_cookie(response: &mut Response, name: &str, value: &str, lifetime_s: Option<u32>) {
    if cookie_set_by(response, name).is_some() || value.contains(';') {
        return;
    }
    let lifetime = lifetime_s.map_or(String::new(), |seconds| format!("; Max-Age={seconds}"));
    // Lax, so that a link in a mail or a ticket opens its page; no GET changes anything.
    if let Ok(line) = format!("__Host-{name}={value}; Path=/; Secure; HttpOnly; SameSite=Lax{lifetime}").parse() {
        response.headers_mut().append(header::SET_COOKIE, line);
    }
}

/// The name of the cookie with the sealed single sign-on session at a portal.
pub const SSO_COOKIE: &str = "sso";

/// The cookie of a trusted browser. There is one, so a browser is trusted by one user.
pub const TRUST_COOKIE: &str = "trust";

/// The cookie by which risk ratings recognise a browser. It replaces no factor.
pub const DEVICE_COOKIE: &str = "device";

/// The name of the cookie with the sealed session at a client.
pub fn session_cookie(client: ClientId) -> String {
    match client {
        ClientId::CONSOLE => SESSION.to_owned(),
        _ => format!("{SESSION}-{client}"),
    }
}

pub(crate) fn set_session(response: &mut Response, session: &Session) {
    set_cookie(response, &session_cookie(session.client), &session.cookie, None);
}

/// The address if it is one of this site, otherwise that of the home page.
pub fn local(address: &str) -> &str {
    let path = address.split('?').next().unwrap_or_default();
    let is_path = path.starts_with('/') && !path.contains("//") && !path.contains('\\');
    match is_path && address.bytes().all(|byte| byte.is_ascii_graphic()) {
        true => address,
        false => "/",
    }
}

/// Sends the browser to a page of this site.
pub fn redirect(to: &str) -> Response {
    (StatusCode::SEE_OTHER, [(header::LOCATION, local(to))]).into_response()
}

/// Sends the browser to another site. The caller has checked that its origin is one that administrators listed.
pub fn away(url: &str) -> Response {
    (StatusCode::SEE_OTHER, [(header::LOCATION, url)]).into_response()
}

/// The same after a form: browsers would hold every redirect that follows it to this page's `form-action`.
pub fn leaving_for(page: Response, url: &str) -> Response {
    ([(header::REFRESH, format!("0; url={url}"))], page).into_response()
}

/// A page whose form goes to a registered address of another site, which may redirect anywhere. Some sites reject a
/// form whose origin is withheld.
pub fn posting_away(page: Response) -> Response {
    let policy = POLICY.replace("form-action 'self'; ", "");
    (
        [
            (header::CONTENT_SECURITY_POLICY, &*policy),
            (header::REFERRER_POLICY, "strict-origin"),
        ],
        page,
    )
        .into_response()
}

/// A step of a sign-in that an application may have opened in a popup, which must not lose its opener.
pub fn keeping_opener(response: Response) -> Response {
    ([("cross-origin-opener-policy", "unsafe-none")], response).into_response()
}

/// Lets scripts of any site call these routes. They must not read cookies.
pub fn for_any_origin(routes: Router) -> Router {
    routes.route_layer(axum::middleware::from_fn(|request: Request, next: Next| async {
        let headers = [
            ("access-control-allow-origin", "*"),
            ("access-control-allow-headers", "authorization, *"),
            ("access-control-expose-headers", "www-authenticate, retry-after"),
            ("cross-origin-resource-policy", "cross-origin"),
        ];
        match request.method() == axum::http::Method::OPTIONS {
            true => (StatusCode::NO_CONTENT, headers).into_response(),
            false => (headers, next.run(request).await).into_response(),
        }
    }))
}

/// A response for a script.
pub(crate) fn json(body: &serde_json::Value) -> Response {
    ([(header::CONTENT_TYPE, "application/json")], body.to_string()).into_response()
}

/// A file to save.
pub fn download(name: &str, media_type: &'static str, content: impl Into<Body>) -> Response {
    let name = name.replace(|c: char| !c.is_ascii_alphanumeric() && c != '.', "-");
    let disposition = format!("attachment; filename=\"{name}\"");
    let headers = [
        (header::CONTENT_TYPE, media_type),
        (header::CONTENT_DISPOSITION, &disposition),
    ];
    let mut response = (headers, content.into()).into_response();
    // Tells the page that has asked for it to stop showing that it is working.
    set_cookie(&mut response, "waiting", "", Some(0));
    response
}

#[cfg(test)]
mod tests {
    use super::*;

    fn headers(pairs: &[(&'static str, &'static str)]) -> HeaderMap {
        let parsed = |&(name, value)| (HeaderName::from_static(name), HeaderValue::from_static(value));
        pairs.iter().map(parsed).collect()
    }

    #[test]
    fn only_our_own_pages_send_forms() {
        let host = ("host", "mfa.example.org");
        assert!(is_from_here(&headers(&[("sec-fetch-site", "same-origin")])));
        assert!(is_from_here(&headers(&[host, ("origin", "https://mfa.example.org")])));
        for other in [
            ("sec-fetch-site", "same-site"),
            ("sec-fetch-site", "cross-site"),
            ("origin", "http://mfa.example.org"),
            ("origin", "https://mfa.example.org.test"),
            ("origin", "null"),
            ("accept", "*/*"),
        ] {
            assert!(!is_from_here(&headers(&[host, other])), "{other:?}");
        }
    }

    #[test]
    fn a_page_widens_its_policy_by_single_sources() {
        let mut response = redirect("/");
        allow(&mut response, "form-action", "https://wiki.test");
        allow(&mut response, "manifest-src", "'self'");
        allow(&mut response, "img-src", "https://a.test;sandbox");
        allow(&mut response, "script-src", "https://a.test *");
        let wider = POLICY.replace("form-action 'self'", "form-action 'self' https://wiki.test");
        assert_eq!(
            response.headers()[header::CONTENT_SECURITY_POLICY],
            wider + "; manifest-src 'self'"
        );
    }

    #[test]
    fn redirects_stay_here() {
        assert_eq!(local("/people?q=a//b"), "/people?q=a//b");
        for away in [
            "",
            "//a.test",
            "/\\a.test",
            "/\t/a.test",
            "/.//a.test",
            "https://a.test",
            "/\r\nx: y",
        ] {
            assert_eq!(redirect(away).headers()[header::LOCATION], "/", "{away:?}");
        }
    }

    #[test]
    fn cookies_belong_to_this_host_and_the_first_word_counts() {
        let mut response = redirect("/");
        set_cookie(&mut response, SESSION, "", Some(0));
        set_cookie(&mut response, SESSION, "renewed", None);
        set_cookie(&mut response, "language", "de; Domain=a.test", None);
        let set = Vec::from_iter(response.headers().get_all(header::SET_COOKIE));
        assert_eq!(
            set,
            ["__Host-session=; Path=/; Secure; HttpOnly; SameSite=Lax; Max-Age=0"]
        );
        let sent = headers(&[("cookie", "session=planted; __Host-sessions=x; __Host-session=ours")]);
        assert_eq!(cookie(&sent, SESSION), Some("ours"));
    }

    #[test]
    fn the_name_of_a_download_stays_a_name() {
        let response = download("a\"\r\n/b.csv", "text/csv", "");
        assert_eq!(
            response.headers()[header::CONTENT_DISPOSITION],
            "attachment; filename=\"a----b.csv\""
        );
    }
}

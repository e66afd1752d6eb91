//! The URLs of clients. They are stored and compared exactly as entered, because peers compare them that way too.

use quorate_message::msg;

use super::at;
use crate::{limits, stored::violation::Violations};

/// Schemes that run or show content in the browser, instead of opening an app.
const BROWSER_SCHEMES: [&str; 9] = [
    "about",
    "blob",
    "data",
    "file",
    "ftp",
    "http",
    "https",
    "javascript",
    "vbscript",
];

impl Violations {
    pub(super) fn urls(
        &mut self,
        name: &'static str,
        urls: impl IntoIterator<Item: AsRef<str>>,
        is_valid: fn(&str) -> bool,
    ) {
        let urls = Vec::from_iter(urls);
        self.count(at(name), urls.len(), limits::RETURN_URLS);
        if !urls.iter().all(|url| is_valid(url.as_ref())) {
            self.add(at(name), msg::has_invalid_value(), msg::use_web_url());
        }
    }
}

pub(super) fn is_https(url: &str) -> bool {
    authority(url, "https://").is_some()
}

pub(super) fn is_web(url: &str) -> bool {
    is_https(url) || authority(url, "http://").is_some()
}

/// An HTTPS URL, or one of the two forms for native apps (RFC 8252, section 7).
pub(super) fn is_redirect_uri(url: &str) -> bool {
    let is_loopback = |authority: &str| {
        let port = ["127.0.0.1", "[::1]", "localhost"]
            .into_iter()
            .find_map(|host| authority.strip_prefix(host));
        port.is_some_and(|port| port.is_empty() || port.starts_with(':'))
    };
    let is_private = |(scheme, _): (&str, &str)| {
        scheme.starts_with(|first: char| first.is_ascii_alphabetic())
            && scheme
                .bytes()
                .all(|byte| byte.is_ascii_alphanumeric() || b"+-.".contains(&byte))
            && !BROWSER_SCHEMES.iter().any(|known| known.eq_ignore_ascii_case(scheme))
    };
    is_https(url)
        || authority(url, "http://").is_some_and(is_loopback)
        || (is_plain(url) && url.split_once(":/").is_some_and(is_private))
}

fn authority<'a>(url: &'a str, scheme: &str) -> Option<&'a str> {
    let authority = url.strip_prefix(scheme)?.split(['/', '?']).next()?;
    (is_plain(url) && !authority.is_empty() && !authority.contains('@')).then_some(authority)
}

fn is_plain(url: &str) -> bool {
    url.len() <= limits::RETURN_URL_BYTES
        && url
            .bytes()
            .all(|byte| byte.is_ascii_graphic() && !br#"#*"<>\"#.contains(&byte))
}

#[cfg(test)]
mod tests {
    use super::is_redirect_uri;

    #[test]
    fn a_redirect_uri_is_https_or_leads_to_a_native_app() {
        for url in [
            "https://a.test:443/+x+?y=z",
            "http://localhost:8000",
            "http://[::1]/",
            "org.example.app:/done",
        ] {
            assert!(is_redirect_uri(url), "{url}");
        }
        for url in [
            "http://a.test/",
            "http://localhost.a.test/",
            "https://a@b.test/",
            "https://*.test/",
            "https://a.test/#b",
            "JavaScript://%0Aalert(1)",
            "/a",
            "https://",
        ] {
            assert!(!is_redirect_uri(url), "{url}");
        }
    }
}

//! URLs and server addresses.
//!
//! Input that cannot be repaired is returned as it was typed, and the setting's own check then says what is wrong with
//! it. Paths and queries are never changed, because they may contain placeholders. That is also why the crate `url` is
//! not used here: it would encode them. It would also rewrite IP addresses, and return addresses must match exactly.

use std::fmt::Display;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

use crate::text::{ascii_domain, trim_pasted};

/// Splits off the scheme, in lower case, if there is one.
#[must_use]
pub fn split_scheme(typed: &str) -> (Option<String>, &str) {
    let text = trim_pasted(typed);
    let is_scheme = |scheme: &str| !scheme.is_empty() && scheme.bytes().all(|byte| byte.is_ascii_alphanumeric());
    match text.split_once("://") {
        Some((scheme, rest)) if is_scheme(scheme) => (Some(scheme.to_ascii_lowercase()), rest),
        _ => (None, text),
    }
}

/// A URL with its scheme in lower case, `https://` if it has none, and an international host name in punycode.
#[must_use]
pub fn web(typed: &str) -> String {
    match split_url(typed) {
        Some((start, rest)) => start + rest,
        None => typed.to_owned(),
    }
}

/// A URL as browsers write it: also with the host in lower case, without `:443`, and with at least `/` as its path.
#[must_use]
pub fn page(typed: &str) -> String {
    let Some((start, rest)) = split_url(typed) else {
        return typed.to_owned();
    };
    let start = start.strip_suffix(":443").unwrap_or(&start).to_ascii_lowercase();
    let slash = if rest.starts_with('/') { "" } else { "/" };
    format!("{start}{slash}{rest}")
}

/// A site's address as browsers write origins (RFC 6454, section 6.2): like [`page`], without the final slash.
#[must_use]
pub fn origin(typed: &str) -> String {
    page(typed).trim_end_matches('/').to_owned()
}

/// `HOST` or `HOST:PORT`, from a text that may also have `scheme://` before it and a slash after it.
#[must_use]
pub fn server(typed: &str, scheme: &str) -> String {
    match split_scheme(typed) {
        (Some(other), _) if other != scheme => typed.to_owned(),
        (_, rest) => ascii_authority(rest.trim_end_matches('/')),
    }
}

/// A directory server as `ldaps://`, `starttls://` or `plain://`. `ldap://` becomes `starttls://`. Without a scheme,
/// the port decides: only those of LDAP and of Active Directory's global catalogue are known.
#[must_use]
pub fn controller(typed: &str) -> String {
    let (scheme, rest) = split_scheme(typed);
    let authority = ascii_authority(rest.trim_end_matches('/'));
    let port = authority.rsplit_once(':').filter(|_| !authority.ends_with(']'));
    let scheme = match (scheme.as_deref(), port.map(|(_, port)| port)) {
        (Some("ldap"), _) | (None, Some("389" | "3268")) => "starttls",
        (Some(scheme), _) => scheme,
        (None, None | Some("636" | "3269")) => "ldaps",
        (None, Some(_)) => return typed.to_owned(),
    };
    format!("{scheme}://{authority}")
}

/// Percent-encodes everything except the unreserved characters of RFC 3986, section 2.3.
#[must_use]
pub fn percent_encode(text: &str) -> impl Display + '_ {
    const ENCODED: &AsciiSet = &NON_ALPHANUMERIC.remove(b'-').remove(b'.').remove(b'_').remove(b'~');
    utf8_percent_encode(text, ENCODED)
}

/// Decodes percent encoding; a `+` is kept. Returns `None` if a `%` is not followed by two hexadecimal digits, or if
/// the result is not UTF-8.
#[must_use]
pub fn percent_decode(text: &str) -> Option<String> {
    let has_digits = |escape: &str| escape.bytes().take(2).filter(u8::is_ascii_hexdigit).count() == 2;
    let decoded = percent_decode_str(text).decode_utf8().ok()?;
    text.split('%').skip(1).all(has_digits).then(|| decoded.into_owned())
}

/// The repaired scheme and authority, and the rest. `None` without a host, or if a scheme was mistyped (`https//`).
fn split_url(typed: &str) -> Option<(String, &str)> {
    let (scheme, rest) = split_scheme(typed);
    let (authority, rest) = rest.split_at(rest.find(['/', '?', '#']).unwrap_or(rest.len()));
    let is_scheme = |word: &str| authority.trim_end_matches(':').eq_ignore_ascii_case(word);
    if authority.is_empty() || is_scheme("http") || is_scheme("https") {
        return None;
    }
    let scheme = scheme.as_deref().unwrap_or("https");
    Some((format!("{scheme}://{}", ascii_authority(authority)), rest))
}

fn ascii_authority(authority: &str) -> String {
    let (host, port) = authority.split_at(authority.find(':').unwrap_or(authority.len()));
    format!("{}{port}", ascii_domain(host).unwrap_or(host.into()))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn a_url_is_completed_and_its_path_is_kept() {
        for (typed, wanted) in [
            (" HTTPS://a.test/Send?to={to} ", "https://a.test/Send?to={to}"),
            ("a.test:8443/x?next=http://b", "https://a.test:8443/x?next=http://b"),
            ("HTTP://[::1]:81", "http://[::1]:81"),
            ("bücher.example/ü", "https://xn--bcher-kva.example/ü"),
            ("https//a.test", "https//a.test"),
            ("http:/a.test", "http:/a.test"),
            ("", ""),
        ] {
            assert_eq!(web(typed), wanted);
        }
        assert_eq!(page("Wiki.test:443"), "https://wiki.test/");
        assert_eq!(page("HTTPS://Wiki.test/Back/"), "https://wiki.test/Back/");
        assert_eq!(origin("\u{200B}MFA.test:8443/"), "https://mfa.test:8443");
    }

    #[test]
    fn a_server_loses_only_the_expected_scheme() {
        assert_eq!(server("HTTP://proxy.test:3128/", "http"), "proxy.test:3128");
        assert_eq!(server("socks5://proxy.test:1080", "http"), "socks5://proxy.test:1080");
    }

    #[test]
    fn a_controller_is_encrypted_unless_it_says_plain() {
        for (typed, wanted) in [
            ("LDAPS://dc1.test:636/", "ldaps://dc1.test:636"),
            ("ldap://dc1.test", "starttls://dc1.test"),
            ("PLAIN://dc1.test", "plain://dc1.test"),
            ("dc1.test", "ldaps://dc1.test"),
            ("[2001:db8::1]", "ldaps://[2001:db8::1]"),
            ("dc1.test:3269", "ldaps://dc1.test:3269"),
            ("dc1.test:389", "starttls://dc1.test:389"),
            ("dc1.test:1389", "dc1.test:1389"),
        ] {
            assert_eq!(controller(typed), wanted);
        }
    }

    #[test]
    fn broken_percent_encodings_are_rejected() {
        assert_eq!(percent_decode("a%20b%3A+"), Some("a b:+".to_owned()));
        for text in ["%", "%2", "%zz", "%ff", "%+1"] {
            assert_eq!(percent_decode(text), None, "{text}");
        }
    }

    proptest! {
        #[test]
        fn what_was_encoded_is_decoded(text in any::<String>()) {
            prop_assert_eq!(percent_decode(&percent_encode(&text).to_string()), Some(text));
        }

        #[test]
        fn nothing_makes_it_panic(any in "\\PC{0,60}", shaped in "[a-cü:/?#.\\[\\]]{0,20}") {
            for typed in [any, shaped] {
                let _ = (web(&typed), origin(&typed), server(&typed, "http"), controller(&typed));
            }
        }
    }
}

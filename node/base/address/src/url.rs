//! URLs and server addresses.
//!
//! [`UrlParts`] parses a URL. The functions repair what a user typed: input that cannot be repaired is returned as it
//! was typed, and the setting's own check then says what is wrong with it.
//!
//! Paths and queries never go through the crate `url`, which would encode their placeholders and remove `..`.

use std::{fmt::Display, net::Ipv6Addr};

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use url::{Host, Url};

use crate::text::{ascii_domain, trim_pasted};

/// The parts of a URL, exactly as they were written. Origins are compared as text, and a provider must receive a
/// request as the operator wrote it, so nothing is normalised.
#[derive(Clone, Copy)]
pub struct UrlParts<'a> {
    /// The text before `://`, which the caller must check.
    pub scheme: &'a str,
    /// The host and the port, as in a Host header.
    pub authority: &'a str,
    /// A name or an address, without brackets.
    pub host: &'a str,
    /// The port, if the URL has one, even if it is the default.
    pub port: Option<u16>,
    /// The path, query and fragment. They are not checked or copied, so they may contain placeholders and secrets.
    pub rest: &'a str,
}

/// Why a text is not the URL of a server.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum UrlError<'a> {
    /// The text contains no `://`.
    NoScheme,
    /// This authority has an invalid host or port, or contains a user name or password.
    Authority(&'a str),
}

impl<'a> UrlParts<'a> {
    /// Parses `SCHEME://HOST[:PORT]`, followed by anything that starts with `/`, `?` or `#`.
    ///
    /// # Errors
    /// [`UrlError`].
    pub fn parse(text: &'a str) -> Result<Self, UrlError<'a>> {
        let (scheme, rest) = text.split_once("://").ok_or(UrlError::NoScheme)?;
        let (authority, rest) = split_authority(rest);
        let (host, port) = parse_authority(authority).ok_or(UrlError::Authority(authority))?;
        Ok(Self {
            scheme,
            authority,
            host,
            port,
            rest,
        })
    }

    /// Whether the host is an IP address or a name that can be resolved, and the port is not 0.
    #[must_use]
    pub fn is_connectable(&self) -> bool {
        (self.host.contains(':') || is_host_name(self.host)) && self.port != Some(0)
    }

    /// Whether the URL is [connectable](Self::is_connectable), and nothing but slashes follows its host and port.
    #[must_use]
    pub fn is_bare_server(&self) -> bool {
        self.is_connectable() && self.rest.bytes().all(|byte| byte == b'/')
    }

    /// The host, unless browsers read it as an IP address or as a different name.
    #[must_use]
    pub fn domain(&self) -> Option<&'a str> {
        matches!(Host::parse(self.host), Ok(Host::Domain(name)) if name.eq_ignore_ascii_case(self.host))
            .then_some(self.host)
    }

    /// The text before and after the first `?`. A `#` has no special meaning here.
    #[must_use]
    pub fn path_and_query(&self) -> (&'a str, Option<&'a str>) {
        self.rest
            .split_once('?')
            .map_or((self.rest, None), |(path, query)| (path, Some(query)))
    }
}

/// Whether this may be a host name or an IPv4 address. Underscores are not for host names, but resolvers take them.
#[must_use]
pub fn is_host_name(text: &str) -> bool {
    let is_label = |label: &str| {
        let mut bytes = label.bytes();
        (1..=63).contains(&label.len())
            && !label.starts_with('-')
            && bytes.all(|byte| byte.is_ascii_alphanumeric() || byte == b'-' || byte == b'_')
    };
    // The dot at the end says that the name is complete.
    text.len() <= 253 && text.strip_suffix('.').unwrap_or(text).split('.').all(is_label)
}

/// Rewrites two spellings of a server that earlier releases accept, but that are not URLs: brackets around a name or
/// an IPv4 address, and a plus sign before the port.
#[must_use]
pub fn legacy_server(text: &str) -> String {
    let text = text.replacen(":+", ":", 1);
    let bracketed = text
        .split_once("://[")
        .and_then(|(scheme, rest)| Some((scheme, rest.split_once(']')?)));
    match bracketed {
        Some((scheme, (host, after))) if !host.contains(':') && (after.is_empty() || after.starts_with([':', '/'])) => {
            format!("{scheme}://{host}{after}")
        }
        _ => text,
    }
}

/// Like [`legacy_server`], for a directory server. Earlier releases also ignore anything but a port after brackets.
#[must_use]
pub fn stored_controller(stored: &str) -> String {
    match stored.split_once(']') {
        Some((start, after)) if !after.starts_with(':') => legacy_server(&format!("{start}]")),
        _ => legacy_server(stored),
    }
}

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
    let (authority, rest) = split_authority(rest);
    let is_scheme = |word: &str| authority.trim_end_matches(':').eq_ignore_ascii_case(word);
    if authority.is_empty() || is_scheme("http") || is_scheme("https") {
        return None;
    }
    let scheme = scheme.as_deref().unwrap_or("https");
    Some((format!("{scheme}://{}", ascii_authority(authority)), rest))
}

fn split_authority(text: &str) -> (&str, &str) {
    text.split_at(text.find(['/', '?', '#']).unwrap_or(text.len()))
}

fn parse_authority(authority: &str) -> Option<(&str, Option<u16>)> {
    // Earlier releases accept an IPv6 address without brackets.
    if authority.parse::<Ipv6Addr>().is_ok() {
        return Some((authority, None));
    }
    // The parser would skip or encode these characters, and ignore an empty port.
    if authority.contains(|c: char| !c.is_ascii_graphic() || matches!(c, '@' | '\\')) || authority.ends_with(':') {
        return None;
    }
    // With an unknown scheme, the parser keeps a default port, and rewrites only IPv6 addresses.
    let url = Url::parse(&format!("any://{authority}")).ok()?;
    let host = match url.host()? {
        Host::Domain(name) => authority.get(..name.len())?,
        Host::Ipv4(_) | Host::Ipv6(_) => authority.get(1..authority.find(']')?)?,
    };
    Some((host, url.port()))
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
    fn the_parts_of_a_url_stay_as_they_were_written() {
        for (text, wanted) in [
            ("https://A.test:443/../{to}?'", ("A.test", Some(443), "/../{to}?'")),
            ("https://127.1:0443?a@b", ("127.1", Some(443), "?a@b")),
            ("https://a_b.1", ("a_b.1", None, "")),
            ("https://[2001:DB8:0::1]:1", ("2001:DB8:0::1", Some(1), "")),
            ("https://2001:db8::1/", ("2001:db8::1", None, "/")),
        ] {
            let url = UrlParts::parse(text).expect(text);
            assert_eq!((url.host, url.port, url.rest), wanted);
        }
    }

    #[test]
    fn an_authority_that_browsers_would_repair_is_rejected() {
        for authority in [
            "", "a:", "@a", "u:p@a", "a\tb", "a ", "a\\b", "a:1\\b", "ü", "[a]", "[::1]1",
        ] {
            let text = format!("https://{authority}/");
            assert_eq!(UrlParts::parse(&text).err(), Some(UrlError::Authority(authority)));
        }
    }

    #[test]
    fn an_ip_address_is_not_a_domain() {
        let domain = |text| UrlParts::parse(text).expect(text).domain();
        assert_eq!(domain("https://a.test:8443"), Some("a.test"));
        for text in [
            "https://192.0.2.1",
            "https://0x7f.1",
            "https://[::1]",
            "https://%61.test",
        ] {
            assert_eq!(domain(text), None, "{text}");
        }
    }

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

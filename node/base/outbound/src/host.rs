//! A host with its port, as people and URLs write it.

use std::net::{IpAddr, Ipv6Addr};

use quorate_address::url::is_host_name;
use url::{Host, Position, Url};

/// A URL that names a server, in any scheme.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ServerUrl {
    /// In lower case.
    pub scheme: String,
    /// A name or an address, without brackets.
    pub host: String,
    /// `None` for the default port of the scheme.
    pub port: Option<u16>,
    /// The path, query and fragment, percent-encoded.
    pub rest: String,
}

impl ServerUrl {
    /// Returns `None` if the URL has no valid host, has port 0, or contains a user name or password.
    #[must_use]
    pub fn parse(text: &str) -> Option<Self> {
        let url = Url::parse(text).ok()?;
        let host = match url.host()? {
            Host::Domain(name) => is_host_name(name).then(|| name.to_owned())?,
            Host::Ipv4(address) => address.to_string(),
            Host::Ipv6(address) => address.to_string(),
        };
        let has_credentials = !url.username().is_empty() || url.password().is_some();
        (!has_credentials && url.port() != Some(0)).then(|| Self {
            scheme: url.scheme().to_owned(),
            host,
            port: url.port(),
            rest: url[Position::BeforePath..].to_owned(),
        })
    }

    /// Whether nothing but slashes follows the host and port.
    #[must_use]
    pub fn is_bare(&self) -> bool {
        self.rest.bytes().all(|byte| byte == b'/')
    }
}

/// Splits `HOST`, `HOST:PORT`, `[IPV6]`, `[IPV6]:PORT` or a bare IPv6 address. The host is returned without brackets.
/// `None` if it is neither a name nor an address, or if the port is not from 1 to 65535.
#[must_use]
pub fn host_and_port(text: &str) -> Option<(&str, Option<u16>)> {
    if let Some(rest) = text.strip_prefix('[') {
        let (host, rest) = rest.split_once(']')?;
        host.parse::<Ipv6Addr>().ok()?;
        return match rest {
            "" => Some((host, None)),
            rest => Some((host, Some(port(rest.strip_prefix(':')?)?))),
        };
    }
    if text.parse::<Ipv6Addr>().is_ok() {
        return Some((text, None));
    }
    let (host, port) = match text.split_once(':') {
        Some((host, digits)) => (host, Some(port(digits)?)),
        None => (text, None),
    };
    is_host_name(host).then_some((host, port))
}

/// Writes a host and its port as in a URL: an IPv6 address gets brackets.
#[must_use]
pub fn authority(host: &str, port: u16) -> String {
    match host.parse() {
        Ok(IpAddr::V6(_)) => format!("[{host}]:{port}"),
        _ => format!("{host}:{port}"),
    }
}

fn port(digits: &str) -> Option<u16> {
    let all_digits = digits.bytes().all(|byte| byte.is_ascii_digit());
    digits.parse().ok().filter(|port| all_digits && *port != 0)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use quorate_address::url::UrlParts;

    use super::*;

    #[test]
    fn hosts_are_written_in_several_ways() {
        for (text, expected) in [
            ("logs.example.org:514", ("logs.example.org", Some(514))),
            ("logs.example.org.", ("logs.example.org.", None)),
            ("192.0.2.1:6514", ("192.0.2.1", Some(6514))),
            ("localhost", ("localhost", None)),
            ("[2001:db8::1]:514", ("2001:db8::1", Some(514))),
            ("[2001:db8::1]", ("2001:db8::1", None)),
            ("2001:db8::1", ("2001:db8::1", None)),
        ] {
            assert_eq!(host_and_port(text), Some(expected), "{text}");
        }
        for wrong in [
            "",
            ":514",
            "host:",
            "host:0",
            "host:+1",
            "host:65536",
            "host:port",
            "2001:db8::1:514:x",
            "[x]:1",
            "[::1]x",
            "[::1",
            "a b:1",
            "a..b:1",
            "-a:1",
            "a@b:1",
        ] {
            assert_eq!(host_and_port(wrong), None, "{wrong:?}");
        }
    }

    #[test]
    fn a_url_names_a_server() {
        let url = ServerUrl::parse("LDAPS://[2001:db8::1]:1636/ou=a b?cn").unwrap();
        assert_eq!(
            (&*url.scheme, &*url.host, url.port),
            ("ldaps", "2001:db8::1", Some(1636))
        );
        assert_eq!(url.rest, "/ou=a%20b?cn");
        assert!(ServerUrl::parse("https://s3.test//").unwrap().is_bare() && !url.is_bare());
        for wrong in [
            "a.test",
            "a.test:1",
            "ldap:///x",
            "https://a@b.test",
            "https://a.test:0",
            "ldap://a..b",
        ] {
            assert_eq!(ServerUrl::parse(wrong), None, "{wrong}");
        }
    }

    proptest! {
        #[test]
        fn what_was_written_is_read(
            host in "[a-z][a-z0-9-]{0,20}(\\.[a-z]{2,5})?|[0-9a-f]{1,4}::[0-9a-f]{1,4}",
            port in 1u16..,
        ) {
            let written = authority(&host, port);
            prop_assert_eq!(host_and_port(&written), Some((&host[..], Some(port))));
        }

        #[test]
        fn a_url_accepts_the_same_hosts(text in r"([aX01._@%-]{0,5}|\[?[0aF]{0,2}::(1|1\.2\.3\.4)?\]?)(:[+046]{0,5})?") {
            let url = format!("https://{text}");
            let url = UrlParts::parse(&url).ok().filter(UrlParts::is_bare_server);
            prop_assert_eq!(url.map(|url| (url.host, url.port)), host_and_port(&text));
        }

        #[test]
        fn nothing_makes_it_panic(text in "\\PC*", address in "[\\[\\]:.a-f0-9]{0,20}") {
            let _ = (host_and_port(&text), host_and_port(&address));
        }
    }
}

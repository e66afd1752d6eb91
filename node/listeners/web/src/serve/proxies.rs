//! The user's address behind a proxy. Only proxies that the operator has declared are believed.
//!
//! The two kinds are declared separately. A balancer that passes TLS through cannot see the headers, so an
//! `X-Forwarded-For` that comes through it was written by the user.

use std::io;
use std::net::SocketAddr;

use axum::http::HeaderMap;
use quorate_core::Cidr;
use quorate_proxy_header::{self as proxy_header, UNKNOWN};
use tokio::io::AsyncRead;

/// The proxies in front of a listener.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Proxies {
    /// Those that end TLS and append the user's address to `X-Forwarded-For`.
    pub http: Vec<Cidr>,
    /// Those that begin every connection with a header of the PROXY protocol, version 1 or 2.
    pub tcp: Vec<Cidr>,
}

impl Proxies {
    /// Where a connection comes from. Reads exactly the header, if `from` must send one.
    pub(super) async fn origin_of_connection(
        &self,
        stream: &mut (impl AsyncRead + Unpin),
        from: SocketAddr,
    ) -> io::Result<SocketAddr> {
        if !is_in(&self.tcp, from) {
            return Ok(from);
        }
        let header = proxy_header::read(stream).await?;
        let origin = proxy_header::split(&header, from).map(|(origin, _)| origin);
        origin.map(canonical).ok_or_else(|| io::ErrorKind::InvalidData.into())
    }

    /// Where a request comes from: the last address that is no proxy. Whatever stands before it, the user wrote.
    pub(super) fn origin_of_request(&self, headers: &HeaderMap, mut from: SocketAddr) -> SocketAddr {
        let lines = headers.get_all("x-forwarded-for").into_iter().rev();
        for hop in lines.flat_map(|line| line.as_bytes().rsplit(|byte| *byte == b',')) {
            if !is_in(&self.http, from) {
                break;
            }
            from = address_of(hop).map_or(UNKNOWN, canonical);
        }
        from
    }
}

pub(super) fn is_in(networks: &[Cidr], address: SocketAddr) -> bool {
    networks.iter().any(|network| network.contains(address.ip()))
}

/// IPv4 as such, not mapped into IPv6.
pub(super) fn canonical(address: SocketAddr) -> SocketAddr {
    SocketAddr::new(address.ip().to_canonical(), address.port())
}

/// Some proxies add the port.
fn address_of(hop: &[u8]) -> Option<SocketAddr> {
    let hop = std::str::from_utf8(hop).ok()?.trim();
    hop.parse()
        .or_else(|_| hop.parse().map(|ip| SocketAddr::new(ip, 0)))
        .ok()
}

#[cfg(test)]
mod tests {
    use axum::http::HeaderValue;

    use super::*;

    const HTTP: &str = "10.0.1.1:9";
    const TCP: &str = "10.0.2.1:9";

    fn proxies() -> Proxies {
        Proxies {
            http: vec!["10.0.1.0/24".parse().expect("a network")],
            tcp: vec!["10.0.2.0/24".parse().expect("a network")],
        }
    }

    #[test]
    fn only_what_a_declared_proxy_appended_counts() {
        for (from, lines, expected) in [
            (HTTP, &["192.0.2.1"][..], "192.0.2.1:0"),
            (HTTP, &["127.0.0.1, 192.0.2.1, 10.0.1.2"], "192.0.2.1:0"),
            (HTTP, &["127.0.0.1", "[2001:db8::1]:7"], "[2001:db8::1]:7"),
            (HTTP, &["ü, ::ffff:192.0.2.1"], "192.0.2.1:0"),
            (HTTP, &["127.0.0.1, unknown"], "0.0.0.0:0"),
            (HTTP, &[], HTTP),
            (TCP, &["127.0.0.1"], TCP),
        ] {
            let mut headers = HeaderMap::new();
            for line in lines {
                headers.append(
                    "x-forwarded-for",
                    HeaderValue::from_bytes(line.as_bytes()).expect("a header"),
                );
            }
            let origin = proxies().origin_of_request(&headers, from.parse().expect("an address"));
            assert_eq!(origin.to_string(), expected, "{lines:?}");
        }
    }

    #[tokio::test]
    async fn a_declared_balancer_must_send_a_header_and_nothing_beyond_it_is_read() {
        let binary = |rest: &[u8]| [&proxy_header::SIGNATURE[..], rest].concat();
        let with_extension = binary(b"\x21\x11\0\x0f\xc0\0\x02\x01\x0a\0\0\x01\0\x07\x01\xbb\x04\0\0");
        for (from, header, expected) in [
            (
                TCP,
                b"PROXY TCP4 192.0.2.1 10.0.0.1 7 443\r\n".to_vec(),
                Some("192.0.2.1:7"),
            ),
            (
                TCP,
                b"PROXY TCP6 2001:db8::1 ::1 7 443\r\n".to_vec(),
                Some("[2001:db8::1]:7"),
            ),
            (TCP, b"PROXY UNKNOWN\r\n".to_vec(), Some(TCP)),
            (TCP, with_extension, Some("192.0.2.1:7")),
            (TCP, binary(b"\x20\0\0\0"), Some(TCP)),
            (TCP, binary(b"\x21\x21\0\x01\0"), None),
            (TCP, format!("PROXY UNKNOWN{:100}\r\n", "").into_bytes(), None),
            (TCP, vec![0x16; 20], None),
            (HTTP, Vec::new(), Some(HTTP)),
        ] {
            let sent = [&header[..], b"hello"].concat();
            let (mut rest, from) = (&sent[..], from.parse().expect("an address"));
            let origin = proxies().origin_of_connection(&mut rest, from).await.ok();
            assert_eq!(
                origin.map(|origin| origin.to_string()).as_deref(),
                expected,
                "{header:?}"
            );
            assert!(origin.is_none() || rest == b"hello");
        }
    }
}

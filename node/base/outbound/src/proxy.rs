//! CONNECT (RFC 9110 section 9.3.6): a tunnel through an HTTP proxy.

use std::{fmt, io};

use data_encoding::BASE64;
use quorate_message::{Message, msg};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use zeroize::Zeroizing;

use crate::{Content, Stream, authority, limits::PROXY_HEAD_BYTES, plain};

/// An HTTP proxy. It is displayed as `[USER@]HOST:PORT`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Proxy {
    /// `HOST:PORT`.
    pub server: String,
    /// The user name and password for basic authentication (RFC 7617).
    pub account: Option<(String, Content)>,
}

impl Proxy {
    /// The value of the header Proxy-Authorization. An empty password is not sent, because it could lock the account.
    pub(crate) fn authorization(&self) -> Result<Option<Zeroizing<String>>, Message> {
        let Some((user, source)) = &self.account else {
            return Ok(None);
        };
        let content = source
            .read()
            .map_err(|error| msg::local_file_unreadable(source, plain(&error)))?;
        let text = str::from_utf8(&content).unwrap_or_default();
        let password = text.trim_start_matches('\u{feff}').trim_end_matches(['\r', '\n']);
        if password.is_empty() {
            return Err(msg::proxy_password_unavailable());
        }
        let pair = Zeroizing::new([user.as_str(), password].join(":"));
        let encoded = Zeroizing::new(BASE64.encode(pair.as_bytes()));
        Ok(Some(Zeroizing::new(["Basic", encoded.as_str()].join(" "))))
    }
}

impl fmt::Display for Proxy {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match &self.account {
            Some((user, _)) => write!(f, "{user}@{}", self.server),
            None => f.write_str(&self.server),
        }
    }
}

/// Why there is no tunnel.
#[derive(Debug, thiserror::Error)]
#[error("{}", self.message())]
pub enum ProxyError {
    /// The proxy returned this status.
    Refused(u16),
    /// It broke the connection.
    Lost(#[from] io::Error),
    /// Its response is longer than [`PROXY_HEAD_BYTES`].
    TooLong,
    /// Its response is not HTTP.
    NotHttp,
}

impl ProxyError {
    /// The error with its code.
    #[must_use]
    pub fn message(&self) -> Message {
        match self {
            Self::Refused(status) => msg::proxy_refused(status),
            Self::Lost(error) => msg::proxy_connection_lost(plain(error)),
            Self::TooLong => msg::proxy_response_too_long(),
            Self::NotHttp => msg::proxy_is_not_http(),
        }
    }
}

/// Asks the proxy at the other end of `stream` for a tunnel to a host, and returns the status of its response.
/// `authorization` is the value of the header Proxy-Authorization, such as `Basic …`.
///
/// # Errors
/// [`ProxyError`].
pub async fn tunnel(
    stream: &mut impl Stream,
    host: &str,
    port: u16,
    authorization: Option<&str>,
) -> Result<u16, ProxyError> {
    let target = authority(host, port);
    let mut request = Zeroizing::new(format!("CONNECT {target} HTTP/1.1\r\nHost: {target}\r\n"));
    if let Some(authorization) = authorization {
        request.push_str("Proxy-Authorization: ");
        request.push_str(authorization);
        request.push_str("\r\n");
    }
    request.push_str("\r\n");
    stream.write_all(request.as_bytes()).await?;
    match status_of(&head(stream).await?) {
        None => Err(ProxyError::NotHttp),
        Some(status @ 200..300) => Ok(status),
        Some(status) => Err(ProxyError::Refused(status)),
    }
}

/// The response head, read byte by byte: what follows belongs to the tunnel.
async fn head(stream: &mut impl Stream) -> Result<Vec<u8>, ProxyError> {
    let mut head = Vec::new();
    while !head.ends_with(b"\r\n\r\n") {
        if head.len() >= PROXY_HEAD_BYTES {
            return Err(ProxyError::TooLong);
        }
        head.push(stream.read_u8().await?);
    }
    Ok(head)
}

fn status_of(head: &[u8]) -> Option<u16> {
    let line = head.split(|byte| *byte == b'\r').next()?;
    let rest = std::str::from_utf8(line).ok()?.strip_prefix("HTTP/1.")?;
    rest.split(' ').nth(1)?.parse().ok()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn a_status_is_found_or_not() {
        assert_eq!(status_of(b"HTTP/1.1 200 Connection established\r\n\r\n"), Some(200));
        assert_eq!(status_of(b"HTTP/1.0 407 \r\n\r\n"), Some(407));
        assert_eq!(status_of(b"SSH-2.0-x\r\n\r\n"), None);
    }

    #[tokio::test]
    async fn the_password_is_sent_for_tunnels_and_plain_requests_unless_it_is_unavailable() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.unwrap();
        let with = |password: &str| Proxy {
            server: listener.local_addr().unwrap().to_string(),
            account: Some(("mfa".to_owned(), Content::text(password))),
        };
        assert_eq!(with("").authorization().err(), Some(msg::proxy_password_unavailable()));
        let authorities = crate::Authorities::from_pem(include_bytes!("../../pem/samples/der.cer")).unwrap();
        let client = crate::HttpsClient::new(authorities, Some(with("s3cret\r\n")), crate::limits::RESPONSE);
        let client = client.with_plain_http();
        for (url, start) in [
            ("https://ca.test/", "CONNECT ca.test:443 "),
            ("http://ca.test/", "GET http://ca.test/ "),
        ] {
            let server = crate::Server::new(crate::ServiceKind::RevocationList, url);
            let request = hyper::Request::get(url).body(bytes::Bytes::new()).unwrap();
            let listening = async { head(&mut listener.accept().await.unwrap().0).await.unwrap() };
            let (_, heard) = tokio::join!(client.send(&server, request), listening);
            let heard = String::from_utf8(heard).unwrap();
            assert!(
                heard.starts_with(start) && heard.contains(": Basic bWZhOnMzY3JldA==\r\n"),
                "{heard}"
            );
        }
    }

    proptest! {
        #[test]
        fn nothing_makes_it_panic(head in any::<Vec<u8>>()) {
            let _ = status_of(&head);
        }
    }
}

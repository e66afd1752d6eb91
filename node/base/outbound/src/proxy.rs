//! CONNECT (RFC 9110 section 9.3.6): a tunnel through an HTTP proxy.

use std::io;

use quorate_message::{Message, msg};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use zeroize::Zeroizing;

use crate::{Stream, authority, limits::PROXY_HEAD_BYTES, plain};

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

    proptest! {
        #[test]
        fn nothing_makes_it_panic(head in any::<Vec<u8>>()) {
            let _ = status_of(&head);
        }
    }
}

//! One HTTP/1.1 request and its response, on a connection of its own.
//!
//! With a connection that was used before, and may have died since, nobody could tell whether a request reached the
//! other side.

use std::time::{Duration, SystemTime};

use bytes::Bytes;
use http_body_util::{BodyExt, Full};
use hyper::{Request, StatusCode, body::Incoming, client::conn::http1, header::HeaderName, http::response::Parts};
use hyper_util::rt::TokioIo;
use jiff::{civil::DateTime, tz::TimeZone};
use tokio::task::JoinSet;

use crate::{Stream, limits::HEAD_BYTES};

/// Why there is no response, or only a part of it: the error with its causes.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct HttpError(String);

/// A response whose body is still to be read. Dropping it closes the connection.
pub struct Response {
    head: Parts,
    body: Incoming,
    _connection: JoinSet<hyper::Result<()>>,
}

/// A body, as far as it was read.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Body {
    /// What was read.
    pub bytes: Vec<u8>,
    /// Why that is not all of it, if it is not.
    pub cut: Option<String>,
}

/// Sends a request and waits for the response's head.
///
/// # Errors
/// [`HttpError`]: the request may have arrived nevertheless.
pub async fn exchange(stream: impl Stream + 'static, request: Request<Bytes>) -> Result<Response, HttpError> {
    let mut http = http1::Builder::new();
    let connected = http.max_buf_size(HEAD_BYTES).handshake(TokioIo::new(stream)).await;
    let (mut sender, connection) = connected.map_err(|error| HttpError::of(&error))?;
    // Dropped together with this future or the response, which closes the connection.
    let mut driver = JoinSet::new();
    driver.spawn(connection);
    let response = sender.send_request(request.map(Full::new)).await;
    let response = response.map_err(|error| HttpError::of(&error))?;
    let (head, body) = response.into_parts();
    Ok(Response {
        head,
        body,
        _connection: driver,
    })
}

/// Reads the value of `Retry-After` (RFC 9110, section 10.2.3): a number of seconds, or a date.
#[must_use]
pub fn retry_after(value: &str, now: SystemTime) -> Option<Duration> {
    // Recipients must also accept the two obsolete formats (section 5.6.7).
    const FORMATS: [&str; 3] = ["%a, %d %b %Y %T GMT", "%A, %d-%b-%y %T GMT", "%a %b %e %T %Y"];
    let value = value.trim();
    if let Ok(seconds) = value.parse() {
        return Some(Duration::from_secs(seconds));
    }
    let date = FORMATS
        .iter()
        .find_map(|format| DateTime::strptime(format, value).ok())?;
    let until = SystemTime::try_from(TimeZone::UTC.to_timestamp(date).ok()?).ok()?;
    Some(until.duration_since(now).unwrap_or_default())
}

impl Response {
    /// Status and headers.
    #[must_use]
    pub fn head(&self) -> &Parts {
        &self.head
    }

    /// The status.
    #[must_use]
    pub fn status(&self) -> StatusCode {
        self.head.status
    }

    /// The value of a header; `None` if it is missing or not text.
    #[must_use]
    pub fn header(&self, name: HeaderName) -> Option<&str> {
        self.head.headers.get(name)?.to_str().ok()
    }

    /// The next piece of the body; `None` after the last.
    ///
    /// # Errors
    /// [`HttpError`]: the body ends here, incomplete.
    pub async fn piece(&mut self) -> Result<Option<Bytes>, HttpError> {
        while let Some(frame) = self.body.frame().await {
            if let Ok(piece) = frame.map_err(|error| HttpError::of(&error))?.into_data() {
                return Ok(Some(piece));
            }
        }
        Ok(None)
    }

    /// Reads the body, but not more than `most` bytes.
    pub async fn read(mut self, most: usize) -> Body {
        let mut bytes = Vec::new();
        let cut = loop {
            match self.piece().await {
                Ok(None) => break None,
                Ok(Some(piece)) => bytes.extend_from_slice(&piece),
                Err(error) => break Some(format!("the response broke off: {error}")),
            }
            if bytes.len() > most {
                bytes.truncate(most);
                break Some(format!("the response is longer than {most} bytes"));
            }
        };
        Body { bytes, cut }
    }
}

impl HttpError {
    /// Hyper's top-level message alone says little.
    fn of(error: &hyper::Error) -> Self {
        let mut text = error.to_string();
        let mut source = std::error::Error::source(error);
        while let Some(cause) = source {
            text = format!("{text}: {cause}");
            source = cause.source();
        }
        Self(text)
    }
}

#[cfg(test)]
mod tests {
    use tokio::io::{AsyncReadExt, AsyncWriteExt, duplex};

    use super::*;

    /// What a client reads, at most `most` bytes, of a server that sends this and hangs up.
    async fn answer(sent: &'static str, most: usize) -> Result<(u16, Body), HttpError> {
        let (ours, mut theirs) = duplex(1024);
        tokio::spawn(async move {
            let mut request = [0; 1024];
            let _ = theirs.read(&mut request).await;
            let _ = theirs.write_all(sent.as_bytes()).await;
        });
        let response = exchange(ours, Request::new(Bytes::from_static(b"{}"))).await?;
        Ok((response.status().as_u16(), response.read(most).await))
    }

    #[tokio::test]
    async fn a_response_is_read_as_far_as_it_goes() {
        let whole = "HTTP/1.1 201 Created\r\nContent-Length: 5\r\n\r\nhello";
        let (status, body) = answer(whole, 5).await.unwrap();
        assert_eq!((status, &body.bytes[..], body.cut), (201, &b"hello"[..], None));
        let (_, body) = answer(whole, 4).await.unwrap();
        assert_eq!(body.bytes, b"hell");
        assert_eq!(body.cut.as_deref(), Some("the response is longer than 4 bytes"));
        let (_, body) = answer("HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\nhello", 9)
            .await
            .unwrap();
        assert_eq!(body.bytes, b"hello");
        assert!(body.cut.unwrap().starts_with("the response broke off: "));
        assert!(answer("SSH-2.0-x\r\n", 9).await.is_err());
        assert!(answer("", 9).await.is_err());
    }

    #[test]
    fn a_pause_is_seconds_or_a_date() {
        let now = SystemTime::UNIX_EPOCH + Duration::from_secs(1_000_000_000);
        let seconds = |value| retry_after(value, now).map(|pause| pause.as_secs());
        assert_eq!(seconds("120"), Some(120));
        assert_eq!(seconds("Sun, 09 Sep 2001 01:47:10 GMT"), Some(30));
        assert_eq!(seconds("Sun, 09 Sep 2001 01:46:00 GMT"), Some(0));
        assert_eq!(seconds("Sunday, 09-Sep-01 01:47:10 GMT"), Some(30));
        assert_eq!(seconds("Sun Sep  9 01:47:10 2001"), Some(30));
        assert_eq!(seconds("18446744073709551615"), Some(u64::MAX));
        for nonsense in ["", "-1", "soon", "1.5", "99999999999999999999"] {
            assert_eq!(seconds(nonsense), None, "{nonsense}");
        }
    }
}

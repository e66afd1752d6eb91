//! One request and its response, and whether anything of the request was written.

use std::{
    io,
    pin::Pin,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    task::{Context, Poll},
    time::{Duration, SystemTime},
};

use bytes::Bytes;
use hyper::{Request, header::RETRY_AFTER};
use quorate_message::{Message, msg};
use quorate_outbound::{BoxStream, http};
use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use crate::{attempt::AttemptError, limits::ANSWER_BYTES};

/// A server's response.
pub(super) struct Answer {
    pub(super) status: u16,
    /// The body, as far as it was read.
    pub(super) body: String,
    /// Why the body is incomplete, if it is.
    pub(super) cut: Option<String>,
    /// After what time the server wants the next request, if it says so.
    pub(super) retry_after: Option<Duration>,
}

impl Answer {
    pub(super) fn quoted(&self) -> Message {
        Message::verbatim(format!("HTTP {} {}", self.status, self.body))
    }
}

/// Sends `request` on `stream` and reads the response. `commitment` is set when the first byte of the request is
/// written.
pub(super) async fn exchange(
    stream: BoxStream,
    request: Request<Bytes>,
    commitment: Option<Arc<AtomicBool>>,
) -> Result<Answer, AttemptError> {
    let response = http::exchange(TrackedStream { stream, commitment }, request).await;
    let response = response.map_err(|error| AttemptError::Broken(msg::http_no_response(error)))?;
    let status = response.status().as_u16();
    let retry_after = response
        .header(RETRY_AFTER)
        .and_then(|value| http::retry_after(value, SystemTime::now()));
    let body = response.read(ANSWER_BYTES).await;
    Ok(Answer {
        status,
        body: String::from_utf8_lossy(&body.bytes).into_owned(),
        cut: body.cut,
        retry_after,
    })
}

/// A stream that records when something has been written.
struct TrackedStream {
    stream: BoxStream,
    commitment: Option<Arc<AtomicBool>>,
}

impl TrackedStream {
    fn note(&self, written: &Poll<io::Result<usize>>) {
        if let (Some(commitment), Poll::Ready(Ok(1..))) = (&self.commitment, written) {
            commitment.store(true, Ordering::Release);
        }
    }
}

impl AsyncRead for TrackedStream {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_read(cx, buffer)
    }
}

impl AsyncWrite for TrackedStream {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write(cx, bytes);
        self.note(&written);
        written
    }

    fn poll_write_vectored(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
        slices: &[io::IoSlice<'_>],
    ) -> Poll<io::Result<usize>> {
        let written = Pin::new(&mut self.stream).poll_write_vectored(cx, slices);
        self.note(&written);
        written
    }

    fn is_write_vectored(&self) -> bool {
        self.stream.is_write_vectored()
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

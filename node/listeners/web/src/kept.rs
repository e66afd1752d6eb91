//! A response body that keeps a guard until its last byte has been written. The body itself is dropped earlier, when its
//! last frame is queued.

use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll};

use axum::body::{Body, Bytes, HttpBody};
use hyper::body::{Frame, SizeHint};

struct Keeping<Content, Guard> {
    content: Content,
    guard: Arc<Guard>,
}

pub(crate) fn until_sent(guard: impl Send + Sync + 'static, content: Body) -> Body {
    let guard = Arc::new(guard);
    Body::new(Keeping { content, guard })
}

impl<Guard: Send + Sync + 'static> HttpBody for Keeping<Body, Guard> {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(mut self: Pin<&mut Self>, context: &mut Context) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        let guard = self.guard.clone();
        let polled = Pin::new(&mut self.content).poll_frame(context);
        polled.map_ok(|frame| frame.map_data(|content| Bytes::from_owner(Keeping { content, guard })))
    }

    fn is_end_stream(&self) -> bool {
        self.content.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        self.content.size_hint()
    }
}

impl<Guard> AsRef<[u8]> for Keeping<Bytes, Guard> {
    fn as_ref(&self) -> &[u8] {
        &self.content
    }
}

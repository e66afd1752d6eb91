//! Limits the work that the other end of a tunnel can cause. It counts bytes below TLS, because some TLS messages cost
//! a key derivation and deliver nothing.

use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::task::{Context, Poll, ready};

use tokio::io::{AsyncRead, AsyncWrite, ReadBuf};

use crate::limits;

pub struct Metered<S> {
    pub stream: S,
    /// Whether QUIC has shown who is at the other end.
    pub is_identified: Arc<AtomicBool>,
    /// What may be read until then.
    pub allowed_bytes: usize,
    read_bytes: usize,
    /// Those since other tasks have last had their turn.
    turn_bytes: usize,
}

impl<S> Metered<S> {
    pub fn new(stream: S) -> Self {
        Self {
            stream,
            is_identified: Arc::default(),
            allowed_bytes: limits::TUNNEL_HANDSHAKE_BYTES,
            read_bytes: 0,
            turn_bytes: 0,
        }
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for Metered<S> {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, buffer: &mut ReadBuf<'_>) -> Poll<io::Result<()>> {
        if self.read_bytes > self.allowed_bytes && !self.is_identified.load(Ordering::Relaxed) {
            return Poll::Ready(Err(io::ErrorKind::QuotaExceeded.into()));
        }
        // Heartbeats run on the same thread.
        if self.turn_bytes >= limits::TUNNEL_TURN_BYTES {
            self.turn_bytes = 0;
            cx.waker().wake_by_ref();
            return Poll::Pending;
        }
        let before = buffer.filled().len();
        ready!(Pin::new(&mut self.stream).poll_read(cx, buffer))?;
        let count = buffer.filled().len() - before;
        self.turn_bytes += count;
        self.read_bytes = self.read_bytes.saturating_add(count);
        Poll::Ready(Ok(()))
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for Metered<S> {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.stream).poll_write(cx, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_flush(cx)
    }

    fn poll_shutdown(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.stream).poll_shutdown(cx)
    }
}

#[cfg(test)]
mod tests {
    use futures_util::FutureExt;
    use tokio::io::{AsyncReadExt, repeat};

    use super::*;

    #[tokio::test]
    async fn only_a_known_peer_can_send_without_end_and_not_in_one_turn() {
        let mut flood = Metered::new(repeat(0));
        let mut all = vec![0; 2 * limits::STRANGER_TUNNEL_BYTES];
        let mut read_all = async |flood: &mut Metered<_>| {
            for piece in all.chunks_mut(1_000) {
                flood.read_exact(piece).await?;
            }
            io::Result::Ok(())
        };
        assert!(read_all(&mut flood).now_or_never().is_none());
        assert!(flood.read_bytes < 2 * limits::TUNNEL_TURN_BYTES);
        for limit in [limits::TUNNEL_HANDSHAKE_BYTES, limits::STRANGER_TUNNEL_BYTES] {
            assert!(read_all(&mut flood).await.is_err());
            assert!((limit..=limit + 1_000).contains(&flood.read_bytes));
            flood.allowed_bytes = limits::STRANGER_TUNNEL_BYTES;
        }
        flood.is_identified.store(true, Ordering::Relaxed);
        assert!(read_all(&mut flood).await.is_ok());
    }
}

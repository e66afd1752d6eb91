//! Keeps a download from looking idle to a load balancer while its next file takes minutes to write.
//!
//! An archive has no room for filler, so the last bytes so far are held back, and sent one at a time.

use std::io;

use axum::body::Bytes;
use tokio::sync::mpsc::{Receiver, Sender};
use tokio::task::JoinHandle;
use tokio::time::timeout;

use crate::limits;

/// Passes on what the writer sends, until the client leaves. If the writer fails or panics, the download is aborted.
pub(super) async fn relay(
    mut from: Receiver<Bytes>,
    writer: JoinHandle<io::Result<()>>,
    to: Sender<io::Result<Bytes>>,
) {
    let mut held = Bytes::new();
    loop {
        let pieces = match timeout(limits::EVIDENCE_SILENCE, from.recv()).await {
            Ok(Some(mut piece)) => {
                let end = piece.split_off(piece.len().saturating_sub(limits::EVIDENCE_HELD_BYTES));
                vec![std::mem::replace(&mut held, end), piece]
            }
            Ok(None) => break,
            Err(_) => vec![held.split_to(held.len().min(1))],
        };
        for piece in pieces.into_iter().filter(|piece| !piece.is_empty()) {
            if to.send(Ok(piece)).await.is_err() {
                return;
            }
        }
    }
    let written = writer.await.unwrap_or_else(|panic| Err(io::Error::other(panic)));
    if let Err(error) = &written {
        tracing::warn!(%error, "an export of evidence was aborted");
    }
    // It fails only if the client has left.
    let _ = to.send(written.map(|()| held)).await;
}

#[cfg(test)]
mod tests {
    use tokio::sync::mpsc::channel;

    use super::*;

    #[tokio::test(start_paused = true)]
    async fn bytes_arrive_while_the_writer_is_silent_and_its_failure_aborts() {
        let ((files, from), (to, mut client)) = (channel(1), channel(1));
        let writer = tokio::spawn(async { Err(io::Error::other("no disk")) });
        tokio::spawn(relay(from, writer, to));
        files.send(Bytes::from_static(b"abc")).await.unwrap();
        assert_eq!(client.recv().await.unwrap().unwrap(), "a");
        files.send(Bytes::from_static(b"d")).await.unwrap();
        assert_eq!(client.recv().await.unwrap().unwrap(), "bc");
        drop(files);
        assert!(client.recv().await.unwrap().is_err());
    }
}

//! A file that is sent in pieces while it is written. If a piece fails, the download is aborted: a file that arrives is
//! complete.

use std::io;

use axum::body::Bytes;
use tokio::sync::mpsc::{Sender, channel};

use crate::prelude::*;
use crate::protect;

/// A file on its way. One piece waits at most, so a slow browser slows the writing down.
pub struct Download(Sender<io::Result<Bytes>>);

impl Download {
    /// The response whose file `write` writes, on the caller's threads.
    pub fn start<Writing>(name: &str, media_type: &'static str, write: impl FnOnce(Self) -> Writing) -> Response
    where
        Writing: Future<Output = Result<(), Refused>> + Send + 'static,
    {
        let (to, from) = channel(1);
        let writing = tokio::spawn(write(Self(to.clone())));
        tokio::spawn(async move {
            if let Err(refused) = writing.await.unwrap_or_else(|panic| Err(Refused::internal(panic))) {
                // If this fails too, the browser has left.
                let _ = to.send(Err(io::Error::other(refused.title.clone()))).await;
            }
        });
        protect::download(name, media_type, quorate_web::body_of_chunks(from))
    }

    pub async fn send(&self, piece: impl Into<Bytes>) -> Result<(), Refused> {
        let sent = self.0.send(Ok(piece.into())).await;
        sent.map_err(|_| ProblemKind::RequestTimeout)?;
        // Other pages share this thread.
        tokio::task::yield_now().await;
        Ok(())
    }
}

//! Sends a new or a scheduled backup to the caller, and lists the scheduled ones.

use std::io::{self, Write};
use std::pin::Pin;
use std::task::{Context, Poll};

use axum::body::{Body, Bytes};
use futures_core::Stream;
use quorate_api::{Binary, Nothing, ProblemKind, StoredBackups};
use quorate_app::AdminError;
use quorate_app::nodes::BackupStore;
use quorate_core::Actor;
use quorate_message::{Message, msg};
use tokio::sync::mpsc::{Receiver, Sender, channel};

use crate::call::{Answer, Call, Reply};
use crate::failure::Failure;
use crate::limits;
use crate::site::Site;

pub(crate) async fn take(call: Call<Nothing>) -> Answer<Binary> {
    let site = call.site.clone();
    send(call, move |to, is_unconfirmed| (site.write_backup)(to, is_unconfirmed)).await
}

pub(crate) async fn list(call: Call<Nothing>) -> Answer<StoredBackups> {
    Ok(Reply::plain(stored(&call.site).await?.1))
}

pub(crate) async fn download(call: Call<Nothing>) -> Answer<Binary> {
    let (name, (store, stored)) = (call.name().to_owned(), stored(&call.site).await?);
    // Only a listed name is opened, so that no other file can be read.
    if !stored.backups.iter().any(|it| it.rsplit('/').next() == Some(&name)) {
        return Err(Failure::not_found("backup", &name));
    }
    send(call, move |to, _| io::copy(&mut store.open(&name)?, to).map(drop)).await
}

async fn stored(site: &Site) -> Result<(Box<dyn BackupStore>, StoredBackups), Failure> {
    let store = site.nodes.host.backup_store();
    let store = store.ok_or_else(|| Failure::conflict(msg::backups_turned_off()))?;
    let listed = tokio::task::spawn_blocking(move || (store.list(), store)).await;
    let (backups, store) = listed.map_err(Failure::internal)?;
    let place = store.to_string();
    let backups = backups.map_err(|error| Failure::conflict(Message::verbatim(format!("{place}: {error}"))))?;
    Ok((store, StoredBackups { place, backups }))
}

/// Sends a backup while it is being written. `write` is told whether that happens without a quorum.
///
/// Only root gets one then, who could also read the node's files. Anyone else may have lost the permission since, and
/// would leave no audit record.
async fn send(
    call: Call<Nothing>,
    write: impl FnOnce(&mut dyn Write, bool) -> io::Result<()> + Send + 'static,
) -> Answer<Binary> {
    let site = &call.site;
    let turn = site.backup_turns.clone().try_acquire_owned();
    let turn = turn.map_err(|_| Failure::new(ProblemKind::Overloaded).detail(msg::backups_in_progress()))?;
    let is_unconfirmed = match (
        site.administrator.cluster.permit_backup(Some(call.actor)).await,
        call.actor,
    ) {
        (Ok(()), _) => false,
        (Err(AdminError::NoQuorum | AdminError::Unknown), Actor::Root { uid }) => {
            tracing::warn!(
                uid,
                "sending a backup without a quorum; the audit log may have no record of it"
            );
            true
        }
        (Err(error), _) => return Err(error.into()),
    };
    let (to, from) = channel(limits::BACKUP_CHUNKS);
    tokio::task::spawn_blocking(move || {
        let mut pieces = ChunkWriter(to);
        if let Err(error) = write(&mut pieces, is_unconfirmed) {
            tracing::warn!(%error, "a backup was aborted");
            // The response has already started; aborting it is the only way to report the error.
            let _ = pieces.0.blocking_send(Err(error));
        }
        drop(turn);
    });
    Ok(Reply::file(body_of_chunks(from)).unconfirmed(is_unconfirmed))
}

/// Passes on what is written to the connection, in chunks.
struct ChunkWriter(Sender<io::Result<Bytes>>);

impl Write for ChunkWriter {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let sent = self.0.blocking_send(Ok(Bytes::copy_from_slice(bytes)));
        sent.map(|()| bytes.len())
            .map_err(|_| io::Error::new(io::ErrorKind::BrokenPipe, "the client has disconnected"))
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// A body that is sent while it is being written. An error aborts the response.
pub fn body_of_chunks(chunks: Receiver<io::Result<Bytes>>) -> Body {
    Body::from_stream(ChunkStream(chunks))
}

struct ChunkStream(Receiver<io::Result<Bytes>>);

impl Stream for ChunkStream {
    type Item = io::Result<Bytes>;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        self.0.poll_recv(context)
    }
}

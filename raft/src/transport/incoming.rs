//! The snapshot that this node is receiving. A transfer that breaks continues where it stopped.
//!
//! The part stays on disk until another snapshot replaces it, the log has passed it, or the process ends. Nothing of it
//! is used before every checksum of the whole file is verified.

use std::io;

use bytes::Bytes;
use quorate_storage::{Incoming, LogId, Vote};
use tokio::sync::Mutex;

use super::wire::{Response, SnapshotPart};
use crate::shared::Shared;
use crate::status::Tally;
use crate::store::as_snapshot;
use crate::types::{engine_vote, stored_vote};

/// At most one unfinished snapshot.
#[derive(Default)]
pub struct Partial(Mutex<Option<(Source, Incoming)>>);

/// Identifies a file. Two nodes of different releases may write different bytes for the same state.
#[derive(Clone, Copy, PartialEq, Eq)]
pub struct Source {
    pub sender: u64,
    pub last: Option<LogId>,
    /// None from a release before 0.5.
    pub len_bytes: Option<u64>,
}

impl Partial {
    /// How many bytes of this file are here.
    pub async fn offset(&self, source: Source) -> u64 {
        let held = self.0.lock().await;
        let same = held.as_ref().filter(|(held, _)| *held == source);
        same.map_or(0, |(_, incoming)| incoming.len_bytes())
    }

    /// Deletes a part that this node no longer needs.
    pub async fn discard_up_to(&self, committed: Option<LogId>) {
        self.0
            .lock()
            .await
            .take_if(|(source, _)| source.last.is_some() && source.last <= committed);
    }
}

/// One request's share of a snapshot. It fails if another request has written meanwhile.
pub struct Transfer<'a> {
    shared: &'a Shared,
    source: Source,
    offset: u64,
}

impl<'a> Transfer<'a> {
    pub async fn begin(
        shared: &'a Shared,
        sender: u64,
        last: Option<LogId>,
        part: Option<SnapshotPart>,
    ) -> io::Result<Self> {
        let (len_bytes, offset) = (part.map(|it| it.len_bytes), part.map_or(0, |it| it.offset));
        let source = Source {
            sender,
            last,
            len_bytes,
        };
        if offset == 0 {
            let (mut held, snapshots) = (shared.partial.0.lock().await, shared.snapshots.clone());
            *held = None;
            *held = Some((source, shared.waiting.run(move || Ok(snapshots.receive()?)).await?));
        }
        Ok(Self { shared, source, offset })
    }

    pub async fn write(&mut self, piece: Bytes) -> io::Result<()> {
        let mut held = self.shared.partial.0.lock().await;
        let mut incoming = self.take(&mut held)?;
        let write = move || Ok(incoming.write(&piece).map(|()| incoming)?);
        let incoming = self.shared.waiting.run(write).await?;
        self.offset = incoming.len_bytes();
        *held = Some((self.source, incoming));
        Ok(())
    }

    /// Verifies the file, and has the engine install it for the leader with this vote.
    pub async fn install(self, vote: Vote) -> io::Result<Response> {
        let shared = self.shared;
        if self.source.len_bytes.is_some_and(|len_bytes| self.offset < len_bytes) {
            return Err(io::Error::other("the snapshot is incomplete"));
        }
        let incoming = self.take(&mut *shared.partial.0.lock().await)?;
        let file = shared.waiting.run(move || Ok(incoming.adopt()?)).await?;
        tracing::info!(last = ?file.last(), bytes = file.len_bytes(), "received a snapshot");
        let installed = shared
            .engine
            .install_full_snapshot(engine_vote(vote), as_snapshot(file)?)
            .await;
        let vote = stored_vote(&installed.map_err(io::Error::other)?.vote);
        shared.gate.note_leader();
        Tally::one(&shared.tally.snapshots_received);
        Ok(Response::Installed(vote))
    }

    fn take(&self, held: &mut Option<(Source, Incoming)>) -> io::Result<Incoming> {
        let own = held.take_if(|(source, incoming)| *source == self.source && incoming.len_bytes() == self.offset);
        let (_, incoming) = own.ok_or_else(|| io::Error::other("another transfer has taken over"))?;
        Ok(incoming)
    }
}

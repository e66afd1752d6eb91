//! The state-machine adapter: openraft's state machine on top of the machine's driver and the snapshot store.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use futures_util::{Stream, TryStreamExt};
use openraft::storage::{EntryResponder, RaftStateMachine};
use openraft::{EntryPayload, Membership, OptionalSend, RaftSnapshotBuilder, StoredMembership};
use parking_lot::Mutex;
use quorate_storage::{LogId, SnapshotFile, SnapshotStore};

use super::driver::{Committed, Driver, View};
use crate::batch::{decode_stored_membership, encode_stored_membership};
use crate::ports::Waiting;
use crate::types::{
    EngineEntry, EngineLogId, EngineMembership, EngineSnapshot, EngineSnapshotMeta, Outcomes, Types, engine_log_id,
    stored_log_id,
};
use crate::{NodeInfo, limits};

/// openraft's view of the machine and its snapshots.
#[derive(Clone)]
pub struct StateStore {
    machine: Driver,
    snapshots: Arc<SnapshotStore>,
    waiting: Waiting,
    /// The newest snapshot, verified when it was loaded, built or received.
    current: Arc<Mutex<Option<Arc<SnapshotFile>>>>,
}

impl StateStore {
    /// Loads the newest snapshot into the machine, unless the machine is already at least as far.
    ///
    /// # Errors
    /// When the snapshot cannot be read or the machine rejects it.
    pub async fn open(machine: Driver, snapshots: Arc<SnapshotStore>, waiting: Waiting) -> io::Result<Self> {
        let store = snapshots.clone();
        let latest = waiting.run(move || store.latest().map_err(io::Error::other)).await?;
        if let Some(file) = &latest {
            let (applied, _) = machine.applied().await?;
            if applied.map(|at| at.index) < file.last().map(|at| at.index) {
                machine.install(file.clone(), file.meta().to_vec()).await?;
            }
        }
        Ok(Self {
            machine,
            snapshots,
            waiting,
            current: Arc::new(Mutex::new(latest)),
        })
    }

    /// A snapshot can be installed while an older one is being built.
    fn make_current(&self, file: &Arc<SnapshotFile>) {
        let index = |file: &SnapshotFile| file.last().map(|last| last.index);
        let mut current = self.current.lock();
        if current.as_deref().is_none_or(|current| index(current) <= index(file)) {
            *current = Some(file.clone());
        }
    }

    async fn build(&self) -> io::Result<Arc<SnapshotFile>> {
        let view = self.machine.freeze().await?;
        let snapshots = self.snapshots.clone();
        let file = self.waiting.run(move || write(&snapshots, view)).await?;
        self.make_current(&file);
        Ok(file)
    }
}

/// Writes the snapshot that a new cluster starts from, with this node as its only voter. The log continues after it,
/// and every joining node receives it first.
///
/// # Errors
/// When it cannot be written.
pub fn found_on(
    snapshots: &SnapshotStore,
    node: u64,
    info: NodeInfo,
    write: impl FnOnce(&mut dyn FnMut(&[u8]) -> io::Result<()>) -> io::Result<()>,
) -> io::Result<()> {
    // Before any entry of a leader.
    let first = LogId {
        term: 0,
        node: 0,
        index: 0,
    };
    let membership = Membership::from(BTreeMap::from([(node, Arc::new(info))]));
    let stored = StoredMembership::new(Some(engine_log_id(first)), membership);
    let mut writer = snapshots
        .create(Some(first), &encode_stored_membership(&stored))
        .map_err(io::Error::other)?;
    write(&mut |record| writer.record(record).map_err(io::Error::other))?;
    writer.finish().map(drop).map_err(io::Error::other)
}

/// Writes a snapshot for the next start, unless the newest one lacks at most `keep` entries.
///
/// # Errors
/// When it cannot be written; the next start then replays the log.
pub async fn leave_snapshot(
    machine: &Driver,
    snapshots: &Arc<SnapshotStore>,
    waiting: Waiting,
    keep: u64,
) -> io::Result<()> {
    let view = machine.freeze().await?;
    let snapshots = snapshots.clone();
    waiting
        .run(move || {
            let index = |id: Option<quorate_storage::LogId>| id.map_or(0, |id| id.index);
            let newest = snapshots.latest().map_err(io::Error::other)?;
            let covered = newest.map_or(0, |file| index(file.last()));
            if index(view.applied) > covered + keep {
                write(&snapshots, view)?;
            }
            Ok(())
        })
        .await
}

fn write(snapshots: &SnapshotStore, view: View) -> io::Result<Arc<SnapshotFile>> {
    view.frozen.before_publish()?;
    let mut writer = snapshots
        .create(view.applied, &view.membership)
        .map_err(io::Error::other)?;
    view.frozen
        .write(&mut |record| writer.record(record).map_err(io::Error::other))?;
    writer.finish().map_err(io::Error::other)
}

/// A snapshot file as the engine passes it around.
///
/// # Errors
/// When the file's membership does not decode.
pub fn as_snapshot(file: Arc<SnapshotFile>) -> io::Result<EngineSnapshot> {
    let meta = EngineSnapshotMeta {
        last_log_id: file.last().map(engine_log_id),
        last_membership: decode_stored_membership(file.meta()).map_err(io::Error::other)?,
    };
    Ok(EngineSnapshot { meta, snapshot: file })
}

fn as_committed(entry: EngineEntry) -> (LogId, Committed) {
    let committed = match entry.payload {
        EntryPayload::Blank => Committed::Blank,
        EntryPayload::Normal(batch) => Committed::Batch(batch.encoded),
        EntryPayload::Membership(membership) => {
            let stored = StoredMembership::new(Some(entry.log_id), membership);
            Committed::Membership(encode_stored_membership(&stored))
        }
    };
    (stored_log_id(&entry.log_id), committed)
}

impl RaftSnapshotBuilder<Types> for StateStore {
    type SnapshotData = Arc<SnapshotFile>;

    /// An error here would stop the node, but a snapshot that cannot be written (a full disk) is no reason to stop
    /// answering. So this retries until it succeeds.
    async fn build_snapshot(&mut self) -> io::Result<EngineSnapshot> {
        loop {
            match self.build().await {
                Ok(file) => return as_snapshot(file),
                Err(error) => tracing::error!(%error, "could not write a snapshot; retrying later"),
            }
            tokio::time::sleep(Duration::from_millis(limits::SNAPSHOT_RETRY_MS)).await;
        }
    }
}

impl RaftStateMachine<Types> for StateStore {
    type SnapshotData = Arc<SnapshotFile>;
    type SnapshotBuilder = Self;

    async fn applied_state(&mut self) -> io::Result<(Option<EngineLogId>, EngineMembership)> {
        let (applied, membership) = self.machine.applied().await?;
        let membership = decode_stored_membership(&membership).map_err(io::Error::other)?;
        Ok((applied.map(engine_log_id), membership))
    }

    async fn apply<S>(&mut self, entries: S) -> io::Result<()>
    where
        S: Stream<Item = io::Result<EntryResponder<Types>>> + Unpin + OptionalSend,
    {
        let entries = entries.map_ok(|(entry, responder)| (as_committed(entry), responder));
        let (entries, responders): (Vec<_>, Vec<_>) = entries.try_collect().await?;
        let outcomes = self.machine.apply(entries).await?;
        for (responder, outcomes) in responders.into_iter().zip(outcomes) {
            if let Some(responder) = responder {
                responder.send(Outcomes(outcomes));
            }
        }
        Ok(())
    }

    async fn get_snapshot_builder(&mut self) -> Self {
        self.clone()
    }

    async fn install_snapshot(&mut self, meta: &EngineSnapshotMeta, file: Arc<SnapshotFile>) -> io::Result<()> {
        let membership = encode_stored_membership(&meta.last_membership);
        self.machine.install(file.clone(), membership).await?;
        self.make_current(&file);
        Ok(())
    }

    async fn get_current_snapshot(&mut self) -> io::Result<Option<EngineSnapshot>> {
        let current = self.current.lock().clone();
        current.map(as_snapshot).transpose()
    }
}

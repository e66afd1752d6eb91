//! Tests of our stores with real files, among them openraft's own suite.

use std::collections::BTreeMap;
use std::io;
use std::sync::Arc;

use bytes::Bytes;
use openraft::storage::RaftStateMachine;
use openraft::testing::log::{StoreBuilder, Suite};
use openraft::{RaftSnapshotBuilder, StorageError};
use quorate_storage::{DurableLog, LogId, LogOptions, SnapshotStore};
use tempfile::TempDir;

use super::driver::Committed;
use super::{Driver, LogStore, StateHook, StateStore};
use crate::ports::Waiting;
use crate::types::Types;
use crate::{Frozen, Machine};

/// Keeps every command under its index.
#[derive(Default)]
struct Keeper {
    commands: BTreeMap<u64, Vec<Bytes>>,
    applied: Option<LogId>,
    membership: Vec<u8>,
}

struct Kept(Vec<Bytes>);

impl Frozen for Kept {
    fn write(self: Box<Self>, record: &mut dyn FnMut(&[u8]) -> io::Result<()>) -> io::Result<()> {
        self.0.iter().try_for_each(|bytes| record(bytes))
    }

    fn before_publish(&self) -> io::Result<()> {
        Ok(())
    }
}

impl Machine for Keeper {
    fn apply(&mut self, at: LogId, _stamp_ms: u64, commands: &[Bytes]) -> Vec<Bytes> {
        self.applied = Some(at);
        self.commands.insert(at.index, commands.to_vec());
        commands.to_vec()
    }

    fn note(&mut self, at: LogId, membership: Option<&[u8]>) {
        self.applied = Some(at);
        if let Some(bytes) = membership {
            self.membership = bytes.to_vec();
        }
    }

    fn applied(&self) -> (Option<LogId>, Vec<u8>) {
        (self.applied, self.membership.clone())
    }

    fn freeze(&self) -> Box<dyn Frozen> {
        Box::new(Kept(self.commands.values().flatten().cloned().collect()))
    }

    fn install(
        &mut self,
        at: Option<LogId>,
        membership: &[u8],
        records: &mut dyn Iterator<Item = io::Result<Vec<u8>>>,
    ) -> io::Result<()> {
        let records = records
            .map(|record| record.map(Bytes::from))
            .collect::<io::Result<Vec<_>>>()?;
        *self = Self {
            commands: BTreeMap::from([(0, records)]),
            applied: at,
            membership: membership.to_vec(),
        };
        Ok(())
    }
}

async fn state_in(dir: &TempDir) -> (Driver, StateStore) {
    let snapshots = Arc::new(SnapshotStore::open(&dir.path().join("snapshots")).unwrap());
    let hook = StateHook {
        every: u64::MAX,
        call: Box::new(|_, _| {}),
    };
    let machine = Driver::new(0, Box::<Keeper>::default(), hook, Waiting::OnThreads);
    let state = StateStore::open(machine.clone(), snapshots, Waiting::OnThreads).await;
    (machine, state.unwrap())
}

struct OnDisk;

impl StoreBuilder<Types, LogStore, StateStore, TempDir> for OnDisk {
    async fn build(&self) -> Result<(TempDir, LogStore, StateStore), StorageError<Types>> {
        let dir = tempfile::tempdir().unwrap();
        let log = DurableLog::open(&dir.path().join("log"), LogOptions::default()).unwrap();
        let (_, state) = state_in(&dir).await;
        let log = LogStore::new(Arc::new(log), Waiting::OnThreads, Arc::default(), 0);
        Ok((dir, log, state))
    }
}

#[tokio::test]
async fn openrafts_suite_passes() {
    Suite::test_all(OnDisk).await.unwrap();
}

#[tokio::test]
async fn a_snapshot_that_is_finished_late_does_not_replace_a_newer_one() {
    let dir = tempfile::tempdir().unwrap();
    let (machine, mut state) = state_in(&dir).await;
    for index in [9, 5] {
        let at = LogId {
            term: 1,
            node: 1,
            index,
        };
        machine.apply(vec![(at, Committed::Blank)]).await.unwrap();
        state.build_snapshot().await.unwrap();
    }
    let current = state.get_current_snapshot().await.unwrap().unwrap();
    assert_eq!(current.snapshot.last().map(|last| last.index), Some(9));
}

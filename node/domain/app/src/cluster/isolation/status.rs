//! What an operator sees of an isolation at its node, and what root can do there.

use std::time::Duration;

use quorate_core::audit::IsolationAct;
use quorate_core::isolation::IsolationId;
use quorate_core::{ClientId, UserId};
use quorate_message::{Message, msg};

use super::journal::OpenJournal;
use super::{Current, Isolator};

/// An isolation whose journal is not recorded yet. Times are in ms since 1970.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct IsolationStatus {
    pub id: IsolationId,
    pub began_ms: u64,
    /// When the last client's time ends; 0 if there is no client.
    pub until_ms: u64,
    /// Why the node does not serve.
    pub stopped: Option<Stop>,
    /// The clients that name this node, each with the end of its time.
    pub clients: Vec<(ClientId, u64)>,
    pub barred: Vec<UserId>,
    /// While it serves although it can commit: how much longer the link has to stay good.
    pub returns_in: Option<Duration>,
    pub journal_entries: u64,
    /// At most [`crate::limits::JOURNAL_BYTES`].
    pub journal_bytes: u64,
}

/// Why a node that cannot commit does not serve in isolation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, strum::IntoStaticStr)]
#[strum(serialize_all = "snake_case", const_into_str)]
pub enum Stop {
    /// Before the start, and after a restart or another stop.
    Waiting,
    Ended,
    Expired,
    NotAllowed,
    Removed,
    Sealed,
    Damaged,
    Clock,
    JournalFull,
    JournalDamaged,
    BarsLost,
    DiskFull,
}

impl Stop {
    #[must_use]
    pub fn message(self) -> Message {
        match self {
            Stop::Waiting => msg::isolation_waiting(),
            Stop::Ended => msg::isolation_ended_by_root(),
            Stop::Expired => msg::isolation_expired(),
            Stop::NotAllowed => msg::isolation_not_allowed(),
            Stop::Removed => msg::isolation_node_removed(),
            Stop::Sealed => msg::isolation_sealed(),
            Stop::Damaged => msg::isolation_node_damaged(),
            Stop::Clock => msg::isolation_clock_wrong(),
            Stop::JournalFull => msg::isolation_journal_full(),
            Stop::JournalDamaged => msg::isolation_journal_damaged(),
            Stop::BarsLost => msg::isolation_bars_lost(),
            Stop::DiskFull => msg::isolation_disk_full(),
        }
    }
}

/// Why root's command had no effect.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum IsolationError {
    #[error("this node is not isolated")]
    NotIsolated,
    /// The node has stopped serving because of that.
    #[error("the journal cannot be written")]
    Journal,
    /// Nodes of an earlier release could not record the journal.
    #[error("the cluster's level is too low")]
    LevelTooLow,
}

impl Isolator {
    /// None unless this node has a journal.
    #[must_use]
    pub fn isolation_status(&self) -> Option<IsolationStatus> {
        let current = self.view.read().isolation.clone()?;
        let state = current.fork.as_ref().map(|fork| fork.state());
        let ends = state.into_iter().flat_map(|state| {
            let end_of = |client: &std::sync::Arc<_>| state.isolated_until_ms(client);
            state.clients().filter_map(move |it| Some((it.id, end_of(it)?)))
        });
        let clients = Vec::from_iter(ends);
        let barred = state.and_then(|state| state.isolation()).map(|it| &it.barred);
        Some(IsolationStatus {
            id: current.start.id,
            began_ms: current.start.began_ms,
            until_ms: clients.iter().map(|(_, until_ms)| *until_ms).max().unwrap_or(0),
            stopped: current.stopped,
            clients,
            barred: barred.into_iter().flatten().copied().collect(),
            returns_in: self
                .return_in(&self.deps.cluster.status(), current.start)
                .filter(|_| current.stopped.is_none()),
            journal_entries: current.entries,
            journal_bytes: current.bytes,
        })
    }

    /// Why a node that cannot commit has not started to serve.
    #[must_use]
    pub fn why_not_started(&self) -> Option<Stop> {
        self.view.read().not_started
    }

    /// Stops serving until this node has returned, also after a restart. A node that cannot commit and has not started
    /// to serve yet records an isolation that ends at once.
    ///
    /// # Errors
    /// [`IsolationError`].
    pub async fn end(&self, uid: u32) -> Result<(), IsolationError> {
        let this = self.this.upgrade().ok_or(IsolationError::NotIsolated)?;
        if !this.deps.cluster.status().can_commit() {
            let _ = tokio::spawn(async move { this.begin_ended(uid).await }).await;
        }
        match self.isolation_status().and_then(|it| it.stopped) {
            Some(Stop::Ended) => Ok(()),
            _ => self.act(IsolationAct::Ended { uid }).await,
        }
    }

    /// In a task of its own, as a command is.
    pub(super) async fn act(&self, act: IsolationAct) -> Result<(), IsolationError> {
        let this = self.this.upgrade().ok_or(IsolationError::NotIsolated)?;
        let acting = tokio::spawn(async move {
            let mut journal = this.journal.lock().await;
            this.act_in(&mut journal, act).await
        });
        acting.await.unwrap_or(Err(IsolationError::Journal))
    }

    pub(super) async fn act_in(&self, journal: &mut OpenJournal, act: IsolationAct) -> Result<(), IsolationError> {
        let fork = self.view.read().isolation.as_ref().and_then(|it| it.fork.clone());
        let now_ms = self.deps.clock.now_ms().max(journal.latest_ms);
        let is_end = matches!(act, IsolationAct::Ended { .. });
        let prepared = fork.ok_or(IsolationError::NotIsolated)?.act(act, now_ms);
        let committed = self.commit(journal, prepared, None).await;
        committed.map_err(|_| IsolationError::Journal)?;
        if is_end {
            let ended = self.view.read().isolation.clone();
            self.switch(ended.map(|it| Current {
                stopped: Some(Stop::Ended),
                ..it
            }));
        }
        Ok(())
    }
}

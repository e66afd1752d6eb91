//! The logins of an isolation as its own node shows them, before the cluster has them, and root's unlock of a user.

use std::io;
use std::ops::Range;
use std::sync::Arc;

use quorate_core::audit::{AuditRecord, IsolationAct};
use quorate_core::{LevelRule, NodeId, State, User, UserId};

use super::journal::{OpenJournal, entry_of};
use super::{IsolationError, Isolator, Journal};

/// What has happened in this node's isolation so far.
#[derive(Debug, Clone)]
pub struct IsolatedLogins {
    pub accepted: u64,
    pub rejected: u64,
    /// The users whom wrong codes have locked in this isolation, and who are still locked.
    pub locked: Vec<Arc<User>>,
}

/// The audit records of a journal at one moment. Each has the number and the time of its journal entry.
#[derive(Debug)]
pub struct JournalRecords {
    node: NodeId,
    /// Encoded, each with its number.
    entries: Vec<(u64, Arc<[u8]>)>,
    /// Whether a part of the journal could not be read or written.
    pub is_damaged: bool,
}

impl Isolator {
    /// None unless this node has a fork.
    #[must_use]
    pub fn isolated_logins(&self) -> Option<IsolatedLogins> {
        let fork = self.view.read().isolation.as_ref()?.fork.clone()?;
        let (tally, now_ms) = (fork.tally(), self.deps.clock.now_ms());
        let is_locked = |user: &&Arc<User>| {
            user.locked_at(now_ms)
                || user
                    .passwordless_lock_at(now_ms)
                    .or(user.machine_lock_at(now_ms))
                    .is_some()
        };
        let users = tally.locked.iter().filter_map(|id| fork.state().user(*id));
        Some(IsolatedLogins {
            accepted: tally.accepted,
            rejected: tally.rejected,
            locked: users.filter(is_locked).cloned().collect(),
        })
    }

    /// The state by which logins are decided, if this node serves in isolation.
    #[must_use]
    pub fn isolated_state(&self) -> Option<Arc<State>> {
        self.view.read().serving().map(|fork| fork.state().clone())
    }

    /// Empty unless this node is isolated.
    pub async fn journal_records(&self) -> JournalRecords {
        JournalRecords::of(&*self.journal.lock().await, self.deps.node)
    }

    /// Ends a user's lockout at this node only. `uid` is that of root's process.
    ///
    /// # Errors
    /// [`IsolationError`].
    pub async fn unlock(&self, user: UserId, uid: u32) -> Result<(), IsolationError> {
        if !self.deps.cluster.state().level().has(LevelRule::UnlockInIsolation) {
            return Err(IsolationError::LevelTooLow);
        }
        self.act(IsolationAct::Unlocked { user, uid }).await
    }
}

impl JournalRecords {
    /// Reads the journal of a node that is not running.
    ///
    /// # Errors
    /// If the disk cannot be read.
    pub fn read(disk: Arc<dyn Journal>, node: NodeId) -> io::Result<Self> {
        Ok(Self::of(&OpenJournal::read(disk)?, node))
    }

    fn of(journal: &OpenJournal, node: NodeId) -> Self {
        Self {
            node,
            entries: journal.records.clone(),
            is_damaged: journal.is_damaged,
        }
    }

    /// The records of each entry with one of these numbers, the oldest entry first. An entry is decoded when it is
    /// reached.
    pub fn by_entry(&self, numbers: Range<u64>) -> impl DoubleEndedIterator<Item = Vec<AuditRecord>> {
        let entries = self.entries.iter().filter(move |(seq, _)| numbers.contains(seq));
        entries.filter_map(|(_, bytes)| Some(entry_of(bytes)?.into_records(self.node)))
    }
}

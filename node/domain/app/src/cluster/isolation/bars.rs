//! The users whom root has barred at this node.
//!
//! A bar applies in every isolation, until root lifts it or the node has confirmed that the user is disabled. It does
//! not end with a return, which may last only for a moment. While the node is not isolated, the cluster decides.

use std::collections::BTreeMap;

use quorate_core::audit::IsolationAct;
use quorate_core::isolation::{Effect, Fork, JournalEntry};
use quorate_core::{NodeId, State, UserId};

use super::journal::OpenJournal;
use super::{IsolationError, Isolator};

/// Each with the user ID of the process that has set it.
pub(super) type Bars = BTreeMap<UserId, u32>;

/// The stored list. Release 0.4 has none, and keeps its bars only in the journal.
pub(super) fn read(stored: Option<&[u8]>, entries: impl Iterator<Item = JournalEntry>) -> Bars {
    stored
        .and_then(|bytes| minicbor::decode(bytes).ok())
        .unwrap_or_else(|| {
            let mut bars = Bars::new();
            for effect in entries.flat_map(|entry| entry.effects) {
                match effect {
                    Effect::Act(IsolationAct::Barred { user, uid }) => drop(bars.insert(user, uid)),
                    Effect::Act(IsolationAct::Unbarred { user, .. }) => drop(bars.remove(&user)),
                    _ => {}
                }
            }
            bars
        })
}

impl Isolator {
    /// The users whom this node refuses whenever it is isolated.
    #[must_use]
    pub fn barred(&self) -> Vec<UserId> {
        self.view.read().bars.clone()
    }

    /// Refuses a user's logins and sessions whenever this node is isolated. `uid` is that of root's process.
    ///
    /// # Errors
    /// [`IsolationError::Journal`].
    pub async fn bar(&self, user: UserId, uid: u32) -> Result<(), IsolationError> {
        self.change_bar(user, Some(uid), IsolationAct::Barred { user, uid })
            .await
    }

    /// Undoes [`Self::bar`].
    ///
    /// # Errors
    /// [`IsolationError::Journal`].
    pub async fn unbar(&self, user: UserId, uid: u32) -> Result<(), IsolationError> {
        self.change_bar(user, None, IsolationAct::Unbarred { user, uid }).await
    }

    /// In a task of its own, as a command is.
    async fn change_bar(&self, user: UserId, uid: Option<u32>, act: IsolationAct) -> Result<(), IsolationError> {
        let this = self.this.upgrade().ok_or(IsolationError::Journal)?;
        let changing = tokio::spawn(async move {
            let mut journal = this.journal.lock().await;
            let mut bars = journal.bars.clone();
            bars.remove(&user);
            bars.extend(uid.map(|uid| (user, uid)));
            if !this.store_bars(&mut journal, bars).await {
                return Err(IsolationError::Journal);
            }
            match this.act_in(&mut journal, act).await {
                Err(IsolationError::NotIsolated) => Ok(()),
                result => result,
            }
        });
        changing.await.unwrap_or(Err(IsolationError::Journal))
    }

    /// Drops the bars of users whom the replicated state refuses anyway. The node must have no journal.
    pub(super) async fn lift_needless_bars(&self) {
        let (state, mut journal) = (self.deps.cluster.state(), self.journal.lock().await);
        let mut bars = journal.bars.clone();
        bars.retain(|user, _| !is_refused_permanently(&state, self.deps.node, *user));
        if bars != journal.bars {
            self.store_bars(&mut journal, bars).await;
        }
    }

    async fn store_bars(&self, journal: &mut OpenJournal, bars: Bars) -> bool {
        self.view.write().bars = bars.keys().copied().collect();
        journal.set_bars(bars).await
    }

    /// Adds the bars that a fork lacks, each with its entry. Stops if the journal cannot be written.
    pub(super) async fn add_bars(&self, journal: &mut OpenJournal, fork: &mut Fork) {
        for (user, uid) in journal.bars.clone() {
            if fork.state().is_barred(user) {
                continue;
            }
            let barred = fork.act(
                IsolationAct::Barred { user, uid },
                self.deps.clock.now_ms().max(journal.latest_ms),
            );
            match barred.entry {
                Some(entry) if journal.append(entry.clone(), None, None).await => *fork = barred.next,
                _ => return,
            }
        }
    }
}

/// A fork undoes a change that waits for confirmation, and a restart can lose one that the node has not confirmed.
fn is_refused_permanently(state: &State, node: NodeId, user: UserId) -> bool {
    let is_stored = state
        .allowance(node)
        .is_none_or(|it| it.terms.heard >= state.revision());
    state.user(user).is_none_or(|user| !user.enabled) && is_stored && state.pending().next().is_none()
}

//! What readers see: an immutable view as of one entry.
//!
//! The machine is the only writer. A reader holds the lock just long enough to clone an `Arc`. As long as it keeps that
//! `Arc`, the writer has to copy what it changes.

use std::sync::Arc;

use parking_lot::RwLock;
use quorate_core::State;
use quorate_storage::LogId;
use tokio::sync::watch;

/// The state as of one applied position.
#[derive(Clone)]
pub struct View {
    /// The replicated state.
    pub state: Arc<State>,
    /// The last entry it contains; none before the first.
    pub applied: Option<LogId>,
    /// The newest membership, opaque (it belongs to consensus).
    pub membership: Arc<[u8]>,
}

impl View {
    /// Before anything was applied: consensus installs the newest snapshot and replays the log.
    pub fn empty() -> Self {
        View {
            state: Arc::new(State::new()),
            applied: None,
            membership: Arc::from([]),
        }
    }
}

/// The newest view, shared by the machine with all readers.
pub struct Published {
    newest: RwLock<View>,
    applied: watch::Sender<u64>,
}

impl Published {
    /// Starts with this view.
    pub fn new(view: View) -> Self {
        let applied = watch::Sender::new(index_of(&view));
        Published {
            newest: RwLock::new(view),
            applied,
        }
    }

    /// The newest view. Waits for one entry of logins at most.
    pub fn view(&self) -> View {
        self.newest.read().clone()
    }

    /// The newest state alone: what a login reads.
    pub fn state(&self) -> Arc<State> {
        self.newest.read().state.clone()
    }

    /// The applied index, for those who watch it.
    pub fn applied(&self) -> watch::Receiver<u64> {
        self.applied.subscribe()
    }

    /// For quick changes, because readers wait meanwhile. Nothing is copied unless a reader still has the state.
    pub(crate) fn change_in_place<T>(&self, change: impl FnOnce(&mut View) -> T) -> T {
        let mut view = self.newest.write();
        let (result, applied) = (change(&mut view), index_of(&view));
        drop(view);
        self.applied.send_replace(applied);
        result
    }

    /// For changes that may take long. Readers get the former view meanwhile.
    pub(crate) fn change_copy<T>(&self, change: impl FnOnce(&mut View) -> T) -> T {
        let mut view = self.view();
        let result = change(&mut view);
        self.publish(view);
        result
    }

    pub(crate) fn publish(&self, view: View) {
        // This may be the last reference to the former state: free it outside the lock.
        drop(self.change_in_place(|newest| std::mem::replace(newest, view)));
    }
}

fn index_of(view: &View) -> u64 {
    view.applied.map_or(0, |at| at.index)
}

//! How far this node is on its way out of service. Listeners and administrators share this; `boot` takes the steps.
//!
//! A node that drains only stops *saying* that it is ready. It answers every login that still reaches it, so a drain
//! cannot lose one, whatever the balancer does. While no other full node is ready, it *stands in*: it says that it is
//! ready after all, because a balancer would otherwise have no node left.
//!
//! Caveat: this is neither replicated nor stored. A node that starts is in service.

use std::sync::atomic::{AtomicBool, Ordering};

use parking_lot::Mutex;
use quorate_core::Actor;
use tokio::sync::watch;
use tokio::time::Instant;

/// The stages of a drain, in their order.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum DrainStage {
    #[default]
    Serving,
    /// For balancers to notice that the node is not ready.
    Waiting,
    HandingOver,
    /// The logins in progress.
    Finishing,
    Drained,
    /// In service again, because no other node took over leadership.
    NoSuccessor,
    /// The process ends. No other stage follows.
    Stopping,
}

impl DrainStage {
    #[must_use]
    pub fn is_in_service(self) -> bool {
        matches!(self, Self::Serving | Self::NoSuccessor)
    }
}

/// The drain of this node.
#[derive(Debug, Default)]
pub struct Drain {
    stage: watch::Sender<DrainStage>,
    promised: Mutex<Option<Instant>>,
    stands_in: AtomicBool,
    /// Each login in progress holds a receiver.
    logins: Mutex<watch::Sender<()>>,
}

/// A login that a drain waits for, until this is dropped.
#[must_use]
pub struct LoginInProgress {
    _held: watch::Receiver<()>,
}

impl Drain {
    pub fn stage(&self) -> DrainStage {
        *self.stage.borrow()
    }

    /// The stage, and every change of it.
    pub fn stages(&self) -> watch::Receiver<DrainStage> {
        self.stage.subscribe()
    }

    /// Begins a drain, unless one has begun.
    pub fn begin(&self, actor: Actor) {
        tracing::warn!(?actor, "draining at an administrator's request");
        self.advance(DrainStage::is_in_service, DrainStage::Waiting);
    }

    /// Returns to service, unless the node is stopping.
    pub fn undo(&self, actor: Actor) {
        tracing::warn!(?actor, "ending the drain at an administrator's request");
        self.advance(|stage| stage != DrainStage::Stopping, DrainStage::Serving);
    }

    /// Advances to `next` if the present stage is still one that `follows` accepts.
    pub fn advance(&self, follows: impl FnOnce(DrainStage) -> bool, next: DrainStage) {
        self.stage.send_if_modified(|stage| {
            let moves = follows(*stage);
            if moves {
                *stage = next;
            }
            moves
        });
    }

    /// Whether a balancer may be told that this node is ready. It will then send logins for a while.
    pub fn promise(&self) -> bool {
        // Borrowed to the end: a drain cannot begin in between and miss this promise.
        let stage = self.stage.borrow();
        let is_ready = self.is_ready_at(*stage);
        if is_ready {
            *self.promised.lock() = Some(Instant::now());
        }
        is_ready
    }

    /// The same answer as [`Drain::promise`], for anyone who sends no logins because of it.
    pub fn allows_ready(&self) -> bool {
        self.is_ready_at(self.stage())
    }

    /// Sets whether this node stands in while it is drained. Returns whether that is a change.
    pub fn stand_in(&self, stands_in: bool) -> bool {
        self.stands_in.swap(stands_in, Ordering::Relaxed) != stands_in
    }

    fn is_ready_at(&self, stage: DrainStage) -> bool {
        stage.is_in_service() || (stage != DrainStage::Stopping && self.stands_in.load(Ordering::Relaxed))
    }

    /// When a balancer was last told that this node is ready.
    pub fn last_promise(&self) -> Option<Instant> {
        *self.promised.lock()
    }

    pub fn note_login(&self) -> LoginInProgress {
        let _held = self.logins.lock().subscribe();
        LoginInProgress { _held }
    }

    /// Waits for the logins that are in progress now. Later ones do not count: a NAS may never stop sending.
    pub async fn logins_finished(&self) {
        let earlier = std::mem::take(&mut *self.logins.lock());
        earlier.closed().await;
    }
}

#[cfg(test)]
mod tests {
    use std::pin::pin;
    use std::task::{Context, Waker};

    use super::*;
    use crate::testing::ROOT;

    #[test]
    fn a_node_that_stops_promises_nothing_and_cannot_return() {
        let drain = Drain::default();
        drain.advance(|_| true, DrainStage::Stopping);
        drain.undo(ROOT);
        drain.begin(ROOT);
        drain.stand_in(true);
        assert!(!drain.promise());
        assert_eq!((drain.stage(), drain.last_promise()), (DrainStage::Stopping, None));
    }

    #[test]
    fn only_earlier_logins_are_waited_for() {
        let (drain, mut context) = (Drain::default(), Context::from_waker(Waker::noop()));
        let earlier = drain.note_login();
        let mut finished = pin!(drain.logins_finished());
        assert!(finished.as_mut().poll(&mut context).is_pending());
        let _later = drain.note_login();
        drop(earlier);
        assert!(finished.poll(&mut context).is_ready());
    }
}

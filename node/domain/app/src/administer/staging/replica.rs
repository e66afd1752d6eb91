//! A replica that makes changes in a private copy of the state, and only collects them.

use std::sync::Arc;

use async_trait::async_trait;
use parking_lot::Mutex;
use quorate_core::configuration::{self, Item};
use quorate_core::{Change, Command, NodeId, Outcome, Refusal, State};
use tokio::sync::watch;
use tokio::time::Instant;
use zeroize::Zeroizing;

use crate::ports::{ClockStatus, ClusterStatus, DeadlineExceeded, ProposeError, Proposed, Replica};

pub(super) struct StagingReplica {
    /// Only its status is read.
    pub real: Arc<dyn Replica>,
    pub staged: Mutex<Staged>,
}

/// The changes so far, the items that they have set, and the resulting state.
#[derive(Default)]
pub(super) struct Staged {
    pub state: Arc<State>,
    pub changes: Vec<Change>,
    pub items: Vec<Item>,
    /// Must be submitted before the changes.
    pub preparations: Vec<Command>,
}

impl Staged {
    fn add(&mut self, command: &Command) -> Result<Outcome, Refusal> {
        if let Command::StoreSerials(_) = command {
            self.preparations.push(command.clone());
            let revision = self.state.revision();
            return Ok(Outcome::Done { revision });
        }
        let Command::Administer(administer) = command else {
            return Err(Refusal::Conflict);
        };
        let (state, items) = configuration::stage(&self.state, administer)?;
        let revision = state.revision();
        self.state = Arc::new(state);
        self.changes.extend_from_slice(&administer.changes);
        self.items.extend(items);
        Ok(Outcome::Done { revision })
    }
}

#[async_trait]
impl Replica for StagingReplica {
    fn state(&self) -> Arc<State> {
        self.staged.lock().state.clone()
    }

    async fn propose(&self, command: &Command, _: Instant) -> Result<Proposed, ProposeError> {
        let outcome = self.staged.lock().add(command).unwrap_or_else(Outcome::Refused);
        Ok(Proposed { index: 0, outcome })
    }

    async fn wait_applied(&self, _: u64, _: Instant) -> Result<(), DeadlineExceeded> {
        Ok(())
    }

    async fn wait_for_lease_holders(&self, _: Option<u64>, _: Instant) -> Result<(), DeadlineExceeded> {
        Ok(())
    }

    async fn barrier(&self, _: Instant) -> Result<u64, ProposeError> {
        Ok(0)
    }

    fn status(&self) -> ClusterStatus {
        self.real.status()
    }

    fn clock(&self) -> ClockStatus {
        self.real.clock()
    }

    async fn pass_on(&self, _: Zeroizing<Vec<u8>>, _: Instant) -> Option<Vec<u8>> {
        None
    }

    fn applied(&self) -> watch::Receiver<u64> {
        self.real.applied()
    }

    async fn remove_member(&self, _: NodeId, _: Instant) -> Result<(), DeadlineExceeded> {
        Err(DeadlineExceeded)
    }

    async fn hand_over(&self, _: Instant) -> Result<(), DeadlineExceeded> {
        Err(DeadlineExceeded)
    }
}

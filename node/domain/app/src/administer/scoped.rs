//! The use cases for staff with scopes: the ordinary ones, on a state that hides all other users (ADR 74).

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use quorate_core::{Command, NodeId, ScopeFilter, State};
use tokio::sync::watch;
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::Administrator;
use crate::ports::{ClockStatus, ClusterStatus, DeadlineExceeded, ProposeError, Proposed, Replica};

impl Administrator {
    /// The same use cases, which see only what the filter shows.
    #[must_use]
    pub fn filtered(&self, filter: ScopeFilter) -> Self {
        let replica = Arc::new(FilteredReplica {
            whole: self.deps.replica.clone(),
            filter: Arc::new(filter),
        });
        let mut filtered = Self::with_submitter(self.deps.clone(), self.submitter.on(replica));
        filtered.imports.share_with(&self.imports);
        filtered
    }

    /// The replica whose state these use cases see.
    #[must_use]
    pub fn replica(&self) -> Arc<dyn Replica> {
        self.submitter.replica.clone()
    }
}

struct FilteredReplica {
    whole: Arc<dyn Replica>,
    filter: Arc<ScopeFilter>,
}

#[async_trait]
impl Replica for FilteredReplica {
    fn state(&self) -> Arc<State> {
        Arc::new(self.whole.state().filtered(self.filter.clone()))
    }

    fn replicated_state(&self) -> Arc<State> {
        self.whole.replicated_state()
    }

    async fn propose(&self, command: &Command, deadline: Instant) -> Result<Proposed, ProposeError> {
        self.whole.propose(command, deadline).await
    }

    async fn wait_applied(&self, index: u64, deadline: Instant) -> Result<(), DeadlineExceeded> {
        self.whole.wait_applied(index, deadline).await
    }

    async fn barrier(&self, deadline: Instant) -> Result<u64, ProposeError> {
        self.whole.barrier(deadline).await
    }

    async fn wait_for_lease_holders(&self, index: Option<u64>, deadline: Instant) -> Result<(), DeadlineExceeded> {
        self.whole.wait_for_lease_holders(index, deadline).await
    }

    fn is_cut_off(&self) -> bool {
        self.whole.is_cut_off()
    }

    fn round_trip(&self) -> Duration {
        self.whole.round_trip()
    }

    fn status(&self) -> ClusterStatus {
        self.whole.status()
    }

    fn clock(&self) -> ClockStatus {
        self.whole.clock()
    }

    async fn pass_on(&self, _: Zeroizing<Vec<u8>>, _: Instant) -> Option<Vec<u8>> {
        None
    }

    fn applied(&self) -> watch::Receiver<u64> {
        self.whole.applied()
    }

    async fn remove_member(&self, _: NodeId, _: Instant) -> Result<(), DeadlineExceeded> {
        Err(DeadlineExceeded)
    }

    async fn hand_over(&self, _: Instant) -> Result<(), DeadlineExceeded> {
        Err(DeadlineExceeded)
    }
}

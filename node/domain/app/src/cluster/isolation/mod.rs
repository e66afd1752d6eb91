//! Serving chosen clients while this node has no quorum (ADR 73).
//!
//! [`Isolator`] is the replica that logins and sessions use. Usually it passes everything on to the cluster. While the
//! node serves in isolation, its state is a fork, and commands are decided there and written to a journal.
//! Administration uses the cluster's replica, except in `logins.rs`.
//!
//! [`Replica::barrier`] fails in a fork, so a use case works in isolation only if it asks for that: with
//! [`barrier_for`], or by reading the fork. The gate refuses whatever the fork does not serve.
//!
//! - `keeper.rs`: when an isolation starts, stops and ends.
//! - `outages.rs`: when the link is bad enough for that, and good enough.
//! - `replay.rs`: how the fork is rebuilt.
//! - `bars.rs`: the users whom root has barred.
//! - `renewal.rs`: the node's allowance.
//! - `journal.rs`: the records on disk.
//! - `logins.rs`: the rejects and lockouts that root sees, and root's unlock.
//! - `status.rs`: what operators see and do.

mod bars;
mod journal;
mod keeper;
mod logins;
mod outages;
mod renewal;
mod replay;
mod status;
#[cfg(test)]
mod tests;

use std::io;
use std::sync::{Arc, Weak};
use std::time::Duration;

use async_trait::async_trait;
use parking_lot::RwLock;
use quorate_core::command::GrantStep;
use quorate_core::isolation::{Fork, Prepared, Start};
use quorate_core::{ClientId, Command, LevelRule, NodeId, Outcome, Refusal, State, UserId};
use quorate_seal::KeyRing;
use tokio::sync::{Mutex, watch};
use tokio::time::{Instant, timeout_at};
use zeroize::Zeroizing;

use self::journal::OpenJournal;
pub use self::journal::{Journal, MemoryJournal, StoredJournal};
pub use self::logins::{IsolatedLogins, JournalRecords};
use self::outages::Outages;
pub use self::status::{IsolationError, IsolationStatus, Stop};
use crate::limits;
use crate::ports::{
    Clock, ClockStatus, ClusterStatus, CommitStatus, DeadlineExceeded, Entropy, ProposeError, Proposed, Replica,
};

/// The log index of a result that is not in the log. Every node has applied it.
const FORK_INDEX: u64 = 0;

/// What an [`Isolator`] is built on.
pub struct IsolatorDeps {
    /// The replica that consensus drives.
    pub cluster: Arc<dyn Replica>,
    pub journal: Arc<dyn Journal>,
    pub keys: Arc<KeyRing>,
    pub clock: Arc<dyn Clock>,
    pub entropy: Arc<dyn Entropy>,
    pub node: NodeId,
}

/// The replica for logins and sessions. One per node; [`Isolator::run`] must be running.
pub struct Isolator {
    this: Weak<Self>,
    deps: IsolatorDeps,
    /// Held while the fork changes. Lock it before `view`.
    journal: Mutex<OpenJournal>,
    view: RwLock<View>,
    /// Changes with the fork.
    forked: watch::Sender<u64>,
}

/// What requests read.
#[derive(Default)]
struct View {
    /// Set while there is a journal.
    isolation: Option<Current>,
    /// When the node last changed between the cluster and a fork: by the monotonic clock, and in ms since 1970.
    switched: Option<(Instant, u64)>,
    /// Whether the node had long had no quorum when it last looked.
    is_long_without_quorum: bool,
    outages: Outages,
    /// Why a node that cannot commit has not started an isolation.
    not_started: Option<Stop>,
    /// A copy of the journal's, for readers that must not wait.
    bars: Vec<UserId>,
}

#[derive(Clone)]
struct Current {
    start: Start,
    fork: Option<Fork>,
    stopped: Option<Stop>,
    entries: u64,
    bytes: u64,
}

impl View {
    fn serving(&self) -> Option<&Fork> {
        self.isolation.as_ref().filter(|it| it.stopped.is_none())?.fork.as_ref()
    }

    /// Whether it rests on a challenge or a code from the other side of a switch, where it may be spent too.
    fn is_from_before_switch(&self, command: &Command) -> bool {
        // No request takes longer, and the clock may be set back later.
        let Some((_, switched_ms)) = self.switched.filter(|(at, _)| at.elapsed() < limits::ISOLATION_AFTER) else {
            return false;
        };
        let since_ms = match command {
            Command::GrantAccess(grant) if matches!(grant.step, GrantStep::Redeem { .. }) => Some(grant.received_ms),
            other => other.evaluation().map(|it| it.received_ms),
        };
        since_ms.is_some_and(|since_ms| since_ms <= switched_ms)
    }
}

impl Isolator {
    /// Reads the journal that an earlier process may have left.
    ///
    /// # Errors
    /// If the disk cannot be read.
    pub fn new(deps: IsolatorDeps) -> io::Result<Arc<Self>> {
        let journal = OpenJournal::read(deps.journal.clone())?;
        let isolation = journal.start(deps.node).map(|start| Current {
            start,
            fork: None,
            stopped: Some(Stop::Waiting),
            entries: journal.entries(),
            bytes: journal.bytes,
        });
        let view = View {
            bars: journal.bars.keys().copied().collect(),
            isolation,
            ..View::default()
        };
        Ok(Arc::new_cyclic(|this| Self {
            this: this.clone(),
            deps,
            journal: Mutex::new(journal),
            view: RwLock::new(view),
            forked: watch::Sender::new(0),
        }))
    }

    /// Whether this node serves at least one client in isolation.
    #[must_use]
    pub fn is_serving(&self) -> bool {
        self.view.read().serving().is_some()
    }

    /// In a task of its own, because a caller that gives up must not leave an entry on disk that the fork lacks.
    async fn propose_in_fork(&self, command: &Command, deadline: Instant) -> Result<Proposed, ProposeError> {
        let (this, command) = (self.this.upgrade().ok_or(ProposeError::NoLeader)?, command.clone());
        let decided = tokio::spawn(async move { this.decide(&command, deadline).await });
        let outcome = timeout_at(deadline, decided).await.ok().and_then(Result::ok);
        let outcome = outcome.unwrap_or(Err(ProposeError::Unknown))?;
        Ok(Proposed {
            index: FORK_INDEX,
            outcome,
        })
    }

    async fn decide(&self, command: &Command, deadline: Instant) -> Result<Outcome, ProposeError> {
        let journal = timeout_at(deadline, self.journal.lock()).await;
        let mut journal = journal.map_err(|_| ProposeError::Overloaded)?;
        let fork = self.view.read().serving().cloned().ok_or(ProposeError::NoLeader)?;
        let most_bytes = match command {
            Command::RecordAccounting(_) => limits::JOURNAL_BYTES / 2,
            // Anyone can solve CAPTCHAs, and a full journal stops every client.
            Command::SpendTicket(_) if self.deps.cluster.state().level().has(LevelRule::SecondFactorOnly) => {
                limits::JOURNAL_BYTES / 4 * 3
            }
            _ => limits::JOURNAL_BYTES,
        };
        if journal.bytes >= most_bytes {
            return Err(ProposeError::DiskFull);
        }
        if self.view.read().is_from_before_switch(command) {
            return Ok(Outcome::Refused(Refusal::TooOld));
        }
        let now_ms = self.deps.clock.now_ms().max(journal.latest_ms);
        let prepared = fork.prepare(command, now_ms).ok_or(ProposeError::NoLeader)?;
        self.commit(&mut journal, prepared, Some(command)).await
    }

    /// Writes the entry, and only then lets anyone see its result.
    async fn commit(
        &self,
        journal: &mut OpenJournal,
        Prepared {
            next,
            outcome,
            entry,
            premise,
        }: Prepared,
        command: Option<&Command>,
    ) -> Result<Outcome, ProposeError> {
        let Some(entry) = entry else { return Ok(outcome) };
        let is_durable = journal.append(entry, command, premise).await;
        if let Some(current) = &mut self.view.write().isolation {
            (current.entries, current.bytes) = (journal.entries(), journal.bytes);
            match is_durable {
                true => current.fork = Some(next),
                false => current.stopped = Some(Stop::JournalDamaged),
            }
        }
        self.forked.send_replace(journal.entries());
        is_durable.then_some(outcome).ok_or(ProposeError::DiskFull)
    }

    fn require_quorum(&self) -> Result<(), ProposeError> {
        (!self.is_cut_off()).then_some(()).ok_or(ProposeError::NoLeader)
    }
}

#[async_trait]
impl Replica for Isolator {
    fn state(&self) -> Arc<State> {
        let fork = self.view.read().serving().map(|fork| fork.state().clone());
        fork.unwrap_or_else(|| self.deps.cluster.state())
    }

    fn replicated_state(&self) -> Arc<State> {
        self.deps.cluster.state()
    }

    async fn propose(&self, command: &Command, deadline: Instant) -> Result<Proposed, ProposeError> {
        let (is_serving, has_journal, is_too_old) = {
            let view = self.view.read();
            let is_too_old = view.is_from_before_switch(command);
            (view.serving().is_some(), view.isolation.is_some(), is_too_old)
        };
        if is_serving {
            return self.propose_in_fork(command, deadline).await;
        }
        self.require_quorum()?;
        if is_too_old {
            let outcome = Outcome::Refused(Refusal::TooOld);
            return Ok(Proposed {
                index: FORK_INDEX,
                outcome,
            });
        }
        // The cluster does not know yet which codes this node has accepted.
        if has_journal && matches!(command, Command::ConsumeCode(_)) {
            return Err(ProposeError::NoLeader);
        }
        self.deps.cluster.propose(command, deadline).await
    }

    async fn wait_applied(&self, index: u64, deadline: Instant) -> Result<(), DeadlineExceeded> {
        self.deps.cluster.wait_applied(index, deadline).await
    }

    async fn barrier(&self, deadline: Instant) -> Result<u64, ProposeError> {
        self.require_quorum()?;
        self.deps.cluster.barrier(deadline).await
    }

    /// A fork counts wrong passwords, so it may reveal that one was right.
    async fn recent_barrier(&self, deadline: Instant) -> Result<u64, ProposeError> {
        if self.is_serving() {
            return Ok(FORK_INDEX);
        }
        self.require_quorum()?;
        self.deps.cluster.recent_barrier(deadline).await
    }

    fn has_read_lease(&self) -> bool {
        !self.is_serving() && self.deps.cluster.has_read_lease()
    }

    /// A revocation in a fork holds only there. A request that finds nothing to revoke in a fork fails, because what it
    /// names may have started on the other side.
    async fn wait_for_lease_holders(&self, index: Option<u64>, deadline: Instant) -> Result<(), DeadlineExceeded> {
        match index {
            Some(FORK_INDEX) => Ok(()),
            None if self.is_serving() => Err(DeadlineExceeded),
            _ => self.deps.cluster.wait_for_lease_holders(index, deadline).await,
        }
    }

    fn is_cut_off(&self) -> bool {
        let (is_serving, is_long) = {
            let view = self.view.read();
            (view.serving().is_some(), view.is_long_without_quorum)
        };
        is_serving || (is_long && !self.deps.cluster.commit_status().has_quorum)
    }

    /// A bar also holds after the node has stopped serving, until the cluster has its journal.
    fn is_barred(&self, user: UserId) -> bool {
        let view = self.view.read();
        let fork = view.isolation.as_ref().and_then(|it| it.fork.as_ref());
        fork.is_some_and(|fork| fork.state().is_barred(user))
    }

    fn round_trip(&self) -> Duration {
        self.deps.cluster.round_trip()
    }

    fn status(&self) -> ClusterStatus {
        self.deps.cluster.status()
    }

    fn leader_id(&self) -> Option<NodeId> {
        self.deps.cluster.leader_id()
    }

    fn commit_status(&self) -> CommitStatus {
        self.deps.cluster.commit_status()
    }

    fn clock(&self) -> ClockStatus {
        self.deps.cluster.clock()
    }

    async fn pass_on(&self, login: Zeroizing<Vec<u8>>, deadline: Instant) -> Option<Vec<u8>> {
        self.require_quorum().ok()?;
        self.deps.cluster.pass_on(login, deadline).await
    }

    fn applied(&self) -> watch::Receiver<u64> {
        match self.is_serving() {
            true => self.forked.subscribe(),
            false => self.deps.cluster.applied(),
        }
    }

    async fn remove_member(&self, node: NodeId, deadline: Instant) -> Result<(), DeadlineExceeded> {
        self.deps.cluster.remove_member(node, deadline).await
    }

    async fn hand_over(&self, deadline: Instant) -> Result<(), DeadlineExceeded> {
        self.deps.cluster.hand_over(deadline).await
    }

    async fn hand_over_to(&self, node: NodeId, deadline: Instant) -> Result<(), crate::HandOverError> {
        self.deps.cluster.hand_over_to(node, deadline).await
    }
}

/// Like [`Replica::barrier`], but it also succeeds if this node serves the client in isolation.
///
/// # Errors
/// As for [`Replica::barrier`].
pub async fn barrier_for(
    replica: &dyn Replica,
    client: ClientId,
    now_ms: u64,
    deadline: Instant,
) -> Result<(), ProposeError> {
    match serves_in_isolation(replica, client, now_ms) {
        true => Ok(()),
        false => replica.barrier(deadline).await.map(drop),
    }
}

/// Whether this node is isolated, and serves the client.
#[must_use]
pub fn serves_in_isolation(replica: &dyn Replica, client: ClientId, now_ms: u64) -> bool {
    let state = replica.state();
    state.isolation().is_some() && state.serves(client, now_ms)
}

//! The handle: start, propose, read, change the membership, stop.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use bytes::Bytes;
use openraft::async_runtime::WatchReceiver;
use openraft::errors::{InitializeError, RaftError};
use parking_lot::Mutex;
use quorate_storage::SnapshotStore;
use tokio::runtime::{Handle, Runtime};
use tokio::time::Instant;

use crate::disk::DiskStatus;
use crate::errors::{BarrierError, ChangeError, ProposeError, StartError};
use crate::fence::ClockStatus;
use crate::hand_over::hand_over;
use crate::membership;
use crate::node::Identity;
use crate::ports::{Caller, Log, Space};
use crate::previous_cluster::PreviousCluster;
use crate::progress::{self, Blocked};
use crate::rank::{Rank, ReluctanceGuard};
use crate::service::on_this_runtime;
use crate::shared::Shared;
use crate::start::{self, Environment};
use crate::status::{self, RaftStatus, Role};
use crate::transport::serve;
use crate::transport::wire::{Change, Request, Response};
use crate::{
    Admission, Config, Connectivity, Machine, NodeInfo, PeerService, WallClock, absence, barrier, leases, limits,
    named_leader,
};

/// What consensus is built on.
pub struct Deps {
    /// The durable log and vote.
    pub log: Arc<dyn Log>,
    /// Where snapshots are stored.
    pub snapshots: SnapshotStore,
    /// How much space there is for the log.
    pub space: Arc<dyn Space>,
    /// The replicated state machine.
    pub machine: Box<dyn Machine>,
    /// Wall clock, for the stamp of each batch.
    pub clock: Arc<dyn WallClock>,
    /// Decides who may join, and knows who was removed.
    pub admission: Arc<dyn Admission>,
    /// What this node tells every other node about its application, such as its version; opaque here, and short.
    pub introduction: Bytes,
    /// Answers requests from other nodes' applications; none if this application offers no such service.
    pub service: Option<Arc<dyn PeerService>>,
}

/// A command that is in the log, and what it did.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Committed {
    /// Its entry's index.
    pub index: u64,
    /// The machine's answer.
    pub outcome: Bytes,
}

/// Progress of a new node towards becoming a voter.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PromotionProgress {
    /// Asking to become a learner.
    Asked,
    /// A learner that has applied `applied` of `of` entries.
    CatchingUp {
        /// Index applied here.
        applied: u64,
        /// Index committed in the cluster.
        of: u64,
    },
    /// Caught up; being promoted to voter.
    Promoting,
    /// A voter.
    Voter,
    /// Caught up, and a replica, which stays a learner.
    Replica,
}

/// A running consensus node. Cheap to clone; usable from any runtime.
///
/// Dropping the last clone without [`Raft::shutdown`] stops everything at once, as if the process had been killed.
#[derive(Clone)]
pub struct Raft {
    owner: Arc<Owner>,
}

struct Owner {
    shared: Arc<Shared>,
    handle: Handle,
    is_stopping: AtomicBool,
    /// None if the runtime is the caller's, or once stopped.
    runtime: Mutex<Option<Runtime>>,
}

impl Drop for Owner {
    fn drop(&mut self) {
        if let Some(runtime) = self.runtime.get_mut().take() {
            runtime.shutdown_background();
        }
    }
}

impl Raft {
    /// Starts consensus on its own threads, and listens for other nodes.
    ///
    /// Blocks until the ports are open, the newest snapshot is loaded and the log is replayed. Do not call it on a
    /// busy executor.
    ///
    /// # Errors
    /// See [`StartError`].
    pub fn start(
        config: Config,
        connectivity: Connectivity,
        identity: Identity,
        info: NodeInfo,
        mut deps: Deps,
    ) -> Result<Raft, StartError> {
        config.check()?;
        deps.service = deps.service.map(on_this_runtime);
        // An entry passes a dozen tasks, one after the other. A second worker would be woken for each, in vain.
        let runtime = tokio::runtime::Builder::new_multi_thread()
            .worker_threads(1)
            .thread_name("quorate-raft")
            .enable_all()
            .build()?;
        let handle = runtime.handle().clone();
        // On its own thread, because the caller may be inside another runtime.
        let starter = handle.clone();
        let starting = std::thread::Builder::new()
            .name("quorate-start".into())
            .spawn(move || starter.block_on(start::start(config, connectivity, identity, info, deps)))?;
        let started = starting
            .join()
            .unwrap_or_else(|_| Err(StartError::Storage("the machine panicked".into())));
        match started {
            Ok(shared) => {
                let owner = Owner {
                    shared,
                    handle,
                    is_stopping: AtomicBool::new(false),
                    runtime: Mutex::new(Some(runtime)),
                };
                Ok(Raft { owner: Arc::new(owner) })
            }
            Err(error) => {
                runtime.shutdown_background();
                Err(error)
            }
        }
    }

    /// Starts consensus on the caller's runtime and network, for simulations. Only the ids in `identity` are used.
    ///
    /// The caller passes requests from peers to [`Raft::answer`]. Nobody can join by token.
    ///
    /// # Errors
    /// See [`StartError`].
    pub async fn start_on(
        ground: Environment,
        config: Config,
        identity: Identity,
        info: NodeInfo,
        deps: Deps,
    ) -> Result<Raft, StartError> {
        let owner = Owner {
            shared: start::start_on(ground, config, identity, info, deps).await?,
            handle: Handle::current(),
            is_stopping: AtomicBool::new(false),
            runtime: Mutex::new(None),
        };
        Ok(Raft { owner: Arc::new(owner) })
    }

    /// Answers a frame of another node; see [`Raft::start_on`]. None if the frame is invalid.
    pub async fn answer(&self, caller: Caller, frame: &Bytes) -> Option<Vec<Bytes>> {
        serve::answer_frame(&self.owner.shared, caller, frame).await.ok()
    }

    /// Makes this node the only voter of a new cluster, and waits until it leads. Does nothing if this was done before.
    ///
    /// # Errors
    /// [`ChangeError::Refused`] when the log cannot be written.
    pub async fn bootstrap(&self) -> Result<(), ChangeError> {
        self.on_own_threads(|shared| async move {
            let nodes = BTreeMap::from([(shared.id, Arc::new(shared.info.clone()))]);
            match shared.engine.initialize(nodes).await {
                Ok(()) => {
                    let mut metrics = shared.engine.metrics();
                    let led = metrics.wait_until(|metrics| metrics.local_committed.is_some()).await;
                    led.map(|_| ())
                        .map_err(|_| ChangeError::Refused("consensus has stopped".into()))
                }
                Err(RaftError::APIError(InitializeError::NotAllowed(_))) => Ok(()),
                Err(error) => Err(ChangeError::Refused(error.to_string())),
            }
        })
        .await
        .unwrap_or(Err(ChangeError::NoLeader))
    }

    /// Gets `command` committed and applied, from any node, and returns its outcome.
    ///
    /// # Errors
    /// See [`ProposeError`]; only [`ProposeError::Unknown`] leaves open whether the command took effect.
    pub async fn propose(&self, command: Bytes, deadline: Instant) -> Result<Committed, ProposeError> {
        if !self.owner.shared.has_space_for(std::slice::from_ref(&command)) {
            return Err(ProposeError::DiskFull);
        }
        let (index, outcome) = self.owner.shared.proposer.propose(command, deadline).await?;
        self.owner.shared.last_proposed.fetch_max(index, Ordering::Release);
        Ok(Committed { index, outcome })
    }

    /// Waits until this node has applied `index`; false if the deadline passes first.
    pub async fn wait_applied(&self, index: u64, deadline: Instant) -> bool {
        barrier::applied(&self.owner.shared, index, deadline).await.is_ok()
    }

    /// A linearizable read: has a quorum confirm an index that covers everything committed before this call, waits
    /// until this node has applied it, and returns it.
    ///
    /// # Errors
    /// See [`BarrierError`].
    pub async fn barrier(&self, deadline: Instant) -> Result<u64, BarrierError> {
        barrier::barrier(&self.owner.shared, deadline).await
    }

    /// Like [`Self::barrier`], but usually without a round trip: the index covers everything that was committed a
    /// second ago, and everything that was proposed at this node. It also fails while the leader's entries are not
    /// committed.
    ///
    /// # Errors
    /// See [`BarrierError`].
    pub async fn recent_barrier(&self, deadline: Instant) -> Result<u64, BarrierError> {
        barrier::recent_barrier(&self.owner.shared, deadline).await
    }

    /// Whether this node holds a read lease. If so, a state that is read afterwards includes every entry for which
    /// [`Self::wait_for_lease_holders`] had returned true on any node before this call.
    #[must_use]
    pub fn has_read_lease(&self) -> bool {
        leases::holder::may_read(&self.owner.shared)
    }

    /// Waits until every node with a read lease has applied the committed entry `index`, or its lease has expired.
    /// False if the deadline passes first.
    pub async fn wait_for_lease_holders(&self, index: u64, deadline: Instant) -> bool {
        leases::revocation::wait(&self.owner.shared, index, deadline).await
    }

    /// The round trip to the farthest voter that is reachable.
    #[must_use]
    pub fn round_trip(&self) -> Duration {
        self.owner.shared.peers.farthest()
    }

    /// Makes a node a learner, or updates its description. Works on any node.
    ///
    /// # Errors
    /// See [`ChangeError`].
    pub async fn add_learner(&self, id: u64, info: NodeInfo, deadline: Instant) -> Result<(), ChangeError> {
        self.change(Change::AddLearner(id, info), deadline).await
    }

    /// Promotes a learner to voter; waits while it lags behind.
    ///
    /// # Errors
    /// See [`ChangeError`].
    pub async fn promote(&self, id: u64, deadline: Instant) -> Result<(), ChangeError> {
        self.change(Change::Promote(id), deadline).await
    }

    /// Removes a node from the membership, and returns when that is committed. A leader that is removed hands over
    /// first.
    ///
    /// # Errors
    /// See [`ChangeError`].
    pub async fn remove(&self, id: u64, deadline: Instant) -> Result<(), ChangeError> {
        self.change(Change::Remove(id), deadline).await
    }

    async fn change(&self, change: Change, deadline: Instant) -> Result<(), ChangeError> {
        self.on_own_threads(move |shared| async move { membership::change(&shared, change, deadline).await })
            .await
            .unwrap_or(Err(ChangeError::NoLeader))
    }

    /// Makes this node a voter, after [`crate::join()`] and [`Raft::start`]: it becomes a learner, catches up and is
    /// promoted, unless it is a replica. Reports each step to `progress`. Can be repeated after an interruption.
    ///
    /// # Errors
    /// See [`ChangeError`].
    pub async fn enter(
        &self,
        peers: BTreeMap<u64, NodeInfo>,
        deadline: Instant,
        progress: &mut (dyn FnMut(PromotionProgress) + Send),
    ) -> Result<(), ChangeError> {
        progress(PromotionProgress::Asked);
        let id = self.owner.shared.id;
        self.follow(peers, deadline).await?;
        self.catch_up(deadline, progress).await?;
        if self.owner.shared.admission.is_replica(id) {
            progress(PromotionProgress::Replica);
            return Ok(());
        }
        progress(PromotionProgress::Promoting);
        self.promote(id, deadline).await?;
        progress(PromotionProgress::Voter);
        Ok(())
    }

    /// Makes this node a learner: the first step of [`Raft::enter`].
    ///
    /// # Errors
    /// See [`ChangeError`].
    pub async fn follow(&self, peers: BTreeMap<u64, NodeInfo>, deadline: Instant) -> Result<(), ChangeError> {
        let (id, info) = (self.owner.shared.id, self.owner.shared.info.clone());
        let _ = self
            .on_own_threads(
                |shared| async move { peers.iter().for_each(|(id, info)| shared.peers.introduce(*id, info)) },
            )
            .await;
        self.add_learner(id, info, deadline).await
    }

    async fn catch_up(
        &self,
        deadline: Instant,
        progress: &mut (dyn FnMut(PromotionProgress) + Send),
    ) -> Result<(), ChangeError> {
        let shared = &self.owner.shared;
        let mut told = None;
        while Instant::now() < deadline {
            let committed = shared.peers.seen().values().filter_map(|seen| seen.committed).max();
            let applied = *shared.machine.watch_applied().borrow();
            if let Some(of) = committed.map(|at| at.index) {
                let knows_own_role = shared.nodes().contains_key(&shared.id) && membership::is_applied(shared);
                if knows_own_role && applied + limits::ENTER_LAG_ENTRIES >= of {
                    return Ok(());
                }
                let step = PromotionProgress::CatchingUp { applied, of };
                if told.replace(step) != Some(step) {
                    progress(step);
                }
            }
            tokio::time::sleep(Duration::from_millis(limits::ENTER_CHECK_MS)).await;
        }
        Err(ChangeError::Refused("the new node did not catch up in time".into()))
    }

    /// If this node leads, hands leadership over to a caught-up voter. Returns the leader afterwards.
    ///
    /// # Errors
    /// [`ChangeError::Refused`] if no voter could take over; this node then continues to lead.
    /// [`ChangeError::NoLeader`] if no leader is known at the deadline.
    pub async fn hand_over(&self, deadline: Instant) -> Result<u64, ChangeError> {
        self.on_own_threads(move |shared| async move { hand_over(&shared, deadline).await })
            .await
            .unwrap_or(Err(ChangeError::NoLeader))
    }

    /// Makes `node` the leader. Works on any node.
    ///
    /// # Errors
    /// [`ChangeError::Refused`] says why that node cannot lead, or would not stay the leader.
    pub async fn hand_over_to(&self, node: u64, deadline: Instant) -> Result<(), ChangeError> {
        self.on_own_threads(move |shared| async move { named_leader::request(&shared, node, deadline).await })
            .await
            .unwrap_or(Err(ChangeError::NoLeader))
    }

    /// Replaces [`Config::rank`]. The other nodes learn of it with the next probe.
    pub fn set_rank(&self, rank: Rank) {
        *self.owner.shared.rank.lock() = rank;
    }

    /// Leaves leadership to any other full node that is fit for it, until the result is dropped.
    pub fn stand_back(&self) -> ReluctanceGuard {
        ReluctanceGuard::begin(&self.owner.shared)
    }

    /// Returns once the threads of consensus have run a task, which they do without a quorum or a disk.
    pub async fn pulse(&self) {
        self.on_own_threads(|_| async {}).await;
    }

    /// From now on, shows this certificate of the same node, and trusts what the identity trusts. Connections stay open
    /// as long as the other side's certificate is still accepted.
    ///
    /// # Errors
    /// When the identity is unusable; the previous one then stays.
    pub fn certify(&self, identity: &Identity) -> Result<(), StartError> {
        self.owner.shared.network.certify(identity)
    }

    /// From now on, tells the nodes of that cluster of the recovery when they call, and notes their calls there.
    pub fn turn_away(&self, former: Arc<PreviousCluster>) {
        self.owner.shared.network.turn_away(former);
    }

    /// Sends a request to another node's application. None if it does not answer.
    pub async fn ask(&self, node: u64, request: Bytes, deadline: Instant) -> Option<Bytes> {
        let patience = deadline.saturating_duration_since(Instant::now());
        match self
            .owner
            .shared
            .peers
            .call(node, &Request::Ask, &mut [request], patience)
            .await
        {
            Ok((Response::Answer, tail)) => Some(tail),
            _ => None,
        }
    }

    /// Whether a node has answered a probe on its own link, which [`Self::ask`] uses, within `time`. A node that is far
    /// away or seldom probed gets as much longer as it needs.
    #[must_use]
    pub fn has_answered_within(&self, node: u64, time: Duration) -> bool {
        let peers = &self.owner.shared.peers;
        let is_recent = peers.of(node, |heard| Some(heard.direct()?.age() < time.max(heard.reach())));
        is_recent.unwrap_or(false)
    }

    /// Other voters that answer and whose clocks are in time, the leader first; no witnesses.
    #[must_use]
    pub fn peers_in_time(&self) -> Vec<u64> {
        let shared = &self.owner.shared;
        let seen = shared.peers.answering();
        let voters: BTreeSet<u64> = shared.membership().voter_ids().collect();
        let fit = seen
            .iter()
            .filter(|(id, seen)| voters.contains(id) && shared.fence.is_in_time(seen.wall_now_ms()));
        let mut peers: Vec<u64> = fit.map(|(id, _)| *id).collect();
        peers.retain(|id| !shared.admission.is_witness(*id));
        let leader = shared.leader();
        peers.sort_by_key(|id| Some(*id) != leader);
        peers
    }

    /// Asks the peers since when those members are down that this node has not heard since its start, if there are any.
    pub async fn recall_absences(&self) {
        absence::recall(&self.owner.shared).await;
    }

    /// Writes a snapshot now, in the background, and purges the log before it.
    pub async fn snapshot(&self) {
        let _ = self
            .on_own_threads(|shared| async move { shared.engine.trigger().snapshot().await })
            .await;
    }

    /// Deletes all entries and snapshots so far from this node's files; a new snapshot takes their place. Returns
    /// whether that is done.
    pub async fn erase_history(&self) -> bool {
        let erased = self.on_own_threads(|shared| async move { crate::erase::erase_history(&shared).await });
        erased.await.flatten().is_some()
    }

    /// This node's current view. It copies a lot, so frequent callers use the methods for single facts.
    #[must_use]
    pub fn status(&self) -> RaftStatus {
        status::collect(&self.owner.shared, self.owner.handle.metrics().num_alive_tasks())
    }

    /// This node's ID.
    #[must_use]
    pub fn id(&self) -> u64 {
        self.owner.shared.id
    }

    /// See [`RaftStatus::role`].
    #[must_use]
    pub fn role(&self) -> Role {
        status::role_of(self.owner.shared.metrics(|it| it.state))
    }

    /// See [`RaftStatus::leader`].
    #[must_use]
    pub fn leader(&self) -> Option<u64> {
        self.owner.shared.leader()
    }

    /// See [`RaftStatus::has_quorum`].
    #[must_use]
    pub fn has_quorum(&self) -> bool {
        status::has_quorum(&self.owner.shared)
    }

    /// Why this node cannot commit now.
    #[must_use]
    pub fn blocked(&self) -> Option<Blocked> {
        progress::blocked(&self.owner.shared)
    }

    /// See [`RaftStatus::fatal`].
    #[must_use]
    pub fn fatal(&self) -> Option<String> {
        status::fatal(&self.owner.shared)
    }

    /// See [`RaftStatus::nodes`].
    #[must_use]
    pub fn nodes(&self) -> BTreeMap<u64, NodeInfo> {
        self.owner.shared.nodes()
    }

    /// Whether this node is among [`RaftStatus::learners`].
    #[must_use]
    pub fn is_learner(&self) -> bool {
        let stored = self.owner.shared.membership();
        stored.membership().non_write_voter_ids().any(|id| id == self.id())
    }

    /// This node's clock compared with the cluster's time, now.
    #[must_use]
    pub fn clock(&self) -> ClockStatus {
        self.owner.shared.fence.standing()
    }

    /// The condition of this node's disk, now.
    #[must_use]
    pub fn disk(&self) -> DiskStatus {
        self.owner.shared.disk.standing()
    }

    /// Stops consensus in order. Once this returns, this node votes, appends and commits nothing more, and the machine
    /// and the log are closed. Its address is free once the last clone is dropped. Does nothing the second time.
    pub async fn shutdown(&self) {
        if self.owner.is_stopping.swap(true, Ordering::Relaxed) {
            return;
        }
        let shared = self.owner.shared.clone();
        let _ = self.owner.handle.spawn(async move { start::stop(&shared).await }).await;
        // Taken only now: the caller may stop waiting, and a runtime panics if it is dropped in a task.
        let runtime = self.owner.runtime.lock().take();
        if let Some(runtime) = runtime {
            // Its tasks hold the socket.
            let patience = Duration::from_millis(limits::THREADS_PATIENCE_MS);
            let _ = tokio::task::spawn_blocking(move || runtime.shutdown_timeout(patience)).await;
        }
    }

    /// Runs a future on the runtime of the transport's timers and sockets. None after shutdown.
    async fn on_own_threads<T, F>(&self, work: impl FnOnce(Arc<Shared>) -> F) -> Option<T>
    where
        T: Send + 'static,
        F: Future<Output = T> + Send + 'static,
    {
        self.owner.handle.spawn(work(self.owner.shared.clone())).await.ok()
    }
}

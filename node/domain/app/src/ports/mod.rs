//! The ports of the use cases, as traits: replicated state, time, randomness, closed audit segments and their
//! signatures, directories and gateways. The shared ways to call them belong here too: proposing until the outcome is
//! known, running a call that blocks, and waiting for a hash thread.
//!
//! `boot` binds them in production. Tests use a replica that is one `State` in memory.

mod audit;
mod blocked;
pub(crate) mod blocking;
mod deps;
mod destination;
mod directory;
pub(crate) mod hash_queue;
mod health;
mod links;
mod notifier;
pub(crate) mod propose;
pub(crate) mod risk_class;
mod statistics;
mod status;
mod upstream;
mod web_push;

use std::sync::Arc;

use async_trait::async_trait;
use quorate_core::{Command, NodeId, Outcome, State, UserId};
use tokio::sync::watch;
use tokio::time::Instant;
use zeroize::Zeroizing;

pub use audit::{ArchiveStatus, AuditArchive, HeadSigner, Order};
pub use blocked::Blocked;
pub use deps::Deps;
pub(crate) use deps::{aad, nt_hash_to_keep, why_sealed};
pub use destination::{Destination, RedirectedSecret};
pub use directory::{
    Allowed, ChosenBy, Claim, Contact, Directories, DirectoryRefused, DirectoryStatus, EntryQuery, ExaminedStep,
    FoundGroups, GroupQuery, ListedGroup, NoDirectories, NotChanged, People, Person,
};
pub use hash_queue::{HashFigures, HashQueue, HashRefused};
pub use health::{Ailment, HandOverError, MemberHealth, RouteHealth};
pub use links::{LinkState, LinkTrouble, NetworkStatus, NodeLink};
pub use notifier::{
    AccountChange, CustomTemplates, Delivery, GatewayRequest, GatewayStanding, Message, NewPlace, NoGateways, Notifier,
    Preview, Reach, ReadGateway, SendReason, ShownGateway, WrittenText,
};
pub use risk_class::{RiskClass, RiskCounts};
pub use statistics::{ActiveUsers, LoginCount, LoginResult, LoginStatistics, StatisticsStatus};
pub use status::{ClockStatus, ClusterStatus, CommitStatus, DiskStatus, Member, MemberKind, ProposalCounts, Role};
pub use upstream::{UpstreamPassword, UpstreamReply, UpstreamRequest, Upstreams};
pub use web_push::{PushOutcome, Subscription, WebPush};

/// The replicated state machine as the use cases see it. Cheap to share; every method may be called from any thread.
#[async_trait]
pub trait Replica: Send + Sync + 'static {
    /// The state at one applied log index. Never blocks; the snapshot does not change while the caller holds it.
    fn state(&self) -> Arc<State>;

    /// The same, also while [`Replica::state`] is the fork of an isolated node.
    fn replicated_state(&self) -> Arc<State> {
        self.state()
    }

    /// Proposes a command through the leader and returns its outcome after it was applied *there*. The local state may
    /// still be behind `Proposed::index`.
    ///
    /// # Errors
    /// [`ProposeError`]. Only after [`ProposeError::Unknown`] may the command have been committed.
    async fn propose(&self, command: &Command, deadline: Instant) -> Result<Proposed, ProposeError>;

    /// Waits until the local state has applied this log index.
    ///
    /// # Errors
    /// [`DeadlineExceeded`] if the deadline passes first.
    async fn wait_applied(&self, index: u64, deadline: Instant) -> Result<(), DeadlineExceeded>;

    /// Asks a quorum how far the log is committed and waits until the local state has caught up, so that later reads
    /// are linearizable. Returns the index.
    ///
    /// # Errors
    /// [`ProposeError::NoLeader`] without a quorum, [`ProposeError::Behind`] if the state did not catch up, and
    /// otherwise [`ProposeError::DiskFull`] while nothing could be written.
    async fn barrier(&self, deadline: Instant) -> Result<u64, ProposeError>;

    /// Like [`Replica::barrier`], but what other nodes have committed within the last second may be missing. It usually
    /// takes no round trip, and is meant for answers that grant nothing.
    ///
    /// # Errors
    /// As for [`Replica::barrier`].
    async fn recent_barrier(&self, deadline: Instant) -> Result<u64, ProposeError> {
        self.barrier(deadline).await
    }

    /// Whether this node holds a read lease. If so, a state that is read afterwards has every acknowledged revocation.
    /// It may lack recent logins, so only a quorum can confirm that something is *not* valid.
    fn has_read_lease(&self) -> bool {
        false
    }

    /// Waits until every node with a read lease has applied this log index, or its lease has expired. Without an index,
    /// waits for everything in this node's state.
    ///
    /// # Errors
    /// [`DeadlineExceeded`] if the deadline passes first.
    async fn wait_for_lease_holders(&self, index: Option<u64>, deadline: Instant) -> Result<(), DeadlineExceeded>;

    /// Whether this node has long had no quorum, so that a request should not wait for one.
    fn is_cut_off(&self) -> bool {
        false
    }

    /// Whether root has barred the user at this node during an isolation.
    fn is_barred(&self, _: UserId) -> bool {
        false
    }

    /// The round trip to the farthest member that answers. Deadlines between nodes have to allow for it.
    fn round_trip(&self) -> std::time::Duration {
        std::time::Duration::ZERO
    }

    /// The consensus status as this node currently sees it. It copies every member, so it is costly.
    fn status(&self) -> ClusterStatus;

    /// The leader in [`Self::status`]. A running node answers this without collecting the rest.
    fn leader_id(&self) -> Option<NodeId> {
        self.status().leader
    }

    /// Whether this node can commit. A running node answers this without collecting the rest of [`Self::status`].
    fn commit_status(&self) -> CommitStatus {
        self.status().commit_status()
    }

    /// This node's clock compared with the cluster's. Cheap: every login calls it.
    fn clock(&self) -> ClockStatus;

    /// Has a node with a correct clock evaluate a login (see [`crate::Authenticator::evaluate_forwarded`]). `None` if
    /// no node answered in time.
    async fn pass_on(&self, login: Zeroizing<Vec<u8>>, deadline: Instant) -> Option<Vec<u8>>;

    /// The locally applied log index, to be notified of changes.
    fn applied(&self) -> watch::Receiver<u64>;

    /// Removes a node from the membership, and waits until that is committed. The caller must first record the removal
    /// with a replicated command.
    ///
    /// # Errors
    /// [`DeadlineExceeded`] if it is not known to be committed. The leader keeps trying.
    async fn remove_member(&self, node: NodeId, deadline: Instant) -> Result<(), DeadlineExceeded>;

    /// Hands leadership, if this node has it, to an up-to-date voter: the first half of a drain.
    ///
    /// # Errors
    /// [`DeadlineExceeded`] if no other node took over before the deadline.
    async fn hand_over(&self, deadline: Instant) -> Result<(), DeadlineExceeded>;

    /// Makes a voter the leader, whichever node leads now. A replica without consensus, such as a filtered or staged
    /// copy of the state, has no leader to ask.
    ///
    /// # Errors
    /// [`HandOverError`].
    async fn hand_over_to(&self, _node: NodeId, _deadline: Instant) -> Result<(), HandOverError> {
        Err(HandOverError::NoLeader)
    }
}

/// A command that was committed and applied.
#[derive(Debug, Clone, PartialEq)]
pub struct Proposed {
    /// Its log index.
    pub index: u64,
    /// The result of `decide`.
    pub outcome: Outcome,
}

/// Why a proposal has no outcome.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
pub enum ProposeError {
    /// The deadline passed or the answer was lost: the command may or may not have been committed. Proposing the *same*
    /// command again resolves this.
    #[error("no answer in time; the change may or may not have been made")]
    Unknown,
    /// No leader could be reached: the command was not committed.
    #[error("no quorum: this node cannot reach a leader")]
    NoLeader,
    /// A queue on the way is full: the command was not committed.
    #[error("the cluster is overloaded")]
    Overloaded,
    /// This node's disk is full, or too many of the others' are: the command was not committed.
    #[error("the disk of this node, or of too many others, is full")]
    DiskFull,
    /// Only from a barrier: a quorum answered, but this node has not applied what it has committed.
    #[error("this node is behind the cluster")]
    Behind {
        /// Whether the cause is that its disk is full.
        disk_full: bool,
    },
}

/// A deadline passed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the deadline passed")]
pub struct DeadlineExceeded;

/// Wall-clock time. For monotonic time, use `tokio::time::Instant`, which tests can pause.
pub trait Clock: Send + Sync + 'static {
    /// Milliseconds since 1970-01-01T00:00:00Z.
    fn now_ms(&self) -> u64;
}

/// Random bytes that are suitable for keys.
pub trait Entropy: Send + Sync + 'static {
    /// Fills the whole slice.
    fn fill(&self, bytes: &mut [u8]);
}

/// Generates a fixed number of random bytes.
pub(crate) fn random<const N: usize>(entropy: &dyn Entropy) -> [u8; N] {
    let mut bytes = [0; N];
    entropy.fill(&mut bytes);
    bytes
}

/// Generates a random ID. Zero is reserved for "no ID".
pub(crate) fn random_id(entropy: &dyn Entropy) -> u64 {
    u64::from_be_bytes(random(entropy)).max(1)
}

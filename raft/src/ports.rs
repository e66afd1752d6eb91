//! What consensus is built on: a network, a log, and a place to wait for the disk.
//!
//! In a real node these are QUIC, [`DurableLog`] and threads. A simulation provides its own, on one thread and one
//! clock, so that a seed determines everything.

use std::io;
use std::ops::Range;
use std::sync::Arc;

use bytes::Bytes;
use quorate_storage::{Done, DurableLog, FreeSpace, LogId, Reserve, SnapshotFile, Vote};

pub use crate::transport::pace::Pace;
use crate::{Identity, StartError};

/// Why a call got no answer, by whether the peer may have received the request.
#[derive(Clone, Debug, thiserror::Error)]
pub enum CallError {
    /// The request was certainly not received.
    #[error("cannot reach the node: {0}")]
    NotSent(String),
    /// The request may have been received and acted upon.
    #[error("the node did not answer: {0}")]
    Lost(String),
}

/// Connects to other nodes and verifies their identity.
#[async_trait::async_trait]
pub trait Network: Send + Sync + 'static {
    /// Opens a new connection to `node` at `address` (`host:port`).
    ///
    /// # Errors
    /// A description for the log.
    async fn connect(&self, node: u64, address: &str, pace: Pace, route: Route) -> Result<Arc<dyn Link>, String>;

    /// Takes another certificate and other authorities. A simulated network has none.
    ///
    /// # Errors
    /// When the identity is unusable.
    fn certify(&self, _identity: &Identity) -> Result<(), StartError> {
        Ok(())
    }

    /// See [`crate::Raft::turn_away`]. A simulated network has no certificates to recognise anyone by.
    fn turn_away(&self, _former: Arc<crate::previous_cluster::PreviousCluster>) {}

    /// Whether a connection has just failed because one side did not know the CA of the other.
    fn meets_another_ca(&self) -> bool {
        false
    }

    /// The streams, in both directions, on which a request is under way.
    fn open_streams(&self) -> usize {
        0
    }

    /// Whether this node uses UDP at all.
    fn has_udp(&self) -> bool {
        true
    }

    /// Closes everything, and notifies peers if there is time.
    async fn close(&self);
}

/// How a connection gets to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Route {
    /// Over UDP if that answers, and otherwise over TCP.
    Any,
    /// Only over UDP.
    Udp,
    /// Over TCP if that answers soon.
    Tcp,
    /// Back through the tunnel that the node has dialled for this [`Caller::connection`]. That does not show that the
    /// node is at its address, so it is only for replicas that have none.
    Back(u64),
}

/// Who has sent a request.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Caller {
    /// The node that its certificate names.
    pub node: u64,
    /// Identifies the connection. It depends on the random numbers of both ends, so a copy of one end cannot repeat it.
    pub connection: u64,
}

/// The datagrams of one connection.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Datagrams {
    /// The largest UDP payload that is known to get through, in bytes; none in a tunnel.
    pub largest_bytes: Option<u16>,
    /// Packets sent since the connection was opened.
    pub sent: u64,
    /// Those of them that were lost.
    pub lost: u64,
}

/// One connection to one node.
#[async_trait::async_trait]
pub trait Link: Send + Sync + 'static {
    /// Sends one frame, in pieces, and waits for the frame that answers it, possibly forever.
    ///
    /// # Errors
    /// See [`CallError`].
    async fn exchange(&self, request: Vec<Bytes>) -> Result<Bytes, CallError>;

    /// Like [`Link::exchange`], with a snapshot's bytes from `offset` on after the request.
    ///
    /// # Errors
    /// A description; whether the request was received is unknown.
    async fn exchange_with_file(&self, request: Bytes, file: &SnapshotFile, offset: u64) -> Result<Bytes, String>;

    /// Completes when the connection ends, with the reason.
    async fn closed(&self) -> String;

    /// The number by which both ends know this connection; see [`Caller::connection`].
    fn id(&self) -> u64;

    /// The route that this connection has taken.
    fn route(&self) -> Route {
        Route::Udp
    }

    /// What the connection has counted; none on a network without datagrams.
    fn datagrams(&self) -> Option<Datagrams> {
        None
    }

    /// Whether the last large request was given up without an answer.
    fn is_doubtful(&self) -> bool {
        false
    }

    /// Ends the connection.
    fn close(&self);
}

/// The durable log and vote; [`DurableLog`] documents what each method guarantees.
pub trait Log: Send + Sync + 'static {
    /// See [`DurableLog::vote`].
    fn vote(&self) -> Option<Vote>;
    /// See [`DurableLog::save_vote_then`].
    fn save_vote(&self, vote: Vote, done: Done);
    /// See [`DurableLog::committed`].
    fn committed(&self) -> Option<LogId>;
    /// See [`DurableLog::save_committed`].
    ///
    /// # Errors
    /// As there.
    fn save_committed(&self, committed: Option<LogId>) -> io::Result<()>;
    /// See [`DurableLog::append`].
    fn append(&self, entries: Vec<(LogId, Bytes)>, done: Done);
    /// See [`DurableLog::truncate_from`].
    ///
    /// # Errors
    /// As there.
    fn truncate_from(&self, index: u64) -> io::Result<()>;
    /// See [`DurableLog::purge_upto`].
    ///
    /// # Errors
    /// As there.
    fn purge_upto(&self, upto: LogId) -> io::Result<()>;
    /// See [`DurableLog::close_chunk`].
    ///
    /// # Errors
    /// As there.
    fn close_chunk(&self) -> io::Result<()>;
    /// See [`DurableLog::read`].
    ///
    /// # Errors
    /// As there.
    fn read(&self, range: Range<u64>, max_bytes: usize) -> io::Result<Vec<(LogId, Bytes)>>;
    /// See [`DurableLog::last`].
    fn last(&self) -> Option<LogId>;
    /// See [`DurableLog::purged`].
    fn purged(&self) -> Option<LogId>;
    /// See [`DurableLog::bytes`].
    fn bytes(&self) -> u64;
    /// See [`DurableLog::close`].
    ///
    /// # Errors
    /// As there.
    fn close(&self) -> io::Result<()>;
}

/// How much space there is for the log; [`Reserve`] documents what the method guarantees.
pub trait Space: Send + Sync + 'static {
    /// See [`Reserve::look`].
    ///
    /// # Errors
    /// As there.
    fn look(&self) -> io::Result<FreeSpace>;
}

impl Space for Reserve {
    fn look(&self) -> io::Result<FreeSpace> {
        self.look()
    }
}

impl Log for DurableLog {
    fn vote(&self) -> Option<Vote> {
        self.vote()
    }

    fn save_vote(&self, vote: Vote, done: Done) {
        self.save_vote_then(vote, done);
    }

    fn committed(&self) -> Option<LogId> {
        self.committed()
    }

    fn save_committed(&self, committed: Option<LogId>) -> io::Result<()> {
        self.save_committed(committed)
    }

    fn append(&self, entries: Vec<(LogId, Bytes)>, done: Done) {
        self.append(entries, done);
    }

    fn truncate_from(&self, index: u64) -> io::Result<()> {
        self.truncate_from(index)
    }

    fn purge_upto(&self, upto: LogId) -> io::Result<()> {
        self.purge_upto(upto)
    }

    fn read(&self, range: Range<u64>, max_bytes: usize) -> io::Result<Vec<(LogId, Bytes)>> {
        self.read(range, max_bytes)
    }

    fn last(&self) -> Option<LogId> {
        self.last()
    }

    fn purged(&self) -> Option<LogId> {
        self.purged()
    }

    fn close_chunk(&self) -> io::Result<()> {
        self.close_chunk()
    }

    fn bytes(&self) -> u64 {
        self.bytes()
    }

    fn close(&self) -> io::Result<()> {
        self.close()
    }
}

/// Where work that waits for the disk runs, and where the state machine lives.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Waiting {
    /// On separate threads, so that consensus never waits.
    OnThreads,
    /// On the caller's thread: a simulation has only one, and a disk that takes only simulated time.
    InPlace,
}

impl Waiting {
    /// Runs `work` and returns its result.
    ///
    /// # Errors
    /// Those of `work`, or when its thread was stopped.
    pub(crate) async fn run<T: Send + 'static>(
        self,
        work: impl FnOnce() -> io::Result<T> + Send + 'static,
    ) -> io::Result<T> {
        match self {
            Waiting::InPlace => work(),
            Waiting::OnThreads => match tokio::task::spawn_blocking(work).await {
                Ok(result) => result,
                Err(_) => Err(io::Error::other("the disk thread was stopped")),
            },
        }
    }
}

//! What consensus requires of the state machine that it replicates.
//!
//! The machine receives commands as bytes and answers with bytes. It gets one call at a time, in log order, and may
//! take its time over anything but routine commands. What it publishes to readers, and how, is up to the machine.

use std::io;
use std::sync::Arc;

use bytes::Bytes;
use quorate_storage::LogId;

use crate::LeaseSetting;

/// Whether a command is routine: it is applied in microseconds, whatever the size of the state, and nodes other than
/// the one that proposed it need not see it at once.
pub type Routine = fn(&[u8]) -> bool;

/// The replicated state machine, as consensus sees it.
///
/// `apply` and `note` are called in strictly increasing order of [`LogId::index`], each index exactly once per process
/// lifetime.
pub trait Machine: Send + 'static {
    /// Applies one committed batch.
    ///
    /// `stamp_ms` is the leader's time when the batch was proposed, in milliseconds since 1970. Stamps may run
    /// backwards: after a change of leader, and when clocks are set. What that means is up to the machine. Returns
    /// exactly one outcome per command, in order.
    fn apply(&mut self, at: LogId, stamp_ms: u64, commands: &[Bytes]) -> Vec<Bytes>;

    /// How routine commands are recognised.
    fn routine(&self) -> Routine {
        |_| false
    }

    /// How commands that free disk space are recognised. Only these are proposed while disks are full.
    fn frees_space(&self) -> fn(&[u8]) -> bool {
        |_| false
    }

    /// Whether the state allows read leases. Called after every entry, so it must be cheap.
    fn read_leases(&self) -> LeaseSetting {
        LeaseSetting::Unused
    }

    /// How its history is compared with that of another node. Without this, a snapshot replaces any state.
    fn history(&self) -> Option<Arc<dyn History>> {
        None
    }

    /// Records an entry without commands, so that the applied position advances.
    ///
    /// `membership` is opaque here: the machine keeps the newest and returns it from [`Machine::applied`].
    fn note(&mut self, at: LogId, membership: Option<&[u8]>);

    /// The last applied position and the newest membership bytes (empty when there were none).
    fn applied(&self) -> (Option<LogId>, Vec<u8>);

    /// A view of the current state, for a snapshot. Must not copy: it is called between two batches, and logins wait
    /// for it.
    fn freeze(&self) -> Box<dyn Frozen>;

    /// Replaces the whole state with a snapshot's records.
    ///
    /// # Errors
    /// Any error from reading or decoding. The state is then undefined and the node stops.
    fn install(
        &mut self,
        at: Option<LogId>,
        membership: &[u8],
        records: &mut dyn Iterator<Item = io::Result<Vec<u8>>>,
    ) -> io::Result<()>;

    /// Called once, last, when consensus stops in an orderly way: the place to close files.
    fn close(self: Box<Self>) {}
}

/// A state that no longer changes, ready to be written out on another thread.
pub trait Frozen: Send {
    /// Passes every record of the state to `record`, in an order of the machine's choosing.
    ///
    /// # Errors
    /// Any error that `record` returns.
    fn write(self: Box<Self>, record: &mut dyn FnMut(&[u8]) -> io::Result<()>) -> io::Result<()>;

    /// Runs before the snapshot is written and published. Makes everything else durable that must be durable before the
    /// log that this snapshot replaces may be purged (closed audit segments).
    ///
    /// # Errors
    /// The snapshot is abandoned and tried again later; the node keeps running.
    fn before_publish(&self) -> io::Result<()>;
}

/// What a machine remembers of the entries that it has applied, also after the log has dropped them.
pub trait History: Send + Sync + 'static {
    /// A few bytes that identify everything applied so far. Nodes of different releases exchange them.
    fn mark(&self) -> Bytes;

    /// Whether another node's mark is certainly not from an earlier or later point of this history. May read a file.
    fn contradicts(&self, mark: &[u8]) -> bool;
}

/// Wall clock as a port: milliseconds since 1970.
pub trait WallClock: Send + Sync + 'static {
    /// The time now, in milliseconds since 1970-01-01T00:00:00Z.
    fn now_ms(&self) -> u64;
}

/// Answers requests from another node's application, over the same authenticated connection as consensus (for example:
/// an audit segment by its number).
#[async_trait::async_trait]
pub trait PeerService: Send + Sync + 'static {
    /// Answers one request from node `from`. The bytes are opaque to consensus.
    async fn answer(&self, from: u64, request: Bytes) -> Bytes;
}

//! Ports for closed audit segments, their index, and the signing of heads.

use std::io;
use std::ops::Range;
use std::sync::Arc;

use quorate_core::NodeId;
use quorate_core::audit::{AuditRecord, Chain, Head, HeadSignature, Segment};

/// The closed audit segments, with an index for finding records in them.
pub trait AuditArchive: Send + Sync + 'static {
    /// A closed segment; every byte of its file was checked.
    ///
    /// # Errors
    /// If it is missing, unreadable or damaged. The archive then fetches it again.
    fn segment(&self, number: u64) -> io::Result<Arc<Segment>>;

    /// One record of a closed segment, with its bytes checked.
    ///
    /// # Errors
    /// As [`AuditArchive::segment`].
    fn record(&self, seq: u64) -> io::Result<AuditRecord>;

    /// The ranges of records that the index covers: contiguous numbers, ascending, without overlap.
    fn indexed(&self) -> Vec<Range<u64>>;

    /// Calls `visit` with the number of every record in `range` that has all these keys, until it returns false. The
    /// range must lie within one of those from [`AuditArchive::indexed`].
    ///
    /// # Errors
    /// If that part of the index cannot be read. It is then missing from `indexed` until it has been rebuilt.
    fn search(
        &self,
        range: Range<u64>,
        keys: &[u64],
        order: Order,
        visit: &mut dyn FnMut(u64) -> bool,
    ) -> io::Result<()>;

    /// How much of this chain is on this node.
    fn standing(&self, chain: &Chain) -> ArchiveStatus;
}

/// The order in which records are read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Order {
    OldestFirst,
    NewestFirst,
}

/// How much of the audit is on this node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct ArchiveStatus {
    /// Closed segments that should exist.
    pub segments: u64,
    /// Segments that are missing or damaged on this node.
    pub missing: u64,
    /// Segments that were read since this node started and found to be genuine.
    pub checked: u64,
    /// Segments that the index covers.
    pub indexed: u64,
    /// Size of the index in bytes.
    pub index_bytes: u64,
}

/// Signs heads in this node's name and verifies the signatures of all nodes.
pub trait HeadSigner: Send + Sync + 'static {
    /// This node's signature over the head after this many records; `None` if it has no key.
    fn sign(&self, records: u64, head: &Head) -> Option<HeadSignature>;

    /// The node that made this signature over that head; `None` if it was not made by a node of this cluster.
    fn signer(&self, records: u64, head: &Head, signature: &HeadSignature) -> Option<NodeId>;
}

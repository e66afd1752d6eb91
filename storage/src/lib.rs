#![forbid(unsafe_code)]
//! Everything a node keeps on disk. This crate carries bytes and knows neither consensus nor users.
//!
//! Four kinds of fsynced files:
//!
//! | what | kept by | after a power cut |
//! |---|---|---|
//! | log and vote | [`DurableLog`] | everything that was confirmed, or the node reports that something is missing |
//! | snapshots | [`SnapshotStore`] | the newest intact one |
//! | closed audit segments | [`SegmentStore`] | every one that was written |
//! | an isolated node's journal | [`JournalStore`] | every record that was confirmed |
//!
//! One more kind is derived from these and rebuilt when it is damaged: [`PostingStore`], which finds records in
//! segments.
//!
//! Two rules apply throughout. *Nothing is served unverified*: every byte read back is covered by a checksum, lengths
//! included. *Damage is never repaired by forgetting*: only data that was certainly not confirmed is ever cut off;
//! otherwise files stay as they are and an error reports the damage.
//!
//! [`Reserve`] keeps disk space free for all of them.
//!
//! [`DataDir`] ties them to one node of one cluster and to one process.

mod datadir;
mod durable;
mod ids;
mod journal;
pub mod limits;
mod log;
mod postings;
mod reserve;
mod segments;
mod snapshot;

pub use datadir::{DataDir, DataDirError, FORMAT, Identity};
pub use durable::{NewFile, write_whole};
pub use ids::{LogId, Vote};
pub use journal::{JournalContent, JournalStore};
pub use log::{Done, DurableLog, FsyncObserver, LogOpenError, LogOptions};
pub use postings::{PostingError, PostingList, PostingStore, PostingWriter, Postings, Span};
pub use reserve::{FreeSpace, Reserve};
pub use segments::{SegmentError, SegmentStore};
pub use snapshot::{Incoming, SnapshotError, SnapshotFile, SnapshotStore, SnapshotWriter};

//! The replicated state machine: connects core's state to consensus and to this node's disk.
//!
//! ```text
//!   app::Replica ◄── ClusterReplica ──► raft ──► StateMachine ──► Published ──► readers (logins, pages)
//!                        (port)       (bytes)      (core)     └──► Archive ──► closed audit segments
//! ```
//!
//! Consensus drives [`StateMachine`]: it decodes, lets core decide and evolve, and publishes one immutable [`View`]
//! per entry. Everything else here reads views. [`ArchiveMaintenance`] keeps the segments complete and searchable.
//! [`PeerAnswers`] sends them to peers, and judges logins for nodes whose clock is wrong.
//!
//! Caveat: an entry that does not decode, or a state that cannot be restored, ends the process. A replica that skips an
//! entry is no replica.
#![forbid(unsafe_code)]
#![cfg_attr(test, allow(clippy::unwrap_used, reason = "a panic is a failing test"))]

mod answers;
mod applying;
mod archive;
mod health;
mod history;
mod journal;
mod keys;
pub mod limits;
mod lost_entries;
mod machine;
mod maintenance;
mod peer;
mod port;
mod published;
mod rows;
mod surviving_data;

pub use answers::{PeerAnswers, Topic};
pub use applying::entry_being_applied;
pub use archive::Archive;
pub use health::health_of;
pub use journal::DiskJournal;
pub use keys::connect_keys;
pub use lost_entries::LostEntries;
pub use machine::{Halt, HaltReason, StateMachine, write_state};
pub use maintenance::{ArchiveMaintenance, SegmentPeers};
pub use port::{ClusterReplica, CommitObserver};
pub use published::{Published, View};
pub use surviving_data::{ReadError, SurvivingData};

#![forbid(unsafe_code)]
//! Consensus for Quorate: a replicated log of opaque commands, its transport, and cluster membership.
//!
//! The engine is openraft 0.10, which is not visible outside this crate. The modules around it provide what openraft
//! leaves to its user, and what it lacks:
//!
//! | module | what it is |
//! |---|---|
//! | [`Raft`] | the handle: start, propose, read, change the membership, stop |
//! | `proposer` | batches many commands into one entry, from any node; *unknown* unless certain |
//! | `store` | openraft's log and state machine on `quorate-storage` and a [`Machine`] |
//! | `transport` | QUIC with mutual TLS, over UDP or TCP; one stream per RPC; snapshots on their own connection; relays; clones |
//! | [`ports`] | network, log and threads, which a simulation replaces |
//! | `campaign` | the election timer, pre-votes and votes |
//! | `elections` | how long an election may take |
//! | `timers` | deadlines and leases, which follow the measured round trips |
//! | `rank` | who should lead: preferred sites first, a witness last |
//! | `placement` | how fast each voter would commit |
//! | `give_way`, `named_leader` | when a leader hands over: by itself, or at an operator's request |
//! | `health` | which member is sick, and why |
//! | `digest` | nodes compare digests of their states; the one that differs stops |
//! | `disk`, `flushes` | free space and write latency, and stepping aside when either is bad |
//! | `fence` | whether this node's clock can be trusted, and the cluster's time |
//! | `standing`, `ledger` | who may vote (not a node that lost acknowledged data), and when a leader must keep silent |
//! | `progress` | whether this node can commit, and why not |
//! | `learned` | the membership as others know it, for a node that has missed changes |
//! | `membership` | learner, voter, demotion, removal |
//! | `reconcile` | the leader completes changes that were interrupted |
//! | `barrier` | reads that a quorum has confirmed |
//! | `leases` | reads without a round trip, and the revocations that wait for them |
//! | `history` | a leader that contradicts what this node has applied is not followed |
//! | `hand_over` | how a leader passes its role on |
//! | [`join`](mod@join), [`pki`] | how a machine with a token becomes a node |
//! | [`recovery`] | what a stopped node has, and who still answers, when the majority may be lost |
//! | [`trust`] | which certificates are accepted, and until when |
//! | [`replacement`] | how a damaged node is replaced by a successor with a new id |
//!
//! A node runs on its own threads (one for consensus, others for the log and for long work), so that neither
//! password hashing nor a flood of logins delays a heartbeat.
//!
//! Caveats. A lost flush is noticed only while a node that received the acknowledgement is up. Leases are timed by the
//! monotonic clock; the wall clock is only written into entries, and compared.

mod absence;
mod barrier;
mod batch;
mod campaign;
pub mod config;
mod digest;
mod disk;
mod elections;
pub mod erase;
mod errors;
mod fence;
mod flushes;
mod give_way;
mod hand_over;
mod health;
mod history;
pub mod join;
mod learned;
mod leases;
mod ledger;
pub mod limits;
mod machine;
mod membership;
mod named_leader;
mod node;
pub mod pki;
mod placement;
pub mod ports;
pub mod previous_cluster;
mod progress;
mod proposer;
mod raft;
mod rank;
mod reconcile;
pub mod recovery;
pub mod replacement;
mod service;
mod shared;
pub mod signing;
mod standing;
mod start;
mod status;
mod store;
mod timers;
mod transport;
pub mod trust;
mod types;

pub use config::{Config, Connectivity, Tcp};
pub use disk::DiskStatus;
pub use errors::{BarrierError, ChangeError, ProposeError, StartError};
pub use fence::ClockStatus;
pub use health::{Ailment, Health};
pub use join::{
    Admission, AdmissionError, Admitted, JoinError, Joined, Joiner, NodeKind, Successor, Token, TokenError, join,
};
pub use leases::{LeaseSetting, LeaseStatus};
pub use machine::{Frozen, History, Machine, PeerService, Routine, WallClock};
pub use node::{Identity, NodeInfo};
pub use progress::Blocked;
pub use quorate_storage::LogId;
pub use raft::{Committed, Deps, PromotionProgress, Raft};
pub use rank::{Rank, ReluctanceGuard};
pub use start::Environment;
pub use status::{Counters, LinkState, LinkStatus, RaftStatus, Role, Standing};
pub use store::found_on;
pub use transport::tunnel::{accepts_tunnels, frames as tunnel_frames};
pub use trust::Trust;

//! The audit chain: every judged login and every administrative change, in the same log entry as its decision.
//!
//! The bytes of each record are hashed into the chain as they are written: `head' = SHA-256(head ‖ record)`. After a
//! fixed number of records a segment closes, at the same record on every node, and leaves memory. The state keeps the
//! records since then and the [`Seal`] of each closed segment, so a node knows which file is genuine without asking
//! another node. A retention rule cuts the oldest segments off at a [`Checkpoint`].
//!
//! Nodes sign the heads at which segments end, with the keys of their certificates ([`HeadSignature`]). [`Verifier`]
//! needs no state: only the checkpoint, the segments, the open records, and a head from a place that the attacker could
//! not write to.
//!
//! Caveat: a chain proves that nothing was deleted, edited or moved *before* a head that is known from elsewhere. An
//! attacker who can rewrite every copy and every exported head can rewrite history.

mod approval;
mod chain;
mod change;
mod cluster_settings;
mod difference;
mod federation;
mod isolation;
mod machine;
mod record;
mod relayed;
mod segment;
pub(crate) mod values;
mod verify;

pub(crate) use self::difference::evolve_and_compare;
pub use self::{
    approval::{ApprovalAct, ApprovalEntry},
    chain::{Chain, Checkpoint, Head, HeadSignature, Seal, head_statement},
    change::{ChangeKind, Object},
    difference::{Difference, Value},
    federation::{FederationAct, FederationEntry, FederationProblem},
    isolation::{Isolated, IsolationAct, IsolationEntry},
    machine::{MachineAct, MachineEntry, ReportKind, ReportedLogon},
    record::{
        AuditRecord, ChangeEntry, Entry, LoginEntry, PhoneEntry, RejectsEntry, ReportEntry, RestoreEntry, SendEntry,
    },
    relayed::{RelayedEntry, RelayedKind},
    segment::{Located, Segment, slots},
    verify::{ChainFault, Verified, Verifier, verify},
};

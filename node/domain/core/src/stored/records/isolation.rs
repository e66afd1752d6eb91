//! What the state holds about isolation (ADR 73): allowances, the isolation of a fork, and reports of past ones.

use imbl::OrdSet;
use minicbor::{Decode, Encode};

use crate::values::ids::{NodeId, Revision, UserId, identifier};

/// What the clients that name a node allow, as of one revision.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Encode, Decode)]
pub struct Terms {
    /// The node has stored every change up to this one.
    #[n(0)]
    pub heard: Revision,
    /// The longest time that a client allows, in ms; 0 if no client names the node.
    #[n(1)]
    pub lasts_ms: u64,
    /// Whether a client allows level 2.
    #[n(2)]
    pub accepts_totp: bool,
}

/// A node's latest renewal.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Allowance {
    #[n(0)]
    pub node: NodeId,
    /// The node's name. A node that was removed while it was cut off may still serve.
    #[n(1)]
    pub name: Box<str>,
    /// In ms since 1970.
    #[n(2)]
    pub renewed_ms: u64,
    #[n(3)]
    pub terms: Terms,
}

impl Allowance {
    /// The node serves no client from this time on, in ms since 1970.
    pub fn until_ms(&self) -> u64 {
        self.renewed_ms.saturating_add(self.terms.lasts_ms)
    }
}

identifier!(
    /// One period in which a node has served without a quorum.
    IsolationId,
    "i-"
);

/// What makes a state a fork. It is never part of the replicated state.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Isolation {
    pub id: IsolationId,
    pub node: NodeId,
    /// In ms since 1970.
    pub began_ms: u64,
    /// Random, and new whenever rebuilding the fork from the journal may have forgotten what was spent.
    pub binding: u64,
    /// The node's allowance when it was cut off.
    pub allowance: Allowance,
    /// The users whom root has barred at this node.
    pub barred: OrdSet<UserId>,
    /// Whether root has ended it.
    pub is_ended: bool,
}

/// What happened in one isolation. Times are in ms since 1970.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct IsolationReport {
    #[n(0)]
    pub node: NodeId,
    #[n(1)]
    pub isolation: IsolationId,
    #[n(2)]
    pub began_ms: u64,
    /// The time of its last entry.
    #[n(3)]
    pub last_ms: u64,
    /// None while the journal is being recorded.
    #[n(4)]
    pub returned_ms: Option<u64>,
    /// The last change that the node had heard of.
    #[n(5)]
    pub heard: Revision,
    /// The number of the next journal entry.
    #[n(6)]
    pub next_entry: u64,
    /// The entries that are missing, because the journal was damaged.
    #[n(7)]
    pub lost_entries: u64,
    /// The numbers of its first and last audit records. Other records can lie between them.
    #[n(8)]
    pub first_seq: u64,
    #[n(9)]
    pub last_seq: u64,
    #[n(10)]
    pub accepted: u64,
    #[n(11)]
    pub rejected: u64,
    /// The TOTP codes that were also used elsewhere.
    #[n(12)]
    pub reused_codes: u64,
    /// The users whose access was withdrawn on return, counted once for each client.
    #[n(13)]
    pub withdrawn: u64,
}

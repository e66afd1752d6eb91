//! The types openraft is instantiated with, and conversions between its identifiers and storage's.
//!
//! None of these leave the crate: the disk and the wire carry [`quorate_storage::LogId`], [`quorate_storage::Vote`] and
//! the encodings in [`crate::batch`].

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use bytes::Bytes;
use openraft::impls::leader_id_adv::LeaderId;
use openraft::type_config::alias::{
    EntryOf, EntryPayloadOf, LogIdOf, SnapshotMetaOf, SnapshotOf, StoredMembershipOf, VoteOf,
};
use quorate_storage::{LogId, SnapshotFile, Vote};

use crate::NodeInfo;
use crate::store::StateStore;

openraft::declare_raft_types!(
    /// openraft, as Quorate uses it.
    pub Types:
        D = Batch,
        R = Outcomes,
        Node = EngineNode,
);

/// Shared, because a follower's engine clones its leader's description several times for each message.
pub type EngineNode = Arc<NodeInfo>;
pub type EngineLogId = LogIdOf<Types>;
pub type EngineVote = VoteOf<Types>;
pub type EngineEntry = EntryOf<Types>;
pub type EnginePayload = EntryPayloadOf<Types>;
pub type EngineMembership = StoredMembershipOf<Types>;
pub type EngineSnapshot = SnapshotOf<Types, Arc<SnapshotFile>>;
pub type EngineSnapshotMeta = SnapshotMetaOf<Types>;
pub type EngineMetrics = openraft::RaftMetrics<Types>;
pub type Engine = openraft::Raft<Types, StateStore>;

/// A batch of commands in its only encoding (see [`crate::batch`]).
#[derive(Clone)]
pub struct Batch {
    pub encoded: Bytes,
    /// Set once the batch has been handed to this node's log. Until then, a refusal by the engine proves that the
    /// commands were never proposed.
    appended: Option<Arc<AtomicBool>>,
}

impl Batch {
    /// A batch read from the log or the wire.
    pub fn stored(encoded: Bytes) -> Self {
        Self {
            encoded,
            appended: None,
        }
    }

    /// A batch about to be proposed here, and the flag that shows whether it reached the log.
    pub fn proposed(encoded: Bytes) -> (Self, Arc<AtomicBool>) {
        let appended = Arc::new(AtomicBool::new(false));
        (
            Self {
                encoded,
                appended: Some(appended.clone()),
            },
            appended,
        )
    }

    pub fn mark_appended(&self) {
        if let Some(flag) = &self.appended {
            flag.store(true, Ordering::Release);
        }
    }
}

impl std::fmt::Debug for Batch {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Batch({} bytes)", self.encoded.len())
    }
}

impl std::fmt::Display for Batch {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        std::fmt::Debug::fmt(self, f)
    }
}

/// The machine's answer to a batch: one outcome per command.
#[derive(Clone, Debug, Default)]
pub struct Outcomes(pub Vec<Bytes>);

pub fn engine_log_id(id: LogId) -> EngineLogId {
    let leader = LeaderId {
        term: id.term,
        node_id: id.node,
    };
    EngineLogId::new(leader, id.index)
}

pub fn stored_log_id(id: &EngineLogId) -> LogId {
    LogId {
        term: id.leader_id.term,
        node: id.leader_id.node_id,
        index: id.index,
    }
}

pub fn engine_vote(vote: Vote) -> EngineVote {
    EngineVote {
        leader_id: LeaderId {
            term: vote.term,
            node_id: vote.node,
        },
        committed: vote.committed,
    }
}

pub fn stored_vote(vote: &EngineVote) -> Vote {
    Vote {
        term: vote.leader_id.term,
        node: vote.leader_id.node_id,
        committed: vote.committed,
    }
}

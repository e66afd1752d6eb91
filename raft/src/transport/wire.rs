//! The encoding of one request and its answer on a QUIC stream.
//!
//! ```text
//! frame = head length u32 LE ‖ head (postcard) ‖ tail (raw bytes until the stream's end)
//! ```
//!
//! Heads are small and described by the enums here. Bulk data (entries, commands, outcomes, a snapshot file) travels in
//! the tail, so that it is copied as little as possible. The version of this format is the ALPN, `quorate/1`.

use bytes::Bytes;
use quinn::SendStream;
use quorate_storage::{LogId, Vote};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize};

use super::probe::ProbeAnswer;
use crate::NodeInfo;
use crate::barrier::Asker;
use crate::join::Successor;

/// A request from one node to another.
#[derive(Debug, Serialize, Deserialize)]
pub enum Request {
    /// Raft's AppendEntries; the tail holds the payloads, one after the other.
    Append(Append),
    /// Raft's RequestVote.
    Vote { vote: Vote, last: Option<LogId> },
    /// Whether the receiver would vote for the sender, whose log ends at `last`.
    PreVote { last: Option<LogId> },
    /// Propose commands on the leader; the tail holds them.
    Propose { patience_ms: u64, lengths: Vec<u32> },
    /// Confirm leadership through a quorum, and return the index that a read must have applied.
    Barrier {
        /// The sender's own confirmation. Since 0.5.
        #[serde(deserialize_with = "if_told")]
        asker: Option<Asker>,
    },
    /// Change the membership, on the leader.
    Change(Change),
    /// Give the sender, which is damaged, a successor; on the leader.
    Succeed { csr_der: Vec<u8>, node: NodeInfo },
    /// Whether the receiver is up, how far the cluster is, and what the receiver's clock shows.
    Probe,
    /// What the sender has acknowledged to the receiver.
    Acknowledged,
    /// Campaign now, because the leader hands over.
    Campaign,
    /// A request between applications, in the tail.
    Ask,
    /// A snapshot file in the tail.
    Snapshot {
        vote: Vote,
        /// The last entry that it covers. Since 0.4.
        #[serde(deserialize_with = "if_told")]
        last: Option<LogId>,
        /// Which part of which file the tail is. Since 0.5.
        #[serde(deserialize_with = "if_told")]
        part: Option<SnapshotPart>,
    },
    /// How long the receiver has missed the members that are down. Release 0.1 does not answer.
    Absences,
    /// The leader is about to fall silent, and has another node campaign. Release 0.1 does not answer.
    HandingOver,
    /// An AppendEntries that was sent before the previous one was answered, and may have overtaken it. Since 0.4.
    AppendNext(Append),
    /// Pass the frame in the tail on to another member. Since 0.4.
    Relay { to: u64, patience_ms: u64 },
    /// Send another member a snapshot that reaches at least this index, on behalf of the leader. Since 0.4.
    RelaySnapshot { to: u64, vote: Vote, index: u64 },
    /// Before a snapshot from the leader with this vote: the receiver's [`crate::History::mark`]. Since 0.4.
    Mark { vote: Vote },
    /// In place of that snapshot: the sender's history contradicts the mark. Since 0.4.
    Contradict { vote: Vote },
    /// Like `Barrier`, and also grant the sender a read lease. Since 0.4.
    Lease,
    /// On the leader: answer when no read lease serves a state before this committed index. Since 0.4.
    AwaitHolders { index: u64 },
    /// Answer when this index is applied. Since 0.4.
    AwaitApplied { index: u64 },
    /// The sender's last committed membership and its newest one, in their stored form. Since 0.5.
    Members { committed: Vec<u8>, newest: Vec<u8> },
    /// How many bytes of this snapshot the receiver has. Since 0.5.
    SnapshotOffset { last: Option<LogId>, len_bytes: u64 },
    /// On the leader: hand over to this node. Since 0.6.
    HandOver { to: u64, patience_ms: u64 },
}

/// The tail of a [`Request::Snapshot`] is the rest of a file.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub struct SnapshotPart {
    pub offset: u64,
    /// Of the whole file.
    pub len_bytes: u64,
}

impl Request {
    /// Whether a third node may pass this on: it holds no secret, and its answer does not depend on who asks.
    pub fn may_be_relayed(&self) -> bool {
        matches!(
            self,
            Self::Append(_)
                | Self::AppendNext(_)
                | Self::Propose { .. }
                | Self::Barrier { .. }
                | Self::Probe
                | Self::AwaitHolders { .. }
                | Self::AwaitApplied { .. }
        )
    }

    /// Whether this uses the sender's seat in the cluster, which a clone of the sender must not do.
    pub fn uses_seat(&self) -> bool {
        matches!(
            self,
            Self::Append(_)
                | Self::AppendNext(_)
                | Self::Vote { .. }
                | Self::PreVote { .. }
                | Self::Change(_)
                | Self::Campaign
                | Self::HandOver { .. }
                | Self::Relay { .. }
                | Self::RelaySnapshot { .. }
                | Self::Mark { .. }
                | Self::Contradict { .. }
                | Self::Members { .. }
                | Self::Lease
        )
    }
}

/// The head of an AppendEntries.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub struct Append {
    pub vote: Vote,
    pub prev: Option<LogId>,
    pub commit: Option<LogId>,
    /// The id of each entry, and the length of its payload.
    pub entries: Vec<(LogId, u32)>,
    /// When `prev` was proposed; see [`crate::history`]. Since 0.4.
    #[serde(deserialize_with = "if_told")]
    pub prev_stamp_ms: Option<u64>,
}

impl Append {
    /// Where the receiver's log matches the sender's after a success.
    pub fn last(&self) -> Option<LogId> {
        self.entries.last().map(|(id, _)| *id).or(self.prev)
    }
}

/// A change of the membership.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum Change {
    AddLearner(u64, NodeInfo),
    Promote(u64),
    Remove(u64),
}

/// The answer to a [`Request`].
#[derive(Debug, Serialize, Deserialize)]
#[expect(
    clippy::large_enum_variant,
    reason = "none is stored, and a box would cost an allocation"
)]
pub enum Response {
    Append(Appended),
    Vote {
        vote: Vote,
        granted: bool,
        last: Option<LogId>,
    },
    /// Whether this node would vote for the sender.
    PreVote(bool),
    /// All commands are applied; the tail holds their outcomes.
    Proposed {
        index: u64,
        lengths: Vec<u32>,
        /// Their entry, which is committed.
        #[serde(deserialize_with = "if_told")]
        entry: Option<LogId>,
    },
    /// None of the commands was proposed.
    NotProposed(Declined),
    /// The commands may or may not be in the log.
    OutcomeUnknown,
    /// The index to apply before reading; none if no quorum confirmed it.
    Barrier(Option<u64>),
    Changed(Result<(), ChangeDeclined>),
    Successor(Result<Successor, ChangeDeclined>),
    /// The tail holds what the answerer tells about its application. Release 0.1 tells nothing.
    Probe(ProbeAnswer),
    /// The highest log position and vote that the sender is known to have acknowledged.
    Acknowledged {
        log: Option<LogId>,
        vote: Option<Vote>,
    },
    Done,
    Answer,
    /// The snapshot was installed, or refused because of this higher vote.
    Installed(Vote),
    /// The request failed, for this reason.
    Failed(String),
    /// The tail holds the frame with which the other member has answered.
    Relayed,
    /// The frame was certainly not passed on.
    NotRelayed,
    /// Another process answers at the sender's address in the membership, so the sender has to stop.
    Cloned,
    /// The answer to [`Request::SnapshotOffset`].
    Offset(u64),
}

/// For the last fields of a head, which earlier releases do not send.
pub fn if_told<'de, D: serde::Deserializer<'de>, T: Deserialize<'de> + Default>(from: D) -> Result<T, D::Error> {
    Ok(T::deserialize(from).unwrap_or_default())
}

/// The result of AppendEntries.
#[derive(Debug, Serialize, Deserialize)]
pub enum Appended {
    Success,
    /// No release sends this, but the variants after it keep their numbers.
    Partial,
    /// Since 0.4, the tail holds some ids from the receiver's log, which spare the sender a search.
    Conflict,
    HigherVote(Vote),
}

/// Why commands were certainly not proposed.
#[derive(Clone, Copy, Debug, Serialize, Deserialize)]
pub enum Declined {
    /// This node does not lead.
    NotLeader,
    /// Its queue is full.
    Overloaded,
}

/// Why a membership change was not made.
#[derive(Clone, Debug, Serialize, Deserialize)]
pub enum ChangeDeclined {
    /// This node does not lead; the leader that it follows, if known.
    NotLeader(Option<(u64, Box<NodeInfo>)>),
    /// Not now, for this reason; asking again in a moment may help.
    Busy(String),
    /// Refused permanently, for this reason.
    Refused(String),
}

/// A frame that cannot be decoded.
#[derive(Debug, thiserror::Error)]
#[error("the peer sent an invalid frame: {0}")]
pub struct BadFrame(pub &'static str);

/// Sends one frame and ends the stream.
///
/// # Errors
/// When the connection is gone or the other side stopped reading.
pub async fn send<H: Serialize>(
    stream: &mut SendStream,
    head: &H,
    tail: &mut [Bytes],
) -> Result<(), quinn::WriteError> {
    stream.write_chunk(encode_head(head)).await?;
    if !tail.is_empty() {
        stream.write_all_chunks(tail).await?;
    }
    let _ = stream.finish();
    Ok(())
}

/// Encodes a head, preceded by its length.
pub fn encode_head<H: Serialize>(head: &H) -> Bytes {
    let size = postcard::serialized_size(head).expect("invariant: heads serialize");
    let length = u32::try_from(size).expect("invariant: heads are small");
    // Spare capacity would cost `Bytes` another allocation.
    let mut bytes: Vec<u8> = Vec::with_capacity(4 + size);
    bytes.extend_from_slice(&length.to_le_bytes());
    postcard::to_extend(head, &mut bytes).expect("invariant: heads serialize");
    Bytes::from(bytes)
}

/// The pieces of a frame. They are taken out of `tail`.
pub fn frame<H: Serialize>(head: &H, tail: &mut [Bytes]) -> Vec<Bytes> {
    let tail = tail.iter_mut().map(std::mem::take);
    std::iter::once(encode_head(head)).chain(tail).collect()
}

/// Splits a whole frame into its decoded head and its tail.
///
/// # Errors
/// When it is truncated or its head is unknown.
pub fn decode<H: DeserializeOwned>(frame: &Bytes) -> Result<(H, Bytes), BadFrame> {
    let length = frame.get(..4).ok_or(BadFrame("shorter than its length field"))?;
    let length = u32::from_le_bytes(length.try_into().expect("invariant: 4 bytes")) as usize;
    if frame.len() - 4 < length {
        return Err(BadFrame("shorter than its head"));
    }
    let head = postcard::from_bytes(&frame[4..4 + length]).map_err(|_| BadFrame("unknown head"))?;
    Ok((head, frame.slice(4 + length..)))
}

/// Splits a tail into pieces of the lengths given in the head.
///
/// # Errors
/// When the lengths do not add up to the tail.
pub fn split(tail: &Bytes, lengths: impl Iterator<Item = u32>) -> Result<Vec<Bytes>, BadFrame> {
    let mut start = 0;
    let mut pieces = Vec::with_capacity(lengths.size_hint().0);
    for length in lengths {
        let end = start + length as usize;
        if end > tail.len() {
            return Err(BadFrame("the tail is truncated"));
        }
        pieces.push(tail.slice(start..end));
        start = end;
    }
    if start == tail.len() {
        Ok(pieces)
    } else {
        Err(BadFrame("bytes after the last piece"))
    }
}

/// The lengths of pieces, for a head.
pub fn lengths<'a>(pieces: impl Iterator<Item = &'a Bytes>) -> Vec<u32> {
    pieces
        .map(|piece| u32::try_from(piece.len()).expect("invariant: pieces are bounded"))
        .collect()
}

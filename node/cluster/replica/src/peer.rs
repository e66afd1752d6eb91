//! Audit segments between nodes, requested by hash.
//!
//! Request: number, head and an offset. Answer: the size of the segment, and as many of its bytes from the offset on as
//! fit; or nothing. The requesting node knows the head from the replicated state and trusts nothing else: the records
//! must hash to it.

use std::sync::Arc;

use bytes::{BufMut, Bytes, BytesMut};
use quorate_core::audit::Head;

use crate::archive::Archive;
use crate::limits::{SEGMENT_BYTES, SEGMENT_PIECE_BYTES};

/// A request for a piece of a segment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct PieceRequest {
    pub number: u64,
    pub head: Head,
    pub offset: u32,
}

impl PieceRequest {
    pub fn to_bytes(self) -> Bytes {
        let mut bytes = BytesMut::with_capacity(44);
        bytes.put_u64(self.number);
        bytes.put_slice(&self.head);
        bytes.put_u32(self.offset);
        bytes.freeze()
    }

    fn from_bytes(bytes: &[u8]) -> Option<PieceRequest> {
        let (number, rest) = bytes.split_first_chunk::<8>()?;
        let (head, offset) = rest.split_first_chunk::<32>()?;
        Some(PieceRequest {
            number: u64::from_be_bytes(*number),
            head: *head,
            offset: u32::from_be_bytes(offset.try_into().ok()?),
        })
    }
}

/// The total size and the piece in an answer.
pub(crate) fn piece_of(answer: &[u8]) -> Option<(usize, &[u8])> {
    let (total, piece) = answer.split_first_chunk::<4>()?;
    let total = u32::from_be_bytes(*total) as usize;
    (total <= SEGMENT_BYTES).then_some((total, piece))
}

/// Answers peers from this node's archive.
pub(crate) struct SegmentService {
    archive: Arc<Archive>,
}

impl SegmentService {
    /// Serves the segments of this archive.
    pub fn new(archive: Arc<Archive>) -> Self {
        SegmentService { archive }
    }

    /// The requested piece; empty if it is not here.
    pub async fn answer(&self, question: &[u8]) -> Bytes {
        let Some(question) = PieceRequest::from_bytes(question) else {
            return Bytes::new();
        };
        let archive = self.archive.clone();
        let read = quorate_app::run_blocking(move || SegmentService::piece(&archive, question)).await;
        read.ok().flatten().unwrap_or_default()
    }

    /// The number of the first segment that the retention rule has not dropped, in eight bytes.
    pub fn first_kept(&self) -> Bytes {
        Bytes::copy_from_slice(&self.archive.first_kept().to_be_bytes())
    }

    fn piece(archive: &Archive, question: PieceRequest) -> Option<Bytes> {
        let bytes = archive.bytes(question.number, question.head).ok()?;
        let rest = bytes.get(question.offset as usize..)?;
        let piece = &rest[..rest.len().min(SEGMENT_PIECE_BYTES)];
        let mut answer = BytesMut::with_capacity(4 + piece.len());
        answer.put_u32(bytes.len() as u32);
        answer.put_slice(piece);
        Some(answer.freeze())
    }
}

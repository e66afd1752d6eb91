//! Compares the histories of two nodes by their audits, which outlast the log.
//!
//! A mark is the applied index, the number of audit records and the head over them.
//!
//! Caveat: a contradiction goes unnoticed if this node lacks the segment in which the other node's audit ends, because
//! the retention rule has dropped it or it has not been fetched yet.

use std::sync::Arc;

use bytes::{BufMut, Bytes, BytesMut};
use quorate_app::AuditArchive;
use quorate_core::audit::{Chain, Head};
use quorate_core::limits::RECORDS_PER_SEGMENT;
use quorate_raft::History;

use crate::archive::Archive;
use crate::published::Published;

pub(crate) struct AuditHistory {
    pub published: Arc<Published>,
    pub archive: Arc<Archive>,
}

impl History for AuditHistory {
    fn mark(&self) -> Bytes {
        let (index, chain) = self.now();
        let mut mark = BytesMut::with_capacity(48);
        mark.put_u64(index);
        mark.put_u64(chain.next_seq());
        mark.put_slice(&chain.head());
        mark.freeze()
    }

    fn contradicts(&self, mark: &[u8]) -> bool {
        let Some((index, records, head)) = parse(mark) else {
            return false;
        };
        let (own_index, chain) = self.now();
        match records > chain.next_seq() {
            true => index <= own_index,
            false => self.head_over(&chain, records).is_some_and(|own| own != head),
        }
    }
}

impl AuditHistory {
    fn now(&self) -> (u64, Chain) {
        let view = self.published.view();
        (view.applied.map_or(0, |at| at.index), view.state.audit().clone())
    }

    fn head_over(&self, chain: &Chain, records: u64) -> Option<Head> {
        let last = records.checked_sub(1)?;
        let (number, place) = (last / RECORDS_PER_SEGMENT, (last % RECORDS_PER_SEGMENT) as usize);
        if number == chain.open_segment() {
            return chain.open_as_segment().head_after(place);
        }
        let (base, seal) = (chain.base(number)?, chain.seal(number)?);
        let segment = self.archive.segment(number).ok()?;
        // A damaged file must not stop a healthy node.
        segment.is_genuine(number, base, seal.head).ok()?;
        segment.head_after(place)
    }
}

fn parse(mark: &[u8]) -> Option<(u64, u64, Head)> {
    let (index, rest) = mark.split_first_chunk()?;
    let (records, rest) = rest.split_first_chunk()?;
    Some((
        u64::from_be_bytes(*index),
        u64::from_be_bytes(*records),
        *rest.first_chunk()?,
    ))
}

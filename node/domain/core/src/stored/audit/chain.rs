use std::sync::Arc;

use imbl::{OrdMap, OrdSet};
use minicbor::{Decode, Encode};
use sha2::{Digest, Sha256};

use crate::{
    audit::{AuditRecord, Entry, Isolated, Segment},
    limits,
    stored::records::Retention,
    values::{
        ids::{NodeId, Stamp},
        level::Level,
    },
};

/// The hash over all records up to a given one.
pub type Head = [u8; 32];

/// The head after one more record.
pub(super) fn next_head(head: &Head, record: &[u8]) -> Head {
    let mut hash = Sha256::new();
    hash.update(head);
    hash.update(record);
    hash.finalize().into()
}

/// What the state keeps of a closed segment: enough to recognise its file, and to know when it may be dropped.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct Seal {
    /// The head after its last record: the segment is fetched and checked by this hash.
    #[cbor(n(0), with = "minicbor::bytes")]
    pub head: Head,
    /// The time of its last record, in ms since 1970. Decreases from one segment to the next only where the log's time
    /// was turned back.
    #[n(1)]
    pub last_ms: u64,
    /// Total size of its records, in bytes.
    #[n(2)]
    pub bytes: u64,
}

/// Where the audit begins: at its first record, or where a retention rule has cut it off.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Checkpoint {
    /// The first segment that is kept.
    pub segment: u64,
    /// The head before its first record; zeros before the very first record.
    pub head: Head,
}

impl Checkpoint {
    /// The number of dropped records, which is also the number of the first record that is kept.
    pub fn first_seq(&self) -> u64 {
        self.segment.saturating_mul(limits::RECORDS_PER_SEGMENT)
    }
}

/// What a node signs: that in this cluster, this is the head over this many records.
pub fn head_statement(cluster: &[u8; 16], records: u64, head: &Head) -> Vec<u8> {
    let mut statement = b"Quorate audit head 1\0".to_vec();
    statement.extend(cluster);
    statement.extend(records.to_be_bytes());
    statement.extend(head);
    statement
}

/// A node's signature over a head. Opaque here: anyone who reads it checks it against the cluster's CA.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct HeadSignature {
    /// The signature over [`head_statement`].
    #[cbor(n(0), with = "minicbor::bytes")]
    pub signature: Box<[u8]>,
    /// The node's certificate, DER.
    #[cbor(n(1), with = "minicbor::bytes")]
    pub certificate: Box<[u8]>,
}

/// The part of the audit that is still in memory: the open segment's records, the head over everything, and the
/// [`Seal`] of each closed segment.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Chain {
    head: Head,
    next_seq: u64,
    checkpoint: Checkpoint,
    seals: OrdMap<u64, Seal>,
    /// Keyed by the number of records that the signed head covers. Keeps each node's newest signature, and those over
    /// the checkpoint.
    signatures: OrdMap<(u64, NodeId), Arc<HeadSignature>>,
    open: OrdMap<u64, Arc<[u8]>>,
    /// Numbers of the records about the time being turned back; newer ones have earlier times than those before.
    turns: OrdSet<u64>,
    /// Closed segments that no one has taken yet to make them durable. Not part of the state's rows.
    closed: Vec<Arc<Segment>>,
}

impl Chain {
    /// The head over all records.
    pub fn head(&self) -> Head {
        self.head
    }

    /// The number of the next record, which is also how many there have been.
    pub fn next_seq(&self) -> u64 {
        self.next_seq
    }

    /// Where the audit begins.
    pub fn checkpoint(&self) -> Checkpoint {
        self.checkpoint
    }

    /// The number of the open segment, which is also how many were closed.
    pub fn open_segment(&self) -> u64 {
        self.next_seq / limits::RECORDS_PER_SEGMENT
    }

    /// The closed segments that are kept, oldest first.
    pub fn seals(&self) -> impl DoubleEndedIterator<Item = (u64, &Seal)> + '_ {
        self.seals.iter().map(|(number, seal)| (*number, seal))
    }

    /// The seal of a closed segment, if the segment is kept.
    pub fn seal(&self, segment: u64) -> Option<&Seal> {
        self.seals.get(&segment)
    }

    /// The head before the first record of a kept segment, or of the open one.
    pub fn base(&self, segment: u64) -> Option<Head> {
        match segment == self.checkpoint.segment {
            true => Some(self.checkpoint.head),
            false => self.seal(segment.checked_sub(1)?).map(|seal| seal.head),
        }
    }

    /// The head over this many records, if a segment ends there.
    pub fn boundary(&self, records: u64) -> Option<Head> {
        let ends = records > 0 && records.is_multiple_of(limits::RECORDS_PER_SEGMENT);
        ends.then(|| self.base(records / limits::RECORDS_PER_SEGMENT)).flatten()
    }

    /// Signed heads: the number of records covered, the node, and the signature.
    pub fn signatures(&self) -> impl DoubleEndedIterator<Item = (u64, NodeId, &Arc<HeadSignature>)> + '_ {
        self.signatures
            .iter()
            .map(|((records, node), signature)| (*records, *node, signature))
    }

    /// A node's signature of the head over this many records.
    pub fn signature(&self, records: u64, node: NodeId) -> Option<&Arc<HeadSignature>> {
        self.signatures.get(&(records, node))
    }

    /// The records of the open segment as they were hashed, oldest first.
    pub fn open_records(&self) -> impl DoubleEndedIterator<Item = (u64, &Arc<[u8]>)> + '_ {
        self.open.iter().map(|(seq, bytes)| (*seq, bytes))
    }

    /// A record of the open segment.
    pub fn open_record(&self, seq: u64) -> Option<&Arc<[u8]>> {
        self.open.get(&seq)
    }

    /// The open segment as if it were closed: for an export of the whole audit.
    pub fn open_as_segment(&self) -> Segment {
        let base = self.base(self.open_segment()).unwrap_or_default();
        let records = self.open.values().cloned().collect();
        Segment::new(self.open_segment(), base, self.head, records)
    }

    /// Closed segments that were not taken yet, oldest first.
    pub fn closed_segments(&self) -> &[Arc<Segment>] {
        &self.closed
    }

    /// The numbers of the records at which the log's time was turned back, oldest first. Between two of them, times
    /// never decrease.
    pub fn turns(&self) -> impl DoubleEndedIterator<Item = u64> + '_ {
        self.turns.iter().copied()
    }

    /// The first segment that this rule keeps at this time. The open segment is always kept.
    pub fn kept_by(&self, retention: &Retention, now_ms: u64, level: Level) -> u64 {
        let too_old = |last_ms: u64| {
            let age_ms = now_ms.saturating_sub(last_ms);
            retention.max_age_ms.is_some_and(|max_ms| age_ms > max_ms)
        };
        let mut bytes: u64 = self.seals.values().map(|seal| seal.bytes).sum();
        let mut first = self.checkpoint.segment;
        for ((number, seal), last_ms) in self.seals.iter().zip(self.ends_ms(now_ms, level)) {
            let too_much = retention.max_bytes.is_some_and(|max| bytes > max);
            if !too_much && !too_old(last_ms) {
                break;
            }
            bytes -= seal.bytes;
            first = number + 1;
        }
        first.min(self.checkpoint.segment + limits::SEGMENTS_PRUNED_PER_COMMAND)
    }

    /// When each closed segment ended. A time that is still to come was wrong: then the segment is as old as the next
    /// one, or else it ended just now. Otherwise it would be kept until that time, and everything after it too.
    fn ends_ms(&self, now_ms: u64, level: Level) -> Vec<u64> {
        let mut next_ms = now_ms;
        let mut ends_ms: Vec<u64> = Vec::with_capacity(self.seals.len());
        for seal in self.seals.values().rev() {
            if seal.last_ms <= now_ms || level < Level::SECOND {
                next_ms = seal.last_ms;
            }
            ends_ms.push(next_ms);
        }
        ends_ms.reverse();
        ends_ms
    }

    /// Sets what the head row of a snapshot stores. The records, seals and signatures have their own rows.
    pub(crate) fn restore(&mut self, head: Head, next_seq: u64, checkpoint: Checkpoint, turns: &[u64]) {
        self.head = head;
        self.next_seq = next_seq;
        self.checkpoint = checkpoint;
        self.turns = turns.iter().copied().collect();
    }

    pub(crate) fn restore_record(&mut self, seq: u64, bytes: Arc<[u8]>) {
        self.open.insert(seq, bytes);
    }

    pub(crate) fn restore_seal(&mut self, segment: u64, seal: Seal) {
        self.seals.insert(segment, seal);
    }

    pub(crate) fn restore_signature(&mut self, key: (u64, NodeId), signature: HeadSignature) {
        self.signatures.insert(key, Arc::new(signature));
    }

    pub(crate) fn seal_table(&self) -> &OrdMap<u64, Seal> {
        &self.seals
    }

    pub(crate) fn signature_table(&self) -> &OrdMap<(u64, NodeId), Arc<HeadSignature>> {
        &self.signatures
    }

    pub(crate) fn append(&mut self, stamp: Stamp, entry: Entry, isolated: Option<Isolated>) {
        let seq = self.next_seq;
        let at_ms = stamp.ms;
        let bytes = AuditRecord {
            seq,
            at_ms,
            entry,
            isolated,
        }
        .to_bytes();
        self.head = next_head(&self.head, &bytes);
        self.open.insert(seq, bytes);
        self.next_seq += 1;
        if self.next_seq.is_multiple_of(limits::RECORDS_PER_SEGMENT) {
            self.close_segment(stamp);
        }
    }

    /// Notes that the next record has an earlier time than the ones before.
    pub(crate) fn turn_back(&mut self) {
        self.turns.insert(self.next_seq);
        if self.turns.len() > limits::TIMES_TURNED_BACK {
            self.turns.remove_min();
        }
    }

    /// Stores a signature; of the node's others, keeps the newest and the checkpoint's.
    pub(crate) fn sign(&mut self, records: u64, node: NodeId, signature: HeadSignature) {
        self.signatures.insert((records, node), Arc::new(signature));
        self.keep_needed_signatures();
    }

    pub(crate) fn drop_signatures_of(&mut self, node: NodeId) {
        self.keep_signatures(|_, signer| signer != node);
    }

    /// Drops all segments before the checkpoint.
    pub(crate) fn prune(&mut self, checkpoint: Checkpoint) {
        self.checkpoint = checkpoint;
        let (_, at, kept) = self.seals.split_lookup(&checkpoint.segment);
        self.seals = kept;
        if let Some(seal) = at {
            self.seals.insert(checkpoint.segment, seal);
        }
        self.turns = self.turns.clone().split(&checkpoint.first_seq()).1;
        self.keep_needed_signatures();
    }

    /// Drops the segments before this one, and all signatures: they belong to the previous cluster.
    pub(crate) fn begin_at(&mut self, segment: u64) {
        let segment = segment.clamp(self.checkpoint.segment, self.open_segment());
        let head = self.base(segment).expect("invariant: a kept segment has a base");
        self.prune(Checkpoint { segment, head });
        self.signatures = OrdMap::new();
    }

    pub(crate) fn take_closed(&mut self) -> Vec<Arc<Segment>> {
        std::mem::take(&mut self.closed)
    }

    fn keep_needed_signatures(&mut self) {
        let checkpoint = self.checkpoint.first_seq();
        let signed = self.signatures.keys();
        let newest: OrdMap<NodeId, u64> = signed.map(|(records, node)| (*node, *records)).collect();
        self.keep_signatures(|records, node| records == checkpoint || newest.get(&node) == Some(&records));
    }

    /// There are only two per node, so the table is rebuilt.
    fn keep_signatures(&mut self, needed: impl Fn(u64, NodeId) -> bool) {
        let all = self.signatures.iter();
        let kept = all.filter(|((records, node), _)| needed(*records, *node));
        self.signatures = kept.map(|(key, signature)| (*key, signature.clone())).collect();
    }

    fn close_segment(&mut self, stamp: Stamp) {
        let number = self.open_segment() - 1;
        let base = self
            .base(number)
            .expect("invariant: a segment is open after the one before it");
        let records: Vec<_> = std::mem::take(&mut self.open).values().cloned().collect();
        let seal = Seal {
            head: self.head,
            last_ms: stamp.ms,
            bytes: records.iter().map(|record| record.len() as u64).sum(),
        };
        self.seals.insert(number, seal);
        self.closed
            .push(Arc::new(Segment::new(number, base, self.head, records)));
    }
}

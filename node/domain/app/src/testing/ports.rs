//! The clock, randomness, audit archive, signer and message gateways of tests.

use std::collections::BTreeMap;
use std::io;
use std::ops::Range;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering};
use std::time::Duration;

use async_trait::async_trait;
use parking_lot::Mutex;
use quorate_core::audit::{AuditRecord, Chain, Head, HeadSignature, Segment, head_statement};
use quorate_core::limits::RECORDS_PER_SEGMENT;
use quorate_core::{Channel, Gateway, GatewayId, NodeId, Report, TokenId};
use quorate_message::{FieldError, msg};
use sha2::{Digest, Sha256};
use strum::IntoEnumIterator;
use tokio::time::Instant;
use zeroize::Zeroizing;

use super::TestReplica;
use crate::audit::index_keys;
use crate::ports::{
    ArchiveStatus, AuditArchive, Clock, CustomTemplates, Delivery, Entropy, ExaminedStep, GatewayRequest,
    GatewayStanding, HeadSigner, LoginCount, LoginStatistics, Message, Notifier, Order, Preview, ReadGateway,
    ShownGateway, StatisticsStatus, WrittenText,
};

/// A wall clock that stands still until a test moves it.
pub(crate) struct TestClock(AtomicU64);

impl TestClock {
    /// A full hour of the day, at the beginning of a 30 s timestep.
    pub(crate) fn new() -> Self {
        Self(AtomicU64::new(1_800_000_000_000))
    }

    pub(crate) fn advance_ms(&self, ms: u64) {
        self.0.fetch_add(ms, Ordering::Relaxed);
    }

    /// Someone sets it right after it was ahead.
    pub(crate) fn turn_back_ms(&self, ms: u64) {
        self.0.fetch_sub(ms, Ordering::Relaxed);
    }
}

impl Clock for TestClock {
    fn now_ms(&self) -> u64 {
        self.0.load(Ordering::Relaxed)
    }
}

/// SplitMix64: the same numbers in every run.
pub(crate) struct TestEntropy(pub(crate) AtomicU64);

impl Entropy for TestEntropy {
    fn fill(&self, bytes: &mut [u8]) {
        for chunk in bytes.chunks_mut(8) {
            let mut z = self.0.fetch_add(0x9e37_79b9_7f4a_7c15, Ordering::Relaxed);
            z = (z ^ (z >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
            z = (z ^ (z >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
            chunk.copy_from_slice(&(z ^ (z >> 31)).to_be_bytes()[..chunk.len()]);
        }
    }
}

/// Closed segments in memory, with an index that tests control.
#[derive(Default)]
pub(crate) struct TestArchive {
    pub(crate) segments: Mutex<BTreeMap<u64, Arc<Segment>>>,
    pub(crate) indexed: Mutex<Vec<Range<u64>>>,
    /// Makes reading the index fail.
    pub(crate) index_is_damaged: AtomicBool,
    /// How many segments were read as a whole.
    pub(crate) reads: AtomicU64,
    /// The keys of each record, stored when they are first computed.
    keys_of_records: Mutex<BTreeMap<u64, Vec<u64>>>,
}

impl TestArchive {
    /// Takes over the segments that the replica has closed.
    pub(crate) fn of(replica: &TestReplica) -> Arc<Self> {
        let shelf = Arc::new(TestArchive::default());
        shelf.take_from(replica);
        shelf
    }

    pub(crate) fn take_from(&self, replica: &TestReplica) {
        let closed = replica.take_closed_segments().into_iter();
        let mut segments = self.segments.lock();
        segments.extend(closed.map(|segment| (segment.number(), segment)));
    }
}

impl AuditArchive for TestArchive {
    fn segment(&self, number: u64) -> io::Result<Arc<Segment>> {
        self.reads.fetch_add(1, Ordering::Relaxed);
        let segments = self.segments.lock();
        segments.get(&number).cloned().ok_or(io::ErrorKind::NotFound.into())
    }

    fn record(&self, seq: u64) -> io::Result<AuditRecord> {
        let segments = self.segments.lock();
        let segment = segments.get(&(seq / RECORDS_PER_SEGMENT));
        let segment = segment.ok_or(io::ErrorKind::NotFound)?;
        let place = (seq % RECORDS_PER_SEGMENT) as usize;
        Ok(AuditRecord::from_bytes(&segment.records()[place]).unwrap())
    }

    fn indexed(&self) -> Vec<Range<u64>> {
        self.indexed.lock().clone()
    }

    fn search(
        &self,
        range: Range<u64>,
        keys: &[u64],
        order: Order,
        visit: &mut dyn FnMut(u64) -> bool,
    ) -> io::Result<()> {
        let covers = |span: &Range<u64>| span.start <= range.start && range.end <= span.end;
        assert!(self.indexed.lock().iter().any(covers));
        if self.index_is_damaged.load(Ordering::Relaxed) {
            return Err(io::ErrorKind::InvalidData.into());
        }
        let mut own_keys = self.keys_of_records.lock();
        let mut has_all = |seq: &u64| {
            let own = own_keys.entry(*seq).or_insert_with(|| {
                self.record(*seq)
                    .map(|record| index_keys(&record).collect())
                    .unwrap_or_default()
            });
            keys.iter().all(|key| own.contains(key))
        };
        let found: Vec<u64> = range.filter(|seq| has_all(seq)).collect();
        match order {
            Order::OldestFirst => found.into_iter().all(visit),
            Order::NewestFirst => found.into_iter().rev().all(visit),
        };
        Ok(())
    }

    fn standing(&self, chain: &Chain) -> ArchiveStatus {
        ArchiveStatus {
            segments: chain.seals().count() as u64,
            ..ArchiveStatus::default()
        }
    }
}

/// Signs with a digest, which is enough to tell who signed.
pub(crate) struct TestSigner(pub(crate) NodeId);

impl TestSigner {
    fn signature(node: NodeId, records: u64, head: &Head) -> HeadSignature {
        let statement = head_statement(&[7; 16], records, head);
        let signature: [u8; 32] = Sha256::digest([&statement[..], &node.0.to_be_bytes()].concat()).into();
        HeadSignature {
            signature: signature.into(),
            certificate: node.0.to_be_bytes().into(),
        }
    }
}

impl HeadSigner for TestSigner {
    fn sign(&self, records: u64, head: &Head) -> Option<HeadSignature> {
        Some(Self::signature(self.0, records, head))
    }

    fn signer(&self, records: u64, head: &Head, signature: &HeadSignature) -> Option<NodeId> {
        let node = NodeId(u64::from_be_bytes(signature.certificate.as_ref().try_into().ok()?));
        (*signature == Self::signature(node, records, head)).then_some(node)
    }
}

/// Collects messages instead of sending them.
#[derive(Default)]
pub(crate) struct TestNotifier {
    sent: Mutex<Vec<Message>>,
    fails: AtomicBool,
    postponed: AtomicUsize,
}

impl TestNotifier {
    /// Makes all gateways fail from now on.
    pub(crate) fn fail(&self) {
        self.fails.store(true, Ordering::Relaxed);
    }

    /// Makes all gateways refuse the next messages, but only for now.
    pub(crate) fn postpone(&self, messages: usize) {
        self.postponed.store(messages, Ordering::Relaxed);
    }

    /// The messages since the last call, after everything in progress has arrived here.
    pub(crate) async fn take(&self) -> Vec<Message> {
        for _ in 0..20 {
            tokio::task::yield_now().await;
        }
        std::mem::take(&mut self.sent.lock())
    }
}

#[async_trait]
impl Notifier for TestNotifier {
    fn read(&self, asked: &GatewayRequest<'_>, _former: Option<&[u8]>) -> Result<ReadGateway, Vec<FieldError>> {
        Ok(ReadGateway {
            channels: asked
                .channels
                .map_or_else(|| Channel::iter().collect(), <[Channel]>::to_vec),
            kept: Zeroizing::new(asked.settings.to_vec()),
            at_once: None,
            daily_limit: None,
            level: None,
            redirected: Vec::new(),
        })
    }

    fn shown(&self, kept: &[u8]) -> ShownGateway {
        ShownGateway {
            settings: kept.to_vec(),
            ..ShownGateway::default()
        }
    }

    async fn test(&self, _: &[Arc<Gateway>], _: GatewayId, _: (Channel, &str), _: Instant) -> Vec<ExaminedStep> {
        Vec::new()
    }

    fn standing(&self, _: &Gateway) -> GatewayStanding {
        GatewayStanding::default()
    }

    fn check_text(&self, asked: &WrittenText) -> Result<Vec<FieldError>, Vec<FieldError>> {
        match asked.text.contains("{code}") {
            true => Ok(Vec::new()),
            false => Err(vec![FieldError::new("text", msg::has_no_code("{code}"), None)]),
        }
    }

    fn built_in_texts(&self) -> Vec<WrittenText> {
        vec![WrittenText {
            purpose: Default::default(),
            channel: Channel::Sms,
            language: "en".to_owned(),
            subject: String::new(),
            text: "Code {code}".to_owned(),
        }]
    }

    fn preview(
        &self,
        wording: &CustomTemplates,
        _: quorate_core::TextPurpose,
        channel: Channel,
        language: &str,
    ) -> Result<Preview, String> {
        let mut texts = wording.texts.iter().rev();
        let found = texts.find(|text| text.channel == channel && *text.language == *language);
        let text = found.ok_or("nothing")?;
        Ok(Preview {
            language: text.language.to_string(),
            subject: text.subject.to_string(),
            text: text.text.to_string(),
            segments: None,
            html: None,
            placeholders: &[],
        })
    }

    async fn send(
        &self,
        _: &[Arc<Gateway>],
        allowed: &[GatewayId],
        _: &CustomTemplates,
        message: &Message,
        _deadline: Instant,
    ) -> Delivery {
        self.sent.lock().push(message.clone());
        let less = |left: usize| left.checked_sub(1);
        let is_postponed = self
            .postponed
            .try_update(Ordering::Relaxed, Ordering::Relaxed, less)
            .is_ok();
        let is_recipient_refused = message.address.starts_with("unknown");
        let report = match is_postponed || is_recipient_refused || self.fails.load(Ordering::Relaxed) {
            true => Report::Failed,
            false => Report::Sent {
                gateway: allowed.first().copied(),
            },
        };
        Delivery {
            report,
            attempts: 1,
            is_recipient_refused,
            retry_after: is_postponed.then_some(Duration::from_secs(2)),
        }
    }
}

/// Statistics that never change.
#[derive(Default)]
pub(crate) struct TestStatistics {
    pub(crate) counts: Vec<LoginCount>,
    /// When each token was last used.
    pub(crate) uses: BTreeMap<TokenId, u64>,
    pub(crate) logins: BTreeMap<quorate_core::UserId, u64>,
}

impl LoginStatistics for TestStatistics {
    fn counts(&self, hours: Range<u64>, visit: &mut dyn FnMut(LoginCount) -> bool) -> io::Result<()> {
        let mut counts = self.counts.iter().filter(|count| hours.contains(&count.hour));
        counts.all(|count| visit(*count));
        Ok(())
    }

    fn risk_counts(&self, _hours: Range<u64>) -> std::io::Result<crate::RiskCounts> {
        Ok(Default::default())
    }

    fn token_used_ms(&self, token: TokenId) -> io::Result<Option<u64>> {
        Ok(self.uses.get(&token).copied())
    }

    fn token_uses(&self) -> io::Result<Vec<(TokenId, u64)>> {
        Ok(self.uses.clone().into_iter().collect())
    }

    fn active_users(&self) -> io::Result<Vec<crate::ActiveUsers>> {
        Ok(Vec::new())
    }

    fn user_logins(&self) -> io::Result<Vec<(quorate_core::UserId, u64)>> {
        Ok(self.logins.clone().into_iter().collect())
    }

    fn object_used_ms(&self, object: quorate_core::audit::Object) -> io::Result<Option<u64>> {
        Ok(match object {
            quorate_core::audit::Object::User(user) => self.logins.get(&user).copied(),
            _ => None,
        })
    }

    fn standing(&self) -> StatisticsStatus {
        StatisticsStatus::default()
    }
}

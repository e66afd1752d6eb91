//! Maintains the archive in the background, in small steps: removes segments that the retention rule no longer keeps,
//! fetches missing or damaged ones from other nodes by their hash, checks those that were not read yet, and adds those
//! to the index that are not in it.
//!
//! A node with a full disk accepts no entries, so it would never learn that segments were dropped. It asks the leader.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use parking_lot::Mutex;
use quorate_app::jobs;
use quorate_core::audit::{Chain, Head};
use quorate_raft::Raft;
use tokio::time::Instant;

use crate::answers::Topic;
use crate::limits::{CARE_INTERVAL, CHECK_INTERVAL, FETCH_AGAIN, SEGMENT_FETCH_MS};
use crate::peer::{PieceRequest, piece_of};
use crate::{Archive, Published};

/// The other nodes, as a source of segments.
#[async_trait]
pub trait SegmentPeers: Send + Sync + 'static {
    /// The nodes that can be asked.
    fn others(&self) -> Vec<u64>;

    /// Sends a request to one of them; none if it does not answer in time.
    async fn ask(&self, node: u64, question: Bytes) -> Option<Bytes>;

    /// Whether this node's disk is too full to accept anything from them.
    fn is_disk_full(&self) -> bool {
        false
    }

    /// The first segment that the leader keeps; none if it does not answer.
    async fn first_kept_by_leader(&self) -> Option<u64> {
        None
    }
}

#[async_trait]
impl SegmentPeers for Raft {
    fn others(&self) -> Vec<u64> {
        self.nodes().into_keys().filter(|id| *id != self.id()).collect()
    }

    async fn ask(&self, node: u64, question: Bytes) -> Option<Bytes> {
        let deadline = Instant::now() + Duration::from_millis(SEGMENT_FETCH_MS);
        Raft::ask(self, node, Topic::Segment.question(&question), deadline).await
    }

    fn is_disk_full(&self) -> bool {
        self.disk().short
    }

    async fn first_kept_by_leader(&self) -> Option<u64> {
        let leader = self.leader().filter(|leader| *leader != self.id())?;
        let deadline = Instant::now() + CARE_INTERVAL;
        let answer = Raft::ask(self, leader, Topic::FirstKept.question(&[]), deadline).await?;
        answer[..].try_into().ok().map(u64::from_be_bytes)
    }
}

/// Maintains one node's archive.
pub struct ArchiveMaintenance {
    archive: Arc<Archive>,
    published: Arc<Published>,
    peers: Arc<dyn SegmentPeers>,
    times: Mutex<Times>,
}

struct Times {
    /// No node had a missing segment: do not ask again before then.
    fetch_again: Instant,
    /// When to read and check every file again.
    check_again: Instant,
}

impl ArchiveMaintenance {
    /// Maintains this archive, by the heads in the published state.
    pub fn new(archive: Arc<Archive>, published: Arc<Published>, peers: Arc<dyn SegmentPeers>) -> Self {
        let now = Instant::now();
        ArchiveMaintenance {
            archive,
            published,
            peers,
            times: Mutex::new(Times {
                fetch_again: now,
                check_again: now + CHECK_INTERVAL,
            }),
        }
    }

    /// Runs forever. Rests as long as it has worked, so that it takes at most half of one processor.
    pub async fn run(&self) {
        loop {
            let begun = Instant::now();
            match self.step().await {
                true => jobs::pause(begun.elapsed()).await,
                false => jobs::pause(CARE_INTERVAL).await,
            }
        }
    }

    /// One small step. False when there is nothing to do now.
    pub async fn step(&self) -> bool {
        if let Err(error) = self.prune().await {
            tracing::warn!(%error, "could not remove audit segments that are no longer kept");
        }
        // Both write files, which must not use up the reserve.
        !self.peers.is_disk_full() && (self.fetch_one().await || self.check_next().await)
    }

    /// Not the whole state: while anybody has that, applying an entry has to copy what it changes.
    fn chain(&self) -> Chain {
        self.published.state().audit().clone()
    }

    async fn prune(&self) -> std::io::Result<()> {
        let mut first_kept = self.published.state().audit().checkpoint().segment;
        if self.peers.is_disk_full() {
            first_kept = first_kept.max(self.peers.first_kept_by_leader().await.unwrap_or(0));
        }
        let archive = self.archive.clone();
        blocking(move || archive.prune(first_kept)).await
    }

    /// Fetches one missing segment. True if that succeeded.
    async fn fetch_one(&self) -> bool {
        let chain = self.chain();
        let missing = self.archive.missing(&chain);
        if missing.is_empty() || Instant::now() < self.times.lock().fetch_again {
            return false;
        }
        for number in &missing {
            let (Some(base), Some(seal)) = (chain.base(*number), chain.seal(*number)) else {
                continue;
            };
            if self.fetch(*number, base, seal.head).await {
                return true;
            }
        }
        tracing::info!(
            missing = missing.len(),
            "no other node has the missing audit segments yet; asking again later"
        );
        self.times.lock().fetch_again = Instant::now() + FETCH_AGAIN;
        false
    }

    /// Fetches the segment with this head from the first node that has it. True if there was one.
    async fn fetch(&self, number: u64, base: Head, head: Head) -> bool {
        for peer in self.peers.others() {
            let Some(bytes) = self.bytes_from(peer, number, head).await else {
                continue;
            };
            let archive = self.archive.clone();
            match blocking(move || archive.adopt(number, base, head, &bytes)).await {
                Ok(()) => {
                    tracing::info!(segment = number, from = peer, "fetched an audit segment");
                    return true;
                }
                Err(error) => {
                    tracing::warn!(segment = number, from = peer, %error, "rejected an audit segment of another node");
                }
            }
        }
        false
    }

    /// In pieces, because a frame between nodes is smaller than the largest segment.
    async fn bytes_from(&self, peer: u64, number: u64, head: Head) -> Option<Vec<u8>> {
        let mut bytes = Vec::new();
        loop {
            let offset = bytes.len() as u32;
            let question = PieceRequest { number, head, offset };
            let answer = self.peers.ask(peer, question.to_bytes()).await?;
            let (total, piece) = piece_of(&answer)?;
            bytes.extend_from_slice(piece);
            match bytes.len().cmp(&total) {
                std::cmp::Ordering::Equal => return Some(bytes),
                std::cmp::Ordering::Less if !piece.is_empty() => {}
                _ => return None,
            }
        }
    }

    async fn check_next(&self) -> bool {
        {
            let mut times = self.times.lock();
            if Instant::now() >= times.check_again {
                times.check_again = Instant::now() + CHECK_INTERVAL;
                self.archive.check_all_again();
            }
        }
        let (archive, chain) = (self.archive.clone(), self.chain());
        match blocking(move || archive.check_next(&chain)).await {
            Ok(worked) => worked,
            Err(error) => {
                tracing::warn!(%error, "could not check or index an audit segment");
                // Damage was recorded, and is repaired in the next step; what cannot be written has to wait.
                error.kind() == std::io::ErrorKind::InvalidData
            }
        }
    }
}

async fn blocking<T: Send + 'static>(work: impl FnOnce() -> std::io::Result<T> + Send + 'static) -> std::io::Result<T> {
    match quorate_app::run_blocking(work).await {
        Ok(result) => result,
        Err(_) => Err(std::io::Error::other("the runtime is shutting down")),
    }
}

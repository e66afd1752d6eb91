//! Reading the audit (list, follow, verify, export), and maintaining it: heads are signed, and old records are pruned
//! by the retention rule. What summarises or describes its records, such as login statistics, belongs here too.
//!
//! The newest records are part of the replicated state. Older ones are in closed segments behind the [`AuditArchive`]
//! port, which also finds them by user, client, result and time. This module presents them as one sequence of numbered
//! records without gaps.
//!
//! Caveat: every call works on one snapshot of the state and reads nothing that this node has not applied.

mod actor;
mod class;
mod failure_spike;
mod filter;
mod growth;
mod journal;
mod keeper;
mod keys;
mod period;
mod scoped;
mod search;
pub(crate) mod signals;
pub(crate) mod statistics;
#[cfg(test)]
mod tests;
#[cfg(test)]
mod turned_tests;
mod verify;
mod walk;

use std::io;
use std::ops::Range;
use std::sync::Arc;

use quorate_core::audit::{AuditRecord, ChainFault, Head, HeadSignature, Segment};
use quorate_core::command::ClockJump;
use quorate_core::limits::RECORDS_PER_SEGMENT;
use quorate_core::{NodeId, State};
use tokio::time::{Instant, timeout_at};

pub use self::actor::{actor_id, actor_of};
pub use self::class::{CONFIGURATION, INVITATION, class_of};
pub use self::failure_spike::FailureSpike;
pub use self::filter::{AuditFilter, audited_user};
pub use self::growth::AuditGrowth;
pub use self::keeper::AuditKeeper;
pub use self::keys::{INDEX_VERSION, index_keys};
pub use self::period::AuditGap;
pub use self::scoped::HIDDEN_ACTOR;
use self::search::Search;
pub use self::verify::{SignedHead, VerifiedAudit};
use self::walk::Walk;
use crate::limits;
use crate::ports::{ArchiveStatus, AuditArchive, HeadSigner, Order, Replica};

/// The audit of the cluster as this node holds it.
#[derive(Clone)]
pub struct AuditReader {
    replica: Arc<dyn Replica>,
    archive: Arc<dyn AuditArchive>,
    signer: Arc<dyn HeadSigner>,
    node: NodeId,
}

/// Which records to list.
#[derive(Debug, Clone)]
pub struct AuditQuery {
    pub filter: AuditFilter,
    /// Only records with these numbers.
    pub range: Range<u64>,
    pub order: Order,
    /// Maximum number of records to return, up to [`limits::AUDIT_PAGE_MAX`].
    pub limit: usize,
    /// When to stop searching if no index helps.
    pub deadline: Instant,
}

/// One page of a listing, in the requested order.
#[derive(Debug, Clone, PartialEq)]
pub struct AuditPage {
    pub records: Vec<AuditRecord>,
    /// Where to continue: the part of the range that was not searched. Empty after the last page.
    pub left: Range<u64>,
    /// Records that could not be read on this node; they are being fetched from other nodes.
    pub unavailable: u64,
}

/// How many records match a filter.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct AuditCount {
    pub records: u64,
    /// False if there may be more: the time ran out, or a part cannot be read on this node.
    pub is_complete: bool,
}

/// The status of the audit on this node.
#[derive(Debug, Clone)]
pub struct LocalAuditStatus {
    /// The state that this status describes.
    pub state: Arc<State>,
    pub archive: ArchiveStatus,
    /// Signed heads, each with the result of checking its signature.
    pub signed: Vec<SignedHead>,
}

/// The current head with this node's signature, for safe-keeping elsewhere.
#[derive(Debug, Clone)]
pub struct CurrentHead {
    pub records: u64,
    pub head: Head,
    pub node: NodeId,
    /// `None` if this node has no signing key.
    pub signature: Option<HeadSignature>,
}

/// Why the audit cannot be read.
#[derive(Debug, thiserror::Error)]
pub enum AuditError {
    /// A closed segment is missing or damaged on this node. It is being fetched from another node.
    #[error("audit segment {number} cannot be read on this node")]
    Segment {
        number: u64,
        #[source]
        source: io::Error,
    },
    #[error("the audit archive cannot be read")]
    Archive(#[from] io::Error),
    #[error("an audit record cannot be read")]
    Record(#[from] quorate_core::Undecodable),
    /// The chain is not intact: something was deleted, edited or moved.
    #[error("the audit chain is broken: {0}")]
    Chain(#[from] ChainFault),
}

impl AuditReader {
    #[must_use]
    pub fn new(
        replica: Arc<dyn Replica>,
        archive: Arc<dyn AuditArchive>,
        signer: Arc<dyn HeadSigner>,
        node: NodeId,
    ) -> Self {
        Self {
            replica,
            archive,
            signer,
            node,
        }
    }

    /// A reader of this replica's state. If that is filtered, so are the records.
    #[must_use]
    pub fn on(&self, replica: Arc<dyn Replica>) -> Self {
        Self {
            replica,
            ..self.clone()
        }
    }

    /// The current head, signed by this node.
    #[must_use]
    pub fn head(&self) -> CurrentHead {
        let state = self.replica.state();
        let (records, head) = (state.audit().next_seq(), state.audit().head());
        CurrentHead {
            records,
            head,
            node: self.node,
            signature: self.signer.sign(records, &head),
        }
    }

    /// The head over the first `records` records; none if this node cannot read the last of them.
    pub(crate) async fn head_over(&self, records: u64) -> Option<Head> {
        let last = records.checked_sub(1)?;
        let segment = self.segment(last / RECORDS_PER_SEGMENT).await.ok()??;
        let place = usize::try_from(last % RECORDS_PER_SEGMENT).ok()?;
        blocking(move || Ok(segment.head_after(place))).await.ok()?
    }

    /// The status of the audit on this node.
    #[must_use]
    pub fn standing(&self) -> LocalAuditStatus {
        let state = self.replica.state();
        LocalAuditStatus {
            archive: self.archive.standing(state.audit()),
            signed: verify::signed_heads(state.audit(), &*self.signer),
            state,
        }
    }

    /// How much of the audit is on this node. Cheap enough to call with every listing.
    #[must_use]
    pub fn archive_standing(&self) -> ArchiveStatus {
        self.archive.standing(self.replica.state().audit())
    }

    /// The time of the oldest record that is kept, in ms since 1970; none if this node cannot read it.
    pub async fn oldest_ms(&self) -> Option<u64> {
        let first = self.replica.state().audit().checkpoint().segment;
        let segment = self.segment(first).await.ok()??;
        let oldest = AuditRecord::from_bytes(segment.records().first()?).ok()?;
        Some(oldest.at_ms)
    }

    /// Lists records.
    ///
    /// # Errors
    /// [`AuditError`].
    pub async fn list(&self, query: AuditQuery) -> Result<AuditPage, AuditError> {
        loop {
            let walk = self.walk();
            let begins = walk.records().start;
            let asked = query.clone();
            let page = blocking(move || list(&walk, &asked)).await?;
            // Segments that were pruned while they were being read do not count as missing: list again.
            let pruned = self.replica.state().audit().checkpoint().first_seq() != begins;
            if page.unavailable == 0 || !pruned {
                return Ok(page);
            }
        }
    }

    /// Counts the matching records before number `end`.
    ///
    /// # Errors
    /// [`AuditError`].
    pub async fn count(&self, filter: AuditFilter, end: u64, deadline: Instant) -> Result<AuditCount, AuditError> {
        let walk = self.walk();
        let deadline = match walk.is_filtered() {
            true => deadline.min(Instant::now() + limits::SCOPED_AUDIT_COUNT),
            false => deadline,
        };
        blocking(move || {
            let search = Search {
                walk: &walk,
                filter: &filter,
                keys: filter.keys(),
                order: Order::NewestFirst,
                limit: usize::MAX,
                deadline: deadline.into_std(),
            };
            search.count(end)
        })
        .await
    }

    /// Waits until there are matching records from number `from` on, at most until `deadline`, and returns them, oldest
    /// first. If there are none by then, the page is empty; call again from the start of its `left`.
    ///
    /// # Errors
    /// [`AuditError`].
    pub async fn follow(
        &self,
        from: u64,
        filter: AuditFilter,
        limit: usize,
        deadline: Instant,
    ) -> Result<AuditPage, AuditError> {
        let mut applied = self.replica.applied();
        let mut from = from;
        loop {
            applied.mark_unchanged();
            let query = AuditQuery {
                filter: filter.clone(),
                range: from..u64::MAX,
                order: Order::OldestFirst,
                limit,
                deadline: deadline.max(Instant::now() + limits::AUDIT_LOOK),
            };
            let page = self.list(query).await?;
            if !page.records.is_empty() || !page.left.is_empty() {
                return Ok(page);
            }
            from = from.max(page.left.start);
            // The deadline has passed, or the replica is shutting down.
            if !matches!(timeout_at(deadline, applied.changed()).await, Ok(Ok(()))) {
                return Ok(page);
            }
        }
    }

    /// Where the time in the audit jumped beyond this one, since it was last turned back. `None` if that is unknown.
    ///
    /// # Errors
    /// [`AuditError`].
    pub(crate) async fn leap(&self, beyond_ms: u64) -> Result<Option<ClockJump>, AuditError> {
        let walk = self.walk();
        blocking(move || walk.leap(beyond_ms)).await
    }

    /// Recomputes the whole chain, compares it with a head known from elsewhere, or else with the one in the state, and
    /// checks every signed head.
    ///
    /// # Errors
    /// [`AuditError::Chain`] for the first place where the chain is broken.
    pub async fn verify(&self, expected_head: Option<Head>) -> Result<VerifiedAudit, AuditError> {
        let (walk, signer) = (self.walk(), self.signer.clone());
        blocking(move || verify::verify(&walk, expected_head, &*signer)).await
    }

    /// A segment as it is stored on every node, for export to an auditor; the open segment as it is now.
    ///
    /// # Errors
    /// [`AuditError`]. `None` if there is no such segment.
    pub async fn segment(&self, number: u64) -> Result<Option<Arc<Segment>>, AuditError> {
        let walk = self.walk();
        let chain = walk.chain();
        if number == chain.open_segment() {
            return Ok(Some(Arc::new(chain.open_as_segment())));
        }
        if chain.seal(number).is_none() {
            return Ok(None);
        }
        blocking(move || walk.segment(number).map(Some)).await
    }

    fn walk(&self) -> Walk {
        Walk::new(self.replica.state(), Arc::clone(&self.archive))
    }
}

fn list(walk: &Walk, query: &AuditQuery) -> Result<AuditPage, AuditError> {
    let search = Search {
        walk,
        filter: &query.filter,
        keys: query.filter.keys(),
        order: query.order,
        limit: query.limit.min(limits::AUDIT_PAGE_MAX),
        deadline: query.deadline.into_std(),
    };
    search.run(query.range.clone())
}

/// Reading segments and decoding thousands of records would block the threads that serve requests.
async fn blocking<T: Send + 'static>(
    read: impl FnOnce() -> Result<T, AuditError> + Send + 'static,
) -> Result<T, AuditError> {
    match crate::run_blocking(read).await {
        Ok(result) => result,
        Err(_) => Err(io::Error::other("the runtime is shutting down").into()),
    }
}

use minicbor::{Decode, Encode};

use crate::{limits, values::ids::Revision};

/// How much of the audit is kept; by default, everything. Whole segments are dropped, the oldest first, and never the
/// open one.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Encode, Decode)]
pub struct Retention {
    /// Segments whose newest record is older than this are dropped, in ms.
    #[n(0)]
    pub max_age_ms: Option<u64>,
    /// The oldest segment is dropped while the records of closed segments take more bytes than this.
    #[n(1)]
    pub max_bytes: Option<u64>,
    /// Set by every change.
    #[n(2)]
    pub revision: Revision,
}

impl Retention {
    /// Whether a record of this time has outlived the maximum age by more than a day, because its segment is not due.
    pub fn is_exceeded_by(&self, record_ms: u64, now_ms: u64) -> bool {
        let age_ms = now_ms.saturating_sub(record_ms);
        self.max_age_ms
            .is_some_and(|max_ms| age_ms > max_ms.saturating_add(limits::DAY_MS))
    }
}

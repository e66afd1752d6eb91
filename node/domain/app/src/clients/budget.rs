//! Limits how many rejects of one client and source address get their own log entry.
//!
//! Every reject is committed with its audit record, whether or not the user exists, until a flood has used up the
//! budget of its client and source. After that, rejects that do not count towards a lockout (an unknown name, a locked
//! user, a used code, …) are answered locally, delayed as long as a commit takes, and audited in one summary per
//! interval. Wrong codes and wrong passwords of known users are always committed, and so are passwords that a directory
//! refused: an uncounted guess would be a free one, and they soon end in a lockout or a delay anyway. During a
//! long delay no password can succeed, so wrong ones then need budget too.
//!
//! Pure: time is an argument.

use std::collections::HashMap;
use std::net::{IpAddr, Ipv6Addr};

use quorate_core::ClientId;
use quorate_pacing::{Buckets, Rate};

use crate::limits;

/// Client and source address.
pub(crate) type BudgetKey = (ClientId, IpAddr);

/// Rejects since the last summary that were not committed.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Uncommitted {
    pub(crate) rejects: u64,
    pub(crate) from_ms: u64,
    pub(crate) to_ms: u64,
}

/// The budgets of all clients and sources.
#[derive(Debug)]
pub(crate) struct Budgets {
    buckets: Buckets<BudgetKey>,
    uncommitted: HashMap<BudgetKey, Uncommitted>,
}

const RATE: Rate = Rate::per_second(limits::REJECTS_PER_SECOND).with_burst(limits::REJECT_BURST);

impl Default for Budgets {
    fn default() -> Self {
        Self {
            buckets: Buckets::new(RATE, limits::BUDGETS),
            uncommitted: HashMap::new(),
        }
    }
}

impl Budgets {
    /// Takes one reject out of the budget. False if the budget is used up.
    pub(crate) fn take(&mut self, key: BudgetKey, now_ms: u64) -> bool {
        self.buckets.take(key, now_ms)
    }

    /// Counts a reject that is not committed. If too many sources flood at once, further sources of a client are
    /// counted together under the unspecified address.
    pub(crate) fn note_uncommitted(&mut self, key: BudgetKey, now_ms: u64) {
        let crowded = self.uncommitted.len() >= limits::SUMMARIES && !self.uncommitted.contains_key(&key);
        let source = if crowded { Ipv6Addr::UNSPECIFIED.into() } else { key.1 };
        let noted = self.uncommitted.entry((key.0, source)).or_insert(Uncommitted {
            rejects: 0,
            from_ms: now_ms,
            to_ms: now_ms,
        });
        noted.rejects += 1;
        noted.to_ms = noted.to_ms.max(now_ms);
    }

    /// Returns and clears the counts since the last call.
    pub(crate) fn take_uncommitted(&mut self) -> Vec<(BudgetKey, Uncommitted)> {
        self.uncommitted.drain().collect()
    }
}

#[cfg(test)]
mod tests {
    use std::net::Ipv4Addr;

    use super::*;

    fn key(n: u32) -> BudgetKey {
        (ClientId(1), IpAddr::V4(Ipv4Addr::from_bits(n)))
    }

    #[test]
    fn a_burst_is_followed_by_a_rate_and_other_keys_are_unaffected() {
        let mut budgets = Budgets::default();
        let taken = |budgets: &mut Budgets, now_ms| (0..2000).filter(|_| budgets.take(key(1), now_ms)).count();
        assert_eq!(taken(&mut budgets, 0), limits::REJECT_BURST as usize);
        assert_eq!(taken(&mut budgets, 1_000), limits::REJECTS_PER_SECOND as usize);
        assert_eq!(taken(&mut budgets, 500), 0, "the clock has run backwards");
        assert_eq!(taken(&mut budgets, 1_500), limits::REJECTS_PER_SECOND as usize);
        assert!(budgets.take(key(2), 1_000));
    }

    #[test]
    fn the_table_is_bounded_and_newcomers_share_when_it_is_full() {
        let mut budgets = Budgets::default();
        for n in 0..limits::BUDGETS as u32 {
            assert!(budgets.take(key(n), 0));
        }
        let newcomers = (0..10_000).filter(|n| budgets.take(key(1_000_000 + n), 0)).count();
        assert_eq!(newcomers, limits::REJECT_BURST as usize);
        assert_eq!(budgets.buckets.len(), limits::BUDGETS);
        // A second later, the old budgets are full again and are removed.
        assert!(budgets.take(key(1_000_000), 1_000));
        assert_eq!(budgets.buckets.len(), 1);
    }

    #[test]
    fn uncommitted_rejects_are_summarised_once() {
        let mut budgets = Budgets::default();
        for now_ms in [5, 9, 7] {
            budgets.note_uncommitted(key(1), now_ms);
        }
        let summary = Uncommitted {
            rejects: 3,
            from_ms: 5,
            to_ms: 9,
        };
        assert_eq!(budgets.take_uncommitted(), [(key(1), summary)]);
        assert_eq!(budgets.take_uncommitted(), []);
    }
}

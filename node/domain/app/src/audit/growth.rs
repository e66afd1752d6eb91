//! When the audit will fill a disk, if it keeps growing as it has recently.
//!
//! The estimate comes from the seals in the replicated state, so a node has it as soon as it starts.
//!
//! Caveat: only closed segments count, and nothing else that is written to the same disk.

use quorate_core::{Retention, State};

use crate::limits;

/// The audit's size on disk, and its recent growth.
#[derive(Debug, Clone, Copy)]
pub struct AuditGrowth {
    /// Bytes of records in closed segments.
    bytes: u64,
    /// How many of them were added within `within_ms`.
    grown_bytes: u64,
    within_ms: u64,
    retention: Retention,
}

impl AuditGrowth {
    /// The growth up to `now_ms`.
    #[must_use]
    pub fn of(state: &State, now_ms: u64) -> Self {
        let segments = state.audit().seals().map(|(_, seal)| (seal.last_ms, seal.bytes));
        Self::of_segments(segments, *state.retention(), now_ms)
    }

    /// `segments` are the end and the size of each, oldest first.
    fn of_segments(segments: impl Iterator<Item = (u64, u64)>, retention: Retention, now_ms: u64) -> Self {
        let (mut bytes, mut grown_bytes, mut within_ms) = (0, 0, 0);
        for (ended_ms, size) in segments {
            let age_ms = now_ms.saturating_sub(ended_ms);
            bytes += size;
            within_ms = within_ms.max(age_ms);
            if age_ms < limits::AUDIT_GROWTH_WINDOW_MS {
                grown_bytes += size;
            }
        }
        Self {
            bytes,
            grown_bytes,
            within_ms: within_ms.clamp(limits::AUDIT_GROWTH_WINDOW_MIN_MS, limits::AUDIT_GROWTH_WINDOW_MS),
            retention,
        }
    }

    /// The time until the audit has used `free_bytes`, in ms. None if it does not grow, or the retention rule stops it
    /// before.
    #[must_use]
    pub fn fills_in_ms(&self, free_bytes: u64) -> Option<u64> {
        let (grown_bytes, within_ms) = (u128::from(self.grown_bytes), u128::from(self.within_ms));
        let room_bytes = u128::from(free_bytes) * 100 / u128::from(limits::AUDIT_ON_DISK_PERCENT);
        let by_age = self.retention.max_age_ms;
        let by_age = by_age.map(|age_ms| grown_bytes * u128::from(age_ms) / within_ms);
        let mut kept_bytes = by_age.into_iter().chain(self.retention.max_bytes.map(u128::from));
        if kept_bytes.any(|kept| kept <= u128::from(self.bytes) + room_bytes) {
            return None;
        }
        u64::try_from((room_bytes * within_ms).checked_div(grown_bytes)?).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY_MS: u64 = 86_400_000;

    /// Days until 100,000 bytes of records have been added, after one segment of 1,000 bytes on each of these days.
    fn days_left(days: std::ops::RangeInclusive<u64>, max_days: Option<u64>, max_bytes: Option<u64>) -> Option<u64> {
        let retention = Retention {
            max_age_ms: max_days.map(|days| days * DAY_MS),
            max_bytes,
            ..Retention::default()
        };
        let growth = AuditGrowth::of_segments(days.map(|day| (day * DAY_MS, 1_000)), retention, 50 * DAY_MS);
        growth.fills_in_ms(125_000).map(|ms| ms / DAY_MS)
    }

    #[test]
    fn the_last_week_sets_the_pace() {
        assert_eq!(days_left(1..=50, None, None), Some(100));
        assert_eq!(days_left(1..=44, None, None), Some(700));
        assert_eq!(days_left(1..=43, None, None), None);
        assert_eq!(days_left(50..=50, None, None), Some(100), "a burst counts as a day");
    }

    #[test]
    fn only_a_retention_rule_that_fits_the_disk_ends_the_warning() {
        assert_eq!(days_left(1..=50, Some(150), None), None);
        assert_eq!(days_left(1..=50, Some(151), None), Some(100));
        assert_eq!(days_left(1..=50, Some(365), Some(150_000)), None);
        assert_eq!(days_left(1..=50, None, Some(150_001)), Some(100));
    }
}

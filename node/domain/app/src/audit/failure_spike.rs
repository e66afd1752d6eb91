//! A rise in failed logins, and the changes to the configuration just before it.
//!
//! An hour stands out if its share of failures is well above that of the week before. The rise is the last run of such
//! hours that reaches into the last day. If there are too few earlier logins to compare with, as in a new cluster, an
//! hour stands out if at least half of its logins fail.
//!
//! Caveats: statistics count by the hour, so a rise is dated by the first failure of its first hour. A change before a
//! rise need not be its cause.

use std::collections::BTreeMap;
use std::ops::Range;
use std::sync::Arc;

use quorate_core::audit::AuditRecord;
use tokio::time::Instant;

use super::{AuditError, AuditFilter, AuditQuery, AuditReader, CONFIGURATION, blocking};
use crate::limits;
use crate::ports::LoginResult;
use crate::ports::{LoginStatistics, Order};

const HOUR_MS: u64 = 3_600_000;

/// More logins fail than usual.
#[derive(Debug, Clone, PartialEq)]
pub struct FailureSpike {
    /// Whole hours, in ms since 1970. The last may not be over.
    pub during_ms: Range<u64>,
    /// When the first of these failures was recorded, in ms since 1970.
    pub since_ms: u64,
    /// The share of failures in these hours.
    pub percent: u64,
    /// The share of failures in the week before; none if there are too few earlier logins.
    pub usual_percent: Option<u64>,
    /// The label of the most frequent reason.
    pub reason: &'static str,
    /// From the hour before the rise to the last failure of its first hour, newest first.
    pub changes: Vec<AuditRecord>,
}

/// Logins by hour and by the reason for their rejection.
type Counts = BTreeMap<(u64, Option<&'static str>), u64>;

impl AuditReader {
    /// The latest rise, if there was one in the last day.
    ///
    /// # Errors
    /// [`AuditError`].
    pub async fn failure_spike(
        &self,
        statistics: Arc<dyn LoginStatistics>,
        now_ms: u64,
    ) -> Result<Option<FailureSpike>, AuditError> {
        let end = now_ms / HOUR_MS + 1;
        let found = blocking(move || {
            let mut counts = Counts::new();
            statistics.counts(end.saturating_sub(2 * limits::RISE_USUAL_HOURS)..end, &mut |count| {
                *counts.entry((count.hour, count.reason)).or_default() += count.logins;
                true
            })?;
            Ok(find(&counts, end))
        });
        let Some(failure_spike) = found.await? else {
            return Ok(None);
        };
        let (begun_ms, first_hour_ends_ms) = (failure_spike.during_ms.start, failure_spike.during_ms.start + HOUR_MS);
        let failures = AuditFilter {
            result: Some(LoginResult::Rejected),
            since_ms: Some(begun_ms),
            until_ms: Some(first_hour_ends_ms),
            ..AuditFilter::default()
        };
        let mut first = self.read(failures.clone(), Order::OldestFirst, u64::MAX, 1).await?;
        if first.is_empty() {
            // The audit may have only a summary of the failures. No record is older than the cluster.
            let any = AuditFilter {
                result: None,
                ..failures.clone()
            };
            first = self.read(any, Order::OldestFirst, u64::MAX, 1).await?;
        }
        let last = self.read(failures, Order::NewestFirst, u64::MAX, 1).await?;
        let changes = AuditFilter {
            kind: Some(CONFIGURATION.to_owned()),
            since_ms: Some(begun_ms.saturating_sub(HOUR_MS)),
            until_ms: Some(first_hour_ends_ms),
            ..AuditFilter::default()
        };
        let before = last.first().map_or(u64::MAX, |record| record.seq);
        let changes = self
            .read(changes, Order::NewestFirst, before, limits::RISE_CHANGES)
            .await?;
        Ok(Some(FailureSpike {
            since_ms: first.first().map_or(begun_ms, |record| record.at_ms),
            changes,
            ..failure_spike
        }))
    }

    async fn read(
        &self,
        filter: AuditFilter,
        order: Order,
        before: u64,
        limit: usize,
    ) -> Result<Vec<AuditRecord>, AuditError> {
        let query = AuditQuery {
            filter,
            range: 0..before,
            order,
            limit,
            deadline: Instant::now() + limits::AUDIT_LOOK,
        };
        Ok(self.list(query).await?.records)
    }
}

fn find(counts: &Counts, end: u64) -> Option<FailureSpike> {
    let stands_out = |hour: &u64| {
        let (failed, percent) = failures(counts, *hour..hour + 1);
        let usual = usual_percent(counts, *hour);
        let threshold = usual.map_or(limits::RISE_PERCENT_WITHOUT_HISTORY, |it| it + limits::RISE_POINTS);
        failed >= limits::RISE_FAILURES && percent >= threshold
    };
    let last = (end.saturating_sub(limits::RISE_SHOWN_HOURS)..end).rfind(stands_out)?;
    let first = (0..=last).rev().take_while(stands_out).last()?;
    let mut reasons = BTreeMap::<_, u64>::new();
    for ((_, reason), logins) in counts.range((first, None)..(last + 1, None)) {
        if let Some(reason) = reason {
            *reasons.entry(*reason).or_default() += logins;
        }
    }
    Some(FailureSpike {
        during_ms: first * HOUR_MS..(last + 1) * HOUR_MS,
        since_ms: first * HOUR_MS,
        percent: failures(counts, first..last + 1).1,
        usual_percent: usual_percent(counts, first),
        reason: reasons.into_iter().max_by_key(|(_, logins)| *logins)?.0,
        changes: Vec::new(),
    })
}

/// The share of failures in the week before this hour, if its logins are enough and not all of the last day.
fn usual_percent(counts: &Counts, hour: u64) -> Option<u64> {
    let week = hour.saturating_sub(limits::RISE_USUAL_HOURS)..hour;
    let earlier = || counts.range((week.start, None)..(week.end, None));
    let ((oldest, _), _) = earlier().next()?;
    let logins: u64 = earlier().map(|(_, logins)| logins).sum();
    let is_enough = logins >= limits::RISE_HISTORY_LOGINS && hour - oldest >= limits::RISE_HISTORY_HOURS;
    is_enough.then(|| failures(counts, week.clone()).1)
}

/// How many logins failed in these hours, and their share in percent.
fn failures(counts: &Counts, hours: Range<u64>) -> (u64, u64) {
    let (mut failed, mut all) = (0, 0);
    for ((_, reason), logins) in counts.range((hours.start, None)..(hours.end, None)) {
        failed += reason.map_or(0, |_| *logins);
        all += logins;
    }
    (failed, failed * 100 / all.max(1))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn steady(accepted: u64, failed: u64) -> Counts {
        let hour = |hour| [((hour, None), accepted), ((hour, Some("wrong_code")), failed)];
        (0..200).flat_map(hour).collect()
    }

    #[test]
    fn a_rise_has_its_hours_and_its_reason_and_is_forgotten_after_a_day() {
        let mut counts = steady(90, 10);
        counts.extend([197, 198].map(|hour| ((hour, Some("refused_by_rule")), 100)));
        let failure_spike = find(&counts, 200).unwrap();
        assert_eq!(failure_spike.during_ms, 197 * HOUR_MS..199 * HOUR_MS);
        assert_eq!(
            (failure_spike.percent, failure_spike.usual_percent, failure_spike.reason),
            (55, Some(10), "refused_by_rule")
        );
        assert_eq!(find(&counts, 223), None);
    }

    #[test]
    fn a_new_cluster_has_no_usual_share_and_reports_only_a_mass_failure() {
        let hour = |hour, accepted, failed| [((hour, None), accepted), ((hour, Some("wrong_code")), failed)];
        assert_eq!(find(&Counts::from(hour(199, 30, 15)), 200), None);
        // The failures of its first hours do not become the usual share.
        let failing = Counts::from_iter((197..200).flat_map(|it| hour(it, 5, 45)));
        let found = find(&failing, 200).unwrap();
        assert_eq!(found.during_ms, 197 * HOUR_MS..200 * HOUR_MS);
        assert_eq!((found.percent, found.usual_percent), (90, None));
        let after_a_trial = Counts::from_iter([hour(100, 2, 0), hour(199, 5, 45)].concat());
        assert_eq!(find(&after_a_trial, 200).unwrap().usual_percent, None);
    }

    #[test]
    fn usual_failures_and_a_few_typos_at_night_are_no_rise() {
        assert_eq!(find(&steady(50, 50), 200), None);
        let mut counts = steady(1, 0);
        counts.insert((199, Some("wrong_code")), limits::RISE_FAILURES - 1);
        assert_eq!(find(&counts, 200), None);
    }
}

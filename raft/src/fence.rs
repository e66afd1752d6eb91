//! Whether this node's wall clock can be trusted, and what the cluster's time is.
//!
//! Each probe returns a peer's clock. Where a majority of the voters agree within the tolerance, their median is the
//! cluster's time and is remembered relative to the monotonic clock (the *anchor*). Where no majority can be seen to
//! agree (a peer is down, the others differ), time continues from the anchor. So a node notices at once that its own
//! clock has jumped, even while it can ask no other node.
//!
//! A node out of tolerance verifies no time-based codes, campaigns last, and hands leadership over. While it leads, it
//! stamps the anchor's time, so a stamp is never further from the anchor than the tolerance.
//!
//! The anchor does not follow a pause of the machine. If no majority can be asked after one, the cluster's time is
//! unknown, as after a restart. Stamps still keep to the anchor.
//!
//! Caveat: a node that has just started has no anchor. It does not campaign until it has one, unless it is the only
//! voter. If all voters answer and no majority agrees, it takes the time of the largest group that does.

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use parking_lot::Mutex;
use tokio::time::Instant;

use crate::{WallClock, limits};

/// A node's clock compared with the cluster's time.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ClockStatus {
    /// Whether the clock is within the tolerance of the cluster's time; true while that is unknown.
    pub in_time: bool,
    /// How far the clock is ahead of the cluster's time, in ms; none while that is unknown.
    pub ahead_ms: Option<i64>,
    /// Whether a majority of the voters can be seen to agree on the time now.
    pub agreed: bool,
    /// Whether a majority of the voters answer, but their clocks would not tell the time to a node that starts.
    pub blocks_restart: bool,
}

impl ClockStatus {
    /// The status while the cluster's time is not known.
    pub const UNKNOWN: Self = Self {
        in_time: true,
        ahead_ms: None,
        agreed: false,
        blocks_restart: false,
    };
}

/// The cluster's time at one instant of the monotonic clock.
#[derive(Clone, Copy, Debug)]
struct Anchor {
    at: Instant,
    cluster_ms: u64,
    /// Whether a majority agreed on it at that instant.
    agreed: bool,
    /// The length of the pauses that `cluster_ms` has left out since a majority last agreed.
    paused_ms: u64,
    /// For how long no majority has answered, not counting the time before the last pause.
    alone_ms: u64,
}

impl Anchor {
    fn new(cluster_ms: u64, agreed: bool) -> Self {
        Self {
            at: Instant::now(),
            cluster_ms,
            agreed,
            paused_ms: 0,
            alone_ms: 0,
        }
    }

    /// The cluster's time now, by the monotonic clock, but advanced by no more than can have passed between two checks.
    /// On a machine that was suspended, or restored from a snapshot, the monotonic clock may have jumped far ahead: the
    /// first stamp must not take the cluster's time with it.
    fn now_ms(&self) -> u64 {
        let passed_ms = u64::try_from(self.at.elapsed().as_millis()).unwrap_or(u64::MAX);
        self.cluster_ms.saturating_add(passed_ms.min(limits::ANCHOR_STEP_MS))
    }

    /// The same time, anchored at the last whole millisecond. The fraction is left for the next step: dropping it at
    /// every check would make the cluster's time fall behind a correct clock.
    fn moved_on(&self, is_alone: bool) -> Self {
        let passed_ms = u64::try_from(self.at.elapsed().as_millis()).unwrap_or(u64::MAX);
        let step_ms = passed_ms.min(limits::ANCHOR_STEP_MS);
        Self {
            at: self.at + Duration::from_millis(passed_ms),
            cluster_ms: self.cluster_ms.saturating_add(step_ms),
            agreed: false,
            paused_ms: self.paused_ms.saturating_add(passed_ms - step_ms),
            alone_ms: match is_alone && step_ms == passed_ms {
                true => self.alone_ms + step_ms,
                false => 0,
            },
        }
    }
}

/// Compares this node's clock with the others'.
pub struct Fence {
    clock: Arc<dyn WallClock>,
    tolerance_ms: u64,
    anchor: Mutex<Option<Anchor>>,
    blocks_restart: AtomicBool,
}

impl Fence {
    pub fn new(clock: Arc<dyn WallClock>, tolerance_ms: u64) -> Self {
        Self {
            clock,
            tolerance_ms,
            anchor: Mutex::new(None),
            blocks_restart: AtomicBool::new(false),
        }
    }

    /// This node's wall clock, right or wrong, in ms since 1970.
    pub fn wall_ms(&self) -> u64 {
        self.clock.now_ms()
    }

    /// Records what the voters' clocks show now, in ms since 1970, as far as they are known; including this node's, if
    /// it votes. Must be called again well within [`limits::ANCHOR_STEP_MS`].
    pub fn compare(&self, mut clocks_ms: Vec<u64>, voters: usize) {
        let mut anchor = self.anchor.lock();
        let is_alone = clocks_ms.len() <= voters / 2;
        clocks_ms.sort_unstable();
        let at_start = match agreed(&clocks_ms, voters / 2 + 1, self.tolerance_ms) {
            Some(cluster_ms) => Some(Anchor::new(cluster_ms, true)),
            // A voter that has not answered might belong to another group.
            None if clocks_ms.len() < voters => None,
            None => of_largest_group(&clocks_ms, self.tolerance_ms).map(|ms| Anchor::new(ms, false)),
        };
        self.blocks_restart
            .store(at_start.is_none() && !is_alone, Ordering::Relaxed);
        *anchor = match *anchor {
            Some(anchor) if !at_start.is_some_and(|it| it.agreed) => Some(anchor.moved_on(is_alone)),
            _ => at_start,
        };
    }

    /// The cluster's time now, in ms since 1970, if it is known.
    fn cluster_ms(&self) -> Option<u64> {
        self.anchor.lock().map(|anchor| anchor.now_ms())
    }

    /// The time by which certificates expire, in ms since 1970. Without a majority that agrees it is the earlier of the
    /// two that this node has: one wrong clock must not end the connections over which it is found out.
    pub fn expiry_time_ms(&self) -> u64 {
        match *self.anchor.lock() {
            Some(anchor) if anchor.agreed => anchor.now_ms(),
            Some(anchor) => anchor.now_ms().min(self.wall_ms()),
            None => self.wall_ms(),
        }
    }

    pub fn standing(&self) -> ClockStatus {
        let blocks_restart = self.blocks_restart.load(Ordering::Relaxed);
        let unknown = ClockStatus {
            blocks_restart,
            ..ClockStatus::UNKNOWN
        };
        let Some(anchor) = *self.anchor.lock() else {
            return unknown;
        };
        let ahead_ms = self.wall_ms().wrapping_sub(anchor.now_ms()).cast_signed();
        let is_due_to_pauses =
            anchor.paused_ms > 0 && ahead_ms.abs_diff(anchor.paused_ms.cast_signed()) <= self.tolerance_ms;
        if is_due_to_pauses && anchor.alone_ms >= limits::ALONE_AFTER_PAUSE_MS {
            return unknown;
        }
        ClockStatus {
            in_time: ahead_ms.unsigned_abs() <= self.tolerance_ms,
            ahead_ms: Some(ahead_ms),
            agreed: anchor.agreed,
            blocks_restart,
        }
    }

    /// Whether this node could stamp the cluster's time. After a long pause, the anchor is only right if the wall clock
    /// confirms it.
    pub fn knows_the_time(&self) -> bool {
        let clock = self.standing();
        let has_paused = self.anchor.lock().is_some_and(|it| it.paused_ms > self.tolerance_ms);
        clock.ahead_ms.is_some() && (clock.in_time || !has_paused)
    }

    /// Whether another clock, which shows `other_ms` now, is within the tolerance of the cluster's time.
    pub fn is_in_time(&self, other_ms: u64) -> bool {
        self.cluster_ms()
            .is_none_or(|cluster_ms| cluster_ms.abs_diff(other_ms) <= self.tolerance_ms)
    }

    /// The time to write into the log, in ms since 1970: this node's if it is within the tolerance, otherwise the
    /// cluster's.
    pub fn stamp_ms(&self) -> u64 {
        let wall_ms = self.wall_ms();
        match self.cluster_ms() {
            Some(cluster_ms) if cluster_ms.abs_diff(wall_ms) > self.tolerance_ms => cluster_ms,
            Some(_) | None => wall_ms,
        }
    }
}

/// The time on which `count` of these sorted clocks agree, in ms since 1970.
fn agreed(clocks: &[u64], count: usize, tolerance_ms: u64) -> Option<u64> {
    // The middle of the smallest span that holds a majority: two wrong clocks out of five cannot move it, and a single
    // clock that is far off is not in it.
    let closest = clocks.windows(count).min_by_key(|span| span[count - 1] - span[0])?;
    (closest[count - 1] - closest[0] <= tolerance_ms).then(|| closest[(count - 1) / 2])
}

/// The time of the largest group of these sorted clocks that agree, unless another group is as large. Clocks that go
/// wrong one by one hardly ever agree.
fn of_largest_group(clocks: &[u64], tolerance_ms: u64) -> Option<u64> {
    let mut counts = (2..=clocks.len()).rev();
    let (count, time_ms) = counts.find_map(|count| Some((count, agreed(clocks, count, tolerance_ms)?)))?;
    let mut others = clocks.to_vec();
    others.retain(|ms| ms.abs_diff(time_ms) > tolerance_ms);
    agreed(&others, count, tolerance_ms).is_none().then_some(time_ms)
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::AtomicU64;

    use super::*;

    #[derive(Default)]
    struct Watch(AtomicU64);

    impl WallClock for Watch {
        fn now_ms(&self) -> u64 {
            self.0.load(Ordering::Relaxed)
        }
    }

    fn fence(now_ms: u64) -> (Arc<Watch>, Fence) {
        let watch = Arc::new(Watch(AtomicU64::new(now_ms)));
        (watch.clone(), Fence::new(watch, 5_000))
    }

    #[test]
    fn a_majority_decides_and_less_does_not() {
        const OWN: u64 = 10_000_000;
        let agreed = |others: &[i64], voters: usize| {
            let others = others.iter().map(|ahead| OWN.saturating_add_signed(*ahead));
            let mut clocks = Vec::from_iter(others.chain([OWN]));
            clocks.sort_unstable();
            agreed(&clocks, voters / 2 + 1, 5_000).map(|ms| ms.cast_signed() - OWN.cast_signed())
        };
        assert_eq!(agreed(&[100, -100], 3), Some(-100));
        assert_eq!(agreed(&[3_600_000, 50], 3), Some(0));
        assert_eq!(agreed(&[3_600_000, 3_600_050], 3), Some(3_600_000));
        assert_eq!(agreed(&[3_600_000], 3), None);
        assert_eq!(agreed(&[], 3), None);
        assert_eq!(agreed(&[], 1), Some(0));
        assert_eq!(agreed(&[9_000, 9_000, 9_100, -70_000], 5), Some(9_000));
    }

    #[tokio::test(start_paused = true)]
    async fn a_clock_that_jumps_is_noticed_without_anybody_else() {
        let (watch, fence) = fence(1_000_000);
        assert_eq!(fence.standing(), ClockStatus::UNKNOWN);
        fence.compare(vec![1_000_010, 999_990, 1_000_000], 3);
        watch.0.fetch_add(3_600_000, Ordering::Relaxed);
        // Only one other clock is left, and two clocks alone do not show which is wrong.
        assert!(fence.standing().agreed);
        fence.compare(vec![1_000_000, 4_600_000], 3);
        assert!(!fence.standing().in_time && !fence.standing().agreed);
        assert!(fence.stamp_ms() <= 1_000_000 + 5_000);
        assert!(!fence.is_in_time(4_600_000) && fence.is_in_time(1_000_000));
        for _ in 0..60 {
            tokio::time::advance(Duration::from_secs(1)).await;
            fence.compare(vec![1_000_000, 4_600_000], 3);
        }
        assert!(fence.stamp_ms() >= 1_055_000);
        // The clock is set right again.
        watch.0.store(1_060_000, Ordering::Relaxed);
        assert!(fence.standing().in_time);
    }

    #[tokio::test(start_paused = true)]
    async fn a_correct_clock_stays_correct_however_long_the_node_is_alone() {
        let (watch, fence) = fence(1_000_000);
        let begun = Instant::now();
        fence.compare(vec![1_000_000; 3], 3);
        for _ in 0..20_000 {
            tokio::time::advance(Duration::from_micros(30_600)).await;
            let now_ms = 1_000_000 + begun.elapsed().as_millis() as u64;
            watch.0.store(now_ms, Ordering::Relaxed);
            fence.compare(vec![now_ms], 3);
        }
        assert_eq!(fence.standing().ahead_ms, Some(0));
    }

    #[tokio::test(start_paused = true)]
    async fn both_clocks_jumping_together_take_no_stamp_along() {
        let (watch, fence) = fence(1_000_000);
        fence.compare(vec![1_000_000, 1_000_000, 1_000_000], 3);
        watch.0.fetch_add(90_000, Ordering::Relaxed);
        tokio::time::advance(Duration::from_secs(90)).await;
        let most = 1_000_000 + limits::ANCHOR_STEP_MS + 5_000;
        assert!(fence.stamp_ms() <= most && !fence.standing().in_time);
        // The others' answers are too old to be trusted until there are new ones.
        fence.compare(vec![1_090_000], 3);
        assert!(fence.stamp_ms() <= most && !fence.standing().in_time && !fence.knows_the_time());
        fence.compare(vec![1_090_000, 1_000_100, 1_000_100], 3);
        assert_eq!(fence.standing().ahead_ms, Some(89_900));
    }

    #[tokio::test(start_paused = true)]
    async fn a_node_that_stays_alone_after_a_pause_no_longer_knows_the_clusters_time() {
        let (watch, fence) = fence(1_000_000);
        fence.compare(vec![1_000_000; 3], 3);
        let pass_alone = async |ms| {
            watch.0.fetch_add(ms, Ordering::Relaxed);
            tokio::time::advance(Duration::from_millis(ms)).await;
            fence.compare(vec![watch.now_ms()], 3);
        };
        pass_alone(90_000).await;
        for _ in 0..limits::ALONE_AFTER_PAUSE_MS / 100 {
            assert!(!fence.standing().in_time);
            pass_alone(100).await;
        }
        assert_eq!(fence.standing(), ClockStatus::UNKNOWN);
        assert!(fence.stamp_ms() < 1_020_000);

        watch.0.fetch_add(30_000, Ordering::Relaxed);
        assert!(!fence.standing().in_time, "the pause does not explain this jump");
        watch.0.fetch_sub(30_000, Ordering::Relaxed);
        fence.compare(vec![watch.now_ms(), 1_005_000], 3);
        assert!(!fence.standing().in_time, "another voter disagrees");
    }

    #[tokio::test(start_paused = true)]
    async fn a_node_alone_against_the_majority_is_out_of_time() {
        let (_, fence) = fence(1_000_000);
        fence.compare(vec![1_000_000, 1_030_000, 1_030_100], 3);
        assert_eq!(
            fence.standing(),
            ClockStatus {
                in_time: false,
                ahead_ms: Some(-30_000),
                agreed: true,
                blocks_restart: false,
            }
        );
        assert_eq!(fence.stamp_ms(), 1_030_000);
        assert!(fence.knows_the_time());
    }

    #[tokio::test(start_paused = true)]
    async fn without_a_majority_a_node_that_starts_follows_the_largest_group_of_all_voters() {
        for (clocks_ms, ahead_ms) in [
            (vec![10_000, 1_000_000, 1_000_100, 2_000_000, 3_000_000], Some(0)),
            (vec![1_000_000, 1_000_100, 2_000_000, 3_000_000], None),
            (vec![10_000, 1_000_000, 1_000_100, 2_000_000, 2_000_100], None),
            (vec![10_000, 1_000_000, 2_000_000, 3_000_000, 4_000_000], None),
        ] {
            let (_, fence) = fence(1_000_000);
            fence.compare(clocks_ms, 5);
            assert_eq!((fence.standing().ahead_ms, fence.standing().agreed), (ahead_ms, false));
            assert_eq!(fence.standing().blocks_restart, ahead_ms.is_none());
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_node_that_knows_the_time_notices_that_it_would_not_after_a_restart() {
        let (_, fence) = fence(1_000_000);
        for (clocks_ms, blocks_restart) in [
            (vec![1_000_000; 5], false),
            (vec![10_000, 1_000_000, 1_000_100, 2_000_000, 2_000_100], true),
            (vec![1_000_000, 2_000_000], false),
            (vec![1_000_000, 1_000_100, 2_000_000], true),
            (vec![1_000_000; 3], false),
        ] {
            fence.compare(clocks_ms, 5);
            assert!(fence.knows_the_time());
            assert_eq!(fence.standing().blocks_restart, blocks_restart);
        }
    }
}

//! How fast each voter would commit if it led, and whether this node still deserves its preference.
//!
//! An estimate is the round trip plus the flush of the slowest member of the voter's fastest majority, and at least its
//! own flush. Both come with the probes, and neither includes a queue, so load changes an estimate only if it starves the
//! voter: its long pauses are added.
//!
//! Caveat: releases before 0.6 tell no flush time, so their disks count as fast.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use quorate_pacing::Backoff;
use tokio::time::{Instant, sleep};

use crate::health::Vitals;
use crate::shared::Shared;
use crate::status::LinkState;
use crate::{limits, rank};

/// The last estimates.
#[derive(Default)]
pub struct Placement(Mutex<State>);

#[derive(Default)]
struct State {
    commit_times: BTreeMap<u64, Duration>,
    is_preference_suspended: bool,
}

impl Placement {
    /// None unless the node is a voter that reaches a majority.
    pub fn commit_time(&self, node: u64) -> Option<Duration> {
        self.0.lock().commit_times.get(&node).copied()
    }

    /// Whether this node counts as an ordinary one, even if it is at a preferred site.
    pub fn is_preference_suspended(&self) -> bool {
        self.0.lock().is_preference_suspended
    }
}

/// Whether a node with this estimate is too slow to be preferred.
pub fn is_too_slow_to_prefer(commit_time: Option<Duration>) -> bool {
    commit_time.is_none_or(|time| time > limits::PREFERRED_COMMIT_MAX)
}

/// Whether the difference is worth a hand-over. It is so large that two nodes never disagree about the direction.
pub fn is_much_faster(one: Option<Duration>, than: Option<Duration>) -> bool {
    one.is_some_and(|one| than.is_none_or(|than| than.saturating_sub(limits::SLOWER_MARGIN) / 2 > one))
}

/// Keeps the estimates up to date. Never returns.
pub async fn watch(shared: Arc<Shared>) {
    let mut preference = Preference::default();
    loop {
        let (members, costs) = (shared.membership(), Costs::of(&shared));
        let configurations = members.membership().get_joint_config();
        let estimate = |voter| Some((voter, costs.commit_time(voter, configurations)?));
        let commit_times = BTreeMap::from_iter(members.voter_ids().filter_map(estimate));
        let is_sick = rank::is_unfit(&shared) || is_too_slow_to_prefer(commit_times.get(&shared.id).copied());
        let is_preference_suspended = preference.is_suspended(is_sick, shared.leads());
        *shared.placement.0.lock() = State {
            commit_times,
            is_preference_suspended,
        };
        sleep(Duration::from_millis(limits::PROBE_MS)).await;
    }
}

/// What a commit waits for.
#[derive(Default)]
struct Costs {
    /// Of the members that answer and take entries.
    flushes: BTreeMap<u64, Duration>,
    /// By the two ends, the lower number first. If both have measured it, the longer time counts.
    round_trips: BTreeMap<(u64, u64), Duration>,
    /// A request waits for a leader's pause before the round trip begins, so the round trip shows only half the delay.
    long_pauses: BTreeMap<u64, Duration>,
}

impl Costs {
    fn of(shared: &Shared) -> Self {
        let mut costs = Self::default();
        let mut links = shared.peers.links();
        costs.add(shared.id, Vitals::of(shared), shared.disk.standing().short);
        for (peer, seen) in shared.peers.reachable() {
            costs.add(peer, seen.vitals.unwrap_or_default(), seen.disk_short);
            links.extend(seen.links());
        }
        for link in links {
            if let LinkState::Working { round_trip_us, .. } = link.state {
                let known = costs.round_trips.entry(ends(link.from, link.to)).or_default();
                *known = Duration::from_micros(round_trip_us).max(*known);
            }
        }
        costs
    }

    fn add(&mut self, member: u64, vitals: Vitals, is_disk_short: bool) {
        if !is_disk_short {
            self.flushes.insert(member, vitals.flush);
        }
        if vitals.pause >= limits::LONG_PAUSE {
            self.long_pauses.insert(member, vitals.pause);
        }
    }

    fn commit_time(&self, leader: u64, configurations: &[BTreeSet<u64>]) -> Option<Duration> {
        let acknowledged_after = |voter: &u64| {
            let round_trip = match *voter == leader {
                true => Duration::ZERO,
                false => *self.round_trips.get(&ends(leader, *voter))?,
            };
            Some(round_trip.saturating_add(*self.flushes.get(voter)?))
        };
        let mut slowest = acknowledged_after(&leader)?;
        for voters in configurations {
            let mut times = Vec::from_iter(voters.iter().filter_map(acknowledged_after));
            times.sort_unstable();
            slowest = slowest.max(*times.get(voters.len() / 2)?);
        }
        Some(slowest.saturating_add(self.long_pauses.get(&leader).copied().unwrap_or_default()))
    }
}

fn ends(one: u64, other: u64) -> (u64, u64) {
    (one.min(other), one.max(other))
}

/// A node that keeps falling sick as the leader delays logins each time, so it stays away longer and longer.
#[derive(Default)]
struct Preference {
    sick_at: Option<Instant>,
    /// When it last led, until the end of that leadership has been counted.
    led_at: Option<Instant>,
    /// How long it has to be well before it leads again; zero until a sickness has cost it the leadership.
    pause: Duration,
}

impl Preference {
    fn is_suspended(&mut self, is_sick: bool, leads: bool) -> bool {
        let steady = Duration::from_millis(limits::PREFERRED_STEADY_MS);
        let is_recent = |at: Option<Instant>| at.is_some_and(|at| at.elapsed() < steady);
        if is_sick {
            self.sick_at = Some(Instant::now());
        }
        if leads {
            self.led_at = Some(Instant::now());
        } else if is_recent(self.led_at) && is_recent(self.sick_at) {
            self.led_at = None;
            self.pause = match self.pause.is_zero() {
                true => steady,
                false => Backoff::new(steady, limits::PREFERRED_PAUSE_MAX).after(self.pause),
            };
        }
        let well_for = self.sick_at.map_or(Duration::MAX, |at| at.elapsed());
        if well_for > 2 * limits::PREFERRED_PAUSE_MAX {
            self.pause = Duration::ZERO;
        }
        // A leader keeps its place after a moment's sickness. Its successor adds the steady time by itself.
        is_sick || (!leads && well_for < self.pause.saturating_sub(steady))
    }
}

#[cfg(test)]
mod tests {
    use tokio::time::advance;

    use super::*;

    /// The estimate of each voter, in ms. Two nodes that have no round trip are 1 ms apart.
    fn estimates(flushes_ms: &[Option<u64>], round_trips_ms: &[((u64, u64), u64)]) -> Vec<Option<u128>> {
        let (mut costs, voters) = (Costs::default(), 1..=flushes_ms.len() as u64);
        for (voter, flush_ms) in voters.clone().zip(flushes_ms) {
            (costs.flushes).extend(flush_ms.map(|ms| (voter, Duration::from_millis(ms))));
            (costs.round_trips).extend((1..voter).map(|other| ((other, voter), Duration::from_millis(1))));
        }
        (costs.round_trips).extend((round_trips_ms.iter()).map(|(ends, ms)| (*ends, Duration::from_millis(*ms))));
        let configurations = [BTreeSet::from_iter(voters.clone())];
        Vec::from_iter(voters.map(|voter| Some(costs.commit_time(voter, &configurations)?.as_millis())))
    }

    #[test]
    fn a_slow_disk_or_line_counts_only_where_a_commit_waits_for_it() {
        let (fast, slow) = (Some(2), Some(200));
        assert_eq!(estimates(&[slow, fast, fast], &[]), [200, 3, 3].map(Some));
        assert_eq!(estimates(&[slow, fast, None], &[]), [Some(200), Some(201), None]);
        assert_eq!(estimates(&[fast, None, None], &[]), [None; 3]);
        let far = [((1, 2), 150), ((1, 3), 170)];
        assert_eq!(estimates(&[fast; 3], &far), [152, 3, 3].map(Some));
        assert_eq!(estimates(&[slow], &[]), [slow.map(u128::from)]);
    }

    #[tokio::test(start_paused = true)]
    async fn a_preference_returns_after_growing_pauses_and_is_forgiven_in_the_end() {
        let mut preference = Preference::default();
        let mut relapse_after = async |well_for| {
            advance(well_for).await;
            assert!(!preference.is_suspended(false, true) && preference.is_suspended(true, true));
            let mut seconds = 0;
            while preference.is_suspended(false, false) {
                advance(Duration::from_secs(1)).await;
                seconds += 1;
            }
            seconds
        };
        for seconds in [0, 10, 30, 70] {
            assert_eq!(relapse_after(Duration::from_secs(10)).await, seconds);
        }
        assert_eq!(relapse_after(3 * limits::PREFERRED_PAUSE_MAX).await, 0);
    }
}

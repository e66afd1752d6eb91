//! Which member is sick, and why, as any node can tell from its probes.

use std::collections::{BTreeMap, VecDeque};
use std::time::Duration;

use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use tokio::time::{Instant, sleep_until};

use crate::limits;
use crate::shared::Shared;
use crate::standing::is_voter;
use crate::status::{LinkState, LinkStatus};

const WAKE_UP: Duration = Duration::from_millis(limits::STANDING_CHECK_MS);

/// The condition of one member.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Health {
    /// The usual time of its last flushes; none from a release before 0.6.
    pub flush: Option<Duration>,
    /// How long its thread of consensus is usually kept from running; none from a release before 0.6.
    pub pause: Option<Duration>,
    /// How long a commit would take if it led; none unless it is a voter that reaches a majority.
    pub commit: Option<Duration>,
    /// How far its clock is ahead of the cluster's time, in ms; none while that is unknown.
    pub clock_ahead_ms: Option<i64>,
    /// Empty if it is well.
    pub ailments: Vec<Ailment>,
}

/// What is wrong with a member that still answers.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Ailment {
    /// Its flushes are slow, but it still takes part.
    SlowDisk,
    /// Its flushes take so long that it steps aside.
    StalledDisk,
    /// Only the reserve is left on its disk.
    FullDisk,
    /// Even its best link to a voter is slow.
    SlowLine,
    /// Even its best link to a voter loses many packets.
    LossyLine,
    /// Its clock is not within the tolerance of the cluster's time.
    WrongClock,
    /// It lacks processor time or memory.
    Starved,
}

/// What a node tells about its machine since release 0.6. One that tells it also understands the requests of that
/// release.
#[derive(Clone, Copy, Debug, Default, Serialize, Deserialize)]
pub struct Vitals {
    /// See [`crate::disk::Disk::typical_flush`].
    pub flush: Duration,
    /// See [`crate::disk::Disk::longest_flush`].
    pub longest_flush: Duration,
    /// See [`Health::pause`].
    pub pause: Duration,
}

impl Vitals {
    pub fn of(shared: &Shared) -> Self {
        Self {
            flush: shared.disk.typical_flush(),
            longest_flush: shared.disk.longest_flush(),
            pause: shared.pauses.told(),
        }
    }
}

/// How late this node has woken up recently, the newest first.
#[derive(Default)]
pub struct Pauses(Mutex<VecDeque<Duration>>);

impl Pauses {
    /// Sleeps until the next check of this node's standing, and records how much longer that took.
    pub async fn sleep(&self) {
        let due = Instant::now() + WAKE_UP;
        sleep_until(due).await;
        let mut pauses = self.0.lock();
        pauses.push_front(due.elapsed());
        pauses.truncate(limits::RECENT_PAUSES);
    }

    /// How long this node needs to notice an answer; zero unless it is starved.
    pub fn delay(&self) -> Duration {
        match self.usual() {
            pause if pause < limits::STARVED_PAUSE => Duration::ZERO,
            pause => pause.min(Duration::from_millis(limits::PROBE_TIMEOUT_MS)),
        }
    }

    /// The usual pause, or one that has only just ended and has outlasted the node's connections.
    fn told(&self) -> Duration {
        let just_now = self.0.lock().iter().take(limits::STEADY_WAKE_UPS).max().copied();
        match just_now {
            Some(pause) if pause >= Duration::from_millis(limits::IDLE_TIMEOUT_MS) => pause,
            _ => self.usual(),
        }
    }

    /// The length of the pause at an average moment. A processor quota stops a node seldom but for long, so pauses count
    /// by their length. The longest is left out as an accident.
    fn usual(&self) -> Duration {
        let mut seconds = Vec::from_iter(self.0.lock().iter().map(Duration::as_secs_f64));
        seconds.sort_by(f64::total_cmp);
        seconds.pop();
        let watched = WAKE_UP.as_secs_f64() * limits::RECENT_PAUSES as f64 + seconds.iter().sum::<f64>();
        Duration::from_secs_f64(seconds.iter().map(|pause| pause * pause).sum::<f64>() / watched)
    }
}

/// What is known about one member.
struct Signs {
    vitals: Option<Vitals>,
    is_disk_in_order: bool,
    is_disk_short: bool,
    wall_ms: u64,
}

/// This node and the members that it reaches. `links` are those that all of them report.
pub fn collect(shared: &Shared, links: &[LinkStatus]) -> BTreeMap<u64, Health> {
    let mut members = shared.peers.each(|heard| {
        let seen = heard.reachable()?;
        Some(Signs {
            vitals: seen.vitals,
            is_disk_in_order: seen.disk_in_order,
            is_disk_short: seen.disk_short,
            wall_ms: seen.wall_now_ms(),
        })
    });
    let (disk, clock) = (shared.disk.standing(), shared.fence.standing());
    let own = Signs {
        vitals: Some(Vitals::of(shared)),
        is_disk_in_order: disk.in_order(),
        is_disk_short: disk.short,
        wall_ms: shared.fence.wall_ms(),
    };
    let cluster_ms = clock.ahead_ms.map(|ahead_ms| own.wall_ms.cast_signed() - ahead_ms);
    members.insert(shared.id, own);
    let membership = shared.membership();
    let examine = |(id, signs): (u64, Signs)| {
        let to_a_voter = |link: &&LinkStatus| {
            (link.from == id && is_voter(&membership, link.to)) || (link.to == id && is_voter(&membership, link.from))
        };
        let mut ailments = signs.ailments(links.iter().filter(to_a_voter));
        let clock_ahead_ms = cluster_ms.map(|cluster_ms| signs.wall_ms.cast_signed().saturating_sub(cluster_ms));
        if clock_ahead_ms.is_some_and(|ms| ms.unsigned_abs() > shared.config.clock_tolerance_ms) {
            ailments.push(Ailment::WrongClock);
        }
        let health = Health {
            flush: signs.vitals.map(|it| it.flush),
            pause: signs.vitals.map(|it| it.pause),
            commit: shared.placement.commit_time(id),
            clock_ahead_ms,
            ailments,
        };
        (id, health)
    };
    members.into_iter().map(examine).collect()
}

impl Signs {
    fn ailments<'a>(&self, links: impl Iterator<Item = &'a LinkStatus>) -> Vec<Ailment> {
        let vitals = self.vitals.unwrap_or_default();
        let mut ailments = Vec::from_iter(self.is_disk_short.then_some(Ailment::FullDisk));
        if vitals.pause >= limits::STARVED_PAUSE {
            // Its flushes and round trips include its pauses, so they say nothing about its disk and line.
            ailments.push(Ailment::Starved);
            return ailments;
        }
        if !self.is_disk_in_order && !self.is_disk_short {
            ailments.push(Ailment::StalledDisk);
        } else if vitals.flush >= limits::SLOW_FLUSH {
            ailments.push(Ailment::SlowDisk);
        }
        let working = links.filter_map(|link| match link.state {
            LinkState::Working {
                round_trip_us,
                loss_permille,
            } => Some((Duration::from_micros(round_trip_us), loss_permille)),
            LinkState::Broken { .. } => None,
        });
        let best = working.reduce(|one, other| (one.0.min(other.0), one.1.min(other.1)));
        let (round_trip, loss_permille) = best.unwrap_or_default();
        ailments.extend((round_trip > limits::PREFERRED_COMMIT_MAX).then_some(Ailment::SlowLine));
        ailments.extend((loss_permille >= limits::POOR_LINK_PERMILLE).then_some(Ailment::LossyLine));
        ailments
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_node_is_starved_by_frequent_or_by_long_pauses_but_not_by_a_single_one() {
        let is_starved = |pause_ms: u64, every: usize| {
            let pause = |place| Duration::from_millis(if place % every == 0 { pause_ms } else { 1 });
            let pauses = Pauses(Mutex::new((0..limits::RECENT_PAUSES).map(pause).collect()));
            pauses.usual() >= limits::STARVED_PAUSE
        };
        assert!(is_starved(100, 1) && is_starved(400, 8));
        assert!(!is_starved(20, 1) && !is_starved(1_500, limits::RECENT_PAUSES));
    }
}

//! When a link is bad enough for an isolation, and good enough to end it. Pure.
//!
//! Outages add up, so that a link that flaps is no worse than a dead one. Those as short as an election do not count.
//! Each new isolation rejects TOTP codes for up to a timestep, so a node whose link has failed repeatedly waits longer
//! before it returns.

use std::time::Duration;

use tokio::time::Instant;

use crate::limits;

/// The recent times in which a node could not commit.
#[derive(Debug, Default)]
pub(super) struct Outages {
    /// The last look, and whether the node could commit then.
    last: Option<(Instant, bool)>,
    /// The present outage. Short successes do not end it.
    present: Option<Span>,
    /// The outages before it that count, and their number.
    earlier: Option<(Span, usize)>,
}

/// The first and the last moment at which a node could not commit, and for how long in between it could not.
#[derive(Debug, Clone, Copy)]
struct Span {
    first: Instant,
    last: Instant,
    blocked: Duration,
}

impl Span {
    fn followed_by(self, next: Span) -> Span {
        Span {
            first: self.first,
            last: next.last,
            blocked: self.blocked + next.blocked,
        }
    }

    fn counts(&self) -> bool {
        self.blocked >= limits::SHORTEST_OUTAGE
    }
}

impl Outages {
    pub fn note(&mut self, now: Instant, can_commit: bool) {
        let last = self.last.replace((now, can_commit));
        if !can_commit {
            let blocked = last
                .filter(|(_, could)| !could)
                .map_or(Duration::ZERO, |(at, _)| now - at);
            let step = Span {
                first: now,
                last: now,
                blocked,
            };
            self.present = Some(self.present.map_or(step, |present| present.followed_by(step)));
            return;
        }
        if self.present.is_some_and(|it| now - it.last >= limits::OUTAGE_GAP) {
            (self.earlier, self.present) = (self.counted(), None);
        }
        if self.present.is_none() {
            self.earlier
                .take_if(|(all, number)| now - all.last >= hold(*number) + limits::OUTAGE_MEMORY);
        }
    }

    /// All outages that count, and their number.
    fn counted(&self) -> Option<(Span, usize)> {
        match (self.earlier, self.present.filter(Span::counts)) {
            (Some((earlier, number)), Some(present)) => Some((earlier.followed_by(present), number + 1)),
            (earlier, present) => earlier.or(present.map(|present| (present, 1))),
        }
    }

    /// Whether the node cannot commit, and that is more than an election.
    pub fn is_lasting(&self) -> bool {
        self.last.is_some_and(|(_, could)| !could) && self.present.as_ref().is_some_and(Span::counts)
    }

    pub fn call_for_isolation(&self) -> bool {
        let is_enough =
            |all: Span| all.last - all.first >= limits::ISOLATION_AFTER && all.blocked >= limits::OUTAGES_IN_TOTAL;
        self.is_lasting() && self.counted().is_some_and(|(all, _)| is_enough(all))
    }

    /// How much longer the link has to stay good. None if it is not good. A node that `is_needed` waits only as long as
    /// after a single outage.
    pub fn return_in(&self, is_needed: bool) -> Option<Duration> {
        let (now, _) = self.last.filter(|(_, could)| *could)?;
        let held = self
            .counted()
            .map(|(all, number)| all.last + hold(if is_needed { 1 } else { number }));
        let until = held.max(self.present.map(|it| it.last + limits::OUTAGE_GAP));
        Some(until.map_or(Duration::ZERO, |until| until.saturating_duration_since(now)))
    }
}

/// How long the link has to be good after this many outages.
fn hold(outages: usize) -> Duration {
    limits::RETURN_AFTER[outages.clamp(1, limits::RETURN_AFTER.len()) - 1]
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The seconds at which isolations start and end, if the link is down and up for these seconds in turn.
    fn switches(phases: impl IntoIterator<Item = u64>) -> Vec<u64> {
        let (mut outages, start, mut switches) = (Outages::default(), Instant::now(), Vec::new());
        let looks = phases.into_iter().enumerate();
        let looks = looks.flat_map(|(phase, seconds)| (0..seconds).map(move |_| phase % 2 == 1));
        for (second, can_commit) in (0..).zip(looks) {
            outages.note(start + Duration::from_secs(second), can_commit);
            let is_due = match switches.len() % 2 {
                0 => outages.call_for_isolation(),
                _ => outages.return_in(false) == Some(Duration::ZERO),
            };
            switches.extend(is_due.then_some(second));
        }
        switches
    }

    #[test]
    fn one_outage_takes_thirty_seconds_to_start_an_isolation_and_ten_to_end_it() {
        assert_eq!(switches([30, 600]), [0; 0]);
        assert_eq!(switches([7, 60, 7, 600]), [0; 0]);
        assert_eq!(switches([100, 600]), [30, 109]);
    }

    #[test]
    fn elections_never_add_up() {
        assert_eq!(switches([4, 6].repeat(500)), [0; 0]);
        assert_eq!(switches([100, 20].into_iter().chain([4, 6].repeat(50))), [30, 109]);
    }

    #[test]
    fn a_flapping_link_is_one_isolation() {
        assert_eq!(switches([20, 2].repeat(50)), [30]);
        assert_eq!(switches([20, 40].repeat(50)), [65]);
        assert_eq!(switches([3, 1].repeat(50)), [30]);
    }

    #[test]
    fn after_a_return_that_does_not_last_the_node_resumes_soon_and_stays_longer() {
        assert_eq!(switches([40, 20, 10, 130, 10, 400]), [30, 49, 65, 189, 205, 509]);
    }

    #[test]
    fn outages_are_forgotten_once_the_link_has_long_been_good() {
        assert_eq!(switches([40, 260, 29, 20]), [30, 49]);
    }
}

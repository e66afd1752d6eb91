//! Chooses between this node's own route to a service and those of its peers. Pure.

use std::time::Duration;

use quorate_core::NodeId;
use tokio::time::Instant;

use crate::limits::{self, RoutePace};
use crate::ports::RouteHealth;

/// A peer's route.
#[derive(Debug, Clone, Copy)]
pub(super) struct Offer {
    pub peer: NodeId,
    pub health: RouteHealth,
    /// The time to reach the peer and to get its answer.
    pub round_trip: Duration,
    /// It is drained, or its own route has failed lately.
    pub is_reluctant: bool,
}

/// The result of the comparisons so far.
#[derive(Debug, Default)]
pub(super) struct Choice {
    /// The peers that do the work, the best first. Empty while the node uses its own route.
    pub peers: Vec<NodeId>,
    /// Whether the best peer is known to reach the service.
    pub is_proven: bool,
    /// How the own route was worse than a peer's, or failed, in the last comparison.
    pub trouble: Option<Trouble>,
    /// Set if the own route fails, and no peer's is better.
    pub outage: Option<Extent>,
    /// The last comparison that sent the work to a peer because of such trouble.
    last_needed: Option<Instant>,
    relapses: usize,
}

/// How much of a service is out of reach.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Extent {
    /// Only servers that some requests need, such as those that a directory refers to.
    Part,
    Whole,
}

/// What is wrong with a route.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Trouble {
    /// A probe takes this long.
    Slow(Duration),
    Unreachable,
}

impl Choice {
    /// Records a comparison. `has_failed`: a request has just failed on the own route.
    pub fn note(&mut self, now: Instant, own: RouteHealth, offers: &[Offer], pace: RoutePace, has_failed: bool) {
        let mut all = offers.iter().map(|it| it.health).chain([own]);
        let answers_probes = all.any(|it| matches!(it, RouteHealth::Answers(_)));
        let mut own_time = own.time(answers_probes);
        let mut usable = Vec::new();
        for offer in offers {
            // A route that works is not given up for one that no one has tried.
            if offer.health == RouteHealth::Unknown && own_time.is_some() {
                continue;
            }
            if let Some(time) = offer.health.time(answers_probes) {
                usable.push((offer, time + offer.round_trip));
            }
        }
        usable.sort_by_key(|(offer, time)| {
            let health = offer.health;
            (
                health.unanswered(),
                health == RouteHealth::Unknown,
                offer.is_reluctant,
                *time,
            )
        });

        let is_worse = |time: Duration, other: Duration| time > other * 2 + pace.margin;
        let reaches_more = |offer: &Offer| offer.health.unanswered() < own.unanswered();
        // A probe that only just finishes at a peer proves nothing by itself: the service may be slow for everyone.
        let is_needed = has_failed || !self.peers.is_empty();
        let is_better =
            |(offer, time): &(&Offer, _)| reaches_more(offer) && (is_needed || is_worse(pace.patience, *time));
        let has_fuller_peer = usable.iter().any(|(offer, _)| reaches_more(offer));
        if usable.iter().any(is_better) {
            own_time = None;
            usable.retain(is_better);
        } else if own_time.is_some() {
            usable.retain(|(offer, _)| offer.health.unanswered() <= own.unanswered());
        }
        let had_trouble = self.trouble.is_some() || has_failed || self.is_held(now);
        self.trouble = match own_time {
            None => Some(Trouble::Unreachable),
            Some(own) if usable.iter().any(|(_, time)| is_worse(own, *time)) => Some(Trouble::Slow(own)),
            Some(_) => None,
        };
        match (self.trouble, own_time) {
            (Some(Trouble::Unreachable), _) => {}
            (Some(Trouble::Slow(own)), _) if had_trouble => usable.retain(|(_, time)| is_worse(own, *time)),
            (None, Some(own)) if self.is_held(now) => usable.retain(|(_, time)| !is_worse(*time, own)),
            // One slow probe may have met a burst of work.
            (Some(Trouble::Slow(_)) | None, _) => usable.clear(),
        }
        if self.trouble.is_some() && !usable.is_empty() {
            self.note_need(now);
        }
        self.outage = match (own_time, own.unanswered()) {
            _ if has_fuller_peer || !usable.is_empty() => None,
            (None, _) | (_, u32::MAX) => Some(Extent::Whole),
            (Some(_), 0) => None,
            (Some(_), _) => Some(Extent::Part),
        };
        self.is_proven = usable.first().is_some_and(|(it, _)| it.health != RouteHealth::Unknown);
        self.peers = usable.iter().map(|(offer, _)| offer.peer).collect();
    }

    fn note_need(&mut self, now: Instant) {
        match self.last_needed {
            Some(last) if now - last >= limits::RELAPSE_MEMORY => self.relapses = 0,
            Some(_) if self.peers.is_empty() => self.relapses += 1,
            Some(_) | None => {}
        }
        self.last_needed = Some(now);
    }

    /// Whether the own route was sick too recently to be trusted.
    fn is_held(&self, now: Instant) -> bool {
        let hold = limits::DETOUR_HOLDS[self.relapses.min(limits::DETOUR_HOLDS.len() - 1)];
        self.last_needed.is_some_and(|last| now - last < hold)
    }
}

impl RouteHealth {
    /// None if the route is of no use. If a service answers the probes of one node, silence at another is a failure.
    fn time(self, answers_probes: bool) -> Option<Duration> {
        match self {
            Self::Answers(time) | Self::Partly(time, _) => Some(time),
            Self::Fails => None,
            Self::Presumed(_) | Self::Unknown if answers_probes => None,
            Self::Presumed(time) => Some(time),
            Self::Unknown => Some(Duration::ZERO),
        }
    }

    fn unanswered(self) -> u32 {
        match self {
            Self::Partly(_, unanswered) => unanswered,
            Self::Answers(_) | Self::Presumed(_) | Self::Unknown | Self::Fails => 0,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::RouteHealth::{Fails, Presumed, Unknown};
    use super::*;

    fn answers(ms: u64) -> RouteHealth {
        RouteHealth::Answers(Duration::from_millis(ms))
    }

    fn partly(unanswered: u32) -> RouteHealth {
        RouteHealth::Partly(Duration::from_millis(5), unanswered)
    }

    /// Peers are numbered from 2, and each has its round trip in ms.
    fn compare(choice: &mut Choice, now: Instant, own: RouteHealth, peers: &[(RouteHealth, u64)]) -> Vec<u64> {
        let offers = Vec::from_iter((2..).zip(peers).map(|(id, (health, round_trip))| Offer {
            peer: NodeId(id),
            health: *health,
            round_trip: Duration::from_millis(*round_trip),
            is_reluctant: false,
        }));
        choice.note(now, own, &offers, limits::DIRECTORY_PACE, false);
        choice.peers.iter().map(|it| it.0).collect()
    }

    #[test]
    fn only_a_peer_that_is_clearly_better_gets_the_work() {
        let (slow, quick) = (Presumed(Duration::from_secs(4)), Presumed(Duration::ZERO));
        for (own, peers, expected) in [
            (Fails, vec![(answers(5), 300), (answers(5), 1), (Fails, 1)], vec![3, 2]),
            (Fails, vec![(Fails, 1)], vec![]),
            (answers(1_000), vec![(answers(5), 1)], vec![2]),
            (answers(300), vec![(answers(5), 1)], vec![]),
            // The service is slow for everyone, or the peer is.
            (answers(1_500), vec![(answers(900), 1), (answers(5), 900)], vec![]),
            (quick, vec![(quick, 1), (answers(5), 1)], vec![3]),
            (Fails, vec![(Unknown, 1), (quick, 50)], vec![3, 2]),
            (slow, vec![(Unknown, 1), (quick, 50)], vec![3]),
            (Unknown, vec![(quick, 1)], vec![]),
            (
                partly(2),
                vec![(partly(2), 1), (partly(1), 1), (answers(5), 50)],
                vec![4, 3],
            ),
            (
                partly(1),
                vec![(partly(1), 1), (partly(2), 1), (answers(1_900), 1)],
                vec![],
            ),
            (answers(1_000), vec![(partly(1), 1)], vec![]),
            (Fails, vec![(partly(1), 1)], vec![2]),
        ] {
            let (mut choice, now) = (Choice::default(), Instant::now());
            compare(&mut choice, now, own, &peers);
            assert_eq!(compare(&mut choice, now, own, &peers), expected, "{own:?}, {peers:?}");
        }
    }

    /// The seconds at which detours start and end.
    fn switches(own: impl Fn(u64) -> RouteHealth) -> Vec<u64> {
        let (mut choice, start, mut switches) = (Choice::default(), Instant::now(), Vec::new());
        for second in 0..2_000 {
            let now = start + Duration::from_secs(second);
            let is_used = !compare(&mut choice, now, own(second), &[(answers(5), 1)]).is_empty();
            if is_used == (switches.len() % 2 == 0) {
                switches.push(second);
            }
        }
        switches
    }

    #[test]
    fn one_slow_probe_starts_no_detour() {
        assert_eq!(switches(|at| answers(if at % 2 == 0 { 1_500 } else { 5 })), [0; 0]);
        assert_eq!(switches(|at| answers(if at < 10 { 1_500 } else { 5 })), [1, 14]);
    }

    #[test]
    fn a_route_that_comes_and_goes_is_avoided_until_it_stays() {
        let is_sick = |at| (at < 180 && at / 20 % 2 == 0) || at == 1_000;
        let switches = switches(|at| if is_sick(at) { Fails } else { answers(5) });
        assert_eq!(switches, [0, 24, 40, 209, 1_000, 1_005]);
    }
}

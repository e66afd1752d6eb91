//! The health of an outside server: whether to use it, and when to try it again after a failure.

use std::time::{Duration, Instant};

use crate::Backoff;
use crate::limits::{
    FIRST_PAUSE, LONGEST_PAUSE, PAUSE_AFTER_WRONG_PASSWORD, PAUSE_AFTER_WRONG_PASSWORDS, PAUSE_WHEN_ALONE, SLOW_ANSWER,
};

/// What kind of failure it was. That decides the pause.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fault {
    /// The server is down or broken.
    Server,
    /// The same, but only a login can find out whether it is back, at the cost of its whole timeout.
    Silence,
    /// It has said that our account is locked, disabled, expired or over its limits. Trying again does no harm.
    Account,
    /// It has refused our password. Each further attempt counts towards a lockout.
    Password,
}

/// One server, as this node has seen it. `R` describes a failure.
#[derive(Debug, Clone)]
pub struct Health<R> {
    last_success: Option<Instant>,
    /// How long the last two successful operations took.
    took: [Duration; 2],
    outage: Option<Outage<R>>,
    /// Until when an operation is finding out whether the server has recovered.
    probed_until: Option<Instant>,
}

/// The failures of a server since its last success.
#[derive(Debug, Clone)]
pub struct Outage<R> {
    /// The latest failure.
    pub reason: R,
    /// Its kind.
    pub fault: Fault,
    /// The time of the first failure.
    pub since: Instant,
    /// The time of the latest one.
    pub last: Instant,
    /// Operations that fail together count as one.
    pub failures: u32,
    wrong_passwords: u32,
    is_paused: bool,
}

impl<R> Default for Health<R> {
    fn default() -> Self {
        Self {
            last_success: None,
            took: [Duration::ZERO; 2],
            outage: None,
            probed_until: None,
        }
    }
}

impl<R> Health<R> {
    /// None unless it is down.
    pub fn outage(&self) -> Option<&Outage<R>> {
        self.outage.as_ref()
    }

    /// None if it has never answered.
    pub fn last_success(&self) -> Option<Instant> {
        self.last_success
    }

    /// How long its operations take, if it works but is slow. Sort servers by this to prefer the fast ones.
    pub fn slowness(&self) -> Option<Duration> {
        self.last_slowness().filter(|_| self.outage.is_none())
    }

    /// One slow operation says little, because it may have had more to do.
    fn last_slowness(&self) -> Option<Duration> {
        Some(self.took[0].min(self.took[1])).filter(|took| *took >= SLOW_ANSWER)
    }

    /// Whether operations should leave it alone: it is down, and its pause lasts or an operation is probing it.
    pub fn is_paused(&self, now: Instant, is_alone: bool) -> bool {
        self.outage()
            .is_some_and(|it| now < it.next_attempt(is_alone) || self.is_probed(now))
    }

    /// How slow it was when it last worked, except when it is time for an operation to measure that again.
    pub fn recent_slowness(&self, now: Instant) -> Option<Duration> {
        let is_recent = self.last_success.is_some_and(|at| now < at + LONGEST_PAUSE);
        self.last_slowness().filter(|_| is_recent || self.is_probed(now))
    }

    /// Records the start of an operation. If the server is down or slow, others avoid it until the result is known.
    pub fn started(&mut self, now: Instant, deadline: Instant) {
        if self.outage.is_some() || self.slowness().is_some() {
            self.probed_until = Some(deadline.min(now + LONGEST_PAUSE));
        }
    }

    /// Records an operation whose result says nothing about the server.
    pub fn inconclusive(&mut self) {
        self.probed_until = None;
    }

    /// Records an operation that has succeeded. Returns whether the server was down.
    pub fn succeeded(&mut self, began: Instant, now: Instant) -> bool {
        (self.last_success, self.took) = (Some(now), [now - began, self.took[0]]);
        self.probed_until = None;
        self.outage.take().is_some()
    }

    /// Records an operation that has failed. Returns whether the server was up.
    pub fn failed(&mut self, reason: R, fault: Fault, began: Instant, now: Instant) -> bool {
        let former = self.outage.take();
        let (failures, wrong_passwords) = former.as_ref().map_or((0, 0), |it| (it.failures, it.wrong_passwords));
        let is_of_burst = former.as_ref().is_some_and(|it| began < it.last);
        // Within a burst, only a refusal of the account says more than the first failure did.
        if is_of_burst && (fault == Fault::Server || former.as_ref().is_some_and(|it| it.fault == fault)) {
            self.outage = former;
            return false;
        }
        self.probed_until = None;
        self.outage = Some(Outage {
            reason,
            fault,
            since: former.as_ref().map_or(now, |it| it.since),
            last: now,
            failures: failures.saturating_add(u32::from(!is_of_burst)),
            wrong_passwords: wrong_passwords.saturating_add(u32::from(fault == Fault::Password)),
            is_paused: true,
        });
        former.is_none()
    }

    /// Lets the next operation try the server, because someone has found that it works.
    pub fn end_pause(&mut self) {
        if let Some(outage) = &mut self.outage {
            (outage.is_paused, self.probed_until) = (false, None);
        }
    }

    /// How long until it may be tried again; zero unless it is down.
    pub fn pause_left(&self, now: Instant, is_alone: bool) -> Duration {
        self.outage().map_or(Duration::ZERO, |it| {
            it.next_attempt(is_alone).saturating_duration_since(now)
        })
    }

    fn is_probed(&self, now: Instant) -> bool {
        self.probed_until.is_some_and(|until| now < until)
    }
}

impl<R> Outage<R> {
    /// When the server may be tried again. It `is_alone` if no other server can stand in for it.
    pub fn next_attempt(&self, is_alone: bool) -> Instant {
        self.last
            + match self.fault {
                _ if !self.is_paused => Duration::ZERO,
                Fault::Password if self.wrong_passwords > 1 => PAUSE_AFTER_WRONG_PASSWORDS,
                Fault::Password => PAUSE_AFTER_WRONG_PASSWORD,
                Fault::Silence | Fault::Account => LONGEST_PAUSE,
                Fault::Server if is_alone => PAUSE_WHEN_ALONE,
                Fault::Server => Backoff::new(FIRST_PAUSE, LONGEST_PAUSE).nth(self.failures.saturating_sub(1)),
            }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MOMENT: Duration = Duration::from_millis(50);

    /// The pauses in seconds, if 20 operations fail together in this way after each pause.
    fn pauses(health: &mut Health<()>, faults: &[Fault], is_alone: bool) -> Vec<u64> {
        let mut now = Instant::now();
        let mut burst = |fault: &Fault| {
            let began = now;
            (1..=20).for_each(|number| _ = health.failed((), *fault, began, began + number * MOMENT));
            now = health.outage().unwrap().next_attempt(is_alone);
            (now - began).as_secs()
        };
        faults.iter().map(&mut burst).collect()
    }

    #[test]
    fn a_burst_counts_once_and_only_wrong_passwords_cause_a_long_pause() {
        use Fault::{Account, Password, Server};
        let pauses = |faults: &[Fault], is_alone| pauses(&mut Health::default(), faults, is_alone);
        assert_eq!(pauses(&[Server; 7], false), [1, 2, 4, 8, 16, 30, 30]);
        assert_eq!(pauses(&[Server; 3], true), [1, 1, 1]);
        assert_eq!(pauses(&[Account; 3], true), [30, 30, 30]);
        assert_eq!(pauses(&[Server, Server, Password], true), [1, 1, 60]);
        assert_eq!(
            pauses(&[Password, Server, Password, Password], true),
            [60, 1, 3_300, 3_300]
        );
    }

    #[test]
    fn a_pause_can_be_ended_until_the_next_failure() {
        let mut health = Health::default();
        pauses(&mut health, &[Fault::Password; 2], true);
        health.end_pause();
        let outage = health.outage().unwrap().clone();
        assert_eq!(outage.next_attempt(true), outage.last);
        health.failed((), Fault::Password, outage.last, outage.last);
        assert!(health.outage().unwrap().next_attempt(true) > outage.last);
    }

    #[test]
    fn after_a_pause_one_operation_probes_a_dead_or_slow_server() {
        let (mut dead, mut slow, start) = (Health::default(), Health::default(), Instant::now());
        dead.failed((), Fault::Silence, start, start);
        (0..2).for_each(|_| _ = slow.succeeded(start, start + SLOW_ANSWER));
        let is_avoided = |it: &Health<()>, now| it.is_paused(now, false) || it.recent_slowness(now).is_some();
        let due = start + SLOW_ANSWER + LONGEST_PAUSE;
        for mut health in [dead, slow] {
            assert!(is_avoided(&health, start + SLOW_ANSWER) && !is_avoided(&health, due));
            health.started(due, due + MOMENT);
            assert!(is_avoided(&health, due) && !is_avoided(&health, due + MOMENT));
            health.inconclusive();
            assert!(!is_avoided(&health, due));
        }
    }

    #[test]
    fn two_slow_operations_make_a_server_slow_and_one_fast_one_ends_that() {
        let (mut health, now) = (Health::<()>::default(), Instant::now());
        let slowness = [2_000, 3_000, 10].map(|ms| {
            health.succeeded(now, now + Duration::from_millis(ms));
            health.slowness()
        });
        assert_eq!(slowness, [None, Some(Duration::from_secs(2)), None]);
    }
}

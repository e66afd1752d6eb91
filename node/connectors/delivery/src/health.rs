//! The health of a gateway: which gateways are tried last, and what an operator sees.
//!
//! A gateway that failed several times in a row *backs off*: for a while it is tried after all others. It is never
//! skipped: if it is the only one, it is tried, because a code that may not arrive is better than one that is not sent.

use std::{
    collections::HashSet,
    hash::{BuildHasher, RandomState},
    time::Duration,
};

use parking_lot::Mutex;
use quorate_message::Message;
use quorate_pacing::Backoff;
use tokio::time::Instant;

use crate::{
    attempt::{Blame, Outcome, Step, StepName},
    limits::{BACKOFF, BACKOFF_MAX, FAILURES_BEFORE_BACKOFF, LOGIN_RECHECK_MAX, LOGIN_RECHECK_MIN, REFUSED_PEOPLE},
    message::Recipient,
};

/// Counters and health of one gateway. Survives a change of its settings.
#[derive(Default)]
pub(crate) struct Health {
    now: Mutex<HealthState>,
    hasher: RandomState,
}

#[derive(Default)]
struct HealthState {
    counters: Counters,
    consecutive_failures: u32,
    /// Whether the last failure came before the message was offered, so that a probe can show its end.
    is_recheckable: bool,
    /// The first and the last time that credentials were sent and not accepted.
    failed_logins: Option<(Instant, Instant)>,
    /// Whether they were rejected outright. The provider's lockout policy is unknown, so no probe sends them again.
    is_login_rejected: bool,
    /// Hashes of the recipients that it refused without saying why, since it last accepted a message.
    refused: HashSet<u64>,
    backing_off_until: Option<Instant>,
    last_success: Option<Instant>,
    last_error: Option<(Message, Instant)>,
}

/// Counters of a gateway since the process started.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Counters {
    /// Messages accepted.
    pub sent: u64,
    /// Attempts that certainly did not send a message: refused or unreachable.
    pub failed: u64,
    /// Attempts whose outcome is unknown.
    pub unknown: u64,
    /// Messages not offered to it because of its rate limit.
    pub rate_limited: u64,
}

/// The current state of a gateway.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct GatewayStatus {
    /// Name of the gateway.
    pub name: String,
    /// Why it cannot be used at all, such as a CA file missing on this node.
    pub unusable: Option<Message>,
    /// Failures since the last success. A refusal that only concerns one recipient does not count.
    pub consecutive_failures: u32,
    /// How long it will still be tried after all others.
    pub backing_off_for: Option<Duration>,
    /// Time since it last accepted a message.
    pub last_success: Option<Duration>,
    /// The last error, and the time since.
    pub last_error: Option<(Message, Duration)>,
    /// Counters.
    pub counters: Counters,
}

impl Health {
    /// Records an attempt. Returns whether the gateway has just started to back off.
    pub(crate) fn record(&self, outcome: &Outcome, blame: Blame, to: &Recipient, now: Instant) -> bool {
        let mut state = self.now.lock();
        let counters = &mut state.counters;
        match outcome {
            Outcome::Accepted { .. } => counters.sent += 1,
            Outcome::Refused { .. } | Outcome::Unreachable { .. } => counters.failed += 1,
            Outcome::Unknown { .. } => counters.unknown += 1,
            Outcome::RateLimited { .. } => counters.rate_limited += 1,
            Outcome::TooLate => {}
        }
        match outcome {
            Outcome::Accepted { .. } => {
                state.recover();
                state.refused.clear();
                state.last_success = Some(now);
                false
            }
            Outcome::RateLimited { .. } | Outcome::TooLate => false,
            Outcome::Refused { .. } | Outcome::Unreachable { .. } | Outcome::Unknown { .. } => {
                state.last_error = Some((outcome.message(), now));
                if !matches!(blame, Blame::Message | Blame::Recipient) {
                    state.is_recheckable = matches!(outcome, Outcome::Unreachable { .. });
                }
                match blame {
                    Blame::Gateway => state.fail(now),
                    Blame::Busy => state.fail_at_once(now),
                    Blame::Unclear => {
                        if state.refused.len() < REFUSED_PEOPLE {
                            state.refused.insert(self.hasher.hash_one(to.as_str()));
                        }
                        state.refused.len() == REFUSED_PEOPLE && state.fail_at_once(now)
                    }
                    Blame::Message | Blame::Recipient => false,
                }
            }
        }
    }

    pub(crate) fn record_failure_before_message(&self, step: &Step, outcome: &Outcome, now: Instant) {
        let mut state = self.now.lock();
        state.is_recheckable = true;
        state.note_failed_login(step, outcome, now);
    }

    /// Records a probe, with the step and outcome if it failed.
    pub(crate) fn record_probe(&self, failed: Option<(&Step, &Outcome)>, now: Instant) {
        let mut state = self.now.lock();
        match failed {
            Some((step, outcome)) => state.note_failed_login(step, outcome, now),
            None if state.is_recheckable => state.recover(),
            // A message was sent in the meantime, and its outcome says more.
            None => {}
        }
    }

    /// Allows new credentials to be tried at once.
    pub(crate) fn forget_failed_logins(&self) {
        let mut state = self.now.lock();
        (state.failed_logins, state.is_login_rejected) = (None, false);
    }

    pub(crate) fn is_recheck_due(&self, now: Instant) -> bool {
        let state = self.now.lock();
        let has_waited = |(first, last): (Instant, Instant)| {
            now >= last + (last - first).clamp(LOGIN_RECHECK_MIN, LOGIN_RECHECK_MAX)
        };
        state.is_recheckable && !state.is_login_rejected && state.failed_logins.is_none_or(has_waited)
    }

    pub(crate) fn is_backing_off(&self, now: Instant) -> bool {
        self.now.lock().backing_off_until.is_some_and(|until| now < until)
    }

    pub(crate) fn status(&self, name: &str, unusable: Option<&Message>, now: Instant) -> GatewayStatus {
        let state = self.now.lock();
        let ago = |then: Instant| now.saturating_duration_since(then);
        GatewayStatus {
            name: name.to_owned(),
            unusable: unusable.cloned(),
            consecutive_failures: state.consecutive_failures,
            backing_off_for: state
                .backing_off_until
                .and_then(|until| until.checked_duration_since(now)),
            last_success: state.last_success.map(ago),
            last_error: state.last_error.clone().map(|(error, then)| (error, ago(then))),
            counters: state.counters,
        }
    }
}

impl HealthState {
    fn recover(&mut self) {
        (self.consecutive_failures, self.backing_off_until) = (0, None);
        (self.is_recheckable, self.failed_logins, self.is_login_rejected) = (false, None, false);
    }

    fn note_failed_login(&mut self, step: &Step, outcome: &Outcome, now: Instant) {
        if matches!(step.name, StepName::Authenticate | StepName::Token | StepName::Proxy) {
            self.failed_logins = Some((self.failed_logins.map_or(now, |(first, _)| first), now));
            self.is_login_rejected |= matches!(outcome, Outcome::Refused { retry_after: None, .. });
            self.last_error = Some((outcome.message(), now));
        }
    }

    /// The gateway asked for it, so it backs off without the usual number of failures.
    fn fail_at_once(&mut self, now: Instant) -> bool {
        self.consecutive_failures = self.consecutive_failures.max(FAILURES_BEFORE_BACKOFF - 1);
        self.fail(now)
    }

    fn fail(&mut self, now: Instant) -> bool {
        self.consecutive_failures = self.consecutive_failures.saturating_add(1);
        let Some(beyond) = self.consecutive_failures.checked_sub(FAILURES_BEFORE_BACKOFF) else {
            return false;
        };
        let backoff = Backoff::new(BACKOFF, BACKOFF_MAX).nth(beyond);
        self.backing_off_until = Some(now + backoff);
        beyond == 0
    }
}

#[cfg(test)]
mod tests {

    use super::*;
    use crate::Phone;

    fn unreachable() -> Outcome {
        let reason = Message::verbatim("gone");
        Outcome::Unreachable { reason }
    }

    fn accepted() -> Outcome {
        Outcome::Accepted {
            answer: Message::verbatim(""),
            reference: None,
        }
    }

    fn refused(answer: &str) -> Outcome {
        Outcome::Refused {
            answer: Message::verbatim(answer),
            retry_after: None,
        }
    }

    fn number(last: usize) -> Recipient {
        Recipient::Phone(Phone::parse(&format!("+90532123456{last}"), "").unwrap())
    }

    #[test]
    fn failures_in_a_row_make_it_back_off_ever_longer() {
        let (health, begun) = (Health::default(), Instant::now());
        let fail = || health.record(&unreachable(), Blame::Gateway, &number(1), begun);
        assert!(!fail() && !fail() && !health.is_backing_off(begun));
        assert!(fail(), "the third failure is reported");
        assert!(health.is_backing_off(begun) && !health.is_backing_off(begun + BACKOFF));
        assert!(!fail());
        assert!(health.is_backing_off(begun + BACKOFF) && !health.is_backing_off(begun + BACKOFF * 2));
        (0..100).for_each(|_| assert!(!fail()));
        assert!(!health.is_backing_off(begun + BACKOFF_MAX));
        health.record(&accepted(), Blame::Gateway, &number(1), begun);
        assert!(!health.is_backing_off(begun));
        let status = health.status("a", None, begun);
        assert_eq!(status.consecutive_failures, 0);
        assert_eq!((status.counters.sent, status.counters.failed), (1, 104));
        assert_eq!(status.last_error.unwrap().0, "unreachable: gone");
    }

    #[test]
    fn an_overloaded_gateway_backs_off_at_once() {
        let (health, begun) = (Health::default(), Instant::now());
        let refuse = || health.record(&refused("too much"), Blame::Busy, &number(1), begun);
        assert!(refuse(), "the first refusal is reported");
        assert!(health.is_backing_off(begun) && !health.is_backing_off(begun + BACKOFF));
        assert!(!refuse());
        assert!(health.is_backing_off(begun + BACKOFF) && !health.is_backing_off(begun + BACKOFF * 2));
    }

    #[test]
    fn numbers_that_do_not_exist_are_not_the_gateways_fault() {
        let (health, begun) = (Health::default(), Instant::now());
        let refuse = |blame, to| health.record(&refused("no such number"), blame, &number(to), begun);
        (0..100).for_each(|at| assert!(!refuse(Blame::Message, at % 10)));
        (0..100).for_each(|at| assert!(!refuse(Blame::Unclear, at % 2)));
        assert!(!health.is_backing_off(begun));
        let status = health.status("a", None, begun);
        assert_eq!((status.consecutive_failures, status.counters.failed), (0, 200));
    }

    #[test]
    fn a_gateway_that_refuses_everybody_is_at_fault() {
        let (health, begun) = (Health::default(), Instant::now());
        let refuse = |to| health.record(&refused("yetersiz bakiye"), Blame::Unclear, &number(to), begun);
        assert!(!refuse(1) && !refuse(2) && !refuse(1));
        assert!(refuse(3), "the third person is one too many");
        assert!(health.is_backing_off(begun));
        health.record(&accepted(), Blame::Gateway, &number(1), begun);
        assert!(!refuse(3), "whom it refused before does not matter after a success");
        assert!(!health.is_backing_off(begun));
    }
}

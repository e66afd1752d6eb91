//! What the outcomes of a gateway mean for the [`Health`] of its servers, and what an operator sees.
//!
//! A server that failed several times in a row *backs off*: during its pause it is tried after all others. It is never
//! skipped: if it is the only one, it is tried, because a code that may not arrive is better than one that is not sent.

use std::{
    collections::{BTreeMap, HashSet},
    hash::{BuildHasher, RandomState},
    time::Duration,
};

use parking_lot::Mutex;
use quorate_message::Message;
use quorate_outbound::with_next_attempt;
use quorate_pacing::{Fault, Health, LONGEST_PAUSE, Outage};
use tokio::time::Instant;

use crate::{
    attempt::{Blame, Outcome, Step, StepName},
    limits::{BLAMED_PEOPLE, FAILURES_BEFORE_BACKOFF, REFUSED_PEOPLE, SLOW_GATEWAY, WORKED_LATELY},
    message::Recipient,
};

/// Counters and health of one gateway. Survives a change of its settings.
#[derive(Default)]
pub(crate) struct GatewayHealth {
    state: Mutex<State>,
    hasher: RandomState,
}

#[derive(Default)]
struct State {
    counters: Counters,
    /// By their position in the settings.
    servers: BTreeMap<usize, Health<Failure>>,
    /// Hashes of the recipients that it refused without saying why, since it last accepted a message.
    refused: HashSet<u64>,
    /// The same for those whom it has named as the cause.
    blamed: HashSet<u64>,
    last_sent: Option<Instant>,
    last_error: Option<(Message, Instant)>,
}

struct Failure {
    reason: Message,
    /// Whether it came before the message was offered, so that a probe can show its end.
    is_recheckable: bool,
}

/// A finished attempt at server number `at`.
pub(crate) struct Tried {
    pub(crate) at: usize,
    pub(crate) began: Instant,
    pub(crate) outcome: Outcome,
    pub(crate) blame: Blame,
    pub(crate) steps: Vec<Step>,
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
    /// Why none of its servers works, with the next attempt.
    pub problem: Option<Message>,
    /// How long its answers take, if it works but is slow.
    pub slowness: Option<Duration>,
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

impl GatewayHealth {
    /// The lowest is tried first: whether the server backs off, and how slow it is.
    pub(crate) fn rank(&self, at: usize, now: Instant) -> (bool, Option<Duration>) {
        let mut state = self.state.lock();
        let server = state.server(at);
        (backs_off(server, now), server.recent_slowness(now.into_std()))
    }

    pub(crate) fn started(&self, at: usize, now: Instant, deadline: Instant) {
        self.state
            .lock()
            .server(at)
            .started(now.into_std(), deadline.into_std());
    }

    /// Records an attempt. Returns whether the server has just started to back off.
    pub(crate) fn record(&self, tried: &Tried, to: &Recipient, now: Instant) -> bool {
        let mut state = self.state.lock();
        let counters = &mut state.counters;
        match tried.outcome {
            Outcome::Accepted { .. } => counters.sent += 1,
            Outcome::Refused { .. } | Outcome::Unreachable { .. } => counters.failed += 1,
            Outcome::Unknown { .. } => counters.unknown += 1,
            Outcome::RateLimited { .. } => counters.rate_limited += 1,
            Outcome::TooLate => {}
        }
        match tried.outcome {
            Outcome::Accepted { .. } => {
                // The slowest step counts, because even a fast mail server needs a dozen round trips in all.
                let took = Duration::from_millis(tried.steps.iter().map(|it| it.took_ms).max().unwrap_or(0));
                state
                    .server(tried.at)
                    .succeeded((now - took).into_std(), now.into_std());
                state.refused.clear();
                state.blamed.clear();
                state.last_sent = Some(now);
                false
            }
            Outcome::RateLimited { .. } | Outcome::TooLate => false,
            Outcome::Refused { .. } | Outcome::Unreachable { .. } | Outcome::Unknown { .. } => {
                if tried.blame == Blame::Unclear && state.refused.len() < REFUSED_PEOPLE {
                    state.refused.insert(self.hasher.hash_one(to.as_str()));
                }
                if tried.blame.concerns_only_message() && state.blamed.len() < BLAMED_PEOPLE {
                    state.blamed.insert(self.hasher.hash_one(to.as_str()));
                }
                state.fail(tried, now)
            }
        }
    }

    pub(crate) fn is_recheck_due(&self, at: usize, now: Instant) -> bool {
        let mut state = self.state.lock();
        is_recheckable(state.server(at)) && !state.server(at).is_paused(now.into_std(), true)
    }

    /// What a probe cannot see: how long recent messages took if they were very slow. `None` if the last one broke off
    /// after it was offered.
    pub(crate) fn delay_of_messages(&self, at: usize, now: Instant) -> Option<Duration> {
        let (mut state, now) = (self.state.lock(), now.into_std());
        let server = state.server(at);
        if let Some(outage) = server.outage()
            && outage.fault == Fault::Server
            && !outage.reason.is_recheckable
            && now < outage.last + LONGEST_PAUSE
        {
            return None;
        }
        let slowness = server.recent_slowness(now).filter(|took| *took >= SLOW_GATEWAY);
        Some(slowness.unwrap_or_default())
    }

    /// A message that was refused in the meantime says more than the probe.
    pub(crate) fn probe_passed(&self, at: usize, now: Instant) {
        let mut state = self.state.lock();
        if is_recheckable(state.server(at)) {
            state.server(at).succeeded(now.into_std(), now.into_std());
        }
    }

    /// Only a failed login is news.
    pub(crate) fn probe_failed(&self, tried: &Tried, now: Instant) {
        if matches!(tried.blame, Blame::Password | Blame::Login) {
            self.state.lock().fail(tried, now);
        }
    }

    /// Allows new credentials or servers to be tried at once.
    pub(crate) fn reconfigured(&self, servers: usize) {
        self.state.lock().servers.retain(|at, _| *at < servers);
        self.end_pauses();
    }

    pub(crate) fn end_pauses(&self) {
        self.state.lock().servers.values_mut().for_each(Health::end_pause);
    }

    pub(crate) fn status(
        &self,
        name: &str,
        unusable: Option<&Message>,
        account_pause: Duration,
        now: Instant,
    ) -> GatewayStatus {
        let state = self.state.lock();
        let ago = |then: Instant| now.saturating_duration_since(then);
        let tried = state
            .servers
            .values()
            .filter(|it| it.outage().is_some() || it.last_success().is_some());
        let best = tried.min_by_key(|it| (it.outage().map(|outage| outage.next_attempt(false)), it.slowness()));
        let outage = best.and_then(Health::outage);
        let pause = best.map_or(Duration::ZERO, |it| it.pause_left(now.into_std(), false));
        GatewayStatus {
            name: name.to_owned(),
            unusable: unusable.cloned(),
            problem: outage.map(|it| with_next_attempt(it.reason.reason.clone(), pause.max(account_pause))),
            slowness: best.and_then(Health::slowness),
            consecutive_failures: outage.map_or(0, |it| it.failures),
            backing_off_for: best.is_some_and(|it| backs_off(it, now)).then_some(pause),
            last_success: state.last_sent.map(ago),
            last_error: state.last_error.clone().map(|(error, then)| (error, ago(then))),
            counters: state.counters,
        }
    }
}

impl State {
    fn server(&mut self, at: usize) -> &mut Health<Failure> {
        self.servers.entry(at).or_default()
    }

    /// Accounts without a mailbox often sort together, so a gateway that has just worked is believed.
    fn refuses_everyone(&self, now: Instant) -> bool {
        self.blamed.len() == BLAMED_PEOPLE && self.last_sent.is_none_or(|at| now >= at + WORKED_LATELY)
    }

    /// Returns whether the server has just started to back off.
    fn fail(&mut self, tried: &Tried, now: Instant) -> bool {
        self.last_error = Some((tried.outcome.message(), now));
        let fault = match tried.blame {
            // The long pause after a wrong password is the account's.
            Blame::Gateway | Blame::Password => Fault::Server,
            Blame::Login => Fault::Password,
            Blame::Busy => Fault::Account,
            Blame::Unclear if self.refused.len() == REFUSED_PEOPLE => Fault::Account,
            Blame::Message | Blame::Recipient if self.refuses_everyone(now) => Fault::Account,
            Blame::Unclear | Blame::Message | Blame::Recipient => {
                self.server(tried.at).inconclusive();
                return false;
            }
        };
        let failure = Failure {
            reason: tried.outcome.message(),
            is_recheckable: matches!(tried.outcome, Outcome::Unreachable { .. })
                || tried.steps.iter().any(|step| !step.ok && step.name != StepName::Send),
        };
        let server = self.server(tried.at);
        let kept_failing = keeps_failing(server);
        server.failed(failure, fault, tried.began.into_std(), now.into_std());
        keeps_failing(server) && !kept_failing
    }
}

impl Tried {
    /// An attempt that ended before it connected.
    pub(crate) fn without_steps(at: usize, outcome: Outcome) -> Self {
        Self {
            at,
            began: Instant::now(),
            outcome,
            blame: Blame::Gateway,
            steps: Vec::new(),
        }
    }
}

/// The long pause after a failed login holds up only rechecks, because the password may well be right.
fn backs_off(server: &Health<Failure>, now: Instant) -> bool {
    let is_login_over = |it: &Outage<_>| it.fault == Fault::Password && now.into_std() >= it.last + LONGEST_PAUSE;
    keeps_failing(server) && !server.outage().is_some_and(is_login_over) && server.is_paused(now.into_std(), false)
}

/// A server that says that our account is over its limits is believed at once.
fn keeps_failing(server: &Health<Failure>) -> bool {
    server
        .outage()
        .is_some_and(|it| it.failures >= FAILURES_BEFORE_BACKOFF || it.fault == Fault::Account)
}

fn is_recheckable(server: &Health<Failure>) -> bool {
    server.outage().is_some_and(|it| it.reason.is_recheckable)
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

    fn tried(outcome: Outcome, blame: Blame, began: Instant) -> Tried {
        Tried {
            blame,
            began,
            ..Tried::without_steps(0, outcome)
        }
    }

    #[test]
    fn a_burst_is_one_failure_and_three_failures_make_it_back_off_for_less_than_a_minute() {
        let (health, begun) = (GatewayHealth::default(), Instant::now());
        let now = begun + Duration::from_secs(1);
        let fail = |began| health.record(&tried(unreachable(), Blame::Gateway, began), &number(1), now);
        (0..20).for_each(|_| assert!(!fail(begun)));
        assert!(!fail(now) && !health.rank(0, now).0);
        assert!(fail(now), "the third failure is reported");
        (0..100).for_each(|_| assert!(!fail(now)));
        assert!(health.rank(0, now).0 && !health.rank(0, begun + Duration::from_secs(60)).0);
        let problem = || health.status("a", None, Duration::ZERO, now).problem;
        assert_eq!(
            problem().unwrap(),
            "unreachable: gone; the next attempt is due within a minute"
        );
        health.end_pauses();
        assert!(!health.rank(0, now).0);
        health.record(&tried(accepted(), Blame::Gateway, now), &number(1), now);
        assert_eq!(problem(), None);
    }

    #[test]
    fn a_slow_server_is_reported_and_ranks_after_others() {
        let (health, now) = (GatewayHealth::default(), Instant::now());
        let mut slow = tried(accepted(), Blame::Gateway, now);
        slow.steps.push(Step {
            name: StepName::Send,
            detail: Message::verbatim(""),
            ok: true,
            took_ms: 2_000,
        });
        (0..2).for_each(|_| _ = health.record(&slow, &number(1), now));
        assert!(health.rank(0, now) > health.rank(1, now));
        assert_eq!(
            health.status("a", None, Duration::ZERO, now).slowness,
            Some(Duration::from_secs(2))
        );
    }

    #[test]
    fn numbers_that_do_not_exist_are_not_the_gateways_fault() {
        let (health, begun) = (GatewayHealth::default(), Instant::now());
        let refuse = |blame, to| health.record(&tried(refused("no such number"), blame, begun), &number(to), begun);
        (0..100).for_each(|at| assert!(!refuse(Blame::Message, at % 10)));
        (0..100).for_each(|at| assert!(!refuse(Blame::Unclear, at % 2)));
        assert!(!health.rank(0, begun).0);
        let status = health.status("a", None, Duration::ZERO, begun);
        assert_eq!((status.consecutive_failures, status.counters.failed), (0, 200));
    }

    #[test]
    fn a_gateway_that_blames_every_recipient_for_long_is_down() {
        let (health, begun) = (GatewayHealth::default(), Instant::now());
        health.record(&tried(accepted(), Blame::Gateway, begun), &number(1), begun);
        let refuse = |to, at| health.record(&tried(refused("relay denied"), Blame::Message, at), &number(to), at);
        let to_all = || (0..BLAMED_PEOPLE).map(|to| Phone::parse(&format!("+9053212345{to:02}"), "").unwrap());
        for phone in to_all() {
            let refused = tried(refused("relay denied"), Blame::Message, begun);
            assert!(!health.record(&refused, &Recipient::Phone(phone), begun));
        }
        assert!(refuse(1, begun + WORKED_LATELY));
    }

    #[test]
    fn a_gateway_that_refuses_everybody_is_at_fault() {
        let (health, begun) = (GatewayHealth::default(), Instant::now());
        let refuse = |to| {
            health.record(
                &tried(refused("yetersiz bakiye"), Blame::Unclear, begun),
                &number(to),
                begun,
            )
        };
        assert!(!refuse(1) && !refuse(2) && !refuse(1));
        assert!(refuse(3), "the third person is one too many");
        assert!(health.rank(0, begun).0);
        health.record(&tried(accepted(), Blame::Gateway, begun), &number(1), begun);
        assert!(!refuse(3), "whom it refused before does not matter after a success");
        assert!(!health.rank(0, begun).0);
    }
}

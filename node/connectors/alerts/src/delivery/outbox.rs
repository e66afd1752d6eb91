//! The queue in front of one sink, and the task that delivers from it.
//!
//! Alerts are delivered one at a time and in order, so that an "over" never overtakes the alert that it ends. An
//! unreachable receiver therefore blocks later alerts until the first one is delivered, refused
//! [`limits::REFUSALS_MAX`] times, or older than [`limits::ALERT_AGE`].

use std::collections::VecDeque;
use std::sync::Arc;
use std::time::Duration;

use parking_lot::Mutex;
use quorate_message::{Message, msg};
use quorate_outbound::with_next_attempt;
use quorate_pacing::{Fault, Health, jittered};
use tokio::sync::Notify;
use tokio::task::JoinHandle;
use tokio::time::{Instant, timeout};

use super::{AlertSink, DeliveryError};
use crate::rules::Alert;
use crate::{Dice, limits};

/// A queue in front of a sink. Dropping it stops delivery.
pub struct Outbox {
    shared: Arc<Shared>,
    task: JoinHandle<()>,
}

/// The status of a sink.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct OutboxStatus {
    /// The sink's name.
    pub name: String,
    /// Alerts in the queue, including the one being delivered.
    pub queued: u64,
    /// Alerts delivered.
    pub delivered: u64,
    /// Failed attempts.
    pub failures: u64,
    /// Alerts given up: refused or too old.
    pub given_up: u64,
    /// Alerts dropped because the queue was full.
    pub lost: u64,
    /// The last error, which may be long resolved.
    pub last_error: Option<Message>,
    /// The same while its cause is not known to have ended, with the next attempt if one is planned.
    pub problem: Option<Message>,
    /// How long deliveries take, if they work but are slow.
    pub slowness: Option<Duration>,
}

struct Shared {
    sink: Box<dyn AlertSink>,
    waiting: Mutex<VecDeque<(Instant, Arc<Alert>)>>,
    status: Mutex<OutboxStatus>,
    health: Mutex<Health<DeliveryError>>,
    wake: Notify,
    pause_ended: Notify,
}

/// The outcome of one alert.
enum Outcome {
    Delivered,
    GivenUp,
}

impl Outbox {
    /// Starts delivery in the background. Must be called within a tokio runtime.
    #[must_use]
    pub fn start(sink: Box<dyn AlertSink>, dice: Dice) -> Outbox {
        let status = OutboxStatus {
            name: sink.name(),
            ..OutboxStatus::default()
        };
        let shared = Arc::new(Shared {
            sink,
            waiting: Mutex::default(),
            status: Mutex::new(status),
            health: Mutex::default(),
            wake: Notify::new(),
            pause_ended: Notify::new(),
        });
        let task = tokio::spawn(crate::vital(deliver_all(shared.clone(), dice)));
        Outbox { shared, task }
    }

    /// Adds an alert to the queue. Never waits; returns false, and counts the alert as lost, if the queue is full.
    pub fn offer(&self, alert: Arc<Alert>) -> bool {
        {
            let mut waiting = self.shared.waiting.lock();
            if waiting.len() >= limits::OUTBOX {
                self.shared.status.lock().lost += 1;
                return false;
            }
            waiting.push_back((Instant::now(), alert));
        }
        self.shared.wake.notify_one();
        true
    }

    /// Takes over the alerts that `former` has not delivered. One that is under way may arrive twice.
    pub fn succeed(&self, former: Outbox) {
        let waiting = former.shared.waiting.lock().clone();
        self.shared.waiting.lock().extend(waiting);
        self.shared.wake.notify_one();
    }

    /// Retries at once, because the receiver has passed a test.
    pub fn end_pause(&self) {
        self.shared.pause_ended.notify_waiters();
    }

    /// The current status.
    #[must_use]
    pub fn status(&self) -> OutboxStatus {
        let queued = self.shared.waiting.lock().len() as u64;
        let (status, health) = (self.shared.status.lock().clone(), self.shared.health.lock().clone());
        let problem = health.outage().zip(status.last_error.clone()).map(|(outage, error)| {
            match queued > 0 || matches!(outage.reason, DeliveryError::Unreachable(_)) {
                true => with_next_attempt(error, health.pause_left(Instant::now().into_std(), false)),
                false => error,
            }
        });
        OutboxStatus {
            queued,
            slowness: health.slowness(),
            problem,
            ..status
        }
    }
}

impl Shared {
    fn record(&self, result: Result<(), DeliveryError>, began: Instant) {
        let (mut health, began, now) = (self.health.lock(), began.into_std(), Instant::now().into_std());
        match result {
            Ok(()) => health.succeeded(began, now),
            Err(error) => health.failed(error, Fault::Server, began, now),
        };
    }

    async fn pause(&self, dice: &Dice) {
        let pause = self.health.lock().pause_left(Instant::now().into_std(), false);
        let _ = timeout(jittered(pause, dice()), self.pause_ended.notified()).await;
    }
}

impl Drop for Outbox {
    fn drop(&mut self) {
        self.task.abort();
    }
}

async fn deliver_all(shared: Arc<Shared>, dice: Dice) {
    loop {
        let front = shared.waiting.lock().front().cloned();
        let Some((since, alert)) = front else {
            tokio::select! {
                () = shared.wake.notified() => {}
                () = recheck(&shared, &dice) => {}
            }
            continue;
        };
        let outcome = deliver(&shared, &dice, since, &alert).await;
        // Removed only now, so that an alert being delivered still counts as queued.
        shared.waiting.lock().pop_front();
        let mut status = shared.status.lock();
        match outcome {
            Outcome::Delivered => status.delivered += 1,
            Outcome::GivenUp => status.given_up += 1,
        }
    }
}

/// While an alert is waiting, its retries show when the receiver is back. This covers the time after that.
/// A connection does not show that a refusal has ended, unless a test has passed too.
async fn recheck(shared: &Shared, dice: &Dice) {
    let error = shared.health.lock().outage().map(|it| it.reason.clone());
    let Some(error) = error else {
        return std::future::pending().await;
    };
    match error {
        DeliveryError::Unreachable(_) => shared.pause(dice).await,
        DeliveryError::Later(_) | DeliveryError::Refused(_) => shared.pause_ended.notified().await,
    }
    let began = Instant::now();
    let is_reachable = timeout(limits::ATTEMPT, shared.sink.is_reachable()).await == Ok(true);
    shared.record(if is_reachable { Ok(()) } else { Err(error) }, began);
}

async fn deliver(shared: &Shared, dice: &Dice, since: Instant, alert: &Alert) -> Outcome {
    let mut refusals = 0;
    loop {
        let began = Instant::now();
        let result = timeout(limits::ATTEMPT, shared.sink.deliver(alert)).await;
        let result =
            result.unwrap_or_else(|_| Err(DeliveryError::Later(msg::server_silent(limits::ATTEMPT.as_secs()))));
        shared.record(result.clone(), began);
        let Err(error) = result else {
            return Outcome::Delivered;
        };
        refusals += u32::from(matches!(error, DeliveryError::Refused(_)));
        let give_up = refusals >= limits::REFUSALS_MAX || since.elapsed() >= limits::ALERT_AGE;
        note(shared, alert, &error, give_up);
        if give_up {
            return Outcome::GivenUp;
        }
        shared.pause(dice).await;
    }
}

fn note(shared: &Shared, alert: &Alert, error: &DeliveryError, give_up: bool) {
    let message = error.message().truncated(limits::ERROR_BYTES);
    let mut status = shared.status.lock();
    status.failures += 1;
    if give_up {
        tracing::error!(to = status.name, alert = %alert.id, error = &*message, "alert not delivered; giving up");
    } else if status.last_error.as_ref() != Some(&message) {
        tracing::warn!(to = status.name, alert = %alert.id, error = &*message, "alert not delivered; retrying");
    }
    status.last_error = Some(message);
}

#[cfg(test)]
mod tests {
    use std::sync::atomic::{AtomicU32, Ordering};

    use async_trait::async_trait;
    use tokio::time::sleep;

    use super::*;
    use crate::rules::{Fact, Machine, Rule, RuleKind};

    const MINUTE: Duration = Duration::from_secs(60);

    /// Fails the given number of times with the same error, then records what it receives.
    struct Fails {
        times: AtomicU32,
        with: DeliveryError,
        taken: Taken,
        started: Instant,
    }

    /// Alert IDs with their arrival times.
    type Taken = Arc<Mutex<Vec<(String, Instant)>>>;

    #[async_trait]
    impl AlertSink for Fails {
        fn name(&self) -> String {
            "a test".to_owned()
        }

        async fn deliver(&self, alert: &Alert) -> Result<(), DeliveryError> {
            let left = self
                .times
                .try_update(Ordering::SeqCst, Ordering::SeqCst, |left| left.checked_sub(1));
            if left.is_ok() {
                return Err(self.with.clone());
            }
            self.taken.lock().push((alert.id.to_string(), Instant::now()));
            Ok(())
        }

        async fn is_reachable(&self) -> bool {
            self.started.elapsed() > 2 * limits::ALERT_AGE
        }
    }

    fn alerts(count: u64) -> Vec<Arc<Alert>> {
        let rule = Rule {
            interval_s: 1,
            after_s: Some(0),
            ..Rule::of(RuleKind::AuditDamaged)
        };
        let mut machine = Machine::new(vec![rule], "n", 0);
        let mut alerts = Vec::new();
        for second in 0..count {
            let damaged = Some(Message::verbatim("x"));
            machine.observe(second * 10_000, &Fact::Audit { damaged });
            alerts.extend(machine.due(second * 10_000));
            machine.observe(second * 10_000 + 1, &Fact::Audit { damaged: None });
            let _ = machine.due(second * 10_000 + 9_000);
        }
        assert_eq!(alerts.len() as u64, count);
        alerts.into_iter().map(Arc::new).collect()
    }

    fn outbox(times: u32, with: DeliveryError) -> (Outbox, Taken) {
        let taken = Arc::default();
        let sink = Fails {
            times: AtomicU32::new(times),
            with,
            taken: Arc::clone(&taken),
            started: Instant::now(),
        };
        (Outbox::start(Box::new(sink), Arc::new(|| u32::MAX)), taken)
    }

    async fn until(condition: impl Fn() -> bool) {
        while !condition() {
            sleep(Duration::from_millis(100)).await;
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_successor_delivers_what_was_waiting() {
        let busy = DeliveryError::Later(Message::verbatim("busy"));
        let ((former, _), (successor, taken)) = (outbox(u32::MAX, busy.clone()), outbox(0, busy));
        assert!(alerts(2).into_iter().all(|alert| former.offer(alert)));
        until(|| former.status().problem.is_some()).await;
        successor.succeed(former);
        until(|| successor.status().queued == 0).await;
        assert_eq!(taken.lock().len(), 2);
    }

    #[tokio::test(start_paused = true)]
    async fn retries_back_off_and_keep_the_order() {
        let (outbox, taken) = outbox(4, DeliveryError::Later(Message::verbatim("busy")));
        let begun = Instant::now();
        let alerts = alerts(3);
        for alert in &alerts {
            assert!(outbox.offer(alert.clone()));
        }
        until(|| outbox.status().delivered == 3).await;
        let taken = taken.lock();
        let ids: Vec<&str> = taken.iter().map(|(id, _)| id.as_str()).collect();
        assert_eq!(ids, alerts.iter().map(|alert| alert.id.as_str()).collect::<Vec<_>>());
        assert_eq!((taken[0].1 - begun).as_secs(), 1 + 2 + 4 + 8);
        let status = outbox.status();
        assert_eq!(
            (status.failures, status.queued, status.last_error.as_deref()),
            (4, 0, Some("busy"))
        );
    }

    #[tokio::test(start_paused = true)]
    async fn a_refused_alert_is_given_up_and_does_not_block_others() {
        let (outbox, taken) = outbox(limits::REFUSALS_MAX, DeliveryError::Refused(Message::verbatim("404")));
        for alert in alerts(2) {
            outbox.offer(alert);
        }
        until(|| outbox.status().delivered == 1).await;
        assert_eq!((outbox.status().given_up, taken.lock().len()), (1, 1));
    }

    #[tokio::test(start_paused = true)]
    async fn an_alert_is_given_up_after_a_day() {
        let (outbox, _) = outbox(u32::MAX, DeliveryError::Later(Message::verbatim("gone")));
        let begun = Instant::now();
        outbox.offer(alerts(1)[0].clone());
        until(|| outbox.status().given_up == 1).await;
        let took = begun.elapsed();
        assert!(took >= limits::ALERT_AGE && took < limits::ALERT_AGE + MINUTE);
    }

    #[tokio::test(start_paused = true)]
    async fn reaching_a_receiver_ends_only_a_failure_to_reach_it() {
        let errors = [DeliveryError::Unreachable, DeliveryError::Later, DeliveryError::Refused];
        let outboxes = errors.map(|error| outbox(u32::MAX, error(Message::verbatim("no"))).0);
        assert!(outboxes.iter().all(|outbox| outbox.offer(alerts(1).remove(0))));
        let failing = || outboxes.each_ref().map(|outbox| outbox.status().problem.is_some());
        sleep(2 * limits::ALERT_AGE).await;
        assert_eq!(failing(), [true; 3]);
        sleep(MINUTE).await;
        assert_eq!(failing(), [false, true, true]);
        outboxes[2].end_pause();
        sleep(MINUTE).await;
        assert_eq!(failing(), [false, true, false]);
    }

    #[tokio::test(start_paused = true)]
    async fn the_next_attempt_is_shown_and_a_test_brings_it_forward() {
        let (outbox, _) = outbox(10, DeliveryError::Later(Message::verbatim("busy")));
        outbox.offer(alerts(1).remove(0));
        until(|| outbox.status().failures == 10).await;
        assert_eq!(
            outbox.status().problem.unwrap(),
            "busy; the next attempt is due within a minute"
        );
        outbox.end_pause();
        sleep(Duration::from_secs(1)).await;
        assert_eq!((outbox.status().delivered, outbox.status().problem), (1, None));
    }

    #[tokio::test(start_paused = true)]
    async fn the_queue_is_bounded_and_counts() {
        let (outbox, _) = outbox(u32::MAX, DeliveryError::Later(Message::verbatim("gone")));
        let alert = alerts(1)[0].clone();
        let taken = (0..limits::OUTBOX + 7).filter(|_| outbox.offer(alert.clone())).count();
        assert_eq!((taken, outbox.status().lost), (limits::OUTBOX, 7));
    }
}

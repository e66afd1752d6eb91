//! A condition that is on or off, and when that is worth a message.
//!
//! ```text
//!          on                  after + hold-down: begun
//! Quiet ────────▶ Pending ───────────────────────────────▶ Raised ─┐ happened again, once an interval: continues
//!   ▲ ▲  off early  │ │                                     │   ▲──┘
//!   │ └─────────────┘ │ off, but it counted: over           │
//!   └─────────────────┴──────────────────────────────── off for a while: over
//! ```
//!
//! A condition that comes back shortly after it went off is still the same occurrence, and is counted. A critical
//! one that comes back after `over` has no hold-down, or the last message during an outage would say that it is over.

use super::Phase;
use crate::limits;

/// When a condition that does not change is reported again: once a day.
const REMIND_MS: u64 = 86_400_000;

/// When messages are due.
#[derive(Debug, Clone, Copy)]
pub(super) struct Timing {
    /// How long the condition must last before it is reported.
    pub after_ms: u64,
    /// Minimum time between two messages that it began or continues.
    pub interval_ms: u64,
    /// Whether every beginning is reported, however recent the last message is.
    pub is_critical: bool,
}

/// See the diagram above.
#[derive(Debug, Clone)]
pub(super) struct Condition {
    state: State,
    /// When the last message that is subject to hold-down was due.
    reported_ms: Option<u64>,
    /// Number of times it came on since the last message.
    count: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum State {
    Quiet,
    /// Not reported yet. `off_ms` is set if it is already over but still has to be reported.
    Pending {
        since_ms: u64,
        off_ms: Option<u64>,
    },
    /// Reported.
    Raised {
        since_ms: u64,
        off_ms: Option<u64>,
    },
}

/// The content of a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Event {
    pub phase: Phase,
    pub count: u64,
    pub since_ms: u64,
    /// When the condition went off, if it is over.
    pub off_ms: Option<u64>,
}

impl Condition {
    pub fn new() -> Self {
        Condition {
            state: State::Quiet,
            reported_ms: None,
            count: 0,
        }
    }

    pub fn is_on(&self) -> bool {
        matches!(
            self.state,
            State::Pending { off_ms: None, .. } | State::Raised { off_ms: None, .. }
        )
    }

    /// Whether there is nothing left to report and no hold-down in effect.
    pub fn is_forgettable(&self, now_ms: u64, timing: Timing) -> bool {
        let held = self
            .reported_ms
            .is_some_and(|last_ms| now_ms < last_ms.saturating_add(timing.interval_ms));
        self.state == State::Quiet && !held
    }

    /// The condition is on; `times` is the number of new occurrences.
    pub fn on(&mut self, now_ms: u64, times: u64) {
        self.count = self.count.saturating_add(times);
        self.state = match self.state {
            State::Quiet => State::Pending {
                since_ms: now_ms,
                off_ms: None,
            },
            State::Pending { since_ms, .. } => State::Pending { since_ms, off_ms: None },
            State::Raised { since_ms, .. } => State::Raised { since_ms, off_ms: None },
        };
    }

    /// The condition is off.
    pub fn off(&mut self, now_ms: u64, timing: Timing) {
        self.state = match self.state {
            State::Pending { since_ms, off_ms: None } if now_ms < since_ms.saturating_add(timing.after_ms) => {
                self.count = 0;
                State::Quiet
            }
            State::Pending { since_ms, off_ms: None } => State::Pending {
                since_ms,
                off_ms: Some(now_ms),
            },
            State::Raised { since_ms, off_ms: None } => State::Raised {
                since_ms,
                off_ms: Some(now_ms),
            },
            unchanged => unchanged,
        };
    }

    /// The message that is due now, if any.
    pub fn due(&mut self, now_ms: u64, timing: Timing) -> Option<Event> {
        let free = self
            .reported_ms
            .is_none_or(|last_ms| now_ms >= last_ms.saturating_add(timing.interval_ms));
        let over_after_ms = limits::OVER_AFTER_MS.min(timing.interval_ms);
        let may_begin = free || timing.is_critical;
        match self.state {
            State::Pending { since_ms, off_ms: None }
                if may_begin && now_ms >= since_ms.saturating_add(timing.after_ms) =>
            {
                self.state = State::Raised { since_ms, off_ms: None };
                self.reported_ms = Some(now_ms);
                Some(self.event(Phase::Begun, since_ms, None))
            }
            State::Pending {
                since_ms,
                off_ms: Some(off_ms),
            } if free => {
                self.state = State::Quiet;
                self.reported_ms = Some(now_ms);
                Some(self.event(Phase::Over, since_ms, Some(off_ms)))
            }
            State::Raised { since_ms, off_ms: None } if free && (self.count > 0 || self.is_to_be_reminded(now_ms)) => {
                self.reported_ms = Some(now_ms);
                Some(self.event(Phase::Continues, since_ms, None))
            }
            State::Raised {
                since_ms,
                off_ms: Some(off_ms),
            } if now_ms >= off_ms.saturating_add(over_after_ms) => {
                self.state = State::Quiet;
                Some(self.event(Phase::Over, since_ms, Some(off_ms)))
            }
            _ => None,
        }
    }

    fn is_to_be_reminded(&self, now_ms: u64) -> bool {
        self.reported_ms
            .is_some_and(|last_ms| now_ms >= last_ms.saturating_add(REMIND_MS))
    }

    fn event(&mut self, phase: Phase, since_ms: u64, off_ms: Option<u64>) -> Event {
        Event {
            phase,
            count: std::mem::take(&mut self.count),
            since_ms,
            off_ms,
        }
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    const TIMING: Timing = Timing {
        after_ms: 0,
        interval_ms: 900_000,
        is_critical: false,
    };

    fn event(phase: Phase, count: u64, since_ms: u64, off_ms: Option<u64>) -> Option<Event> {
        Some(Event {
            phase,
            count,
            since_ms,
            off_ms,
        })
    }

    #[test]
    fn it_begins_once_and_is_over_once() {
        let mut condition = Condition::new();
        assert_eq!(condition.due(0, TIMING), None);
        condition.on(10, 1);
        assert_eq!(condition.due(10, TIMING), event(Phase::Begun, 1, 10, None));
        condition.on(20, 0);
        assert_eq!(condition.due(2_000_000, TIMING), None, "it merely continues");
        condition.off(2_000_000, TIMING);
        assert_eq!(condition.due(2_059_999, TIMING), None);
        assert_eq!(
            condition.due(2_060_000, TIMING),
            event(Phase::Over, 0, 10, Some(2_000_000))
        );
        assert_eq!(condition.due(9_000_000, TIMING), None);
        assert!(condition.is_forgettable(9_000_000, TIMING));
    }

    #[test]
    fn a_flapping_line_is_one_alert_with_a_count() {
        let mut condition = Condition::new();
        let mut reported = Vec::new();
        for second in 0..2_000 {
            let now = second * 1_000;
            if second % 2 == 0 {
                condition.on(now, 1)
            } else {
                condition.off(now, TIMING)
            }
            reported.extend(condition.due(now, TIMING));
        }
        reported.extend(condition.due(3_000_000, TIMING));
        let (phases, counts): (Vec<_>, Vec<_>) = reported.iter().map(|event| (event.phase, event.count)).unzip();
        assert_eq!(phases, [Phase::Begun, Phase::Continues, Phase::Continues, Phase::Over]);
        assert_eq!(counts, [1, 450, 450, 99]);
    }

    #[test]
    fn short_conditions_are_not_reported() {
        let timing = Timing {
            after_ms: 30_000,
            ..TIMING
        };
        let mut condition = Condition::new();
        condition.on(0, 1);
        assert_eq!(condition.due(29_999, timing), None);
        condition.off(29_999, timing);
        assert_eq!(condition.due(10_000_000, timing), None);
    }

    #[test]
    fn a_condition_that_ends_during_hold_down_is_reported_afterwards() {
        let mut condition = Condition::new();
        condition.on(0, 1);
        assert_eq!(condition.due(0, TIMING).map(|event| event.phase), Some(Phase::Begun));
        condition.off(1_000, TIMING);
        assert_eq!(
            condition.due(61_000, TIMING).map(|event| event.phase),
            Some(Phase::Over)
        );
        condition.on(100_000, 1);
        condition.off(110_000, TIMING);
        assert_eq!(condition.due(899_999, TIMING), None);
        assert_eq!(
            condition.due(900_000, TIMING),
            event(Phase::Over, 1, 100_000, Some(110_000))
        );
    }

    #[test]
    fn long_conditions_are_reported_daily() {
        let mut condition = Condition::new();
        condition.on(0, 1);
        let reported = (0..3 * 86_400)
            .filter_map(|second| condition.due(second * 1_000, TIMING))
            .count();
        assert_eq!(reported, 3);
    }

    proptest! {
        /// Whatever the sequence of events: no flood, no "over" without a beginning, and every occurrence is reported.
        #[test]
        fn hold_down_forgets_nothing(steps in prop::collection::vec((0u64..400_000, any::<bool>()), 1..200)) {
            let mut condition = Condition::new();
            let (mut now, mut happened, mut reported) = (0, 0, 0);
            let mut last_ms: Option<u64> = None;
            let mut begun = false;
            let check = |event: Event, now: u64, last_ms: &mut Option<u64>, begun: &mut bool| {
                let held = event.phase != Phase::Over || !*begun;
                if held {
                    let in_time = last_ms.is_none_or(|last_ms| now - last_ms >= TIMING.interval_ms);
                    prop_assert!(in_time, "too soon: {event:?}");
                    *last_ms = Some(now);
                }
                match event.phase {
                    Phase::Begun => prop_assert!(!std::mem::replace(begun, true)),
                    Phase::Continues => prop_assert!(*begun),
                    Phase::Over => *begun = false,
                }
                Ok(())
            };
            for (pause, on) in steps {
                now += pause;
                if on {
                    if !condition.is_on() {
                        condition.on(now, 1);
                        happened += 1;
                    }
                } else {
                    condition.off(now, TIMING);
                }
                if let Some(event) = condition.due(now, TIMING) {
                    check(event, now, &mut last_ms, &mut begun)?;
                    reported += event.count;
                }
            }
            condition.off(now, TIMING);
            for _ in 0..3 {
                now += TIMING.interval_ms;
                if let Some(event) = condition.due(now, TIMING) {
                    check(event, now, &mut last_ms, &mut begun)?;
                    reported += event.count;
                }
            }
            prop_assert_eq!(reported, happened);
            prop_assert!(condition.is_forgettable(now + TIMING.interval_ms, TIMING));
        }
    }
}

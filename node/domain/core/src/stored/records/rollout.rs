//! The dates of an application's grace period, in which users without a token need only their password (ADR 83).

use minicbor::{Decode, Encode};

use crate::{limits, stored::records::Group};

/// What a roll-out adds to [`crate::ApplicationSettings::passthru_until_ms`], the date of everyone in no wave.
#[derive(Debug, Clone, PartialEq, Eq, Default, Encode, Decode)]
pub struct Rollout {
    /// A user in several of them has the earliest date.
    #[n(0)]
    pub waves: Box<[Wave]>,
    /// Whether users in no wave have a grace period for as long as they have no date.
    #[n(1)]
    pub others_wait: bool,
    /// Whether users with a date are invited and reminded automatically.
    #[n(2)]
    pub sends_emails: bool,
}

/// A group with its own date.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct Wave {
    #[n(0)]
    pub group: Group,
    /// In ms since 1970.
    #[n(1)]
    pub until_ms: u64,
}

/// The end of a grace period. Earlier ones come first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Deadline {
    /// In ms since 1970. It may have passed.
    At(u64),
    /// No date has been chosen yet.
    Undated,
}

impl Deadline {
    /// In reports, the deadline of a user who requires MFA, and therefore has no grace period.
    pub const IMMEDIATE: Self = Self::At(0);

    pub fn at_ms(self) -> Option<u64> {
        match self {
            Self::At(at_ms) => Some(at_ms),
            Self::Undated => None,
        }
    }

    /// Orders a user's deadlines: first the next, then the last that has passed, then those without a date.
    pub fn relevance(self, now_ms: u64) -> (bool, u64) {
        self.at_ms()
            .map_or((true, u64::MAX), |at_ms| (at_ms <= now_ms, at_ms.abs_diff(now_ms)))
    }

    pub fn has_passed(self, now_ms: u64) -> bool {
        self <= Self::At(now_ms)
    }
}

/// What has happened to one user in a roll-out. No login depends on it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Encode, Decode)]
pub struct DeadlineNotes {
    /// The last automatic email.
    #[n(0)]
    pub warning: Option<DeadlineWarning>,
    /// When the audit last recorded that the user was stopped after the deadline, in ms since 1970.
    #[n(1)]
    pub stopped_ms: Option<u64>,
}

/// An automatic email about a deadline. Times are in ms since 1970.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct DeadlineWarning {
    #[n(0)]
    pub deadline_ms: u64,
    #[n(1)]
    pub sent_ms: u64,
    /// Whether a message gateway has accepted it, or a later one that staff have sent.
    #[n(2)]
    pub is_confirmed: bool,
}

impl DeadlineNotes {
    /// An email is due for a new date, again at each of [`limits::DEADLINE_REMINDERS_MS`], and a day after one that
    /// was not confirmed.
    pub fn is_warning_due(self, deadline_ms: u64, now_ms: u64) -> bool {
        let reminders_until = |at_ms: u64| {
            let all = limits::DEADLINE_REMINDERS_MS.into_iter();
            all.filter(|before_ms| deadline_ms.saturating_sub(at_ms) <= *before_ms)
                .count()
        };
        // The time may have been turned back since the last one.
        let is_outdated = |last: DeadlineWarning| {
            last.deadline_ms != deadline_ms
                || reminders_until(last.sent_ms) != reminders_until(now_ms)
                || (!last.is_confirmed && now_ms.abs_diff(last.sent_ms) >= limits::DAY_MS)
        };
        now_ms < deadline_ms && self.warning.is_none_or(is_outdated)
    }

    /// One record a day, because a device with a saved password tries all day.
    pub fn is_stop_recorded(self, now_ms: u64) -> bool {
        self.stopped_ms
            .is_some_and(|at_ms| now_ms.abs_diff(at_ms) < limits::DAY_MS)
    }
}

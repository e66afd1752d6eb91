//! The dates of an application's grace period, in which users without a token need only their password (ADR 83).

use minicbor::{Decode, Encode};

use crate::stored::records::Group;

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
    pub fn at_ms(self) -> Option<u64> {
        match self {
            Self::At(at_ms) => Some(at_ms),
            Self::Undated => None,
        }
    }

    pub fn has_passed(self, now_ms: u64) -> bool {
        self <= Self::At(now_ms)
    }
}

//! The groups of rated logins that the dashboard, the metrics and the alerts count.

use minicbor::{Decode, Encode};
use quorate_core::Verdict;
use quorate_core::audit::Entry;
use quorate_core::risk::{RiskAction, RiskLevel};

/// A rated login is in the class of its level, and may also be in one of the others.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Encode, Decode)]
pub enum RiskClass {
    #[n(0)]
    Rated(#[n(0)] RiskLevel),
    /// Accepted after a step-up.
    #[n(1)]
    SteppedUp,
    /// Refused as High, or because the step-up was not possible.
    #[n(2)]
    Refused,
}

impl RiskClass {
    /// Kinds for an audit filter, which has a separate criterion for the level.
    pub const RATED: &str = "risk_rated";
    pub const STEPPED_UP: &str = "risk_stepped_up";
    pub const REFUSED: &str = "risk_refused";

    /// A login that failed for another reason, such as a wrong password, is in no class: anyone can cause those.
    pub fn of(entry: &Entry) -> impl Iterator<Item = RiskClass> + use<> {
        Self::level_and_outcome(entry).into_iter().flatten().flatten()
    }

    fn level_and_outcome(entry: &Entry) -> Option<[Option<RiskClass>; 2]> {
        let Entry::Login(login) = entry else { return None };
        let level = Self::Rated(login.facts.rating.as_ref()?.level);
        let outcome = match login.verdict {
            Verdict::Accept => (login.risk == Some(RiskAction::SteppedUp)).then_some(Self::SteppedUp),
            Verdict::Reject(reason) if reason.is_risk() => Some(Self::Refused),
            Verdict::Reject(_) => return None,
        };
        Some([Some(level), outcome])
    }

    #[must_use]
    pub const fn kind(self) -> &'static str {
        match self {
            Self::Rated(_) => Self::RATED,
            Self::SteppedUp => Self::STEPPED_UP,
            Self::Refused => Self::REFUSED,
        }
    }

    const fn index(self) -> usize {
        match self {
            Self::SteppedUp => 0,
            Self::Refused => 1,
            Self::Rated(level) => 2 + level as usize,
        }
    }
}

/// A number of logins for each [`RiskClass`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct RiskCounts([u64; RiskClass::Rated(RiskLevel::High).index() + 1]);

impl RiskCounts {
    #[must_use]
    pub const fn of(&self, class: RiskClass) -> u64 {
        self.0[class.index()]
    }

    pub const fn add(&mut self, class: RiskClass, logins: u64) {
        self.0[class.index()] += logins;
    }
}

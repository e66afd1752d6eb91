//! The strengths that a client lists in a request, and the one that a user is asked for.
//!
//! The planner takes one strength. The choice among several depends on the user, so it is made again for each plan.

use minicbor::{Decode, Encode};
use quorate_core::plan::{LoginContext, plan};
use quorate_core::{State, Strength};

/// Alternatives, of which the first is stronger than a single factor.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Encode, Decode)]
pub struct RequestedStrength {
    #[n(0)]
    pub(super) preferred: Strength,
    /// The next alternative that is weaker, for a user who cannot reach the preferred one.
    #[n(1)]
    fallback: Option<Strength>,
    /// The weakest alternative.
    #[n(2)]
    pub(crate) least: Strength,
}

impl RequestedStrength {
    /// Makes a portal ask for a newcomer's invitation, even if the password alone would be enough.
    pub const INVITATION: Self = Self {
        preferred: Strength::MultiFactor,
        fallback: None,
        least: Strength::SingleFactor,
    };

    /// Reads alternatives in the client's order of preference. None if they call for no step-up. A passive request
    /// allows no prompt, so only its weakest alternative matters.
    pub(crate) fn of(alternatives: &[Strength], is_passive: bool) -> Option<Self> {
        let least = *alternatives.iter().min()?;
        let preferred = if is_passive { least } else { *alternatives.first()? };
        (preferred > Strength::SingleFactor).then(|| Self {
            preferred,
            fallback: alternatives.iter().copied().find(|it| *it < preferred),
            least,
        })
    }

    /// The strength to plan this login for.
    pub(crate) fn choose(self, state: &State, context: &LoginContext<'_>) -> Strength {
        let context = LoginContext {
            requested: Some(self.preferred),
            ..*context
        };
        let falls_short = |_: &Strength| plan(state, &context).is_some_and(|it| it.shortfall().is_some());
        self.fallback.filter(falls_short).unwrap_or(self.preferred)
    }
}

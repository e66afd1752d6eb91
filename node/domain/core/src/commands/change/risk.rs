//! Corrects what the risk model assumes about a user. Neither change makes an unknown device Safe.

use minicbor::{Decode, Encode};

use crate::{
    audit::ChangeKind,
    change::{Decide, Effect, Terms},
    limits,
    risk::Trip,
    stored::{
        event::{Event, UserEvent},
        permissions::Permission,
        state::State,
    },
    values::{
        ids::{Revision, UserId},
        level::Level,
        outcome::{Field, Refusal},
        require::require,
    },
};

/// Forgets a user's recent failures and incidents. For a day, the user's logins are stepped up instead of refused.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct ClearRisk {
    #[n(0)]
    pub user: UserId,
}

/// Announces a trip in place of any earlier one, or cancels it.
#[derive(Debug, Clone, PartialEq, Eq, Encode, Decode)]
pub struct SetTrip {
    #[n(0)]
    pub user: UserId,
    #[n(1)]
    pub trip: Option<Trip>,
}

impl Decide for ClearRisk {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::ClearRisk, Permission::UnlockUsers).of(self.user)
    }

    fn required_level(&self) -> Level {
        Level::THIRD
    }

    fn decide(&self, state: &State, _: Revision) -> Result<Effect, Refusal> {
        let user = state.user(self.user).ok_or(Refusal::NotFound)?;
        Ok(Effect::of_user(
            user,
            vec![Event::User(UserEvent::RiskCleared(user.id))],
        ))
    }
}

impl Decide for SetTrip {
    fn terms(&self, _: &State) -> Terms {
        Terms::new(ChangeKind::SetTrip, Permission::UnlockUsers).of(self.user)
    }

    fn required_level(&self) -> Level {
        Level::THIRD
    }

    fn decide(&self, state: &State, _: Revision) -> Result<Effect, Refusal> {
        let user = state.user(self.user).ok_or(Refusal::NotFound)?;
        if let Some(trip) = &self.trip {
            let latest_ms = state.stamp().ms.saturating_add(limits::TRIP_MS);
            require(
                (1..=limits::TRIP_COUNTRIES).contains(&trip.countries.len()),
                Field::Settings,
            )?;
            require(
                trip.from_ms < trip.until_ms && trip.until_ms <= latest_ms,
                Field::Expiry,
            )?;
        }
        let event = Event::User(UserEvent::TripSet(user.id, self.trip.clone()));
        Ok(Effect::of_user(user, vec![event]))
    }
}

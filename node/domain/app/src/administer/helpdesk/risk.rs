//! What the risk model knows about a user, and its corrections: false alarms and trips.

use quorate_core::change::{ClearRisk, SetTrip};
use quorate_core::limits::{TRIP_COUNTRIES, TRIP_MS};
use quorate_core::risk::{Country, History, Incident, Trip};
use quorate_core::{Actor, Change, UserId};
use quorate_message::{FieldError, countries, msg};
use strum::IntoEnumIterator;

use super::Helpdesk;
use crate::administer::AdminError;
use crate::clients::fields::FieldErrors;

/// The part of a user's history that still counts.
#[derive(Debug, Clone)]
pub struct RiskProfile {
    /// Without expired addresses and browsers, and without a trip that has ended.
    pub history: History,
    /// Each with its time, in ms since 1970.
    pub incidents: Vec<(Incident, u64)>,
    pub failures: u16,
    pub cleared_until_ms: Option<u64>,
}

/// A trip as it was entered.
#[derive(Debug, Clone)]
pub struct NewTrip {
    /// Codes of ISO 3166-1, in either case.
    pub countries: Vec<String>,
    /// None if it starts now.
    pub from_ms: Option<u64>,
    pub until_ms: u64,
}

impl Helpdesk {
    /// A profile shows where the user logs in, so it needs the same permission as the user's logins.
    ///
    /// # Errors
    /// [`AdminError`].
    pub fn risk_profile(&self, actor: Actor, user: UserId) -> Result<RiskProfile, AdminError> {
        let (state, now_ms) = (self.submitter.state(), self.submitter.clock.now_ms());
        actor.may_read_logins(&state, user)?;
        let mut history = state.risk().history(user).cloned().unwrap_or_default();
        history.addresses.retain(|known| !known.has_expired(now_ms));
        history.browsers.retain(|known| !known.has_expired(now_ms));
        history.trip.take_if(|trip| trip.until_ms <= now_ms);
        let with_time = |incident| Some((incident, history.incident(incident, now_ms)?.ms()));
        Ok(RiskProfile {
            incidents: Incident::iter().filter_map(with_time).collect(),
            failures: history.failures(now_ms),
            cleared_until_ms: history.cleared_until_ms(now_ms),
            history,
        })
    }

    /// Clears a false alarm. See [`ClearRisk`].
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn clear_risk(&self, actor: Actor, user: UserId) -> Result<(), AdminError> {
        let change = Change::ClearRisk(ClearRisk { user });
        self.submitter.administer(actor, vec![change]).await
    }

    /// Replaces or cancels a user's trip.
    ///
    /// # Errors
    /// [`AdminError`].
    pub async fn set_trip(&self, actor: Actor, user: UserId, trip: Option<NewTrip>) -> Result<(), AdminError> {
        let trip = trip.map(|trip| trip.check(self.submitter.clock.now_ms())).transpose()?;
        let change = Change::SetTrip(SetTrip { user, trip });
        self.submitter.administer(actor, vec![change]).await
    }
}

impl NewTrip {
    pub(crate) fn check(&self, now_ms: u64) -> Result<Trip, Vec<FieldError>> {
        let mut errors = FieldErrors::default();
        let countries = errors.read_list("countries", &self.countries, |code| match code.parse::<Country>() {
            Ok(country) if countries::codes().any(|known| known == country.as_str()) => Ok(vec![country]),
            _ => Err((msg::is_not_a_country_code(), msg::use_country_letters())),
        });
        errors.require(
            !self.countries.is_empty(),
            "countries",
            msg::is_empty(),
            msg::use_country_letters(),
        );
        errors.check_count("countries", countries.len(), TRIP_COUNTRIES);
        let (from_ms, until_ms) = (self.from_ms.unwrap_or(now_ms), self.until_ms);
        if until_ms <= now_ms {
            errors.add("until_ms", msg::is_in_the_past(), None);
        } else if until_ms <= from_ms {
            errors.add("until_ms", msg::is_before_trip(), None);
        } else if until_ms - now_ms > TRIP_MS {
            errors.add("until_ms", msg::is_too_many_days_ahead(TRIP_MS / 86_400_000), None);
        }
        errors.finish()?;
        Ok(Trip {
            countries: countries.into(),
            from_ms,
            until_ms,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(countries: &str, from_ms: Option<u64>, until_ms: u64) -> Result<Trip, Vec<FieldError>> {
        let countries = countries.split_terminator(',').map(str::to_owned).collect();
        NewTrip {
            countries,
            from_ms,
            until_ms,
        }
        .check(100)
    }

    #[test]
    fn a_trip_starts_now_and_names_each_country_once() {
        let trip = check("pt,ES,PT", None, 100 + TRIP_MS).unwrap();
        assert_eq!(*trip.countries, [Country(*b"PT"), Country(*b"ES")]);
        assert_eq!(trip.from_ms, 100);
    }

    #[test]
    fn an_invalid_trip_is_explained() {
        for (checked, problem) in [
            (check("", None, 200), "is empty"),
            (check("UK", None, 200), "is not a country code"),
            (check("PT,ES,FR,IT,DE,AT", None, 200), "has too many entries"),
            (check("PT", Some(1), 100), "is in the past"),
            (check("PT", Some(300), 200), "is before the start of the trip"),
            (check("PT", None, 101 + TRIP_MS), "is more than 120 days from now"),
        ] {
            let errors = checked.unwrap_err();
            assert!(
                matches!(&errors[..], [only] if only.problem.contains(problem)),
                "{errors:?}"
            );
        }
    }
}

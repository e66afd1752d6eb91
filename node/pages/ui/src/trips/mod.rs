//! The form for a trip, which users fill in at a portal, and the helpdesk in the console.
//!
//! A trip covers whole days in the reader's time zone.

use quorate_app::{AdminError, NewTrip};
use quorate_core::UserId;
use quorate_core::limits::TRIP_COUNTRIES;
use quorate_core::risk::Trip;
use quorate_message::{FieldError, countries, msg};
use unicode_normalization::UnicodeNormalization;

use crate::geography;
use crate::prelude::*;

/// A user's trip, unless it has ended.
pub fn current(visit: &Visit, user: UserId) -> Option<Trip> {
    let trip = visit.state().risk().history(user)?.trip.clone();
    trip.filter(|trip| visit.reader.now_ms < trip.until_ms)
}

/// Where and when.
pub fn describe(trip: &Trip) -> Text {
    t("{countries}, from {first} to {last}")
        .with(
            "countries",
            Text::list(trip.countries.iter().copied().map(geography::country)),
        )
        .with("first", Text::Date(trip.from_ms))
        .with("last", Text::Date(trip.until_ms - 1))
}

/// A link to the form at `address`, and a button that posts to `address/cancel` if there is a trip.
pub fn actions(trip: Option<&Trip>, address: &str) -> Html {
    let label = trip.map_or(t("Announce a trip"), |_| t("Change trip"));
    let cancel = Action::new(t("Cancel trip"), format!("{address}/cancel"));
    let open = Link::new(label, address).class("button");
    open.html().and(cancel.only_if(trip.is_some()))
}

/// The form, with the user's current trip in it.
pub fn form(visit: &Visit, user: UserId, address: &str) -> Form {
    let (trip, reader) = (current(visit, user), &visit.reader);
    let mut options = Vec::from_iter(countries::codes().map(|code| (code, countries::label(code).text())));
    // Without accents, Österreich is sorted among the names with O.
    options.sort_by_cached_key(|(_, name)| String::from_iter(name.read_by(reader).nfd().filter(char::is_ascii)));
    let country = |index: usize, label| {
        let chosen = trip.as_ref().and_then(|trip| trip.countries.get(index));
        let field = Field::choice(&country_field(index), label, options.clone());
        field.or_none("–".text()).initially(chosen.map_or("", |it| it.as_str()))
    };
    let more = (1..TRIP_COUNTRIES).map(|index| country(index, t("Country {number}").with("number", index + 1)));
    let first_day = reader.format(trip.as_ref().map_or(reader.now_ms, |trip| trip.from_ms), "%F");
    let last_day = trip.as_ref().map(|trip| reader.format(trip.until_ms - 1, "%F"));
    let fields = vec![
        country(0, t("Country")).required(),
        Field::day("from_ms", t("First day")).initially(first_day).required(),
        Field::day("until_ms", t("Last day")).initially(last_day).required(),
        match trip.as_ref().is_some_and(|trip| trip.countries.len() > 1) {
            true => Field::group(t("More countries"), more.collect()),
            false => Field::folded(t("More countries"), more.collect()),
        },
    ];
    Form::new(visit, address, t("Save"), fields)
}

/// The trip in a form that was sent.
pub fn read(visit: &Visit) -> Result<NewTrip, AdminError> {
    let time = |field, of_day| {
        let parsed = visit.reader.parse_ms(&format!("{}T{of_day}", visit.form.get(field)));
        parsed.ok_or_else(|| vec![FieldError::new(field, msg::is_missing_or_malformed(), None)])
    };
    let countries = (0..TRIP_COUNTRIES).map(|index| visit.form.get(&country_field(index)).to_owned());
    Ok(NewTrip {
        countries: countries.filter(|code| !code.is_empty()).collect(),
        from_ms: Some(time("from_ms", "00:00")?),
        until_ms: time("until_ms", "23:59:59.999")? + 1,
    })
}

fn country_field(index: usize) -> String {
    format!("countries[{index}]")
}

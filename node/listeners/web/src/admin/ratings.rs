//! Risk ratings and users' risk profiles. The digests of device cookies are never shown.

use quorate_api::{
    CodedMessage, KnownBrowser, KnownNetwork, LoginOrigin, LoginRating, Nothing, RatingSignal, RiskIncident,
    RiskProfile, SetTrip, Trip,
};
use quorate_app::{NewTrip, describe_signal};
use quorate_core::State;
use quorate_core::audit::LoginEntry;
use quorate_core::risk::{Rating, SeenAddress, SeenBrowser, Signal};

use super::{name_of, strings};
use crate::call::{Answer, Call, Reply};

pub(crate) async fn show_profile(call: Call<Nothing>) -> Answer<RiskProfile> {
    profile(&call)
}

pub(crate) async fn clear(call: Call<Nothing>) -> Answer<RiskProfile> {
    let (helpdesk, user) = (&call.site.administrator.helpdesk, call.user()?.id);
    helpdesk.clear_risk(call.actor, user).await?;
    profile(&call)
}

pub(crate) async fn set_trip(call: Call<SetTrip>) -> Answer<RiskProfile> {
    let (helpdesk, user) = (&call.site.administrator.helpdesk, call.user()?.id);
    let trip = NewTrip {
        countries: call.body.countries.clone(),
        from_ms: call.body.from_ms,
        until_ms: call.body.until_ms,
    };
    helpdesk.set_trip(call.actor, user, Some(trip)).await?;
    profile(&call)
}

pub(crate) async fn cancel_trip(call: Call<Nothing>) -> Answer<Nothing> {
    let (helpdesk, user) = (&call.site.administrator.helpdesk, call.user()?.id);
    helpdesk.set_trip(call.actor, user, None).await?;
    Ok(Reply::plain(Nothing))
}

fn profile<Body>(call: &Call<Body>) -> Answer<RiskProfile> {
    let (helpdesk, user) = (&call.site.administrator.helpdesk, call.user()?.id);
    let profile = helpdesk.risk_profile(call.actor, user)?;
    let networks = profile.history.addresses.iter().map(|known| KnownNetwork {
        origin: origin(known.seen),
        logins: known.logins,
        last_login_ms: known.last.ms(),
    });
    let browsers = profile.history.browsers.iter().map(|known| KnownBrowser {
        name: browser_name(known.seen),
        logins: known.logins,
        last_login_ms: known.last.ms(),
    });
    let incidents = profile.incidents.iter().map(|&(incident, at_ms)| RiskIncident {
        kind: incident.into_str().to_owned(),
        at_ms,
        message: message(Signal::Recent(incident)),
    });
    Ok(Reply::plain(RiskProfile {
        networks: networks.collect(),
        browsers: browsers.collect(),
        incidents: incidents.collect(),
        failures: profile.failures,
        cleared_until_ms: profile.cleared_until_ms,
        trip: profile.history.trip.map(|trip| Trip {
            countries: strings(trip.countries.iter()),
            from_ms: trip.from_ms,
            until_ms: trip.until_ms,
        }),
    }))
}

/// None if the login was not rated.
pub(super) fn of_login(state: &State, login: &LoginEntry) -> Option<LoginRating> {
    let rating = login.facts.rating.as_ref()?;
    Some(LoginRating {
        policy: name_of(state, rating.policy),
        level: rating.level.into_str().to_owned(),
        score: rating.score,
        action: login.risk.map(|action| action.into_str().to_owned()),
        signals: signals(rating),
        origin: rating.sighting.address.map(origin),
        browser: rating.sighting.browser.and_then(browser_name),
    })
}

pub(super) fn signals(rating: &Rating) -> Vec<RatingSignal> {
    let signals = rating.signals.iter().map(|scored| RatingSignal {
        signal: <&str>::from(scored.signal).to_owned(),
        points: scored.points,
        message: message(scored.signal),
    });
    signals.collect()
}

fn origin(seen: SeenAddress) -> LoginOrigin {
    LoginOrigin {
        address: seen.site.to_string(),
        asn: seen.asn,
        country: seen.country.map(|country| country.to_string()),
    }
}

fn browser_name(seen: SeenBrowser) -> Option<String> {
    Some(seen.agent.to_string()).filter(|name| !name.is_empty())
}

fn message(signal: Signal) -> CodedMessage {
    CodedMessage::of(&describe_signal(signal)).expect("invariant: every signal has a coded message")
}

//! Risk ratings for `quorate audit`, and risk profiles, false alarms and trips for `quorate user`.

use clap::{Args, Subcommand};
use quorate_api::{LoginOrigin, LoginRating, RiskProfile, SetTrip, endpoints};
use quorate_message::{countries, utc};

use crate::{
    Context,
    api::Api,
    exit::{Done, Failure},
    output::{Table, facts, shown_or},
    times,
};

#[derive(Debug, Subcommand)]
pub(super) enum RiskCommand {
    /// Show a user's known networks and browsers, recent incidents and trip
    Risk { user: String },
    /// Clear a false alarm, so that the user's logins are not rated High for a day
    #[command(after_help = "\
Verify the user's identity first. Recent failures and incidents are forgotten.
Unfamiliar logins still need an extra factor.

Examples:
  quorate user clear-risk alice")]
    ClearRisk { user: String },
    /// Announce a user's trip, in place of any earlier one
    #[command(after_help = "\
Examples:
  quorate user trip alice --to PT,ES --until 14d
  quorate user trip alice --to JP --from 2027-03-01 --until 2027-03-15T18:00")]
    Trip {
        user: String,
        #[command(flatten)]
        trip: TripOptions,
    },
    /// Cancel a user's trip
    CancelTrip { user: String },
}

#[derive(Debug, Args)]
pub(super) struct TripOptions {
    /// Up to five two-letter country codes, separated by commas
    #[arg(long, value_name = "COUNTRIES", value_delimiter = ',', required = true)]
    to: Vec<String>,
    /// The start: a time from now (3d), or a date and time in UTC. Default: now
    #[arg(long, value_name = "TIME")]
    from: Option<String>,
    /// The end, at most 120 days from now. A date alone means 00:00 UTC on that day
    #[arg(long, value_name = "TIME")]
    until: String,
}

impl RiskCommand {
    pub(super) async fn run(self, api: &Api, context: &Context) -> Done {
        let profile = match self {
            Self::Risk { user } => api.ask(endpoints::SHOW_RISK_PROFILE, &[&user]).await?,
            Self::ClearRisk { user } => api.ask(endpoints::CLEAR_RISK, &[&user]).await?,
            Self::Trip { user, trip } => api.tell(endpoints::SET_TRIP, &[&user], &trip.request()?).await?,
            Self::CancelTrip { user } => {
                api.order(endpoints::CANCEL_TRIP, &[&user]).await?;
                context.done(format!("Cancelled the trip of {user}."));
                return Ok(());
            }
        };
        context.format.show(&profile, describe_profile);
        Ok(())
    }
}

impl TripOptions {
    fn request(self) -> Done<SetTrip> {
        if self.until == "never" || self.from.as_deref() == Some("never") {
            return Err(Failure::refused("a trip needs a start and an end"));
        }
        Ok(SetTrip {
            from_ms: self.from.as_deref().map(times::coming_ms).transpose()?,
            until_ms: times::deadline_ms(&self.until)?,
            countries: self.to,
        })
    }
}

fn describe_profile(profile: &RiskProfile) -> String {
    let trip = profile.trip.as_ref().map(|trip| {
        let names = Vec::from_iter(trip.countries.iter().map(|code| countries::name(code, "en"))).join(", ");
        format!("{names}, from {} until {} UTC", utc(trip.from_ms), utc(trip.until_ms))
    });
    let cleared = profile
        .cleared_until_ms
        .map(|ms| format!("not rated High until {} UTC", utc(ms)));
    let summary = facts(&[
        ("trip", shown_or(trip, "-")),
        ("false alarm", shown_or(cleared, "-")),
        ("recent failures", profile.failures.to_string()),
    ]);
    let networks = Table::of(&profile.networks)
        .column("NETWORK", |known| origin(&known.origin))
        .column("LOGINS", |known| known.logins)
        .column("LAST LOGIN (UTC)", |known| utc(known.last_login_ms))
        .render("No known networks.");
    let browsers = Table::of(&profile.browsers)
        .column("BROWSER", |known| shown_or(known.name.as_ref(), "unknown"))
        .column("LOGINS", |known| known.logins)
        .column("LAST LOGIN (UTC)", |known| utc(known.last_login_ms))
        .render("No known browsers.");
    let incidents = Table::of(&profile.incidents)
        .column("TIME (UTC)", |incident| utc(incident.at_ms))
        .column("INCIDENT", |incident| &incident.message.text)
        .render("No recent incidents.");
    [summary, networks, browsers, incidents].join("\n\n")
}

/// The level with its score, such as `low (35)`.
pub(super) fn level(rating: &LoginRating) -> String {
    format!("{} ({})", rating.level, rating.score)
}

/// A rating with all of its signals.
pub(super) fn describe(rating: &LoginRating) -> String {
    let summary = facts(&[
        ("risk", level(rating)),
        ("policy", rating.policy.clone()),
        ("action", shown_or(rating.action.as_ref(), "-")),
        ("network", shown_or(rating.origin.as_ref().map(origin), "-")),
        ("browser", shown_or(rating.browser.as_ref(), "-")),
    ]);
    let signals = Table::of(&rating.signals)
        .column("POINTS", |signal| signal.points)
        .column("SIGNAL", |signal| &signal.message.text)
        .render("Nothing about this login was unusual.");
    format!("{summary}\n\n{signals}")
}

fn origin(origin: &LoginOrigin) -> String {
    let mut parts = vec![origin.address.clone()];
    parts.extend(origin.asn.map(|asn| format!("AS{asn}")));
    parts.extend(origin.country.iter().map(|code| countries::name(code, "en").to_owned()));
    parts.join(", ")
}

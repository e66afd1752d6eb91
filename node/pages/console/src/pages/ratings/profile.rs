//! A user's known networks and browsers, recent incidents and trip, and the helpdesk's corrections to them.

use quorate_app::{RiskProfile, describe_signal};
use quorate_core::risk::{Known, Signal};
use quorate_core::{User, UserId};
use quorate_ui::{geography, trips};

use crate::prelude::*;
use crate::users;

pub(crate) fn routes(routes: Routes) -> Routes {
    routes
        .change("/people/{id}/clear-risk", Permission::UnlockUsers, clear)
        .page("/people/{id}/trip", Permission::UnlockUsers, show_trip)
        .change("/people/{id}/trip", Permission::UnlockUsers, save_trip)
        .change("/people/{id}/trip/cancel", Permission::UnlockUsers, cancel_trip)
}

/// None if there is no risk policy, or if the visitor may not see the user's logins.
pub(crate) fn card(visit: &Visit, user: UserId) -> Option<Card> {
    visit.state().risk_policies().next()?;
    let helpdesk = &visit.services.administrator.helpdesk;
    let profile = helpdesk.risk_profile(visit.actor(), user).ok()?;
    let history = &profile.history;
    let trip = trips::actions(history.trip.as_ref(), &trip_address(user));
    let trip = trip.only_if(users::may(visit, Permission::UnlockUsers, user));
    let networks = known(t("Known network"), &history.addresses, geography::network);
    let browsers = known(t("Known browser"), &history.browsers, super::browser);
    let was_reset =
        history.addresses.iter().any(|it| it.logins == 0) || history.browsers.iter().any(|it| it.logins == 0);
    let reset = t("The counts restarted at 0 when the user reported a login as not theirs.");
    let card = Card::new(t("Risk profile"))
        .action(trip.and(Html::all(clear_button(visit, user))))
        .part(facts(&profile))
        .part(networks.and(browsers).within("columns"))
        .part(reset.within("muted small").only_if(was_reset));
    Some(card.part(geography::credit(&visit.services)))
}

fn facts(profile: &RiskProfile) -> Facts {
    let incidents = profile.incidents.iter().map(|&(incident, at_ms)| {
        Text::Joined(
            vec![describe_signal(Signal::Recent(incident)).text(), Text::Ago(at_ms)],
            " · ",
        )
    });
    let failures = (profile.failures > 0).then(|| describe_signal(Signal::Failures(profile.failures)).text());
    let lines = Vec::from_iter(incidents.chain(failures).map(|line| line.within("row")));
    let incidents = if lines.is_empty() {
        "–".html()
    } else {
        Html::all(lines)
    };
    Facts::default()
        .with(t("Trip"), profile.history.trip.as_ref().map(trips::describe))
        .with(t("Recent incidents"), incidents)
        .optional(t("Not rated High until"), profile.cleared_until_ms.map(Text::Time))
}

fn known<T: Copy>(heading: Text, entries: &[Known<T>], name: fn(T) -> Text) -> Html {
    let rows = entries
        .iter()
        .map(|it| cells![name(it.seen), it.logins, Text::Ago(it.last.ms())]);
    Table::new([heading, t("Logins"), t("Last login")], rows).only_if(!entries.is_empty())
}

/// None if the visitor may not clear this user's false alarms.
pub(crate) fn clear_button(visit: &Visit, user: UserId) -> Option<Action> {
    let question = t("Identify the caller first. For one day, none of this user’s logins will be rated High.");
    let button = Action::new(t("Clear false alarm"), format!("/people/{user}/clear-risk"));
    users::may(visit, Permission::UnlockUsers, user).then(|| button.confirmed(question))
}

async fn clear(visit: Visit) -> Outcome {
    let user = users::of_path(&visit)?;
    visit.api_here(CLEAR_RISK).call().await?;
    let sentence = t("The false alarm was cleared. Ask the user to log in again.");
    visit.done(&users::address(user.id), sentence)
}

fn trip_address(user: UserId) -> String {
    format!("/people/{user}/trip")
}

async fn show_trip(visit: Visit) -> Outcome {
    let user = users::of_path(&visit)?;
    visit.show(trip_page(&user, trip_form(&visit, user.id)?))
}

/// The form shows the current trip, so it is only for visitors whose role reaches the user.
fn trip_form(visit: &Visit, user: UserId) -> Result<Form, Refused> {
    match users::may(visit, Permission::UnlockUsers, user) {
        true => Ok(trips::form(visit, user, &trip_address(user))),
        false => Err(ProblemKind::Forbidden.into()),
    }
}

fn trip_page(user: &User, form: Form) -> Page {
    let lead =
        t("During the trip, these countries do not count as new. An unknown device can still need an extra factor.");
    users::page_under(user, t("Announce a trip")).lead(lead).part(form)
}

async fn save_trip(visit: Visit) -> Outcome {
    let (helpdesk, user) = (&visit.services.administrator.helpdesk, users::of_path(&visit)?);
    let saving = async {
        helpdesk
            .set_trip(visit.actor(), user.id, Some(trips::read(&visit)?))
            .await
    };
    match saving.await {
        Ok(()) => visit.done(&users::address(user.id), t("The trip was saved.")),
        Err(error) => visit.show(trip_page(&user, trip_form(&visit, user.id)?.refused(&error.into()))),
    }
}

async fn cancel_trip(visit: Visit) -> Outcome {
    let user = users::of_path(&visit)?;
    visit.api_here(CANCEL_TRIP).call().await?;
    visit.done(&users::address(user.id), t("The trip was cancelled."))
}

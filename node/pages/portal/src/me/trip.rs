//! My trip: where I will sign in from, so that risk policies expect it.

use quorate_app::AdminError;
use quorate_ui::prelude::*;
use quorate_ui::trips;

use crate::enrol::{self, account};

const TRIP: &str = "/trip";

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .own_page(TRIP, show)
        .own_dangerous(TRIP, save)
        .own_dangerous("/trip/cancel", cancel)
}

/// None if no risk policy is enabled.
pub(super) fn card(visit: &Visit) -> Option<Card> {
    visit.state().risk_policies().find(|policy| policy.enabled)?;
    let trip = trips::current(visit, visit.session.user.id);
    let card = Card::new(t("Trip")).lead(trip.as_ref().map_or_else(purpose, trips::describe));
    Some(card.part(trips::actions(trip.as_ref(), TRIP).within("row")))
}

fn purpose() -> Text {
    t("Going abroad? Tell us where, so that we expect your sign-ins from there.")
}

async fn show(visit: Visit) -> Outcome {
    visit.show(page(trips::form(&visit, visit.session.user.id, TRIP)))
}

fn page(form: Form) -> Page {
    Page::new(t("Announce a trip"))
        .under(t("My account"), "/")
        .lead(purpose())
        .part(form)
}

async fn save(visit: Visit) -> Outcome {
    let saving = async {
        account(&visit)
            .set_own_trip(&visit.session, Some(trips::read(&visit)?))
            .await
    };
    match saving.await {
        Ok(()) => visit.done("/", t("The trip was saved.")),
        Err(error @ AdminError::Invalid(_)) => {
            let form = trips::form(&visit, visit.session.user.id, TRIP);
            visit.show(page(form.refused(&error.into())))
        }
        Err(error) => enrol::refused(&visit, error),
    }
}

async fn cancel(visit: Visit) -> Outcome {
    match account(&visit).set_own_trip(&visit.session, None).await {
        Ok(()) => visit.done("/", t("The trip was cancelled.")),
        Err(error) => enrol::refused(&visit, error),
    }
}

//! The sessions that RADIUS devices report: the list of all, and the card on a user's page.

use quorate_api::{RadiusSession, RadiusSessionStatus};
use quorate_core::UserId;

use crate::prelude::*;
use crate::{limits, users};

const PATH: &str = "/radius-sessions";

#[derive(Template)]
#[template(path = "pages/radius_sessions/list.html")]
struct List {
    query: Values,
    clients: Vec<String>,
    table: Table,
    next: Html,
}

pub(super) fn routes(routes: Routes) -> Routes {
    routes.page(PATH, Permission::ReadLogins, list).change(
        "/radius-sessions/disconnect",
        Permission::RevokeDevices,
        disconnect,
    )
}

async fn list(visit: Visit) -> Outcome {
    let (sessions, next) = page(&visit, &visit.query).await?;
    let state = visit.state();
    let clients = state
        .clients()
        .filter(|it| it.is_radius() && visit.may(Permission::ReadConfiguration));
    let list = List {
        query: visit.query.clone(),
        clients: clients.map(|client| client.name.to_string()).collect(),
        table: table(&visit, &sessions).or(t(
            "No sessions found. Change the filter, or turn on RADIUS accounting on your devices.",
        )),
        next,
    };
    let lead = t("VPN gateways and other devices report these sessions by RADIUS accounting.");
    visit.show(Page::new(t("RADIUS sessions")).lead(lead).part(Html::of(list)))
}

/// None if the user has no session that the visitor may see.
pub(super) async fn card(visit: &Visit, user: UserId) -> Option<Card> {
    let query = Values::default().with("user", user).with("include_ended", true);
    let (sessions, next) = page(visit, &query).await.ok()?;
    (!sessions.is_empty()).then(|| {
        Card::new(t("RADIUS sessions"))
            .action(next)
            .part(table(visit, &sessions))
    })
}

/// One page of sessions, and the link to the next.
async fn page(visit: &Visit, query: &Values) -> Result<(Vec<RadiusSession>, Html), Refused> {
    let mut call = visit.api(LIST_RADIUS_SESSIONS).query("limit", limits::OBJECTS_PER_PAGE);
    for name in ["user", "client", "contains", "include_ended", "after"] {
        call = call.query(name, query.get(name));
    }
    let page = call.page().await?;
    let link = |after| Link::new(t("Next"), query.with("after", after).at(PATH)).class("button small");
    Ok((page.items, Html::all(page.next.map(link))))
}

fn table(visit: &Visit, sessions: &[RadiusSession]) -> Table {
    let columns = [
        t("User"),
        t("Client"),
        t("Address"),
        t("Connected since"),
        t("Status"),
        t("Actions"),
    ];
    Table::new(columns, sessions.iter().map(|session| row(visit, session)))
}

fn row(visit: &Visit, session: &RadiusSession) -> [Html; 6] {
    let (name, user) = (&session.user_name, session.user.as_ref().and_then(|id| id.parse().ok()));
    let cause = session
        .error_cause
        .map(|cause| format!("Error-Cause {cause}").within("muted"));
    let button = Action::new(t("Disconnect"), format!("{PATH}/disconnect"))
        .with("session", &session.id)
        .with("name", name)
        .class("small")
        .confirmed(t("The device will be asked to end this session of {name}.").with("name", name));
    [
        user.map_or_else(|| name.html(), |user| Link::new(name, users::address(user)).html()),
        (&session.client).html().and((&session.device_address).within("muted")),
        (&session.framed_address)
            .html()
            .and(Html::all(&session.station).within("muted")),
        Text::Time(session.started_ms).html(),
        badge(session.status).html().and(Html::all(cause)),
        button
            .only_if(session.can_disconnect && users::may(visit, Permission::RevokeDevices, user.unwrap_or_default())),
    ]
}

fn badge(status: RadiusSessionStatus) -> Badge {
    match status {
        RadiusSessionStatus::Active => Badge(Tone::Good, t("Online")),
        RadiusSessionStatus::Disconnecting => Badge(Tone::Warning, t("Disconnecting")),
        RadiusSessionStatus::DisconnectRejected => Badge(Tone::Bad, t("Disconnect rejected")),
        RadiusSessionStatus::DisconnectUnanswered => Badge(Tone::Bad, t("Disconnect unanswered")),
        RadiusSessionStatus::Disconnected => Badge(Tone::Neutral, t("Disconnected")),
        RadiusSessionStatus::Ended => Badge(Tone::Neutral, t("Ended")),
    }
}

async fn disconnect(visit: Visit) -> Outcome {
    visit
        .api(DISCONNECT_RADIUS_SESSION)
        .at(visit.form.get("session"))
        .call()
        .await?;
    let query = Values::default()
        .with("contains", visit.form.get("name"))
        .with("include_ended", true);
    visit.done(
        &query.at(PATH),
        t("The disconnect was requested. Reload this page to see the result."),
    )
}

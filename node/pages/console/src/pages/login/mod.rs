//! The story of one login, and the logins of one person.

mod disowned;
mod now;
mod reset;
mod steps;
mod told;

use quorate_app::{LoginStory, RecentLogins, received_text};
use quorate_core::UserId;
use quorate_ui::words;

pub(crate) use self::disowned::disowned;
pub(crate) use self::now::Now;
use self::told::Told;
use crate::limits;
use crate::pages::ratings;
use crate::prelude::*;
use crate::{federation, machines, users};

pub(crate) fn routes(routes: Routes) -> Routes {
    routes
        .page("/logins/{seq}", Permission::ReadLogins, show)
        .page("/people/{id}/logins", Permission::ReadLogins, list)
}

async fn show(visit: Visit) -> Outcome {
    let (helpdesk, audit) = (&visit.services.administrator.helpdesk, &visit.services.audit);
    let seq = visit.segment(0).parse().map_err(|_| ProblemKind::NotFound)?;
    let whose = visit.query.get("person").parse().ok();
    let story = helpdesk.login_story(visit.actor(), audit, seq, whose).await?;
    let state = visit.state();
    let user = story.login.user.and_then(|user| state.user(user));
    let name = user.map_or_else(|| received(&story.login.facts.user_name), |user| words::person(user));
    let mut page = Page::new(t("Login by {name}").with("name", &name))
        .badge(words::verdict(story.login.verdict))
        .badge(
            story
                .isolated
                .is_some()
                .then(|| Badge(Tone::Warning, t("In isolation"))),
        )
        .lead(Text::Time(story.at_ms))
        .part(Html::of(Told::of(&visit, &story)))
        .part(Card::new(t("Step by step")).part(steps::of(&visit, &story)))
        .part(Html::all(ratings::card(&visit, &story.login)))
        .part(Card::new(t("What the client sent")).part(facts(&visit, &story)));
    if state
        .client(story.login.client)
        .is_some_and(|client| client.federation.is_some())
    {
        let later = helpdesk.after_login(audit, &story).await?;
        let rows = later.iter().map(|(at_ms, entry)| {
            cells![
                Text::Time(*at_ms),
                federation::title(entry.act),
                federation::note(entry)
            ]
        });
        let table = Table::new([t("Time"), t("Event"), t("Details")], rows);
        page = page.part(
            Card::new(t("First events after this login"))
                .part(table)
                .only_if(!later.is_empty()),
        );
    }
    if let Some(user) = user {
        page = page.under(name, users::address(user.id));
    }
    if let Some(earlier) = story.earlier.filter(|earlier| earlier.client.is_some()) {
        page = page.action(Link::new(t("Previous login"), address(earlier.seq, story.login.user)).class("button"));
    }
    if visit.may(Permission::ReadAudit) {
        page = page.action(Link::new(t("Audit record"), format!("/audit/{seq}")).class("button"));
    }
    visit.show(page)
}

fn facts(visit: &Visit, story: &LoginStory) -> Facts {
    let (state, facts) = (visit.state(), &story.login.facts);
    let station = facts.calling_station_id.as_deref().map(received);
    let network = facts.network.as_deref();
    let certificate = network.and_then(|it| it.certificate.as_deref());
    let rejected = network.and_then(|it| it.rejected_certificate.as_deref());
    // With EAP, it is usually a MAC address.
    let station_label = match network.is_some_and(|it| it.method.is_eap()) {
        true => "Calling-Station-Id".text(),
        false => t("User’s IP address"),
    };
    let shown = Facts::default()
        .with(t("Name as entered"), received(&facts.user_name))
        .optional(
            t("Outer identity"),
            network
                .and_then(|it| it.outer_name.as_ref())
                .map(|it| Text::Plain(quorate_app::readable_identity(&it.name))),
        )
        .with(t("Method"), words::method(facts.method))
        .optional(t("RADIUS method"), network.map(|it| it.method.title().text()))
        .optional(t("Certificate"), certificate.map(|it| received(it.as_bytes())))
        .optional(t("Rejected certificate"), rejected.map(|it| received(it.as_bytes())))
        .with(station_label, station);
    match quorate_web::machine_of_login(&state, &story.login) {
        Some((name, id)) => shown
            .with(t("Machine"), machines::link(visit, name, id))
            .optional(t("Logon type"), machines::kind_of_login(&state, &story.login)),
        None => shown.with("NAS-Identifier", facts.nas_identifier.as_deref().map(received)),
    }
}

fn received(bytes: &[u8]) -> Text {
    Text::Plain(received_text(bytes).into_owned())
}

fn address(seq: u64, whose: Option<UserId>) -> String {
    let query = whose.map_or(String::new(), |user| format!("?person={user}"));
    format!("/logins/{seq}{query}")
}

async fn list(visit: Visit) -> Outcome {
    let user = users::of_path(&visit)?;
    if visit.is_export() {
        return export(&visit, user.id).await;
    }
    let before = visit.query.get("before").parse().ok();
    let logins = recent(&visit, user.id, before, limits::LOGINS_PER_PAGE).await?;
    let page = users::page_under(&user, t("Logins")).action(visit.export_button());
    visit.show(page.part(history(&visit, user.id, &logins).within("card")))
}

async fn export(visit: &Visit, user: UserId) -> Outcome {
    let logins = recent(visit, user, None, limits::EXPORTED_LOGINS).await?;
    let row = |story: &LoginStory| {
        let told = Told::of(visit, story);
        cells![Text::Time(story.at_ms), told.sentence, told.place]
    };
    let is_partial = logins.before.is_some() || logins.unavailable > 0;
    let note = is_partial.then(|| t("The audit log may have more logins."));
    let rows = logins.stories.iter().map(row);
    let table = Table::new([t("Time"), t("Result"), t("Details")], rows).omitting(note);
    Ok(table.download("logins", &visit.reader))
}

pub(crate) async fn recent(
    visit: &Visit,
    user: UserId,
    before: Option<u64>,
    limit: usize,
) -> Result<RecentLogins, Refused> {
    let (helpdesk, audit) = (&visit.services.administrator.helpdesk, &visit.services.audit);
    let logins = helpdesk.recent_logins(visit.actor(), audit, user, before, limit);
    Ok(logins.await?)
}

#[derive(Template)]
#[template(path = "pages/login/history.html")]
struct History {
    logins: Vec<Told>,
    older: Option<String>,
    has_gaps: bool,
}

/// Logins on a timeline, with a link to older ones.
pub(crate) fn history(visit: &Visit, user: UserId, logins: &RecentLogins) -> Html {
    Html::of(History {
        logins: logins.stories.iter().map(|story| Told::of(visit, story)).collect(),
        older: logins.before.map(|seq| format!("/people/{user}/logins?before={seq}")),
        has_gaps: logins.unavailable > 0,
    })
}

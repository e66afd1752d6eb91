//! Who can log in at a client, who cannot, and why: for a saved client, for its form, and for one user.

mod fix;
mod user;
mod words;

use std::sync::Arc;

use quorate_analysis::readiness::{Cause, ClientReadiness, Obstacle, Reports};
use quorate_api::Client;
use quorate_app::{BulkAction, PreviewedChange, UserAction};
use quorate_core::{ClientId, State};

use self::fix::Subject;
pub(crate) use self::user::card as user_card;
use self::words::status;
pub(crate) use self::words::{accepted, cause};
use crate::objects::Kind;
use crate::prelude::*;
use crate::{limits, objects, users};

pub(super) const OF_CLIENTS: objects::Readiness = objects::Readiness {
    reports: |visit| Box::pin(reports(visit)),
    after: |visit, change| Box::pin(after(visit, change)),
    draft: |form| Html::of(Draft { form }),
};

pub(super) fn routes(routes: Routes, clients: &'static Kind<Client>) -> Routes {
    routes
        .ask("/clients/{id}/readiness", Permission::ManageClients, move |visit| {
            update_draft(visit, clients)
        })
        .page("/clients/{id}/users", Permission::ReadConfiguration, move |visit| {
            list_users(visit, clients)
        })
        .page("/clients/{id}/invite", Permission::ManageUsers, invite)
}

/// Stands below a client's form, so that an update moves no field or button.
#[derive(Template)]
#[template(path = "pages/readiness/draft.html")]
struct Draft {
    /// The address of the form.
    form: String,
}

/// The reports of all clients; `None` while the users are still being counted.
struct ClientReports(Option<Arc<Reports>>);

async fn reports(visit: &Visit) -> Result<Box<dyn objects::Reports>, Refused> {
    let reports = visit.services.administrator.readiness.of_clients(visit.actor()).await?;
    Ok(Box::new(ClientReports(reports)))
}

impl ClientReports {
    /// A client that is disabled or has no logins has no report.
    fn find(&self, id: &str) -> Option<(ClientId, &ClientReadiness)> {
        let id: ClientId = id.parse().ok()?;
        Some((id, &**self.0.as_ref()?.get(&id)?))
    }
}

impl objects::Reports for ClientReports {
    fn status(&self, id: &str) -> Option<Badge> {
        match self.0 {
            Some(_) => self.find(id).map(|(_, report)| status(report)),
            None => Some(Badge(Tone::Neutral, t("Still counting users"))),
        }
    }

    fn card(&self, visit: &Visit, id: &str) -> Html {
        if self.0.is_none() {
            return Card::new(t("Who can log in"))
                .part(t("Still counting users").within("muted"))
                .html();
        }
        Html::all(self.find(id).map(|(id, report)| {
            Card::new(t("Who can log in")).part(details(visit, &visit.state(), Subject::Client(id), report))
        }))
    }
}

/// Who could log in after this change to a client.
async fn after(visit: &Visit, change: &PreviewedChange) -> Result<Html, Refused> {
    let reports = visit
        .services
        .administrator
        .readiness
        .after(visit.actor(), change)
        .await?;
    let reports = reports.values();
    Ok(Html::all(
        reports.map(|it| details(visit, &change.after, Subject::Draft, it)),
    ))
}

async fn update_draft(visit: Visit, clients: &'static Kind<Client>) -> Outcome {
    match clients.previewed_change(&visit).await {
        Ok(change) => visit.fragment(after(&visit, &change).await?),
        Err(_) => visit.fragment(t("Complete the form to see who can log in.").within("muted")),
    }
}

fn details(visit: &Visit, state: &State, subject: Subject<'_>, report: &ClientReadiness) -> Html {
    if let Some(defect) = report.defect {
        let notice = Notice::bad(t("No one can log in.")).part(cause(state, defect));
        return notice
            .part(fix::button(visit, state, subject, defect).within("row"))
            .html();
    }
    let row = |it: &Cause| {
        let button = fix::button(visit, state, subject, it.obstacle);
        cells![
            words::explained(state, it.obstacle),
            affected(state, subject, it),
            button
        ]
    };
    let causes = Table::new([t("Cause"), t("Users"), t("Remedy")], report.causes.iter().map(row));
    let excluded =
        t("{n} user is disabled or not meant to log in here.|{n} users are disabled or not meant to log in here.");
    let excluded = excluded.with("n", report.excluded).within("muted small");
    let summary = status(report).html().and(excluded.only_if(report.excluded > 0));
    summary.within("row").and(causes.only_if(!report.causes.is_empty()))
}

/// The first users of a cause, and how many more there are.
fn affected(state: &State, subject: Subject<'_>, cause: &Cause) -> Html {
    let first = cause.first.iter().filter_map(|id| state.user(*id));
    let others = cause.users - cause.first.len() as u64;
    let more = t("… and {n} more").with("n", others);
    let more = match subject {
        Subject::Client(id) => Link::new(more, address(id, "users", cause.obstacle)).html(),
        Subject::Draft | Subject::User(..) => more.html(),
    };
    let names = Html::all(first.map(|user| users::link(user))).and(more.only_if(others > 0));
    let provisional = t("{n} can still log in for now").with("n", cause.provisional);
    names
        .within("row")
        .and(provisional.within("muted").only_if(cause.provisional > 0))
}

/// A page about the users who meet this obstacle at a client.
fn address(client: ClientId, page: &str, obstacle: Obstacle) -> String {
    let query = Values::default().with("cause", obstacle.key());
    query.at(&format!("/clients/{client}/{page}"))
}

/// The users of the client and the cause that the address names.
async fn users_of_address(visit: &Visit) -> Result<Vec<quorate_core::UserId>, Refused> {
    let (client, key) = (client_id(visit.segment(0))?, visit.query.get("cause").to_owned());
    let queries = &visit.services.administrator.readiness;
    Ok(queries
        .users_with(visit.actor(), client, move |it| it.key() == key)
        .await?)
}

async fn list_users(visit: Visit, clients: &'static Kind<Client>) -> Outcome {
    let (client, all, state) = (
        clients.find(&visit).await?,
        users_of_address(&visit).await?,
        visit.state(),
    );
    let per_page = visit.rows(limits::OBJECTS_PER_PAGE);
    let last_page = all.len().div_ceil(per_page).max(1);
    let page = visit.query.get("page").parse().unwrap_or(1).clamp(1, last_page);
    let shown = all.chunks(per_page).nth(page - 1).unwrap_or_default();
    let rows = shown.iter().filter_map(|id| state.user(*id));
    let rows = rows.map(|user| cells![users::link(user), users::details(&visit, user)]);
    let turn = |label, page: usize| {
        let address = visit.query.with("page", page).at(&clients.action(&client, "users"));
        Link::new(label, address).class("button small")
    };
    let pager = Html::all([
        turn(t("Previous"), page - 1).only_if(page > 1),
        turn(t("Next"), page + 1).only_if(page < last_page),
    ]);
    let card = Card::new(t("{n} user|{n} users").with("n", all.len()))
        .part(Table::new([t("User"), t("Details")], rows))
        .part(pager.within("row"));
    visit.show(clients.subpage(&client, t("Affected users")).part(card))
}

async fn invite(visit: Visit) -> Outcome {
    let ids = users_of_address(&visit).await?.into_iter().map(|id| id.0);
    super::bulk::preview(&visit, BulkAction::People(UserAction::Invite), ids.collect()).await
}

fn client_id(id: &str) -> Result<ClientId, Refused> {
    id.parse().map_err(|_| ProblemKind::NotFound.into())
}

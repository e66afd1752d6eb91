//! The users who still have to enrol: by day, and one by one.

use quorate_analysis::rollout::MissingUser;
use quorate_app::lists::{FactorState, open_invitation};
use quorate_app::{BulkAction, MissingFilter, RowOutcome, UserAction};
use quorate_core::limits::DAY_MS;
use quorate_core::{Deadline, State, User, plan};
use serde_json::json;

use super::{PATH, application, date};
use crate::pages::bulk;
use crate::prelude::*;
use crate::{limits, users};

const WEEK_MS: u64 = 7 * DAY_MS;

type Missing = MissingUser<RowOutcome>;

/// The users of the view that the address names.
fn shown<'a>(visit: &Visit, view: &str, missing: &'a [Missing]) -> Vec<&'a Missing> {
    let now_ms = visit.reader.now_ms;
    let filter = MissingFilter {
        until_ms: match view {
            "overdue" => Some(now_ms),
            "week" => Some(now_ms + WEEK_MS),
            _ => None,
        },
        unreachable: view == "unreachable",
    };
    let is_shown = |it: &&Missing| filter.matches(it) && !(view == "week" && it.deadline.has_passed(now_ms));
    missing.iter().filter(is_shown).collect()
}

/// How many users lose access on each of the next days that have a deadline.
pub(super) fn days(visit: &Visit, missing: &[Missing]) -> Option<Card> {
    let ahead = &missing[missing.partition_point(|it| it.deadline.has_passed(visit.reader.now_ms))..];
    let day = |it: &Missing| it.deadline.at_ms().map(|at_ms| visit.reader.format(at_ms, "%Y-%m-%d"));
    let days = ahead.chunk_by(|one, next| one.deadline == next.deadline || day(one) == day(next));
    let rows = Vec::from_iter(days.take(visit.rows(limits::LIST_ROWS)).filter_map(|users| {
        let unreachable = users.iter().filter(|it| it.reach != RowOutcome::Mailed).count();
        Some(cells![Text::Date(users[0].deadline.at_ms()?), users.len(), unreachable])
    }));
    let columns = [t("Enrolment deadline"), t("Users"), t("Unreachable by email")];
    (!rows.is_empty()).then(|| Card::new(t("Who will be locked out")).part(Table::new(columns, rows)))
}

pub(super) fn list(visit: &Visit, missing: &[Missing]) -> Card {
    let (state, chosen) = (visit.state(), shown(visit, visit.query.get("show"), missing));
    let per_page = visit.rows(limits::LIST_ROWS);
    let last_page = chosen.len().div_ceil(per_page).max(1);
    let page = visit.query.get("page").parse().unwrap_or(1_usize).clamp(1, last_page);
    let rows = chosen.chunks(per_page).nth(page - 1).unwrap_or_default();
    let can_manage = visit.may(Permission::ManageUsers);
    let mut columns = vec![t("User"), t("Enrolment deadline"), t("Application"), t("Status")];
    columns.extend(can_manage.then_some(t("Actions")));
    let (rows, reader) = (Vec::from_iter(rows.iter().map(|it| **it)), visit.clone());
    let table = Table::of(columns, rows, move |it| row(&reader, &state, it));
    let button = |label: Text, address: String| Link::new(label, address).class("button small");
    let turn = |label, page: usize| button(label, visit.query.with("page", page).at(PATH));
    let pager = Html::all([
        turn(t("Previous"), page - 1).only_if(page > 1),
        turn(t("Next"), page + 1).only_if(page < last_page),
    ]);
    let actions = Html::all([
        button(t("Send invitations"), visit.query.at("/rollout/invite")),
        button(t("Send reminders"), visit.query.at("/rollout/remind")),
    ]);
    Card::new(t("Users who have not enrolled"))
        .action(actions.only_if(can_manage && !chosen.is_empty()))
        .part(views(visit, missing))
        .part(table.or(t("No users")))
        .part(pager.within("row").only_if(last_page > 1))
}

fn views(visit: &Visit, missing: &[Missing]) -> Html {
    let all = [
        ("", t("All")),
        ("week", t("Due within a week")),
        ("overdue", t("Past the deadline")),
        ("unreachable", t("Unreachable by email")),
    ];
    let links = all.map(|(view, label)| {
        let label = Text::Joined(vec![label, shown(visit, view, missing).len().text()], " · ");
        let class = match view == visit.query.get("show") {
            true => "button small primary",
            false => "button small",
        };
        Link::new(label, Values::default().with("show", view).at(PATH)).class(class)
    });
    Html::all(links).within("row")
}

fn row(visit: &Visit, state: &State, missing: &Missing) -> Option<[Html; 5]> {
    let user = state.user(missing.user)?;
    let extend = Action::new(t("Extend by a week"), format!("/people/{}/extend", user.id))
        .with("revision", user.revision.0)
        .with("show", visit.query.get("show"))
        .class("small");
    let can_extend = !matches!(missing.deadline, Deadline::IMMEDIATE | Deadline::Undated)
        && users::may(visit, Permission::ManageUsers, user.id);
    Some(cells![
        users::link(user),
        date(visit, missing.deadline),
        application(visit, missing.application),
        status(state, user, missing.reach, visit.reader.now_ms),
        extend.only_if(can_extend)
    ])
}

fn status(state: &State, user: &User, reach: RowOutcome, now_ms: u64) -> Badge {
    let is_invited = FactorState::ignoring_passkeys(state, user, now_ms) == FactorState::Invited;
    let is_queued = open_invitation(state, user, now_ms).is_some_and(|it| state.is_queued_invitation(it));
    match user.deadline_notes().warning {
        _ if reach != RowOutcome::Mailed => Badge(Tone::Warning, users::why_unreachable(reach)),
        Some(last) => Badge(
            Tone::Neutral,
            t("Emailed on {date}").with("date", Text::Date(last.sent_ms)),
        ),
        None if is_queued => Badge(Tone::Neutral, t("Email queued")),
        None if is_invited => Badge(Tone::Neutral, t("Invited")),
        None => Badge(Tone::Neutral, t("No open invitation")),
    }
}

/// A bulk action on the users of the view.
pub(super) async fn preview(visit: Visit, action: UserAction) -> Outcome {
    let progress = visit.services.administrator.bulk.rollout(visit.actor()).await?;
    let chosen = shown(&visit, visit.query.get("show"), &progress.missing);
    let ids = chosen.iter().map(|it| it.user.0).collect();
    bulk::preview(&visit, BulkAction::People(action), ids).await
}

/// Reports the date that applies afterwards, because an extension has limits.
pub(super) async fn extend(visit: Visit) -> Outcome {
    let now_ms = visit.reader.now_ms;
    let deadline_ms = || -> Result<u64, Refused> {
        let user = users::of_path(&visit)?;
        plan::deadline_ms(&visit.state(), &user, now_ms).ok_or_else(|| ProblemKind::NotFound.into())
    };
    let asked_ms = deadline_ms()?.max(now_ms).saturating_add(WEEK_MS);
    let request = json!({"enrol_by_ms": asked_ms});
    visit.api_here(CHANGE_USER).on_form_terms().json(&request).await?;
    let at_ms = deadline_ms()?;
    let sentence = match at_ms < asked_ms {
        true => t("The deadline cannot be extended beyond {date}."),
        false => t("The deadline was extended to {date}."),
    };
    let back = Values::default().with("show", visit.form.get("show")).at(PATH);
    visit.done(&back, sentence.with("date", Text::Time(at_ms)))
}

//! The roll-out of MFA: each group's deadline and progress, and the users who still have to enrol.

mod deadline;
mod missing;

use quorate_analysis::rollout::Cohort;
use quorate_app::{EmailQueue, UserAction};
use quorate_core::{ApplicationId, Deadline};

use crate::groups;
use crate::prelude::*;

const PATH: &str = "/rollout";
const REMOVE: &str = "/rollout/remove";

pub(super) fn routes(routes: Routes) -> Routes {
    let preview = |action: UserAction| move |visit: Visit| missing::preview(visit, action);
    routes
        .page(PATH, Permission::ReadUsers, |visit| show(visit, None))
        .dangerous(PATH, Permission::ManageApplications, save)
        .dangerous(REMOVE, Permission::ManageApplications, deadline::remove)
        .page("/rollout/invite", Permission::ManageUsers, preview(UserAction::Invite))
        .page("/rollout/remind", Permission::ManageUsers, preview(UserAction::Remind))
        .dangerous("/people/{id}/extend", Permission::ManageUsers, missing::extend)
}

async fn show(visit: Visit, refused: Option<Refused>) -> Outcome {
    let progress = visit.services.administrator.bulk.rollout(visit.actor()).await?;
    let lead = t("Until their deadline, users without a token log in with only their password.");
    let page = Page::new(t("Roll-out")).lead(lead);
    let form = match visit.may(Permission::ManageApplications) {
        true => form_card(&visit, refused.as_ref()).await,
        false => Html::default(),
    };
    // What was refused stands alone, where it cannot be overlooked.
    if refused.is_some() {
        return visit.show(page.part(form));
    }
    let emails = visit.services.administrator.bulk.email_queue(visit.actor()).await?;
    let page = page.part(Html::all(emails.map(email_queue)));
    let days = Html::all(missing::days(&visit, &progress.missing));
    let summary = chart(&visit, &progress.cohorts).html().and(days).within("stack");
    let list = missing::list(&visit, &progress.missing)
        .within("rollout-users")
        .only_if(!progress.missing.is_empty());
    visit.show(page.part(summary.and(form).within("columns rollout-top")).part(list))
}

fn email_queue(queue: EmailQueue) -> Notice {
    let waiting = t("Emails waiting: {n}. The last one is expected on {date}.")
        .with("n", queue.waiting)
        .with("date", Text::Time(queue.ends_ms));
    if queue.too_late == 0 {
        return Notice::new(Tone::Neutral, waiting);
    }
    let late = t("Users whose deadline comes before their first email: {n}. Postpone it, or add a message gateway.");
    Notice::warning(late.with("n", queue.too_late)).part(waiting)
}

async fn form_card(visit: &Visit, refused: Option<&Refused>) -> Html {
    let mut form = deadline::form(visit);
    let warnings = groups::complete(visit, &mut form).await;
    let form = match refused {
        Some(refused) => form.refused(refused),
        None => form,
    };
    Card::new(t("Set a deadline")).part(warnings).part(form).html()
}

async fn save(visit: Visit) -> Outcome {
    if let Some(question) = deadline::question(&visit).await {
        let card = Card::new(t("Set a deadline")).part(deadline::form(&visit).part(question));
        return visit.show(Page::new(t("Roll-out")).part(card));
    }
    match deadline::set(&visit).await {
        Ok(()) => visit.done(PATH, t("Saved.")),
        Err(refused) => show(visit, Some(refused)).await,
    }
}

#[derive(Template)]
#[template(path = "pages/rollout/bars.html")]
struct Bars {
    bars: Vec<Bar>,
}

struct Bar {
    group: Text,
    application: Html,
    deadline: Html,
    count: Html,
    percent: usize,
    remove: Html,
}

fn chart(visit: &Visit, cohorts: &[Cohort]) -> Card {
    let bar = |cohort: &Cohort| {
        let total = cohort.enrolled + cohort.missing;
        Bar {
            group: cohort.group.as_deref().map_or(t("Everyone else"), ToText::text),
            application: application(visit, cohort.application),
            deadline: date(visit, cohort.deadline),
            count: match total {
                // The group's name may be misspelled.
                0 if cohort.group.is_some() => Badge(Tone::Warning, t("No users")).html(),
                _ => t("{n} of {total} enrolled")
                    .with("n", cohort.enrolled)
                    .with("total", total)
                    .html(),
            },
            remove: Html::all(
                cohort
                    .group
                    .as_deref()
                    .map(|group| remove(visit, cohort.application, group)),
            ),
            percent: cohort.enrolled * 100 / total.max(1),
        }
    };
    let bars = cohorts.iter().map(bar).collect();
    Card::new(t("Enrolment by group")).part(Html::of(Bars { bars }))
}

fn remove(visit: &Visit, application: ApplicationId, group: &str) -> Html {
    let button = Action::new(t("Remove the deadline"), REMOVE).class("small");
    let button = button.with("application", application).with("group", group);
    button.only_if(visit.may(Permission::ManageApplications))
}

/// A link for those who may see the application, whose form changes and removes its dates.
fn application(visit: &Visit, id: ApplicationId) -> Html {
    let name = visit.state().application(id).map(|it| it.name.text()).text();
    match visit.may(Permission::ReadConfiguration) {
        true => Link::new(name, format!("/applications/{id}")).html(),
        false => name.html(),
    }
}

fn date(visit: &Visit, deadline: Deadline) -> Html {
    match deadline {
        Deadline::IMMEDIATE => t("Needs a token now").html(),
        Deadline::At(at_ms) if deadline.has_passed(visit.reader.now_ms) => {
            t("Passed on {date}").with("date", Text::Date(at_ms)).html()
        }
        Deadline::At(at_ms) => Text::Time(at_ms).html(),
        Deadline::Undated => t("No date yet").html(),
    }
}

//! Fields in which groups are picked.
//!
//! A group that cannot be found is flagged but can be saved, because it may be created later.

use quorate_app::{GroupProblem, GroupSearch};
use quorate_message::msg;

use crate::prelude::*;

/// The list of groups.
pub(crate) const PATH: &str = "/groups";

pub(crate) fn several(name: &str, label: Text) -> Field {
    Field::picks(name, label, None::<(&str, Text)>).picked_from(PATH)
}

pub(crate) fn one(name: &str, label: Text) -> Field {
    Field::line(name, label).picked_from(PATH)
}

/// Gives the group fields of a form their options and warnings. Also returns the warnings, for the top of the page.
pub(crate) async fn complete(visit: &Visit, form: &mut Form) -> Html {
    let Some(picked) = form.picked_from(PATH) else {
        return Html::default();
    };
    let (known, warnings) = tokio::join!(known(visit), warnings(visit, &picked));
    form.offer(PATH, &known, &warnings);
    Html::all(warnings.into_iter().map(|(_, text)| Notice::warning(text)))
}

/// The first groups that have members. No directory is asked, so a page never waits for these.
pub(crate) async fn known(visit: &Visit) -> Vec<String> {
    visit
        .services
        .administrator
        .directories
        .search_known_groups("")
        .await
        .names
}

pub(crate) async fn search(visit: &Visit, text: &str) -> GroupSearch {
    let directories = &visit.services.administrator.directories;
    match may_ask_directories(visit) {
        true => directories.search_groups(text).await,
        false => directories.search_known_groups(text).await,
    }
}

/// A sentence for each of these groups that cannot be found.
pub(crate) async fn warnings(visit: &Visit, names: &[String]) -> Vec<(String, Text)> {
    if !may_ask_directories(visit) {
        return Vec::new();
    }
    let problems = visit.services.administrator.directories.check_groups(names).await;
    let warning = |(name, problem): (String, GroupProblem)| (name.clone(), sentence(problem).with("group", name));
    problems.into_iter().map(warning).collect()
}

/// For a preview: the directories whose groups may have more members than it counts.
pub(crate) fn unread(visit: &Visit) -> Html {
    let (state, directories) = (visit.state(), &visit.services.administrator.directories);
    let unread = state.directories().filter(|it| directories.has_unread_groups(it));
    Html::all(unread.map(|it| Notice::warning(msg::groups_not_read_yet(&it.name))))
}

/// The helpdesk sees only the groups that are on users' pages anyway.
pub(crate) fn may_ask_directories(visit: &Visit) -> bool {
    visit.may(Permission::ReadConfiguration)
}

fn sentence(problem: GroupProblem) -> Text {
    match problem {
        GroupProblem::Missing => t("The group “{group}” does not exist."),
        GroupProblem::Unavailable(name) => {
            t("The group “{group}” could not be checked, because the directory {name} is unavailable.")
                .with("name", name)
        }
        GroupProblem::NotLookedUp(name) => {
            t("The group “{group}” has no members. To use groups of {name}, turn on “{setting}” for that directory.")
                .with("name", name)
                .with("setting", t("Look up groups"))
        }
    }
}

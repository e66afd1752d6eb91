//! Reviewing and confirming the links of users to their recreated entries.

use quorate_api::{Directory, RelinkUsers, RelinkedUser, RelinkedUsers};
use quorate_core::Role;

use super::DIRECTORIES;
use crate::prelude::*;

pub(super) async fn preview(visit: Visit) -> Outcome {
    let directory = DIRECTORIES.find(&visit).await?;
    let found = visit.api_here(RELINK_USERS).send(&selection(&visit)).await?;
    let card = Card::new(t("Users to relink"));
    let card = match found.users.is_empty() {
        true => card.lead(t("No users need to be relinked.")),
        false => card
            .lead(t(
                "These users have a new entry with the same name. Verify that each entry belongs to the same user.",
            ))
            .part(table(&visit, &directory, &found))
            .part(remaining(&found))
            .part(confirmation(&visit, &directory, &found)),
    };
    visit.show(DIRECTORIES.subpage(&directory, t("Recreated accounts")).part(card))
}

pub(super) async fn confirm(visit: Visit) -> Outcome {
    let directory = DIRECTORIES.find(&visit).await?;
    let order = RelinkUsers {
        confirm: Some(visit.form.get("digest").to_owned()),
        ..selection(&visit)
    };
    let done = visit.api_here(RELINK_USERS).send(&order).await?;
    let linked = Notice::good(t("Users relinked: {n}.").with("n", done.users.len() as u64));
    let page = DIRECTORIES.subpage(&directory, t("Recreated accounts"));
    visit.show(page.part(linked).part(remaining(&done)))
}

/// The forms carry the IDs of the users who were left out, separated by spaces.
fn selection(visit: &Visit) -> RelinkUsers {
    RelinkUsers {
        except: visit.form.get("except").split_whitespace().map(str::to_owned).collect(),
        ..RelinkUsers::default()
    }
}

fn table(visit: &Visit, directory: &Directory, found: &RelinkedUsers) -> Table {
    let state = visit.state();
    let row = |user: &RelinkedUser| {
        let leave_out = Action::new(t("Exclude"), DIRECTORIES.action(directory, "relink-preview"))
            .with("except", format!("{} {}", visit.form.get("except"), user.id))
            .class("small");
        let stored = user.id.parse().ok().and_then(|id| state.user(id));
        let role = Html::all(stored.map(|user| quorate_ui::words::role(user.role)));
        cells![&user.name, role, &user.new.unique_id, differences(user), leave_out]
    };
    let headings = [t("User"), t("Role"), t("New unique ID"), t("Differences"), t("Actions")];
    Table::new(headings, found.users.iter().map(row))
}

fn differences(user: &RelinkedUser) -> Html {
    let changed = user.differences().map(|(old, new)| format!("“{old}” → “{new}”"));
    let disabled = Badge(Tone::Bad, t("Disabled in the directory")).only_if(user.disabled_in_directory);
    Vec::from_iter(changed).join(", ").html().and(disabled)
}

fn remaining(found: &RelinkedUsers) -> Html {
    let more = t("The next preview will show the remaining users: {n}.").with("n", found.remaining);
    Html::all((found.remaining > 0).then(|| Notice::warning(more)))
}

fn confirmation(visit: &Visit, directory: &Directory, found: &RelinkedUsers) -> Html {
    if visit.actor().reach(&visit.state(), Some(Role::SuperAdmin)).is_err() {
        return Notice::warning(t("Only a super admin can relink users.")).html();
    }
    Action::new(t("Link these users"), DIRECTORIES.action(directory, "relink"))
        .with("digest", &found.digest)
        .with("except", visit.form.get("except"))
        .confirmed(t(
            "The users keep their tokens and roles. Their sessions and trusted browsers end.",
        ))
        .class("primary")
        .html()
}

//! Automatic invitations of a directory's new users: the setting, and who is still waiting.

use quorate_api::Directory;
use quorate_app::RowOutcome;
use quorate_core::User;

use crate::prelude::*;
use crate::{groups, limits, users};

pub(super) fn fields() -> Field {
    let hint = t(
        "Each user who appears from now on gets one email, at most {count} users a minute. The first synchronisation invites no one: invite those users from Home.",
    );
    let fields = vec![
        Field::switch("invite_new_users", t("Invite new users automatically"))
            .hint(hint.with("count", quorate_app::limits::REMINDERS_PER_ROUND)),
        groups::several("invited_groups", t("Invite only members of these groups"))
            .hint(t("Leave empty to invite all new users.")),
    ];
    Field::group(t("Invitations"), fields)
}

/// None if the directory invites no one.
pub(super) async fn card(visit: &Visit, directory: &Directory) -> Result<Option<Card>, Refused> {
    let is_shown = directory.invite_new_users && directory.enabled && visit.may(Permission::ReadUsers);
    let Some(id) = directory.id.parse().ok().filter(|_| is_shown) else {
        return Ok(None);
    };
    let bulk = &visit.services.administrator.bulk;
    let mut blocked = bulk.uninvited_users(visit.actor(), id).await?;
    let waiting = blocked.len();
    blocked.retain(|(_, outcome)| *outcome != RowOutcome::Mailed);
    let facts = Facts::default()
        .with(t("Waiting for their email"), waiting - blocked.len())
        .with(t("Cannot be emailed"), blocked.len());
    let row = |user: &User, outcome| {
        let name = Link::new(user.name.to_string(), format!("/people/{}", user.id));
        cells![name, users::why_unreachable(outcome)]
    };
    let listed = blocked.iter().take(visit.rows(limits::UNINVITED_USERS));
    let table = Table::new(
        [t("User"), t("Reason")],
        listed.map(|(user, outcome)| row(user, *outcome)),
    );
    let unlisted = blocked.len().saturating_sub(limits::UNINVITED_USERS);
    let more = t("Not listed here: {count}.").with("count", unlisted);
    let address = Values::default()
        .with("directory", &directory.name)
        .at("/people/invite");
    let invite = Link::new(t("Invite users without a factor"), address).class("button");
    let card = Card::new(t("New users to invite"))
        .lead(t(
            "A user who cannot be emailed is invited as soon as that becomes possible.",
        ))
        .part(facts)
        .part(table.only_if(!blocked.is_empty()))
        .part(more.only_if(unlisted > 0))
        .part(
            invite
                .within("row")
                .only_if(!blocked.is_empty() && visit.may(Permission::ManageUsers)),
        );
    Ok(Some(card))
}

//! Reports: the lists that auditors ask for, each with its number, its share and its first rows.

mod active;
mod evidence;

use crate::limits;
use crate::pages::lists::{Extent, List};
use crate::prelude::*;

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .page("/reports", Permission::ReadAudit, show)
        .page(evidence::PATH, Permission::ReadAudit, evidence::show)
        .ask(evidence::PATH, Permission::ReadAudit, evidence::download)
        .page(active::EXPORT, Permission::ReadWholeAudit, active::export)
}

#[derive(Template)]
#[template(path = "pages/reports/share.html")]
struct Share {
    count: Link,
    part: usize,
    whole: usize,
}

async fn show(visit: Visit) -> Outcome {
    let invite = Link::new(t("Send invitations"), "/people/invite").class("button small");
    let without = Card::new(t("Users without a factor"))
        .lead(t("These users have no token that they can log in with."))
        .action(invite.only_if(visit.may(Permission::ManageUsers)));
    let remind = Link::new(t("Send reminders"), "/people/remind").class("button small");
    let awaited = Card::new(t("Invited, not enrolled")).action(remind.only_if(visit.may(Permission::ManageUsers)));
    let passkey_only = Card::new(t("Passkey only")).lead(t(
        "These users need another token for logins that cannot use a passkey, such as RADIUS.",
    ));
    let lead = t("Not used for 90 days, or never used. Excludes unassigned tokens and recovery codes.");
    let unused = Card::new(t("Unused tokens")).lead(lead);
    let privileged =
        Card::new(t("Privileged users")).lead(t("These users have a role that lets them sign in to this console."));
    let (without, awaited, passkey_only, unused, privileged) = tokio::try_join!(
        report(&visit, without, List::People, "factor=none"),
        report(&visit, awaited, List::People, "factor=awaited"),
        report(&visit, passkey_only, List::People, "factor=passkey"),
        report(&visit, unused, List::Tokens, "unused=90"),
        report(&visit, privileged, List::People, "role=privileged&sort=-role"),
    )?;
    let exports = Link::new(t("Export for another system"), "/reports/exports").class("button");
    let page = Page::new(t("Reports"))
        .without_table_exports()
        .action(exports.only_if(visit.may(Permission::ExportUsers)));
    let page = match visit.may(Permission::ReadWholeAudit) {
        true => page.part(active::card(&visit).await?),
        false => page,
    };
    visit.show(
        page.part(without)
            .part(awaited)
            .part(passkey_only)
            .part(unused)
            .part(privileged),
    )
}

async fn report(visit: &Visit, card: Card, list: List, query: &str) -> Result<Card, Refused> {
    let query = Values::parse(query.as_bytes());
    let mut sheet = list.sheet(visit, &query, Extent::Page(limits::REPORT_ROWS)).await?;
    let share = Share {
        count: Link::new(list.count(sheet.total), query.at(list.path())),
        part: sheet.total,
        whole: match list {
            List::People => visit.state().user_count(),
            List::Tokens => visit.state().token_count(),
        },
    };
    let card = card.part(Html::all(sheet.notice.take())).part(Html::of(share));
    if sheet.total == 0 {
        return Ok(card);
    }
    let export = Action::new(t("Export as CSV"), query.at(&list.below("export"))).class("small");
    Ok(card
        .action(Link::new(t("Show all"), query.at(list.path())).class("button small"))
        .action(export)
        .part(sheet.table()))
}

//! The restrictions of the deleted users of all directories.

use quorate_api::KeptRestrictions;

use crate::prelude::*;

pub(super) const PATH: &str = "/directories/kept-restrictions";

pub(super) async fn list(visit: Visit) -> Outcome {
    let mut call = visit.api(LIST_KEPT_RESTRICTIONS);
    if let Some(after) = visit.query.filled("after") {
        call = call.query("after", after);
    }
    let found = call.page().await?;
    let row = |kept: &KeptRestrictions| {
        let lift = Action::new(t("Remove"), format!("{PATH}/lift"))
            .with("user", &kept.id)
            .confirmed(t("If {name} returns, Quorate treats them as a new user.").with("name", kept.name.clone()))
            .class("small")
            .only_if(visit.may(Permission::OverridePolicy));
        cells![&kept.name, Text::Time(kept.since_ms), facts(kept), lift]
    };
    let headings = [t("User"), t("Since"), t("Restrictions"), t("Actions")];
    let link =
        |after: &String| Link::new(t("Next"), Values::default().with("after", after).at(PATH)).class("button small");
    let card = Card::new(t("Restrictions"))
        .lead(t(
            "These restrictions apply again if a directory creates the user again.",
        ))
        .part(Table::new(headings, found.items.iter().map(row)))
        .part(Html::all(found.next.as_ref().map(link)));
    let page = Page::new(t("Restrictions of deleted users")).under(t("Directories"), "/directories");
    visit.show(page.part(card))
}

pub(super) async fn lift(visit: Visit) -> Outcome {
    visit.api(LIFT_RESTRICTIONS).at(visit.form.get("user")).call().await?;
    visit.done(PATH, t("The restrictions were lifted."))
}

fn facts(kept: &KeptRestrictions) -> Facts {
    Facts::default()
        .optional(t("Disabled"), kept.disabled.then_some(true))
        .optional(t("Always requires two factors"), kept.mfa_required.then_some(true))
        .optional(t("Can trust browsers"), kept.trust_denied.then_some(false))
        .optional(t("Has had a factor"), kept.had_factor.then_some(true))
        .optional(t("Role limited by scopes"), kept.scoped.then_some(true))
        .optional(t("Groups"), (!kept.groups.is_empty()).then(|| Text::list(&kept.groups)))
        .optional(
            t("Refused names"),
            (!kept.refused_names.is_empty()).then(|| Text::list(&kept.refused_names)),
        )
        .optional(t("Password"), kept.unconfirmed_password.then(|| t("Unconfirmed")))
        .optional(t("Enrolment deadline"), kept.enrol_by_ms.map(Text::Time))
        .optional(t("End date"), kept.ends_ms.map(Text::Time))
        .optional(t("Locked until"), kept.locked_until_ms.map(Text::Time))
        .optional(t("New address usable from"), kept.address_wait_until_ms.map(Text::Time))
        .optional(
            t("Password reset without a factor"),
            kept.password_reset_by.is_some().then_some(true),
        )
}

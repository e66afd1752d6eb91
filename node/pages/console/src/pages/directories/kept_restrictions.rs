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
        cells![&kept.name, Text::Time(kept.since_ms), restrictions(kept), lift]
    };
    let headings = [t("User"), t("Since"), t("Restrictions"), t("Actions")];
    let link =
        |after: &String| Link::new(t("Next"), Values::default().with("after", after).at(PATH)).class("button small");
    let table = Table::new(headings, found.items.iter().map(row)).html();
    let card = table.and(Html::all(found.next.as_ref().map(link))).within("card");
    let lead = t("These restrictions apply again if a directory creates the user again.");
    let page = Page::new(t("Restrictions of deleted users")).under(t("Directories"), "/directories");
    visit.show(page.lead(lead).part(card))
}

pub(super) async fn lift(visit: Visit) -> Outcome {
    visit.api(LIFT_RESTRICTIONS).at(visit.form.get("user")).call().await?;
    visit.done(PATH, t("The restrictions were lifted."))
}

fn restrictions(kept: &KeptRestrictions) -> Text {
    let pair = |label: Text, value: Text| Text::Joined(vec![label, value], ": ");
    let names = |label: Text, all: &[String]| (!all.is_empty()).then(|| pair(label, Text::list(all)));
    let time = |label: Text, at_ms: Option<u64>| at_ms.map(|at_ms| pair(label, Text::Time(at_ms)));
    let was_reset = kept.password_reset_by.is_some();
    let all = [
        kept.disabled.then(|| t("Disabled")),
        kept.mfa_required.then(|| t("Always requires two factors")),
        kept.trust_denied.then(|| pair(t("Can trust browsers"), false.text())),
        kept.had_factor.then(|| t("Has had a factor")),
        kept.scoped.then(|| t("Role limited by scopes")),
        names(t("Groups"), &kept.groups),
        names(t("Refused names"), &kept.refused_names),
        kept.unconfirmed_password.then(|| pair(t("Password"), t("Unconfirmed"))),
        time(t("Enrolment deadline"), kept.enrol_by_ms),
        time(t("End date"), kept.ends_ms),
        time(t("Locked until"), kept.locked_until_ms),
        time(t("New address usable from"), kept.address_wait_until_ms),
        was_reset.then(|| t("Password reset without a factor")),
    ];
    Text::Joined(all.into_iter().flatten().collect(), " · ")
}

//! The portal at which invited users enrol. It needs only an address; everything else has a default.

use quorate_api::{Portal, PortalSettings};

use super::{NEXT, Step};
use crate::objects::review;
use crate::portal_address;
use crate::prelude::*;

pub(super) const PATH: &str = "/setup/portal";
pub(super) const TEST: &str = "/setup/portal/test";

pub(super) fn page(form: Form) -> Page {
    Step::Portal
        .page(t("Where will users enrol?"))
        .lead(t(
            "A portal is the public site where users enrol and manage their own sign-in methods.",
        ))
        .part(form)
        .part(Step::Portal.skip())
}

pub(super) fn form(visit: &Visit) -> Form {
    let hint = t(
        "Use a second, permanent name that points to the same nodes as the console. An uploaded certificate must include it.",
    );
    let field = Field::line("url", t("Portal host name"))
        .example("register.example.org")
        .hint(portal_address::hint(visit, hint));
    Form::new(visit, PATH, t("Create the portal"), vec![field.required().focused()]).button(t("Test the name"), TEST)
}

pub(super) async fn test(visit: Visit) -> Outcome {
    let origin = portal_address::completed(&visit, visit.form.get("url"));
    let verdict = portal_address::probe(&visit, &origin).await.verdict();
    visit.show(page(form(&visit).part(verdict)))
}

pub(super) async fn create(visit: Visit) -> Outcome {
    let origin = portal_address::completed(&visit, visit.form.get("url"));
    if visit.form.has("url")
        && !review::is_overruled(&visit)
        && let Some(question) = portal_address::question(&visit, &origin).await
    {
        return visit.show(page(form(&visit).part(question)));
    }
    let settings = PortalSettings {
        name: Some("portal".to_owned()),
        url: Some(origin),
        ..PortalSettings::default()
    };
    match visit.api(Portal::CREATE).send(&settings).await {
        Ok(_) => visit.done(NEXT, t("The portal was created.")),
        Err(refused) => visit.show(page(form(&visit).refused(&refused))),
    }
}

//! The portal at which invited users enrol. It needs only an address; everything else has a default.

use quorate_api::{Portal, PortalSettings};

use super::{NEXT, Step, machine, name};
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
        .hint(hint);
    Form::new(visit, PATH, t("Create the portal"), vec![field.required().focused()]).button(t("Test the name"), TEST)
}

fn typed_name(visit: &Visit) -> String {
    quorate_address::url::server(visit.form.get("url"), "https")
}

pub(super) async fn test(visit: Visit) -> Outcome {
    let probe = machine(&visit.console)?.probe(&typed_name(&visit)).await;
    visit.show(page(form(&visit).part(name::verdict(probe))))
}

pub(super) async fn create(visit: Visit) -> Outcome {
    let settings = PortalSettings {
        name: Some("portal".to_owned()),
        url: Some(format!("https://{}", typed_name(&visit))),
        ..PortalSettings::default()
    };
    match visit.api(Portal::CREATE).send(&settings).await {
        Ok(_) => visit.done(NEXT, t("The portal was created.")),
        Err(refused) => visit.show(page(form(&visit).refused(&refused))),
    }
}

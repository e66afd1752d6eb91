//! The push services through which phones are notified of a sign-in request.

use quorate_core::cluster_settings::WebPush;

use super::node_settings::overridden;
use crate::objects::connections::outbound_fields;
use crate::prelude::*;

const PATH: &str = "/web-push";

pub(super) fn routes(routes: Routes) -> Routes {
    let routes = routes.page(PATH, Permission::ReadConfiguration, show);
    routes.dangerous(PATH, Permission::ManageCluster, save)
}

async fn show(visit: Visit) -> Outcome {
    let settings = visit.api(SHOW_WEB_PUSH).call().await?;
    page(&visit, form(&visit).showing(&settings)).await
}

async fn save(visit: Visit) -> Outcome {
    let form = form(&visit);
    let Err(refused) = visit.api(CHANGE_WEB_PUSH).on_form_terms().form(&form).await else {
        return visit.done(PATH, t("The settings were saved."));
    };
    let current = visit.api(SHOW_WEB_PUSH).call().await?;
    page(&visit, form.refused_beside(&refused, &current)).await
}

async fn page(visit: &Visit, form: Form) -> Outcome {
    let lead = t("Phones are notified of sign-in requests through their browser’s push service.");
    let notice = overridden(visit, &["web_push"]).await;
    visit.show(Page::new(t("Web Push")).lead(lead).part(notice).part(form))
}

fn form(visit: &Visit) -> Form {
    Form::new(visit, PATH, t("Save"), fields()).editable(visit.may(Permission::ManageCluster))
}

pub(super) fn fields() -> Vec<Field> {
    vec![
        Field::entries("services", t("Allowed push services"))
            .hint(t(
                "One per line. If the list is empty, users must open the app to see a request.",
            ))
            .default_text(Text::list(&WebPush::default().services)),
        Field::line("contact", t("Contact email address"))
            .hint(t(
                "Push services use it to report problems. Without it, they get a portal’s address.",
            ))
            .if_empty(""),
        Field::folded(t("Proxy and trusted CAs"), outbound_fields()),
    ]
}

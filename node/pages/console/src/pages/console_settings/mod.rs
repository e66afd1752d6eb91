//! The console's own settings: its addresses, and how long sessions last.

use quorate_core::ClientId;

use crate::prelude::*;

const PATH: &str = "/access/console";

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .page(PATH, Permission::ReadConfiguration, show)
        .dangerous(PATH, Permission::ManagePolicy, save)
}

async fn show(visit: Visit) -> Outcome {
    let settings = visit.api(SHOW_CONSOLE).call().await?;
    page(&visit, form(&visit).showing(&settings))
}

async fn save(visit: Visit) -> Outcome {
    let form = form(&visit);
    let saved = visit.api(CHANGE_CONSOLE).on_form_terms().form(&form).await;
    let Err(refused) = saved else {
        return visit.done(PATH, t("The settings were saved."));
    };
    let current = visit.api(SHOW_CONSOLE).call().await?;
    page(&visit, form.refused_beside(&refused, &current))
}

pub(super) fn form(visit: &Visit) -> Form {
    let usual = quorate_core::ConsoleSettings::default();
    let limit = |name, label| Field::duration(name, label).required();
    let step_up = t("After this time, administrators must verify their identity again for dangerous changes.");
    let limits = vec![
        limit("idle_ms", t("Idle timeout"))
            .by_default(usual.idle_ms)
            .hint(t("Sessions end after this much inactivity.")),
        limit("absolute_ms", t("Maximum session length"))
            .by_default(usual.absolute_ms)
            .hint(t("Sessions end this long after sign-in.")),
        limit("step_up_ms", t("Confirm identity after"))
            .by_default(usual.step_up_ms)
            .hint(step_up),
    ];
    let hint = t("One per line. Links use the first address. Passkeys stop working if their host name is removed.");
    let urls = Field::entries("urls", t("Public addresses")).hint(hint);
    let urls = urls.example(format!("https://{}", visit.header("host")));
    let fields = vec![urls, super::captchas::field(visit), Field::group(t("Sessions"), limits)];
    Form::new(visit, PATH, t("Save"), fields).editable(visit.may(Permission::ManagePolicy))
}

fn page(visit: &Visit, form: Form) -> Outcome {
    let state = visit.state();
    let links = state.client(ClientId::CONSOLE).map(|client| {
        let factors = Link::new(t("Factors"), format!("/applications/{}", client.application));
        let entrance = Link::new(t("Networks and groups"), format!("/clients/{}", client.id));
        Html::all([factors, entrance].map(|link| link.class("button")))
    });
    let lead =
        t("Anyone with a role higher than User. The console has its own client and application, and rules apply.");
    let sign_in = Card::new(t("Who can sign in")).lead(lead);
    let page = Page::new(t("Console")).under(t("Access"), "/access");
    visit.show(page.part(form).part(sign_in.action(Html::all(links).within("row"))))
}

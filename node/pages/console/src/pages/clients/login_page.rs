//! The login page of a client that is a web application.

use quorate_api::Client;
use quorate_core::Level;
use serde_json::Value;

use crate::objects::names;
use crate::portal_address;
use crate::prelude::*;

/// The choice of the portal, or the address for the first one.
pub(super) fn portal(visit: &Visit) -> Field {
    let portals = Vec::from_iter(visit.state().portals().map(|it| (it.id, it.name.text())));
    match portals.is_empty() {
        true => Field::line("new_portal.url", t("Address of the new portal"))
            .example("https://login.example.org")
            .hint(portal_address::hint(visit, t(
                "Users sign in and enrol there. Use a second, permanent host name that points to the same nodes as the console.",
            ))),
        false => Field::choice("portal", t("Portal"), portals).without_default(),
    }
}

/// Names the portal that is created with the client, and completes its address.
pub(super) fn complete_portal(visit: &Visit, request: &mut Value) {
    if let Some(portal) = request.get_mut("new_portal") {
        let state = visit.state();
        portal["name"] = names::free("portal", |it| state.portal_by_name(it).is_some()).into();
        portal["url"] = portal_address::completed(visit, visit.form.get("new_portal.url")).into();
    }
}

pub(super) fn sso_switch() -> Field {
    let hint = t("Users are not asked again for factors that they have proven for other clients at this portal.");
    Field::switch("single_sign_on", t("Single sign-on")).hint(hint)
}

pub(super) fn max_age() -> Field {
    let hint = t("Users sign in again if they proved a factor longer ago than this. Leave it empty for no limit.");
    Field::duration("max_age_ms", t("Maximum age of a sign-in"))
        .hint(hint)
        .if_empty(0)
}

/// For a new client.
pub(super) fn fields(visit: &Visit) -> Vec<Field> {
    vec![
        return_urls().required(),
        Field::folded(t("Single sign-on"), sso(visit)),
        Field::hidden("protocol", "login"),
    ]
}

/// For the form of an existing client, which has the settings of the API too.
pub(super) fn section(visit: &Visit) -> Field {
    let fields = vec![return_urls(), portal(visit).or_none("–".text())];
    Field::folded(t("Login page"), [fields, sso(visit)].concat())
}

fn return_urls() -> Field {
    Field::urls("return_urls", t("Return URLs"))
        .example("https://wiki.example.org/.quorate/return")
        .hint(t("Where users return after signing in. One URL per line."))
}

fn sso(visit: &Visit) -> Vec<Field> {
    let sso = sso_switch()
        .initially(visit.state().level() >= Level::THIRD)
        .default_text(t("on for new clients with a login page"));
    vec![sso, max_age()]
}

/// What to enter in the client or its proxy.
pub(super) fn card(visit: &Visit, client: &Client) -> Option<Card> {
    let portal = client.portal.as_ref()?.parse().ok()?;
    let url = format!("{}/login/{}", visit.state().portal(portal)?.url, client.id);
    let sign_in = Shown::new(t("Sign-in URL"), &url);
    let label = t("Forward authentication URL for a reverse proxy");
    let forward = Shown::new(label, &format!("{url}/forward"));
    Some(Card::new(t("Login page")).part(sign_in).part(forward))
}

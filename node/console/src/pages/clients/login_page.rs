//! The login page of a client that is a web application.

use quorate_api::Client;

use crate::prelude::*;

pub(super) fn fields(visit: &Visit) -> Field {
    let state = visit.state();
    let portals = Vec::from_iter(
        state
            .portals()
            .map(|portal| (portal.id.to_string(), portal.name.text())),
    );
    let fields = vec![
        Field::list("return_urls", t("Return addresses"))
            .example("https://wiki.example.org/.quorate/return")
            .hint(t(
                "For a web application: where people go after signing in. One per line.",
            )),
        match portals.is_empty() {
            true => Field::part(Link::new(
                t("The login page needs a portal, and there is none yet."),
                "/portals",
            )),
            false => Field::choice(
                "portal",
                t("Portal"),
                [(String::new(), "–".text())].into_iter().chain(portals),
            ),
        },
    ];
    Field::folded(t("Login page"), fields)
}

/// What to enter in the application or its proxy.
pub(super) fn card(visit: &Visit, client: &Client) -> Option<Card> {
    let portal = client.portal.as_ref()?.parse().ok()?;
    let url = format!("{}/login/{}", visit.state().portal(portal)?.url, client.id);
    let card = Card::new(t("Login page"))
        .part(Shown::new(t("The application sends people here"), &url))
        .part(Shown::new(t("A reverse proxy asks here"), &format!("{url}/forward")));
    Some(card)
}

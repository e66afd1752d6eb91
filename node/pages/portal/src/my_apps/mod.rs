//! My apps: a tile for each client with single sign-on that the user may open.

use std::sync::Arc;

use quorate_app::SessionRefused;
use quorate_core::{Client, User};
use quorate_ui::prelude::*;
use quorate_ui::routes::resume;
use quorate_ui::{sign_in, trouble};
use url::Url;

use crate::sso;

pub(super) fn routes(routes: Routes) -> Routes {
    routes.open("/apps", page)
}

#[derive(Template)]
#[template(path = "my_apps/tiles.html")]
struct Tiles(Vec<Tile>);

struct Tile {
    name: Box<str>,
    /// The home page of the app.
    home: Url,
    /// Where the tile leads.
    link: String,
}

/// The tiles for a user at this browser's address; none if there is no app to show.
pub(crate) fn tiles(services: &Services, browser: &Browser, user: &User) -> Option<Html> {
    let (state, now_ms) = (services.administrator.state(), services.sessions.now_ms());
    let location = services.sessions.location(browser.source);
    let is_open = |client: &&Client| !state.is_barred_at(client.id, user.id, browser.source, location, now_ms);
    let tile = |client: &Client| {
        let home = home(client)?;
        Some(Tile {
            name: client.name.clone(),
            link: saml_launch(client).unwrap_or_else(|| home.to_string()),
            home,
        })
    };
    let clients = state.sso_clients(browser.portal.as_ref()?.id);
    let tiles = Vec::from_iter(clients.filter(is_open).filter_map(tile));
    (!tiles.is_empty()).then(|| Html::of(Tiles(tiles)))
}

/// The path that starts a SAML sign-in, if the client allows that and has no configured home page.
fn saml_launch(client: &Client) -> Option<String> {
    let starts_here = client.saml()?.idp_initiated && client.federation.as_ref()?.home_url.is_none();
    starts_here.then(|| format!("{}/{}", quorate_saml::SIGN_ON, client.id))
}

/// The configured home page, or else the site that receives the answers.
fn home(client: &Client) -> Option<Url> {
    if let Some(url) = client.federation.as_ref().and_then(|it| it.home_url.as_deref()) {
        return url.parse().ok();
    }
    let answered_at = match (client.oidc(), client.saml()) {
        (_, Some(saml)) => &saml.provider.consumers.first()?.url,
        (Some(oidc), _) => oidc.redirect_uris.iter().find(|uri| uri.starts_with("https://"))?,
        _ => client.returns().next()?,
    };
    Url::parse(answered_at).ok()?.join("/").ok()
}

/// The tiles are only links, so a single sign-on session is enough to see them.
async fn page(services: Arc<Services>, browser: Browser) -> Response {
    let user = match sso::resume(&services, &browser).await {
        Err(SessionRefused::Ended) => resume(&services, &browser).await.map(|session| session.user),
        resumed => resumed.map(|shared| shared.user),
    };
    let user = match user {
        Ok(user) => user,
        Err(SessionRefused::Ended) => return sign_in::ask(&services, &browser),
        Err(SessionRefused::NoQuorum) => return browser.show(trouble::page(&ProblemKind::NoQuorum.into(), &browser)),
    };
    let none = || t("You do not have access to any apps yet.").within("muted");
    let page = Page::new(t("My apps"))
        .lead(t("Signed in as {name}").with("name", &user.name))
        .part(tiles(&services, &browser, &user).unwrap_or_else(none))
        .part(Link::new(t("My account"), "/").class("button"))
        .part(Action::new(t("Sign out"), "/sign-out"));
    browser.show(page)
}

//! The authenticator: one page that installs as an app. It has no session, and is the same for everyone.
//!
//! Its scripts (`assets/app`) keep the keys and speak the phones' API. All that it can say is in the page, so it is
//! translated like any other, and needs no network.

use std::sync::Arc;

use axum::http::header::CONTENT_TYPE;
use axum::response::IntoResponse;
use quorate_ui::prelude::*;
use serde_json::json;

use quorate_ui::geography::credit;

pub(super) fn routes(routes: Routes) -> Routes {
    routes
        .open("/app", page)
        .open("/app/manifest.json", manifest)
        .open("/app/worker.js", worker)
        .open("/app/192.png", icon)
        .open("/app/512.png", icon)
        .open("/app/time", time)
}

#[derive(Template)]
#[template(path = "app/app.html")]
struct App {
    notices: Vec<(&'static str, Notice)>,
    /// For the country of a login.
    credit: Html,
}

#[derive(Template)]
#[template(path = "app/head.html")]
struct Head;

async fn page(services: Arc<Services>, browser: Browser) -> Response {
    let page = Page::new(t("Authenticator"))
        .head(Html::of(Head))
        .allow("manifest-src", "'self'")
        .script("app.js");
    browser.show(page.part(Html::of(App {
        notices: notices(),
        credit: credit(&services),
    })))
}

/// What the app says when a job has ended, by the names that its scripts use.
fn notices() -> Vec<(&'static str, Notice)> {
    let good = [
        ("added", t("Done. Return to your other device.")),
        ("approved", t("You approved the sign-in.")),
        ("denied", t("You denied the sign-in.")),
    ];
    let warnings = [
        (
            "reported",
            t("The sign-in was blocked and reported. Someone else knows your password, so change it now."),
        ),
        ("over", t("This sign-in request is no longer active.")),
        ("no-number", t("Enter the two digits shown on the sign-in screen.")),
        (
            "expired",
            t("This QR code is no longer valid. Start the sign-in again."),
        ),
        (
            "no-account",
            t("No account is registered here. If you installed the app, use it to scan the code."),
        ),
        (
            "too-often",
            t("This phone has reached its daily limit. Use another sign-in method."),
        ),
        (
            "blocked",
            t("Notifications are blocked. Allow them in this device’s settings."),
        ),
        (
            "not-woken",
            t("Notifications could not be set up. Open this app whenever you sign in."),
        ),
    ];
    let bad = [
        (
            "wrong_number",
            t("The number was incorrect, so the sign-in was stopped. Sign in again."),
        ),
        (
            "not-yours",
            t("This QR code is for someone else, or another phone has scanned it. Start a new sign-in."),
        ),
        (
            "spent",
            t("This link has expired or was already used. Get a new one under My account."),
        ),
        ("unknown", t("This app cannot use that code or link.")),
        (
            "unanswered",
            t("The server did not respond. Check your connection and try again."),
        ),
        (
            "unable",
            t("This browser cannot store keys. Turn off private browsing, or use another browser."),
        ),
    ];
    let mut all = Vec::from(good.map(|(name, text)| (name, Notice::good(text))));
    all.extend(warnings.map(|(name, text)| (name, Notice::warning(text))));
    all.extend(bad.map(|(name, text)| (name, Notice::bad(text))));
    all
}

async fn manifest(_: Arc<Services>, browser: Browser) -> Response {
    let icons = [(192, "any"), (512, "any"), (512, "maskable")].map(|(px, purpose)| {
        json!({"src": format!("/app/{px}.png"), "sizes": format!("{px}x{px}"), "type": "image/png", "purpose": purpose})
    });
    let manifest = json!({
        "id": "/app", "start_url": "/app", "scope": "/app", "display": "standalone",
        "name": browser.brand(), "icons": icons, "background_color": "#f6f7f9",
    });
    ([(CONTENT_TYPE, "application/manifest+json")], manifest.to_string()).into_response()
}

/// A worker's address must not change with the release, as those of assets do.
async fn worker(_: Arc<Services>, _: Browser) -> Response {
    let headers = [("content-type", "text/javascript"), ("service-worker-allowed", "/app")];
    (headers, include_str!("worker.js")).into_response()
}

/// iOS takes no drawings as icons.
async fn icon(_: Arc<Services>, browser: Browser) -> Response {
    let picture: &'static [u8] = match browser.path() {
        "/app/192.png" => include_bytes!("192.png"),
        _ => include_bytes!("512.png"),
    };
    ([(CONTENT_TYPE, "image/png")], picture).into_response()
}

/// In ms since 1970. The app signs and makes codes by this, so the phone's own clock may be off.
async fn time(services: Arc<Services>, _: Browser) -> Response {
    services.clock.now_ms().to_string().into_response()
}

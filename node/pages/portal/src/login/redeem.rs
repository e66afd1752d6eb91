//! What the server of a web application asks: forms in, JSON out, with the errors of OAuth 2.0 (RFC 6749).

use std::collections::BTreeSet;
use std::sync::Arc;

use axum::Json;
use axum::http::StatusCode;
use axum::response::IntoResponse;
use quorate_app::{Admitted, SessionRefused};
use quorate_core::plan::groups_of;
use quorate_ui::prelude::*;
use serde_json::{Value, json};

use super::{NoSite, RETURN, Site};

enum Failure {
    Site(NoSite),
    Session(SessionRefused),
    NoPost,
}

pub(super) async fn keys(services: Arc<Services>, browser: Browser) -> Response {
    respond(match services.sessions.web_application(browser.segment(0)).await {
        Ok(Some(_)) => Ok(services.sessions.answer_keys()),
        Ok(None) => Err(Failure::Site(NoSite::Unknown)),
        Err(refused) => Err(Failure::Session(refused)),
    })
}

/// Takes an answer, once.
pub(super) async fn redeem(services: Arc<Services>, browser: Browser) -> Response {
    let redeeming = async {
        let (site, form, sessions) = (site(&services, &browser).await?, &browser.form, &services.sessions);
        let redeemed = sessions.redeem_answer(site.recipient(), form.get("answer"), form.get("code_verifier"));
        let (admitted, pass) = redeemed.await.map_err(Failure::Session)?;
        let mut facts = facts(&admitted);
        facts["sign_out_url"] = site
            .sign_out_url(sessions.sign_out_ticket(site.recipient(), &pass))
            .into();
        facts["pass"] = pass.as_str().into();
        Ok(facts)
    };
    respond(redeeming.await)
}

/// Says whether the session of a pass still lasts.
pub(super) async fn session(services: Arc<Services>, browser: Browser) -> Response {
    let checking = async {
        let site = site(&services, &browser).await?;
        let checked = services.sessions.check_pass(site.recipient(), browser.form.get("pass"));
        Ok(facts(&checked.await.map_err(Failure::Session)?))
    };
    respond(checking.await)
}

async fn site(services: &Services, browser: &Browser) -> Result<Site, Failure> {
    if !browser.is_post {
        return Err(Failure::NoPost);
    }
    let found = Site::of(services, browser, browser.form.get(RETURN)).await;
    found.map_err(Failure::Site)
}

/// Named as the claims of OpenID Connect.
fn facts(admitted: &Admitted) -> Value {
    let user = &admitted.user;
    json!({
        "sub": user.id.to_string(),
        "preferred_username": user.name.to_string(),
        "name": user.display_name,
        "groups": BTreeSet::from_iter(groups_of(user)),
        "auth_time": admitted.begun_ms / 1000,
        "exp": admitted.ends_ms / 1000,
    })
}

fn respond(outcome: Result<Value, Failure>) -> Response {
    let (status, error, description) = match outcome {
        Ok(value) => return Json(value).into_response(),
        Err(Failure::NoPost) => (StatusCode::BAD_REQUEST, "invalid_request", "Send a form by POST."),
        Err(Failure::Site(NoSite::Unknown)) => (
            StatusCode::BAD_REQUEST,
            "invalid_client",
            "No client has this name and this redirect_uri among its return addresses.",
        ),
        Err(Failure::Session(SessionRefused::Ended)) => (
            StatusCode::BAD_REQUEST,
            "invalid_grant",
            "It is used, expired or revoked, or belongs to another request. Send the browser to the login page.",
        ),
        Err(Failure::Site(NoSite::NoQuorum) | Failure::Session(SessionRefused::NoQuorum)) => (
            StatusCode::SERVICE_UNAVAILABLE,
            "temporarily_unavailable",
            "This node is sealed or has no quorum. Ask another one.",
        ),
    };
    (status, Json(json!({"error": error, "error_description": description}))).into_response()
}

//! The CAPTCHA of a public form: [`Page::captcha`] puts it there, and [`verify`] comes before all else that the form
//! causes. `captcha.js` gets the answer while the person types.

use std::sync::Arc;

use axum::http::{StatusCode, uri::Authority};
use axum::response::IntoResponse;
use quorate_app::{CaptchaAnswer, CaptchaRefused, RecaptchaVerdict, limits};
use quorate_core::{Captcha, CaptchaId, CaptchaKind};
use serde_json::json;

use crate::prelude::*;
use crate::protect;

#[derive(Template)]
#[template(path = "captcha/widget.html")]
struct Widget {
    captcha: Arc<Captcha>,
    action: &'static str,
}

pub fn routes(routes: Routes) -> Routes {
    routes.open("/puzzle/{captcha}", puzzle)
}

impl Page {
    /// Guards the page's first `form.form`.
    pub fn captcha(mut self, services: &Services, id: Option<CaptchaId>) -> Self {
        let Some(captcha) = in_force(services, id) else {
            return self;
        };
        if captcha.kind != CaptchaKind::BuiltIn {
            let service = format!("{}/recaptcha/", captcha.service_url);
            self = self
                .allow("script-src", &service)
                .allow("script-src", "https://www.gstatic.com/recaptcha/")
                // Where the service's loader takes its script from in China.
                .allow("script-src", "https://www.gstatic.cn/recaptcha/")
                .allow("frame-src", &service)
                .allow("frame-src", "https://recaptcha.google.com/recaptcha/")
                .allow("connect-src", &service);
        }
        let action = RecaptchaVerdict::ACTION;
        self.script("captcha.js").part(Html::of(Widget { captcha, action }))
    }
}

/// Uses up the answer that came with the form. If it does not pass, show the form again with the notice.
pub async fn verify(services: &Services, browser: &Browser, id: Option<CaptchaId>) -> Result<(), Notice> {
    let Some(captcha) = in_force(services, id) else {
        return Ok(());
    };
    let authority = browser.header("host").parse::<Authority>();
    let answer = CaptchaAnswer {
        text: browser.form.get("captcha"),
        source: browser.source,
        host: authority.as_ref().map_or("", Authority::host),
    };
    let passed = services.sessions.pass_captcha(&captcha, answer, &*services.recaptcha);
    passed.await.map_err(|refused| match refused {
        CaptchaRefused::Failed => Notice::warning(t("The CAPTCHA check failed.")).part(t(
            "Try again. If this keeps happening, use another browser or ask your helpdesk.",
        )),
        CaptchaRefused::Unavailable => Notice::bad(t("The CAPTCHA check is not available. Try again in a minute.")),
    })
}

/// The profile of the portal that is asked, or of the console.
pub(crate) fn of_sign_in(services: &Services, browser: &Browser) -> Option<CaptchaId> {
    match &browser.portal {
        Some(portal) => portal.captcha,
        None => services.administrator.state().console().captcha,
    }
}

/// Not part of the page, so that a tab of any age can get a new one.
async fn puzzle(services: Arc<Services>, browser: Browser) -> Response {
    let Some(captcha) = in_force(&services, browser.segment(0).parse().ok()) else {
        return StatusCode::NOT_FOUND.into_response();
    };
    let puzzle = services.sessions.puzzle(&captcha);
    let body = json!({
        "text": puzzle.text,
        "effort": puzzle.effort,
        "rounds": limits::PUZZLE_ROUNDS,
        "lifetime_ms": limits::PUZZLE_MS
    });
    protect::json(&body)
}

fn in_force(services: &Services, id: Option<CaptchaId>) -> Option<Arc<Captcha>> {
    let state = services.administrator.state();
    state.captcha(id?).filter(|captcha| captcha.enabled).cloned()
}

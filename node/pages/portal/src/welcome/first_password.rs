//! A new local user chooses a password. The same form then serves as the first form of the sign-in.

use std::ops::ControlFlow::{self, Break, Continue};

use quorate_app::reset::ResetPasswordError;
use quorate_app::{Silence, Welcome};
use quorate_ui::prelude::*;
use quorate_ui::sign_in;

#[derive(Template)]
#[template(path = "welcome/first_password.html")]
struct FirstPassword {
    action: String,
    user: String,
    rules: Html,
}

/// Continues once the password is set.
pub(super) async fn choose(services: &Services, browser: &Browser, welcome: &Welcome) -> ControlFlow<Response> {
    if !browser.is_post {
        return Break(ask(services, browser, welcome, None));
    }
    let (sessions, password) = (&services.sessions, browser.form.get("typed"));
    let notice = match sessions.set_first_password(welcome, password, browser.source).await {
        Ok(()) => return Continue(()),
        Err(ResetPasswordError::Unfit(rules)) => {
            Notice::bad(Text::Joined(rules.into_iter().map(Text::Message).collect(), " "))
        }
        Err(_) => sign_in::unanswered(browser, Silence::NoQuorum),
    };
    Break(ask(services, browser, welcome, Some(notice)))
}

fn ask(services: &Services, browser: &Browser, welcome: &Welcome, notice: Option<Notice>) -> Response {
    let (state, name) = (services.administrator.state(), &welcome.user.name);
    let form = FirstPassword {
        action: browser.address.clone(),
        user: name.to_string(),
        rules: quorate_ui::password_rules::list(&state.policy().passwords, Some(&name.name)),
    };
    let page = Page::new(t("Choose your password"))
        .lead(t("Welcome! Choose a password, then set up your second factor."))
        .part(Html::all(notice))
        .part(Html::of(form));
    browser.show(page.captcha(services, browser.portal.as_ref().and_then(|portal| portal.captcha)))
}
